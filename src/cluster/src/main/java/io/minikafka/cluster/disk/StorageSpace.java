package io.minikafka.cluster.disk;

import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.log.file.FreeSpace;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How much more the cluster can store. Archives and snapshots copy the unarchived bytes before the
 * log that holds them can be deleted, so the space for that is never offered to the engine. Any
 * thread.
 */
public final class StorageSpace {
  private static final int LOW_PERCENT = 10;

  private final Ledgers ledgers;
  private final FileStore store;

  /** Null until a measurement has succeeded, and for unlimited storage. */
  private volatile Ledgers.@Nullable Space measured;

  public StorageSpace(Ledgers ledgers, FileStore store) {
    this.ledgers = ledgers;
    this.store = store;
  }

  /**
   * Gives a new leader a figure before its first write. A standby's status checks have usually left
   * one, so a failover does not wait for the nodes.
   */
  public void prepare() {
    try {
      Optional<Ledgers.Space> latest = ledgers.latestSpace();
      update(latest.isPresent() ? latest.get() : ledgers.space());
    } catch (IOException _) {
      // The takeover reports what is wrong with the nodes, and maintenance measures again.
    }
  }

  /** Asks the storage nodes; blocks. */
  public void measure() throws IOException {
    update(ledgers.space());
  }

  private void update(Ledgers.Space space) {
    measured = space.equals(Ledgers.Space.UNLIMITED) ? null : space;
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

  /**
   * What archives and snapshots may write now.
   *
   * @param useReserve whether they may exceed the free space, because nothing else frees any
   */
  public long backgroundBytes(boolean useReserve) {
    Ledgers.Space space = measured;
    if (space == null) {
      return Long.MAX_VALUE;
    }
    return Math.max(space.freeBytes(), useReserve ? space.reserveBytes() : 0);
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

  /** The free space, less what the next snapshot needs. */
  public static long spareBytes(Ledgers.Space space, long unarchivedBytes) {
    return Math.max(0, space.freeBytes() - unarchivedBytes);
  }
}
