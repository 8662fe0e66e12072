package io.minikafka.cli.consume;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.minikafka.cli.output.StandardOutput;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the reader of standard output has exited. A failed write is not enough, because no
 * write fails if the output fits into the pipe's buffer. One thread, except for {@link
 * #stopWaiting}.
 */
final class OutputPipe {
  private static final int STDOUT_FILENO = 1;
  private static final int CHECK_MS = 20;

  /** Some parent processes read only after the command has exited. */
  private static final int MAX_STALL_MS = 5_000;

  /** A reader such as {@code head} empties the pipe, and exits a moment later. */
  private static final int EXIT_MS = 200;

  private final boolean isPipe = isPipe();
  private @Nullable MethodHandle poll;
  private boolean closed;
  private volatile boolean waits = true;

  private static boolean isPipe() {
    try {
      return StandardOutput.isPipe();
    } catch (IOException _) {
      return false;
    }
  }

  /** Whether the reader has exited; false if the system cannot tell. */
  boolean isClosed() {
    return closesWithin(0);
  }

  /** Returns whether a write has failed because the reader has exited. */
  boolean explains(IOException failure) {
    closed |= StandardOutput.isBrokenPipe(failure);
    return closed;
  }

  /** Waits until the reader has taken all output and kept the pipe open, has exited, or stalls. */
  void awaitReader() {
    int unread = unreadBytes();
    int stalledMs = 0;
    while (waits && unread > 0 && stalledMs < MAX_STALL_MS && !closesWithin(CHECK_MS)) {
      int before = unread;
      unread = unreadBytes();
      stalledMs = unread < before ? 0 : stalledMs + CHECK_MS;
    }
    var _ = closesWithin(EXIT_MS);
  }

  /** Keeps a slow reader from delaying the exit after a signal. */
  void stopWaiting() {
    waits = false;
  }

  /** Linux reports this for both ends of a pipe; other systems may return 0. */
  private int unreadBytes() {
    try {
      // Closing the stream would close standard output.
      return isPipe ? new FileInputStream(FileDescriptor.out).available() : 0;
    } catch (IOException _) {
      return 0;
    }
  }

  @SuppressWarnings("restricted")
  private boolean closesWithin(int timeoutMs) {
    if (closed || !isPipe) {
      return closed;
    }
    try (Arena arena = Arena.ofConfined()) {
      if (poll == null) {
        Linker linker = Linker.nativeLinker();
        poll =
            linker.downcallHandle(
                linker.defaultLookup().findOrThrow("poll"),
                FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
      }
      // A pollfd that requests no events is ready only with an error.
      closed =
          (int) poll.invokeExact(arena.allocateFrom(JAVA_INT, STDOUT_FILENO, 0), 1L, timeoutMs) > 0;
      return closed;
    } catch (Throwable _) {
      return false;
    }
  }
}
