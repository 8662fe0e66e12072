package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.PagedCommit;
import io.minikafka.group.record.DeliveredRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides where a fetch begins to look for jobs in an unordered partition. That is usually the
 * lowest offset, so retries come first. Two cases would then keep other jobs waiting:
 *
 * <ul>
 *   <li>Retries that lie far apart, or have failed often, fill only a part of a response. The next
 *       fetch of an HTTP worker therefore begins at the new jobs.
 *   <li>Snoozes use no attempts, so the lowest jobs can return for ever. While a partition has
 *       snoozes, every second fetch begins at the new jobs, and the others go round the older ones.
 * </ul>
 *
 * <p>A fetch that finds nothing from there on looks again from the lowest offset. The turns are not
 * stored.
 */
final class Turns {
  /**
   * @param resumeAt where the round through the older jobs continues
   */
  private record Turn(boolean isForNewJobs, long resumeAt) {
    static final Turn USUAL = new Turn(false, 0);
  }

  /** Has only the partitions whose next turn is not the usual one. */
  private final Map<PartitionId, Turn> next = new HashMap<>();

  /** The offset at which the partition's next fetch begins. */
  long start(PartitionId id, PagedCommit pages, Worker worker) {
    Turn turn = next.getOrDefault(id, Turn.USUAL);
    if (turn.isForNewJobs && (worker.hasToken() || pages.hasSnoozes())) {
      return pages.deliveredEnd();
    }
    return pages.hasSnoozes() ? turn.resumeAt : 0;
  }

  /**
   * Notes what a fetch is about to acquire.
   *
   * @param pages as they are before that
   * @param leavesSlots whether the retries among the ranges leave an HTTP worker's slots free
   */
  void advance(
      PartitionId id, PagedCommit pages, List<DeliveredRange> ranges, boolean leavesSlots) {
    Turn turn = next.getOrDefault(id, Turn.USUAL);
    if (pages.hasSnoozes()) {
      long newJobs = pages.deliveredEnd();
      long end = ranges.getLast().end();
      boolean wasForNewJobs = turn.isForNewJobs && ranges.getFirst().first() >= newJobs;
      next.put(
          id,
          wasForNewJobs ? new Turn(false, turn.resumeAt) : new Turn(true, end < newJobs ? end : 0));
    } else if (leavesSlots) {
      next.put(id, new Turn(true, 0));
    } else {
      next.remove(id);
    }
  }

  void removeIf(Predicate<PartitionId> which) {
    next.keySet().removeIf(which);
  }
}
