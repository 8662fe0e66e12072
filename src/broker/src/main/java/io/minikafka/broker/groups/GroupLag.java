package io.minikafka.broker.groups;

import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.security.acl.Access;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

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
 * @param queue empty unless it is a share group
 */
public record GroupLag(
    GroupSummary summary,
    long lastUsedMs,
    long totalRecords,
    int unknown,
    int uncommitted,
    OptionalLong maxMs,
    long inFlight,
    List<PartitionLag> partitions,
    Optional<QueueStatus> queue) {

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
        List.copyOf(partitions),
        Optional.empty());
  }

  GroupLag withQueue(Optional<QueueStatus> status) {
    return new GroupLag(
        summary,
        lastUsedMs,
        totalRecords,
        unknown,
        uncommitted,
        maxMs,
        inFlight,
        partitions,
        status);
  }

  /** The age of the oldest job that waits in a topic without workers; 0 during a pause. */
  public long unattendedMs() {
    Set<String> unattended =
        queue.filter(status -> status.pausedAtMs().isEmpty()).stream()
            .flatMap(status -> status.topics().stream())
            .filter(topic -> topic.counts().waiting() > 0 && !topic.hasWorkers())
            .map(QueueStatus.Topic::name)
            .collect(Collectors.toSet());
    return partitions.stream()
        .filter(one -> one.isFromCommit() && unattended.contains(one.partition().topic()))
        .flatMapToLong(one -> one.lagMs().stream())
        .max()
        .orElse(0);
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
        List.copyOf(some),
        queue);
  }

  public GroupLag visibleTo(Access access) {
    return access.isUnrestricted()
        ? this
        : of(
                summary,
                lastUsedMs,
                partitions.stream()
                    .filter(one -> access.seesTopic(one.partition().topic()))
                    .toList())
            .withQueue(queue.map(status -> status.only(access::seesTopic)));
  }
}
