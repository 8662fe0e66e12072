package io.minikafka.broker.groups;

import io.minikafka.group.result.GroupSummary;
import io.minikafka.security.acl.Access;
import java.util.List;
import java.util.OptionalLong;

/**
 * A group's lag at one moment, in total and for each partition.
 *
 * @param lastUsedMs when the group last had a member or a commit; {@code Long.MAX_VALUE} while it
 *     has members
 * @param totalRecords the sum of the known lags
 * @param unknown the number of partitions whose lag is unknown, because they are offline
 * @param uncommitted the number of online partitions that have no commit
 * @param maxMs the longest lag in time; empty if none is known
 * @param inFlight the total number of records in flight
 * @param partitions all partitions of the group's topics, sorted by topic and number
 */
public record GroupLag(
    GroupSummary summary,
    long lastUsedMs,
    long totalRecords,
    int unknown,
    int uncommitted,
    OptionalLong maxMs,
    long inFlight,
    List<PartitionLag> partitions) {

  static GroupLag of(GroupSummary summary, long lastUsedMs, List<PartitionLag> partitions) {
    return new GroupLag(
        summary,
        lastUsedMs,
        partitions.stream().mapToLong(one -> one.lagRecords().orElse(0)).sum(),
        (int) partitions.stream().filter(one -> one.lagRecords().isEmpty()).count(),
        partitions.stream()
            .filter(one -> one.commit().isEmpty() && one.offline().isEmpty())
            .mapToInt(one -> 1 + one.omitted())
            .sum(),
        partitions.stream().flatMapToLong(one -> one.lagMs().stream()).max(),
        partitions.stream().mapToLong(one -> one.inFlight().orElse(0)).sum(),
        List.copyOf(partitions));
  }

  /** Returns a copy that lists only these partitions, but keeps the totals of all. */
  GroupLag part(List<PartitionLag> some) {
    return new GroupLag(
        summary,
        lastUsedMs,
        totalRecords,
        unknown,
        uncommitted,
        maxMs,
        inFlight,
        List.copyOf(some));
  }

  GroupLag visibleTo(Access access) {
    return access.isUnrestricted()
        ? this
        : of(
            summary,
            lastUsedMs,
            partitions.stream().filter(one -> access.seesTopic(one.partition().topic())).toList());
  }
}
