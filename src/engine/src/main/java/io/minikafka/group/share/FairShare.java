package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.Capacity;
import io.minikafka.group.Footprint;

/**
 * Keeps the locks and retries of one group from taking the memory that other queues need.
 *
 * <p>Above a small minimum, a group takes new jobs only while it holds less than remains free for
 * new groups. One group thus stops at about half of that memory, and the next at half of the rest.
 * Acknowledgements are not limited here. Due retries still run, within the minimum, so a group that
 * has stopped frees its memory again.
 */
record FairShare(Capacity capacity, ShareGroup group) {
  /**
   * A partition delivers no new records while this many of its ranges wait for a retry or a dead
   * letter. A reset stores all its ranges in one record.
   */
  static final int MAX_DEFERRED_RANGES = 5_000;

  static final String TOO_MANY_LOCKS =
      "the group's running jobs use its share of minikafka.group.max-bytes; settle them, or increase the heap";

  private static final int MIN_BYTES = 16 << 10;

  /** Whether the group may lock any further job, even a retry. */
  boolean allowsLock() {
    return group.locks.bytes() <= MIN_BYTES || isWithinShare();
  }

  /** Whether the partition may deliver records for the first time. Each may become a retry. */
  boolean allowsNewJob(PartitionId id) {
    return group.offsets.pages(id).deferredCount() < MAX_DEFERRED_RANGES && isWithinShare();
  }

  private boolean isWithinShare() {
    // A waiting range usually lies between finished ones, which it keeps from merging.
    long held = group.locks.bytes() + Footprint.ofDeliveries(2 * group.offsets.deferredRanges());
    return held <= MIN_BYTES || capacity.hasFreeForNewGroups(held);
  }
}
