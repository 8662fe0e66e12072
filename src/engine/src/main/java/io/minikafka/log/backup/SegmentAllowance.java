package io.minikafka.log.backup;

import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import java.util.Collection;
import java.util.List;

/**
 * Fits the list of a recovery point's sealed segments into its share of the heap. The point first
 * omits all indexes, which a restored broker rebuilds. If that is not enough, the logs with the
 * most segments omit their oldest. Failing instead would also prevent the offload that ends the
 * shortage, which begins only after the first point.
 *
 * @param bytesPerLog the most heap that one log's segments may take
 */
public record SegmentAllowance(boolean includesIndexes, long bytesPerLog) {
  static final SegmentAllowance UNLIMITED = new SegmentAllowance(true, Long.MAX_VALUE);

  /** A file's path and its entries in the snapshot, the baseline and the point. */
  private static final long FILE_HEAP_BYTES = 380;

  /** A segment has two index files. */
  private static final long INDEXES_HEAP_BYTES = 2 * FILE_HEAP_BYTES;

  /** An extent of 4 MiB takes about 128 bytes with its pack. */
  private static final int DATA_BYTES_PER_HEAP_BYTE = 32 << 10;

  /** The heap for all segments and their indexes. */
  public static long neededBytes(Collection<OpenLog> logs) {
    return logs.stream()
        .flatMap(log -> log.state().content().local().stream())
        .mapToLong(segment -> heapBytes(segment) + INDEXES_HEAP_BYTES)
        .sum();
  }

  static SegmentAllowance of(Collection<OpenLog> logs, long heapBytes) {
    List<List<SealedSegment>> segments =
        logs.stream().map(log -> log.state().content().local()).toList();
    long[] needs =
        segments.stream()
            .mapToLong(one -> one.stream().mapToLong(SegmentAllowance::heapBytes).sum())
            .sorted()
            .toArray();
    long left = heapBytes;
    for (int i = 0; i < needs.length; i++) {
      long equalShare = left / (needs.length - i);
      if (needs[i] > equalShare) {
        return new SegmentAllowance(false, equalShare);
      }
      left -= needs[i];
    }
    long count = segments.stream().mapToLong(List::size).sum();
    return new SegmentAllowance(count * INDEXES_HEAP_BYTES <= left, Long.MAX_VALUE);
  }

  /** The oldest local segments, which do not fit. */
  List<SealedSegment> omitted(LogState state) {
    List<SealedSegment> local = state.content().local();
    int count = local.size();
    for (long left = bytesPerLog; count > 0 && heapBytes(local.get(count - 1)) <= left; count--) {
      left -= heapBytes(local.get(count - 1));
    }
    return local.subList(0, count);
  }

  private static long heapBytes(SealedSegment segment) {
    return FILE_HEAP_BYTES + segment.bytes() / DATA_BYTES_PER_HEAP_BYTE;
  }
}
