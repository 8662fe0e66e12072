package io.minikafka.text.output;

import static io.minikafka.suite.Poll.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LineQueueTest {
  private static final Duration NEVER = Duration.ofHours(1);
  private static final int LINE_BYTES = 1000;
  private static final int QUEUE_BYTES = 3500;

  private final Semaphore writes = new Semaphore(0);
  private final List<String> written = new CopyOnWriteArrayList<>();
  private final List<Long> reports = new CopyOnWriteArrayList<>();
  private volatile boolean failing;
  private LineQueue queue;
  private Thread writer;

  @AfterEach
  void stop() throws InterruptedException {
    writes.release(1000);
    writer.interrupt();
    writer.join();
  }

  @Test
  void anOutputThatKeepsUpHasEachLineWhenTheCallReturns() {
    PrintStream out = start(NEVER, NEVER);
    writes.release(2);
    Thread.currentThread().interrupt();
    out.print("one\ntw");
    assertTrue(Thread.interrupted());
    assertEquals(List.of("one\n"), written);
    out.print("o\n");
    assertEquals(List.of("one\n", "two\n"), written);
  }

  @Test
  void aSlowOutputLosesNothing() throws Exception {
    PrintStream out = start(Duration.ZERO, NEVER);
    Thread caller = Thread.ofPlatform().start(() -> lines(10).forEach(out::print));
    await(() -> caller.getState() == Thread.State.TIMED_WAITING);
    writes.release(10);
    caller.join();
    drain();
    assertEquals(lines(10), written);
    assertEquals(0, queue.dropped());
  }

  @Test
  void aStalledOutputLosesOnlyWhatExceedsTheLimitInBytes() {
    PrintStream out = start(Duration.ofMillis(1), Duration.ofMillis(1));
    lines(10).forEach(out::print);
    assertEquals(7, queue.dropped());
    queue.drain(System.nanoTime() + 1_000_000);
    assertEquals(List.of(), reports);

    writes.release(10);
    drain();
    assertEquals(lines(3), written);
    assertEquals(List.of(7L), reports);
  }

  @Test
  void failedWritesAreCountedAndReportedAfterOneSucceeds() {
    PrintStream out = start(NEVER, NEVER);
    writes.release(4);
    failing = true;
    lines(2).forEach(out::print);
    assertEquals(List.of(), reports);
    failing = false;
    lines(2).forEach(out::print);
    assertEquals(List.of(2L), reports);
  }

  private void drain() {
    queue.drain(System.nanoTime() + NEVER.toNanos());
  }

  private static List<String> lines(int count) {
    return IntStream.range(0, count).mapToObj(i -> ("" + i).repeat(LINE_BYTES) + "\n").toList();
  }

  private PrintStream start(Duration lag, Duration stall) {
    var output =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            writes.acquireUninterruptibly();
            if (failing) {
              throw new IOException("No space left on device");
            }
            written.add(new String(bytes, offset, length, UTF_8));
          }
        };
    queue = new LineQueue(output, new LineQueue.Limits(QUEUE_BYTES, lag, stall), reports::add);
    writer = Thread.ofPlatform().daemon().start(queue::writeForever);
    return new PrintStream(new LineSplitter(queue::add), false, UTF_8);
  }
}
