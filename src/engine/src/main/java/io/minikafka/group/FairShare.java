package io.minikafka.group;

import io.minikafka.PartitionId;
import java.util.Optional;

/**
 * Keeps the locks and retries of one share group from taking the memory that other queues need.
 *
 * <p>Above a small minimum, a group takes new jobs only while it holds less than remains free for
 * new groups. One group thus stops at about half of that memory, and the next at half of the rest.
 * Acknowledgements are not limited here. Due retries still run, within the minimum, so a group that
 * has stopped frees its memory again.
 */
public record FairShare(Capacity capacity, Group group) {
  /**
   * A partition delivers no new jobs while this many of its ranges wait for a retry or a dead
   * letter, because a reset stores all its ranges in one record.
   */
  public static final int MAX_DEFERRED_RANGES = 200_000;

  /** The same limit before format 8, in which each change rewrites all ranges of its partition. */
  public static final int MAX_UNPAGED_RANGES = 5_000;

  public static final String TOO_MANY_LOCKS =
      "the group's running jobs use its share of minikafka.group.max-bytes; settle them, or increase the heap";

  private static final int MIN_BYTES = 16 << 10;

  /** For reading between two events. */
  public static FairShare of(Group group, long wallMs) {
    return new FairShare(new Capacity(group.table, wallMs), group);
  }

  /** Whether the group may lock any further job, even a retry. */
  public boolean allowsLock() {
    return group.pendingBytes() <= MIN_BYTES || isWithinShare();
  }

  /** Why the partition may not deliver jobs for the first time. Each could become a retry. */
  public Optional<DeliveryStop> stop(PartitionId id) {
    int deferred = group.offsets.pages(id).deferredCount();
    if (deferred >= MAX_DEFERRED_RANGES) {
      return Optional.of(DeliveryStop.TOO_MANY_RETRIES);
    }
    if (deferred >= MAX_UNPAGED_RANGES && !group.table.hasQueueFormat()) {
      return Optional.of(DeliveryStop.UPGRADE_NOT_FINALIZED);
    }
    return isWithinShare() ? Optional.empty() : Optional.of(DeliveryStop.MEMORY);
  }

  private boolean isWithinShare() {
    // A deferred range usually lies between finished ones, which it keeps from merging.
    int ranges = 2 * group.offsets.deferredRanges();
    long held =
        group.pendingBytes()
            + Footprint.ofPages(group.name, ranges / PagedCommit.SPLIT_RANGES, ranges);
    return held <= MIN_BYTES || capacity.hasFreeForNewGroups(held);
  }
}
