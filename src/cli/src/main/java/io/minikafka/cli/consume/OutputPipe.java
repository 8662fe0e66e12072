package io.minikafka.cli.consume;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.minikafka.cli.output.StandardOutput;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/** Detects a reader that has exited. No write fails if all output fitted into the pipe's buffer. */
final class OutputPipe {
  private static final int STDOUT_FILENO = 1;

  private OutputPipe() {}

  /** Whether standard output is a pipe without a reader; false if the system cannot tell. */
  @SuppressWarnings("restricted")
  static boolean isBroken() {
    try (Arena arena = Arena.ofConfined()) {
      if (!StandardOutput.isPipe()) {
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
}
