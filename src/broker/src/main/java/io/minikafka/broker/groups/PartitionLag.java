package io.minikafka.broker.groups;

import io.minikafka.TopicPartition;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.partition.OpenTransaction;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A group's lag in one partition, at one moment.
 *
 * @param owner the id of the member that owns the partition; empty if there is none
 * @param logStart the log start offset
 * @param highWatermark the offset below which records are visible
 * @param lagRecords the number of offsets from the commit, or from the log start if that is higher
 *     or there is no commit, to the high watermark, minus those that a share group has finished. It
 *     is never negative, and is empty if the partition is offline
 * @param lagMs the time since the oldest unread record was appended, by the broker's wall clock and
 *     without planned retry delays; 0 if nothing is unread. It is empty if {@code lagRecords} is
 *     empty or the append time is unknown
 * @param deletedUnread the number of offsets from the commit to the last deleted record, minus the
 *     finished ones
 * @param deletionInMs the time until retention by time may delete the oldest unread record; 0 if
 *     that is already due
 * @param deletionInBytes the bytes that can be appended before retention by size may delete that
 *     record; 0 if that is already due
 * @param offline why the partition is offline; empty if it is online
 * @param blocking the oldest open transaction, at which committed reads stop
 * @param inFlight the number of records that members hold and have not acknowledged; empty unless
 *     the group is a share group
 * @param omitted the number of other partitions of the topic, all without a commit, that have no
 *     entry of their own. {@code lagRecords} includes theirs
 */
public record PartitionLag(
    TopicPartition partition,
    String owner,
    Optional<CommittedOffset> commit,
    long logStart,
    long highWatermark,
    OptionalLong lagRecords,
    OptionalLong lagMs,
    long deletedUnread,
    OptionalLong deletionInMs,
    OptionalLong deletionInBytes,
    String offline,
    Optional<OpenTransaction> blocking,
    OptionalLong inFlight,
    int omitted) {

  /**
   * Whether the lag counts from a commit. Any other lag is only an upper bound, and must not raise
   * an alert: the group may have started at the end, may never commit, or may not read the
   * partition.
   */
  public boolean isFromCommit() {
    return commit.isPresent();
  }
}
