package io.minikafka.net;

import io.minikafka.HandTimers;
import io.minikafka.disk.Spool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Wraps a spool, counts its use, and makes it full, slow or unreadable. Any thread. */
final class TestSpool implements Spool {
  volatile long capacityBytes = Long.MAX_VALUE;
  volatile boolean unreadable;

  private final Spool real;
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicInteger entries = new AtomicInteger();
  private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

  TestSpool(Spool real) {
    this.real = real;
  }

  static TestSpool inMemory() {
    return new TestSpool(MemoryEntry::new);
  }

  /** A spooler that refuses every write. */
  static Spooler full() {
    TestSpool spool = inMemory();
    spool.capacityBytes = 0;
    return new Spooler(spool, Runnable::run, new HandTimers());
  }

  long usedBytes() {
    return usedBytes.get();
  }

  /** How many frames have tried to move here. */
  int entries() {
    return entries.get();
  }

  /** Blocks writes until {@link #resume}. */
  void stall() {
    resumed = new CompletableFuture<>();
  }

  void resume() {
    resumed.complete(null);
  }

  @Override
  public Entry newEntry() {
    Entry entry = real.newEntry();
    entries.incrementAndGet();
    return new Entry() {
      private long entryBytes;

      @Override
      public void append(ByteBuffer bytes) throws IOException {
        resumed.join();
        int count = bytes.remaining();
        if (usedBytes.get() + count > capacityBytes) {
          throw new IOException("No space left on device");
        }
        entry.append(bytes);
        entryBytes += count;
        usedBytes.addAndGet(count);
      }

      @Override
      public void read(ByteBuffer into) throws IOException {
        if (unreadable) {
          throw new IOException("Input/output error");
        }
        entry.read(into);
      }

      @Override
      public void close() {
        entry.close();
        usedBytes.addAndGet(-entryBytes);
      }
    };
  }

  private static final class MemoryEntry implements Entry {
    private final ByteArrayOutputStream appended = new ByteArrayOutputStream();
    private int readBytes;

    @Override
    public void append(ByteBuffer bytes) {
      byte[] copy = new byte[bytes.remaining()];
      bytes.get(copy);
      appended.writeBytes(copy);
    }

    @Override
    public void read(ByteBuffer into) {
      int count = into.remaining();
      into.put(appended.toByteArray(), readBytes, count);
      readBytes += count;
    }

    @Override
    public void close() {}
  }
}
