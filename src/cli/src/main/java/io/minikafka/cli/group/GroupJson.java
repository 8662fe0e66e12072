package io.minikafka.cli.group;

import io.minikafka.admin.v1.BlockingTransaction;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupLag;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.Member;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.Rebalance;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import java.time.Instant;
import java.util.List;

/** What the commands on groups print for programs. A field that is not known is left out. */
final class GroupJson {
  private GroupJson() {}

  static JsonObject group(Group group) {
    return new JsonObject()
        .put("group", group.getName())
        .put("state", Formats.state(group.getState()))
        .put("generation", group.getGeneration())
        .put("assignor", group.getAssignor())
        .put("memberCount", group.getMemberCount())
        .put("committedPartitionCount", group.getCommittedPartitionCount())
        .put("totalLagRecords", group.getTotalLagRecords())
        .putIf(group.hasMaxLagTime(), "maxLagSeconds", group.getMaxLagTime())
        .put("unknownLagPartitionCount", group.getUnknownLagPartitionCount())
        .putIf(
            group.hasTotalInFlightRecords(),
            "totalInFlightRecords",
            group.getTotalInFlightRecords())
        .put("kind", Formats.kind(group.getKind()))
        .putNonEmpty("protocolType", group.getProtocolType())
        .putIf(group.hasQueue(), "queue", group.getQueue());
  }

  static JsonObject described(GroupServiceDescribeResponse answer) {
    return group(answer.getGroup())
        .put("members", answer.getMembersList(), GroupJson::member)
        .put("partitions", answer.getPartitionsList(), GroupJson::partition)
        .put("rebalances", answer.getRebalancesList(), GroupJson::rebalance);
  }

  /** One look. */
  static JsonObject lag(Instant at, List<GroupLag> groups) {
    return new JsonObject()
        .put("at", at.toString())
        .put(
            "groups",
            groups,
            group ->
                group(group.getGroup())
                    .put("partitions", group.getPartitionsList(), GroupJson::partition));
  }

  private static JsonObject partition(PartitionLag lag) {
    return JsonObject.of(lag.getTopic(), lag.getPartition())
        .putNonEmpty("owner", lag.getOwner())
        .putIf(lag.hasCommittedOffset(), "committedOffset", lag.getCommittedOffset())
        .putIf(lag.hasCommittedOffset(), "committedAt", lag.getCommittedAt())
        .putNonEmpty("metadata", lag.getMetadata())
        .put("logStartOffset", lag.getLogStartOffset())
        .put("highWatermark", lag.getHighWatermark())
        .putIf(lag.hasLagRecords(), "lagRecords", lag.getLagRecords())
        .putIf(
            lag.getOmittedPartitionCount() > 0,
            "omittedPartitionCount",
            lag.getOmittedPartitionCount())
        .putIf(lag.hasLagTime(), "lagSeconds", lag.getLagTime())
        .putIf(lag.hasInFlightRecords(), "inFlightRecords", lag.getInFlightRecords())
        .putIf(lag.hasDelayedRecords(), "delayedRecords", lag.getDelayedRecords())
        .putIf(lag.hasWaitingRecords(), "waitingRecords", lag.getWaitingRecords())
        .put("deletedUnreadRecords", lag.getDeletedUnreadRecords())
        .putIf(lag.hasTimeUntilDeletion(), "secondsUntilDeletion", lag.getTimeUntilDeletion())
        .putIf(lag.hasBytesUntilDeletion(), "bytesUntilDeletion", lag.getBytesUntilDeletion())
        .putIf(
            lag.hasBlockingTransaction(),
            "blockingTransaction",
            blocking(lag.getBlockingTransaction()))
        .putNonEmpty("offlineReason", lag.getOfflineReason());
  }

  private static JsonObject blocking(BlockingTransaction open) {
    return new JsonObject()
        .put("producerId", open.getProducerId())
        .put("lastStableOffset", open.getLastStableOffset())
        .put("startedAt", open.getStartedAt());
  }

  private static JsonObject member(Member member) {
    return new JsonObject()
        .put("memberId", member.getId())
        .putNonEmpty("instanceId", member.getInstanceId())
        .putNonEmpty("clientName", member.getClientId())
        .putNonEmpty("host", member.getHost())
        .put("state", Formats.state(member.getState()))
        .put("protocolVersion", member.getProtocolVersion())
        .put("sessionTimeoutSeconds", member.getSessionTimeout())
        .put("rebalanceTimeoutSeconds", member.getRebalanceTimeout())
        .put("sessionAgeSeconds", member.getSessionAge())
        .put("topics", member.getTopicsList())
        .put(
            "owned",
            member.getOwnedList(),
            owned ->
                JsonObject.of(owned.getTopic(), owned.getPartition())
                    .put("grant", owned.getGrant())
                    .putIf(owned.hasLetGoWithin(), "letGoWithinSeconds", owned.getLetGoWithin()))
        .put(
            "pending",
            member.getPendingList(),
            pending -> JsonObject.of(pending.getTopic(), pending.getPartition()));
  }

  private static JsonObject rebalance(Rebalance rebalance) {
    return new JsonObject()
        .put("generation", rebalance.getGeneration())
        .put("startedAt", rebalance.getStartedAt())
        .put("reasons", rebalance.getReasonsList())
        .put("memberCount", rebalance.getMemberCount())
        .put("movedPartitionCount", rebalance.getMovedPartitionCount())
        .putIf(rebalance.hasDuration(), "durationSeconds", rebalance.getDuration())
        .put("superseded", rebalance.getSuperseded());
  }
}
