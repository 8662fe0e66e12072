package io.minikafka.bench.load;

import io.minikafka.bench.model.Lane;
import io.minikafka.client.ClientSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Simulates a consumer of old data, which the broker must read from disk. It reads a partition from
 * its beginning, repeatedly and at a limited rate. It evicts the partition from the page cache
 * before it starts and while it reads.
 *
 * <p>The reader has its own thread and connection from {@link #start} to {@link #close}. If it
 * failed in between, {@code close} throws the error.
 */
public final class ColdReader implements AutoCloseable {
  private static final int FETCH_BYTES = 1 << 20;

  /**
   * The bytes to read between two evictions. The value is small because a large eviction occupies a
   * processor for a millisecond, and that delay is not the broker's fault.
   */
  private static final int DROP_EVERY_BYTES = 1 << 20;

  private static final long READS_LIMIT_S = 60;

  private final RawLink link;
  private final Lane lane;
  private final long endOffset;
  private final double bytesPerNano;
  private final Drop drop;
  private final Thread thread;
  private final CountDownLatch reads = new CountDownLatch(1);
  private final AtomicReference<Exception> failure = new AtomicReference<>();

  private volatile boolean closed;

  /** Only the reader's thread writes this field and the next. */
  private volatile long readBytes;

  private volatile long readNanos;

  /** Evicts the partition from the page cache. */
  public interface Drop {
    void drop() throws IOException;
  }

  private ColdReader(RawLink link, Lane lane, long endOffset, int megabytesPerSecond, Drop drop) {
    this.link = link;
    this.lane = lane;
    this.endOffset = endOffset;
    this.bytesPerNano = megabytesPerSecond / 1e3;
    this.drop = drop;
    this.thread = Thread.ofPlatform().daemon().name("bench-old-reader").unstarted(this::run);
  }

  /** Starts a reader, and returns once its first fetch has completed. */
  public static ColdReader start(
      ClientSettings client, Lane lane, long endOffset, int megabytesPerSecond, Drop drop)
      throws IOException, InterruptedException {
    ColdReader reader =
        new ColdReader(RawLink.connect(client), lane, endOffset, megabytesPerSecond, drop);
    reader.thread.start();
    boolean began = reader.reads.await(READS_LIMIT_S, TimeUnit.SECONDS);
    if (!began || reader.failure.get() != null) {
      reader.close();
      throw new IOException(
          "the cold reader received no data within %d s".formatted(READS_LIMIT_S));
    }
    return reader;
  }

  private void run() {
    try {
      drop.drop();
      long began = System.nanoTime();
      long offset = 0;
      long bytes = 0;
      long dropped = 0;
      while (!closed) {
        link.write(RawConsume.request(lane, offset, FETCH_BYTES, RawConsume.MAX_WAIT_MS));
        ByteBuffer entries = RawConsume.entries(link.readResponse());
        bytes += entries.remaining();
        offset = RawConsume.nextOffset(entries);
        if (offset >= endOffset) {
          offset = 0;
        }
        readBytes = bytes;
        readNanos = System.nanoTime() - began;
        reads.countDown();
        if (bytes - dropped >= DROP_EVERY_BYTES || offset == 0) {
          drop.drop();
          dropped = bytes;
        }
        waitUntil(began + (long) (bytes / bytesPerNano));
      }
    } catch (IOException | RuntimeException e) {
      failure.set(e);
      reads.countDown();
    }
  }

  private void waitUntil(long nanos) {
    for (long left = nanos - System.nanoTime();
        left > 0 && !closed;
        left = nanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  public long readBytes() {
    return readBytes;
  }

  public long readNanos() {
    return readNanos;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    closed = true;
    LockSupport.unpark(thread);
    thread.join();
    link.close();
    Exception why = failure.get();
    if (why != null) {
      throw new IOException("the cold reader failed: " + why.getMessage(), why);
    }
  }
}
