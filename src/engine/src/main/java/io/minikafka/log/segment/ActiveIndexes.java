package io.minikafka.log.segment;

import io.minikafka.PartitionId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the memory of the indexes of all active segments. These indexes have no files yet and
 * cannot be evicted, so at the limit they are made sparser: lookups then scan more of the log. Any
 * thread.
 */
public final class ActiveIndexes {
  /** Each log's share of the memory limit is at least this large. */
  private static final int MIN_BYTES_PER_LOG = 1024;

  private record Usage(SegmentIndexes indexes, int bytes) {}

  private final long maxBytes;

  // Written under this object's lock.
  private final Map<PartitionId, Usage> logs = new ConcurrentHashMap<>();
  private long bytes;

  public ActiveIndexes(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Records the memory that a log's indexes use. Takes no lock unless they were resized or
   * replaced.
   */
  public void update(PartitionId id, SegmentIndexes indexes) {
    Usage known = logs.get(id);
    if (known != null && known.indexes == indexes && known.bytes == indexes.memoryBytes()) {
      return;
    }
    synchronized (this) {
      count(id, indexes);
      long share = Math.max(maxBytes / logs.size(), MIN_BYTES_PER_LOG);
      long limit = share * logs.size();
      // An append waits for this, so shrink only as many logs as the limit requires.
      if (bytes > limit) {
        shrinkIfAbove(share, id, indexes);
      }
      for (var others = logs.entrySet().iterator(); bytes > limit && others.hasNext(); ) {
        var other = others.next();
        shrinkIfAbove(share, other.getKey(), other.getValue().indexes);
      }
    }
  }

  /** Shrinks to half the share, so that the indexes can double before they are shrunk again. */
  private void shrinkIfAbove(long share, PartitionId id, SegmentIndexes indexes) {
    if (indexes.memoryBytes() > share) {
      indexes.shrinkTo(share / 2);
      count(id, indexes);
    }
  }

  private void count(PartitionId id, SegmentIndexes indexes) {
    Usage now = new Usage(indexes, indexes.memoryBytes());
    Usage before = logs.put(id, now);
    bytes += now.bytes - (before == null ? 0 : before.bytes);
  }

  public synchronized void remove(PartitionId id) {
    Usage before = logs.remove(id);
    bytes -= before == null ? 0 : before.bytes;
  }
}
