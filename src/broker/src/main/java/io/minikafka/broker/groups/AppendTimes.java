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
 * Caches the append times of the oldest unread records, from which the lag in time is computed.
 * Without the cache, every lag query for a stalled group would read the same record from disk
 * again. Groups at one offset share an entry, because hundreds of abandoned groups can wait at the
 * start of each partition of a wide topic.
 *
 * <p>An entry is valid while the log's epoch stays the same; a truncation changes the epoch.
 * Compaction can remove the record without changing it, so in a compacted log an entry also expires
 * after {@link #COMPACTED_TTL_S} seconds. When the cache is full, the least recently used entry is
 * evicted.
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

  /**
   * @param offset the offset at which the lookup started
   */
  private record Key(PartitionId partition, long offset) {}

  private record Entry(int epoch, Found found, long atNanos) {}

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
  @Nullable Found cached(Partition partition, long offset) {
    Entry entry;
    synchronized (cached) {
      entry = cached.get(new Key(partition.id(), offset));
    }
    if (entry == null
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
  AppendTimeLookup find(Partition partition, long offset) {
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
        cached.put(new Key(partition.id(), offset), new Entry(epoch, found, nanoTime.getAsLong()));
        if (cached.size() > maxEntries) {
          cached.remove(cached.keySet().iterator().next());
        }
      }
    }
    return lookup;
  }
}
