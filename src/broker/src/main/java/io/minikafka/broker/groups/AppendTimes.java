package io.minikafka.broker.groups;

import io.minikafka.PartitionId;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.AppendTimeLookup.Found;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.Partition;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the append time of the oldest unread record, for each group and partition. Lag in time is
 * computed from it. Without the cache, every lag query for a stalled group would read the same
 * record from disk again.
 *
 * <p>An entry is valid while the group's offset and the log's epoch stay the same; a truncation
 * changes the epoch. Compaction can remove the record without changing either, so in a compacted
 * log an entry also expires after {@link #COMPACTED_TTL_S} seconds. When the cache is full, the
 * least recently used entry is evicted.
 *
 * <p>Thread-safe. {@link #find} may block.
 */
final class AppendTimes {
  private static final int ENTRY_BYTES = 168;

  static final long COMPACTED_TTL_S = 30;

  private static final System.Logger LOG = System.getLogger(AppendTimes.class.getName());

  private final LongSupplier nanoTime;
  private final long maxEntries;

  /** Guarded by itself. */
  private final LinkedHashMap<Key, Entry> cached = new LinkedHashMap<>(16, 0.75f, true);

  private record Key(String group, PartitionId partition) {}

  /**
   * @param offset the offset at which the lookup started
   */
  private record Entry(int epoch, long offset, Found found, long atNanos) {}

  /**
   * @param nanoTime a monotonic clock
   */
  AppendTimes(LongSupplier nanoTime, long maxBytes) {
    this.maxEntries = maxBytes / ENTRY_BYTES;
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the cached append time of the first record at or after the offset, or null if there is
   * no valid entry. Never blocks.
   */
  @Nullable Found cached(String group, Partition partition, long offset) {
    Entry entry;
    synchronized (cached) {
      entry = cached.get(new Key(group, partition.id()));
    }
    if (entry == null
        || entry.offset != offset
        || entry.epoch != partition.snapshot().epoch()
        || (partition.settings().store().cleanup().compacts() && isExpired(entry))) {
      return null;
    }
    return entry.found;
  }

  private boolean isExpired(Entry entry) {
    return nanoTime.getAsLong() - entry.atNanos > TimeUnit.SECONDS.toNanos(COMPACTED_TTL_S);
  }

  /** Looks up the first record at or after the offset, and caches it if found. May block. */
  AppendTimeLookup find(String group, Partition partition, long offset) {
    int epoch = partition.snapshot().epoch();
    AppendTimeLookup lookup;
    try {
      // For a record in the bucket, an estimate is enough. Otherwise every metrics scrape would
      // start a download.
      lookup = NonBlockingReader.cachedOnly(() -> partition.appendTime(offset));
    } catch (IOException e) {
      // A consumer that reads this offset gets the error itself. Here it only leaves the lag in
      // time unknown.
      LOG.log(System.Logger.Level.DEBUG, () -> "append time in " + partition.id(), e);
      return new AppendTimeLookup.Unknown();
    }
    if (lookup instanceof Found found) {
      synchronized (cached) {
        cached.put(
            new Key(group, partition.id()), new Entry(epoch, offset, found, nanoTime.getAsLong()));
        if (cached.size() > maxEntries) {
          cached.remove(cached.keySet().iterator().next());
        }
      }
    }
    return lookup;
  }

  int size() {
    synchronized (cached) {
      return cached.size();
    }
  }
}
