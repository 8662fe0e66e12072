package io.minikafka.cli.consume;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects a reader that has exited. No write fails if all output fitted into the pipe's buffer. */
final class OutputPipe {
  private static final int STDOUT_FILENO = 1;
  private static final int S_IFMT = 0xf000;
  private static final int S_IFIFO = 0x1000;

  private OutputPipe() {}

  /** Whether standard output is a pipe without a reader; false if the system cannot tell. */
  @SuppressWarnings("restricted")
  static boolean isBroken() {
    try (Arena arena = Arena.ofConfined()) {
      if (!isPipe()) {
        return false;
      }
      Linker linker = Linker.nativeLinker();
      MethodHandle poll =
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow("poll"),
              FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
      // A pollfd that requests no events is ready only with an error.
      return (int) poll.invokeExact(arena.allocateFrom(JAVA_INT, STDOUT_FILENO, 0), 1L, 0) > 0;
    } catch (Throwable _) {
      return false;
    }
  }

  private static boolean isPipe() throws IOException {
    return ((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & S_IFMT) == S_IFIFO;
  }
}
