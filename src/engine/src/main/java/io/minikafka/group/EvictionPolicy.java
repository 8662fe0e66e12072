package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupEvent.LogEnds;
import io.minikafka.group.GroupEvent.LogStarts;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.limit.LargestFamily;
import io.minikafka.limit.NameFamily;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which unused groups must survive an eviction, and in which order the others are evicted.
 *
 * <p>A share group is the only record of which jobs have not succeeded. One with a pause or with
 * failed jobs waits for an operator, and is never evicted. One with unfinished jobs may only lack
 * its workers, but a leaked share group soon has unfinished jobs too. It is therefore evicted last,
 * and only if its {@link NameFamily} has most of the groups, as the family of a leak does. In a
 * topic with {@code retention.finished.ms}, no queue is evicted, because its jobs would then be
 * deleted.
 */
final class EvictionPolicy {
  /** The groups are evicted in this order. */
  private enum Rank {
    LARGEST_FAMILY,
    OTHER_FAMILY,
    UNFINISHED_JOBS
  }

  private final GroupTable table;

  /** Unlike {@link GroupTable#largestFamily}, it is found by number and not by memory. */
  private final LargestFamily commonestFamily;

  private LogStarts starts = _ -> OptionalLong.empty();
  private LogEnds ends = _ -> OptionalLong.empty();
  private Predicate<PartitionId> deletesFinished = _ -> false;

  EvictionPolicy(GroupTable table) {
    this.table = table;
    this.commonestFamily = new LargestFamily(() -> NameFamily.largest(table.groups.keySet()));
  }

  void useLogs(LogStarts starts, LogEnds ends) {
    this.starts = starts;
    this.ends = ends;
  }

  void useFinishedRetention(Predicate<PartitionId> deletesFinished) {
    this.deletesFinished = deletesFinished;
  }

  void groupsChanged() {
    commonestFamily.changed();
  }

  boolean protects(Group group) {
    if ((group.isShareGroup() || NeededOffsets.hasNoWorkerYet(group))
        && group.offsets.commits.keySet().stream().anyMatch(deletesFinished)) {
      return true;
    }
    return group.isShareGroup()
        && (table.config(group.name).isPaused()
            || hasFailedJobs(group)
            || (!isOfMajority(group) && hasUnfinishedJobs(group)));
  }

  /** Sorts by rank, and within a rank puts the least recently used group first. */
  List<Group> sorted(Stream<Group> groups, long nowMs) {
    record Ranked(Group group, Rank rank) {}
    NameFamily largest = table.largestFamily.get();
    return groups
        .map(group -> new Ranked(group, rank(group, largest, nowMs)))
        .sorted(Comparator.comparing(Ranked::rank).thenComparingLong(one -> one.group.lastUsedMs()))
        .map(Ranked::group)
        .toList();
  }

  private Rank rank(Group group, NameFamily largest, long nowMs) {
    if (group.isShareGroup() && hasUnfinishedJobs(group)) {
      return Rank.UNFINISHED_JOBS;
    }
    // The group of the current event must not come first because of its name.
    return group.lastUsedMs() < nowMs && largest.contains(group.name)
        ? Rank.LARGEST_FAMILY
        : Rank.OTHER_FAMILY;
  }

  private boolean isOfMajority(Group group) {
    NameFamily family = commonestFamily.get();
    return family.isMajority() && family.contains(group.name);
  }

  private static boolean hasFailedJobs(Group group) {
    return !group.offsets.failed.isEmpty()
        || (group.offsets.deferredRanges() > 0
            && group.offsets.positions().values().stream()
                .flatMap(commit -> commit.deliveries().stream())
                .anyMatch(DeliveredRange::awaitsDeadLetter));
  }

  private boolean hasUnfinishedJobs(Group group) {
    return group.offsets.commits.entrySet().stream()
        .anyMatch(commit -> hasRecordsFrom(commit.getKey(), commit.getValue()));
  }

  /** An offline partition may have records anywhere. */
  private boolean hasRecordsFrom(PartitionId partition, CommittedOffset commit) {
    long first = Math.max(commit.offset(), starts.start(partition).orElse(0));
    return first < ends.end(partition).orElse(Long.MAX_VALUE);
  }
}
