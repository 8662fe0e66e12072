package io.minikafka.group.record;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What a group committed for a partition.
 *
 * @param offset the next to read; see {@link #isPosition}
 * @param epoch the log epoch of the last record read; 0 unknown
 * @param committedAtMs wall clock, ms since the epoch
 * @param metadata the client's own words, at most 4 KiB
 * @param leaderEpoch what a Kafka client committed; the broker only returns it
 * @param deliveries what a share group has delivered from {@code offset} on, ascending
 */
public record CommittedOffset(
    long offset,
    int epoch,
    long committedAtMs,
    String metadata,
    int leaderEpoch,
    List<DeliveredRange> deliveries) {
  public static final int NO_LEADER_EPOCH = -1;

  /** More deliveries than this are kept as {@link PackedRanges}. */
  public static final int MAX_UNPACKED = 128;

  public CommittedOffset(long offset, int epoch, long committedAtMs, String metadata) {
    this(offset, epoch, committedAtMs, metadata, NO_LEADER_EPOCH);
  }

  public CommittedOffset(
      long offset, int epoch, long committedAtMs, String metadata, int leaderEpoch) {
    this(offset, epoch, committedAtMs, metadata, leaderEpoch, List.of());
  }

  /**
   * False for a negative offset, which means something only to the Kafka client that committed it.
   */
  public boolean isPosition() {
    return offset >= 0;
  }

  /** How many of these offsets a share group has finished above its committed offset. */
  public long finishedBetween(long first, long end) {
    long finished = 0;
    for (DeliveredRange range : deliveries) {
      if (range.count() == DeliveredRange.FINISHED) {
        finished += Math.max(0, Math.min(end, range.end()) - Math.max(first, range.first()));
      }
    }
    return finished;
  }

  /** The number of offsets in the matching {@link #deliveries}. */
  public long count(Predicate<DeliveredRange> which) {
    long count = 0;
    for (DeliveredRange range : deliveries) {
      count += which.test(range) ? range.length() : 0;
    }
    return count;
  }

  public CommittedOffset withDeliveries(List<DeliveredRange> changed) {
    return new CommittedOffset(offset, epoch, committedAtMs, metadata, leaderEpoch, kept(changed));
  }

  private static List<DeliveredRange> kept(List<DeliveredRange> ranges) {
    return ranges.size() > MAX_UNPACKED ? PackedRanges.of(ranges) : List.copyOf(ranges);
  }

  /** The same state, in which no receipt works any more. */
  public CommittedOffset withoutClaims() {
    if (count(range -> range.claim() != null) == 0) {
      return this;
    }
    return withDeliveries(
        DeliveredRange.merged(deliveries.stream().map(range -> range.withClaim(null)).toList()));
  }

  /** Merges the deliveries, and moves the offset past the finished records at their start. */
  public CommittedOffset normalized() {
    List<DeliveredRange> ranges = DeliveredRange.merged(deliveries);
    boolean advances =
        !ranges.isEmpty()
            && ranges.getFirst().first() == offset
            && ranges.getFirst().count() == DeliveredRange.FINISHED;
    long start = advances ? ranges.removeFirst().end() : offset;
    return new CommittedOffset(start, epoch, committedAtMs, metadata, leaderEpoch, kept(ranges));
  }

  /**
   * Gives the offsets that have no range yet their state in {@code others}. Where those overlap,
   * the earlier element wins.
   */
  public CommittedOffset filledWith(List<DeliveredRange> others) {
    NavigableMap<Long, DeliveredRange> filled = new TreeMap<>();
    deliveries.forEach(range -> filled.put(range.first(), range));
    for (DeliveredRange range : others) {
      for (long at = Math.max(offset, range.first()); at < range.end(); ) {
        Map.Entry<Long, DeliveredRange> below = filled.floorEntry(at);
        if (below != null && below.getValue().end() > at) {
          at = below.getValue().end();
        } else {
          long next = Objects.requireNonNullElse(filled.higherKey(at), Long.MAX_VALUE);
          filled.put(at, range.withOffsets(at, Math.min(next, range.end())));
        }
      }
    }
    return withDeliveries(List.copyOf(filled.values())).normalized();
  }

  public CommittedOffset withLeaderEpoch(int changed) {
    return new CommittedOffset(offset, epoch, committedAtMs, metadata, changed, deliveries);
  }

  /** The same position as a new commit, without what only its client could vouch for. */
  public CommittedOffset recommitted(long wallMs) {
    return new CommittedOffset(offset, epoch, wallMs, metadata, NO_LEADER_EPOCH, deliveries);
  }

  /** Without the offsets from {@code end} on, which new records will use. */
  public CommittedOffset truncatedTo(long end) {
    List<DeliveredRange> below =
        deliveries.stream()
            .filter(range -> range.first() < end)
            .map(range -> range.withOffsets(range.first(), Math.min(end, range.end())))
            .toList();
    return new CommittedOffset(
        Math.min(offset, end), epoch, committedAtMs, metadata, leaderEpoch, kept(below));
  }
}
