package io.minikafka.broker.groups;

import io.minikafka.TopicPartition;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.partition.OpenTransaction;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far a group has read one partition, at one moment.
 *
 * @param owner id of the member that owns it; empty if nobody does
 * @param logStart log start offset
 * @param highWatermark all below it is visible
 * @param lagRecords offsets from what is committed, or the log start if that is higher, to the high
 *     watermark, less those that a share group has finished; never negative. Empty without a
 *     commit, or if the partition is offline
 * @param lagMs since the oldest unread record was appended, by the broker's wall clock and without
 *     planned retry delays; 0 if nothing is unread. Empty if {@code lagRecords} is, or if nobody
 *     can tell
 * @param deletedUnread offsets from the commit to the last deleted record, less the finished ones
 * @param deletionInMs until retention by time may delete the oldest unread record; 0 if that is due
 * @param deletionInBytes that may be appended until retention by size may; 0 if that is due
 * @param offline empty, or why the partition serves nothing
 * @param blocking the oldest open transaction, at which committed reads stop
 * @param inFlight records that members hold and have not acknowledged; empty unless it is a share
 *     group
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
    OptionalLong inFlight) {}
