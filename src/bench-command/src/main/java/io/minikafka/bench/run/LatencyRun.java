package io.minikafka.bench.run;

import io.minikafka.bench.load.ClientPipe;
import io.minikafka.bench.load.Pipe;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.LatencySamples;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.model.Work;
import io.minikafka.bench.process.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures end-to-end latency. Records are sent on a {@link Schedule}, and each carries the time at
 * which it was due and the time at which it was sent. A consumer in the same process waits in long
 * polls, and subtracts both from the time at which it receives the record.
 *
 * <p>An instance serves one run, and one thread calls it.
 */
public final class LatencyRun {
  /** A record's value starts with two timestamps. */
  public static final int MIN_RECORD_BYTES = 2 * Long.BYTES;

  /**
   * A sleeping thread can wake up this much too late. The sender therefore stops sleeping this long
   * before a send is due, and yields for the remaining time.
   */
  private static final long SLEEP_MARGIN_NANOS = 80_000;

  private static final long LAST_RECORD_LIMIT_NANOS = 60_000_000_000L;
  private static final long POLL_NANOS = 1_000_000;
  private static final long BEGIN_IN_MS = 10;

  private final Pipe pipe;
  private final ProduceShape shape;
  private final AtomicReference<Exception> failure = new AtomicReference<>();

  private final LatencySamples samples;

  private volatile long received;
  private volatile long measuredFromNanos = Long.MAX_VALUE;

  public LatencyRun(Pipe pipe, ProduceShape shape, LatencySamples samples) {
    this.pipe = pipe;
    this.shape = shape;
    this.samples = samples;
  }

  /** Measures a point on a new topic and adds to {@code samples}. */
  public static Row.Builder measure(
      Point.Latency point, Effort effort, Target target, LatencySamples samples)
      throws IOException, InterruptedException {
    List<Lane> lanes = target.createTopic(1, point.policy());
    Row.Builder row = point.row().count(Column.REPS, 1);
    try (Pipe pipe = ClientPipe.of(target.client(), lanes.getFirst(), point.shape())) {
      LatencyRun run = new LatencyRun(pipe, point.shape(), samples);
      Usage brokerBefore = target.usage();
      Usage clientBefore = Usage.ofThisProcess();
      Work work = run.run(point.recordsPerSecond(), effort.warmUpNanos(), effort.latencyNanos());
      Usage client = Usage.ofThisProcess().since(clientBefore);
      Usage broker = target.usage().since(brokerBefore);
      // Usage includes the warm-up, so divide by all records.
      client.fill(row, Column.CLIENT_CPU_US, Column.CLIENT_ALLOCATED_BYTES, run.received);
      broker.fill(row, Column.BROKER_CPU_US, Column.BROKER_ALLOCATED_BYTES, run.received);
      row.measured(Column.RECORDS_PER_S, work.recordsPerSecond())
          .measured(Column.MB_PER_S, work.mbPerSecond())
          .measured(Column.WIRE_MB_PER_S, work.wireMbPerSecond())
          .text(Column.DURABILITY, pipe.durability());
    }
    target.deleteTopic(lanes);
    return samples.fill(row);
  }

  /**
   * Sends for the warm-up time and then, without a pause, for the measured time.
   *
   * @return the work of the measured time, with the scheduled length {@code nanos} as its duration
   */
  public Work run(int recordsPerSecond, long warmUpNanos, long nanos)
      throws IOException, InterruptedException {
    long before = samples.scheduled().count();
    pipe.open();
    Thread reader = Thread.ofPlatform().daemon().name("bench-reader").start(this::read);
    try {
      long begin = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BEGIN_IN_MS);
      Schedule all =
          Schedule.of(begin, recordsPerSecond, shape.batchRecords(), warmUpNanos + nanos);
      measuredFromNanos = begin + warmUpNanos;
      all.run(System::nanoTime, LatencyRun::waitUntil, this::send);
      pipe.flush();
      awaitRecords(all.sends() * shape.batchRecords());
    } finally {
      pipe.wakeup();
      reader.join();
    }
    check();
    return shape.work((samples.scheduled().count() - before) / shape.batchRecords(), nanos);
  }

  /** Records received, including those of the warm-up. */
  long received() {
    return received;
  }

  private void send(long send, long dueNanos, long sentNanos) throws IOException {
    check();
    byte[] value = new byte[shape.recordBytes()];
    ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).putLong(dueNanos).putLong(sentNanos);
    Pipe.Callback callback = new Acknowledged(dueNanos, sentNanos);
    for (int i = 0; i < shape.batchRecords(); i++) {
      pipe.send(value, callback);
    }
  }

  private void read() {
    try {
      boolean running = true;
      while (running) {
        running = pipe.poll(value -> take(value, System.nanoTime()));
      }
    } catch (RuntimeException e) {
      failure.compareAndSet(null, e);
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // The reader alone writes it.
  private void take(ByteBuffer value, long nowNanos) {
    value.order(ByteOrder.LITTLE_ENDIAN);
    long due = value.getLong();
    if (due - measuredFromNanos >= 0) {
      samples.scheduled().add(nowNanos - due);
      samples.sent().add(nowNanos - value.getLong());
    }
    received++;
  }

  private void awaitRecords(long count) throws IOException {
    long deadline = System.nanoTime() + LAST_RECORD_LIMIT_NANOS;
    while (received < count) {
      check();
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            "timed out after receiving %d of %d records".formatted(received, count));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void check() throws IOException {
    Exception why = failure.get();
    if (why != null) {
      throw new IOException("latency measurement failed: " + why.getMessage(), why);
    }
  }

  private static void waitUntil(long nanos) {
    long left = nanos - System.nanoTime();
    while (left > 0) {
      if (left > SLEEP_MARGIN_NANOS) {
        LockSupport.parkNanos(left - SLEEP_MARGIN_NANOS);
      } else {
        Thread.yield();
      }
      left = nanos - System.nanoTime();
    }
  }

  private final class Acknowledged implements Pipe.Callback {
    private final long dueNanos;
    private final long sentNanos;

    Acknowledged(long dueNanos, long sentNanos) {
      this.dueNanos = dueNanos;
      this.sentNanos = sentNanos;
    }

    @Override
    public void acknowledged() {
      if (dueNanos - measuredFromNanos >= 0) {
        samples.acknowledged().add(System.nanoTime() - sentNanos);
      }
    }

    @Override
    public void failed(Exception why) {
      failure.compareAndSet(null, why);
    }
  }
}
