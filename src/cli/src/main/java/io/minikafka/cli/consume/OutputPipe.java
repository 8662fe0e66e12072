package io.minikafka.cli.consume;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.minikafka.cli.output.StandardOutput;
import io.minikafka.socket.SendQueue;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Detects how much the reader of standard output has taken, and that it has exited. A failed write
 * is not enough, because no write fails if the output fits into the pipe's buffer. Some parents,
 * such as Node.js, pass a socket in place of a pipe. One thread.
 */
final class OutputPipe {
  private static final int STDOUT_FILENO = 1;
  private static final int REVENTS_OFFSET = 6;
  private static final int POLLERR = 8;
  private static final int CHECK_MS = 20;
  private static final int EMPTY_MS = 1_000;

  /** Some parent processes read only after the command has exited; others start slowly. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(15);

  /** A reader such as {@code head} empties the pipe, and exits a moment later. */
  private static final int EXIT_MS = 200;

  private final boolean isPipe = StandardOutput.isPipe();
  private final boolean isSocket = StandardOutput.isSocket();

  /** Never closed, because that would close standard output. */
  private final FileInputStream content = new FileInputStream(FileDescriptor.out);

  private @Nullable MethodHandle poll;
  private boolean closed;
  private int lastUnread;
  private boolean readerHasBegun;
  private long idleSinceNanos = System.nanoTime();

  /** Whether the reader has exited; false if the system cannot tell. */
  boolean isClosed() {
    return closesWithin(0);
  }

  /** Returns whether a write has failed because the reader has exited. */
  boolean explains(IOException failure) {
    closed |= StandardOutput.isBrokenPipe(failure);
    // A write that waits for a socket fails with a reset instead.
    return isClosed();
  }

  /**
   * Returns whether the reader has taken nothing for {@link #MAX_IDLE}; call it after each write. A
   * reader that has begun may pause for any time, as a pager does.
   */
  boolean isIgnored(long writtenBytes) {
    int unread = unreadBytes();
    readerHasBegun |= unread < Math.max(writtenBytes, lastUnread);
    lastUnread = unread;
    if (readerHasBegun || writtenBytes == 0) {
      idleSinceNanos = System.nanoTime();
    }
    return System.nanoTime() - idleSinceNanos > MAX_IDLE.toNanos();
  }

  /** Gives a reader that keeps up the time to empty the pipe. */
  void awaitEmpty() {
    int leftMs = EMPTY_MS;
    while (leftMs > 0 && unreadBytes() > 0 && !closesWithin(CHECK_MS)) {
      leftMs -= CHECK_MS;
    }
  }

  /** Gives a reader that is about to exit the time for it. */
  void awaitExit() {
    var _ = closesWithin(EXIT_MS);
  }

  /** Linux reports this for both ends of a pipe; other systems may return 0. */
  int unreadBytes() {
    if (isSocket) {
      // A socket that is closed with unread bytes reports an error, and then discards them.
      int queued = SendQueue.bytes(STDOUT_FILENO);
      return (poll(0) & POLLERR) == 0 ? queued : Integer.MAX_VALUE;
    }
    try {
      return isPipe ? content.available() : 0;
    } catch (IOException _) {
      return 0;
    }
  }

  private boolean closesWithin(int timeoutMs) {
    closed = closed || ((isPipe || isSocket) && poll(timeoutMs) != 0);
    return closed;
  }

  /** Returns the output's events. It requests none, so only an error or a hang-up ends the wait. */
  @SuppressWarnings("restricted")
  private int poll(int timeoutMs) {
    try (Arena arena = Arena.ofConfined()) {
      if (poll == null) {
        Linker linker = Linker.nativeLinker();
        poll =
            linker.downcallHandle(
                linker.defaultLookup().findOrThrow("poll"),
                FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
      }
      MemorySegment pollfd = arena.allocateFrom(JAVA_INT, STDOUT_FILENO, 0);
      int ready = (int) poll.invokeExact(pollfd, 1L, timeoutMs);
      return ready > 0 ? pollfd.get(JAVA_SHORT, REVENTS_OFFSET) : 0;
    } catch (Throwable _) {
      return 0;
    }
  }
}
