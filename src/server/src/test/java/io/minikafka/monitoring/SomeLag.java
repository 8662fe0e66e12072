package io.minikafka.monitoring;

import io.minikafka.TopicPartition;
import io.minikafka.broker.groups.GroupLag;
import io.minikafka.broker.groups.PartitionLag;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.QueueStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** Lags as the broker might tell them. */
final class SomeLag {
  private SomeLag() {}

  /** A group that has committed so many partitions of a topic: number n is n records behind. */
  static GroupLag of(String group, String topic, int partitions) {
    return group(
        group,
        0,
        IntStream.range(0, partitions)
            .mapToObj(n ->
                partition(
                    new TopicPartition(topic, n), OptionalLong.of(n), OptionalLong.of(1500L * n)))
            .toList());
  }

  static GroupLag withoutMembers(GroupLag lag, long lastUsedMs) {
    var summary =
        new GroupSummary(
            lag.summary().group(),
            GroupSummary.State.EMPTY,
            7,
            "range",
            0,
            lag.partitions().size(),
            GroupSummary.Kind.NATIVE,
            "");
    return new GroupLag(
        summary, lastUsedMs, 0, 0, 0, OptionalLong.empty(), 0, lag.partitions(), Optional.empty());
  }

  /** It was paused at the time of 1 s, and its newest job failed at 4 s. */
  static GroupLag shareGroup(String group, long inFlight) {
    var summary =
        new GroupSummary(
            group, GroupSummary.State.STABLE, 1, "simple", 1, 0, GroupSummary.Kind.SHARE, "share");
    var topic = new QueueStatus.Topic("t", new JobCounts(7, inFlight, 3, 4, false), false);
    var queue =
        new QueueStatus(group, List.of(topic), OptionalLong.of(1_000), OptionalLong.of(4_000));
    return new GroupLag(
        summary,
        Long.MAX_VALUE,
        0,
        0,
        0,
        OptionalLong.empty(),
        inFlight,
        List.of(),
        Optional.of(queue));
  }

  static GroupLag group(String group, int uncommitted, List<PartitionLag> partitions) {
    return new GroupLag(
        new GroupSummary(
            group,
            GroupSummary.State.EMPTY,
            7,
            "range",
            2,
            partitions.size() - uncommitted,
            GroupSummary.Kind.NATIVE,
            ""),
        Long.MAX_VALUE,
        0,
        0,
        uncommitted,
        OptionalLong.empty(),
        0,
        partitions,
        Optional.empty());
  }

  static PartitionLag partition(TopicPartition name, OptionalLong records, OptionalLong ms) {
    return partition(name, records, ms, 0);
  }

  static PartitionLag partition(
      TopicPartition name, OptionalLong records, OptionalLong ms, long deletedUnread) {
    return partition(
        name, Optional.of(new CommittedOffset(1, 0, 0, "")), records, ms, deletedUnread);
  }

  static PartitionLag uncommitted(TopicPartition name, long ms) {
    return partition(name, Optional.empty(), OptionalLong.of(1), OptionalLong.of(ms), 0);
  }

  private static PartitionLag partition(
      TopicPartition name,
      Optional<CommittedOffset> commit,
      OptionalLong records,
      OptionalLong ms,
      long deletedUnread) {
    return new PartitionLag(
        name,
        "",
        commit,
        0,
        1,
        records,
        ms,
        deletedUnread,
        OptionalLong.empty(),
        OptionalLong.empty(),
        "",
        Optional.empty(),
        OptionalLong.empty(),
        0);
  }
}
