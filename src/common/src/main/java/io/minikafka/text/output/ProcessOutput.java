package io.minikafka.text.output;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Puts a {@link LineQueue} behind {@code System.out} and {@code System.err}. Each has its own, so
 * that the reason for an exit does not wait for a stalled log.
 */
public final class ProcessOutput {
  private static final LineQueue.Limits LIMITS =
      new LineQueue.Limits(256 << 10, Duration.ofMillis(200), Duration.ofSeconds(1));
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

  private static final List<LineQueue> QUEUES = new CopyOnWriteArrayList<>();

  private ProcessOutput() {}

  /** Call once, before a log handler takes hold of the streams. */
  @SuppressWarnings("SystemOut")
  public static void install() {
    System.setOut(queued(FileDescriptor.out, System.out.charset(), "minikafka-stdout"));
    System.setErr(queued(FileDescriptor.err, System.err.charset(), "minikafka-stderr"));
    Runtime.getRuntime().addShutdownHook(new Thread(ProcessOutput::drain));
  }

  private static PrintStream queued(FileDescriptor descriptor, Charset charset, String thread) {
    var queue = new LineQueue(new FileOutputStream(descriptor), LIMITS, ProcessOutput::report);
    QUEUES.add(queue);
    Thread.ofPlatform().daemon().name(thread).start(queue::writeForever);
    return new PrintStream(new LineSplitter(queue::add), false, charset);
  }

  /** On another thread, because the queue's own would wait for itself. */
  private static void report(long lines) {
    Thread.startVirtualThread(() ->
        System.getLogger(ProcessOutput.class.getName())
            .log(
                Level.WARNING,
                "Dropped " + lines + " lines of this log while its output stalled or failed"));
  }

  /**
   * Waits at most a second for the queued lines. Call it before a halt, and after the last line of
   * a shutdown hook.
   */
  public static void drain() {
    long deadlineNanos = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
    QUEUES.forEach(queue -> queue.drain(deadlineNanos));
  }

  public static long droppedLines() {
    return QUEUES.stream().mapToLong(LineQueue::dropped).sum();
  }
}
