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
 * write fails if the output fits into the pipe's buffer. One thread.
 */
final class OutputPipe {
  private static final int STDOUT_FILENO = 1;
  private static final int CHECK_MS = 20;

  /** Some parent processes read only after the command has exited. */
  private static final int MAX_IDLE_MS = 5_000;

  /** A reader such as {@code head} empties the pipe, and exits a moment later. */
  private static final int EXIT_MS = 200;

  private final boolean isPipe = isPipe();
  private @Nullable MethodHandle poll;
  private boolean closed;
  private int lastUnread;
  private boolean readerHasBegun;
  private int idleMs;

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

  /**
   * Waits briefly, and returns whether the reader still has output to take. A reader that has begun
   * may pause for any time, as a pager does. One that has not is soon taken to wait for the exit.
   */
  boolean isReaderBusy(long writtenBytes) {
    int unread = unreadBytes();
    readerHasBegun |= unread < Math.max(writtenBytes, lastUnread);
    lastUnread = unread;
    idleMs = readerHasBegun ? 0 : idleMs + CHECK_MS;
    return unread > 0 && idleMs < MAX_IDLE_MS && !closesWithin(CHECK_MS);
  }

  /** Gives a reader that is about to exit the time for it. */
  void awaitExit() {
    var _ = closesWithin(EXIT_MS);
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
