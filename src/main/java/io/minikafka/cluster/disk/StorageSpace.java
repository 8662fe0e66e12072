package io.minikafka.cluster.disk;

import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.log.file.FreeSpace;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * How much more the cluster can store. Freeing space takes a snapshot, and full storage nodes
 * refuse that too, so the space for one is never offered to the engine. Any thread.
 */
public final class StorageSpace {
  private static final int RESERVED_PERCENT = 15;
  private static final int LOW_PERCENT = 10;

  private final Ledgers ledgers;
  private final FileStore store;

  /** Null until the first measurement, which a takeover does not wait for. */
  private volatile Ledgers.@Nullable Space measured;

  public StorageSpace(Ledgers ledgers, FileStore store) {
    this.ledgers = ledgers;
    this.store = store;
  }

  /** Asks the storage nodes; blocks. */
  public void measure() throws IOException {
    measured = ledgers.space();
  }

  /** Whether appends will soon be refused for lack of space on the storage nodes. */
  public boolean isLow() {
    Ledgers.Space space = measured;
    if (space == null) {
      return false;
    }
    // On small volumes the engine's own reserve alone exceeds the percentage.
    long forProducers = spareBytes(space) - FreeSpace.defaultReserve(space.totalBytes());
    return forProducers < space.totalBytes() / 100 * LOW_PERCENT;
  }

  public long totalBytes() throws IOException {
    Ledgers.Space space = measured;
    return space == null ? store.volumeBytes() : space.totalBytes();
  }

  long usableBytes() throws IOException {
    Ledgers.Space space = measured;
    return Math.min(store.usableBytes(), space == null ? totalBytes() : spareBytes(space));
  }

  private long spareBytes(Ledgers.Space space) {
    return spareBytes(space, store.usage().unarchivedBytes());
  }

  /** The free space, less what the next snapshot and the storage nodes' own compaction need. */
  public static long spareBytes(Ledgers.Space space, long unarchivedBytes) {
    long reserved = space.totalBytes() / 100 * RESERVED_PERCENT + unarchivedBytes;
    return Math.max(0, space.freeBytes() - reserved);
  }
}
