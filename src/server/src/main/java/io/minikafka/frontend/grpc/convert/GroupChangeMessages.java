package io.minikafka.frontend.grpc.convert;

import static io.minikafka.frontend.grpc.convert.BrokerMessages.timestamp;

import com.google.protobuf.Timestamp;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetResponse;
import io.minikafka.admin.v1.GroupServiceListResponse;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetResponse;
import io.minikafka.admin.v1.GroupServiceStartQueueResponse;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetResponse;
import io.minikafka.admin.v1.GroupSetting;
import io.minikafka.admin.v1.GroupState;
import io.minikafka.admin.v1.OffsetClamp;
import io.minikafka.admin.v1.QueueStart;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.broker.groups.GroupConfiguration;
import io.minikafka.broker.offsets.AppliedReset;
import io.minikafka.broker.offsets.CommittedPartition;
import io.minikafka.broker.offsets.OffsetPlan;
import io.minikafka.broker.offsets.PartitionOffset;
import io.minikafka.broker.offsets.PartitionReset;
import io.minikafka.broker.offsets.PartitionSelection;
import io.minikafka.broker.offsets.ResetTarget;
import io.minikafka.broker.offsets.UndoneReset;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.share.StartQueue;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.TopicPrecondition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Converts changes to groups and their offsets to and from gRPC messages. Stateless. */
public final class GroupChangeMessages {
  private GroupChangeMessages() {}

  public static List<PartitionSelection> selections(List<TopicPartitions> partitions) {
    return partitions.stream()
        .map(one ->
            new PartitionSelection(
                one.getTopic(),
                TopicPrecondition.ofId(one.getExpectedTopicId()),
                one.getPartitionsList()))
        .toList();
  }

  public static ResetTarget target(GroupServicePlanOffsetResetRequest request) {
    return switch (request.getTargetCase()) {
      case EARLIEST -> new ResetTarget.Earliest();
      case LATEST -> new ResetTarget.Latest();
      case OFFSET -> new ResetTarget.Offset(request.getOffset());
      case TIMESTAMP ->
          new ResetTarget.Time(
              request.getTimestamp().getSeconds(), request.getTimestamp().getNanos());
      case DURATION ->
          new ResetTarget.Ago(request.getDuration().getSeconds(), request.getDuration().getNanos());
      case SHIFT -> new ResetTarget.Shift(request.getShift());
      case FROM_GROUP -> new ResetTarget.FromGroup(request.getFromGroup());
      case FROM_PLAN -> new ResetTarget.FromPlan(request.getFromPlan());
      case OFFSETS ->
          new ResetTarget.Offsets(
              request.getOffsets().getOffsetsList().stream()
                  .map(one ->
                      new PartitionOffset(one.getTopic(), one.getPartition(), one.getOffset()))
                  .toList());
      case TARGET_NOT_SET -> new ResetTarget.None();
    };
  }

  public static GroupServicePlanOffsetResetResponse plan(OffsetPlan plan) {
    return GroupServicePlanOffsetResetResponse.newBuilder()
        .setToken(plan.token())
        .setExpiresAt(timestamp(plan.expiresAt()))
        .setState(state(plan.state()))
        .addAllMembers(plan.members())
        .addAllPartitions(resets(plan.partitions()))
        .addAllWarnings(plan.warnings())
        .build();
  }

  public static GroupServiceApplyOffsetResetResponse applied(AppliedReset reset) {
    return GroupServiceApplyOffsetResetResponse.newBuilder()
        .setGroup(reset.group())
        .setGeneration(reset.generation())
        .addAllPartitions(resets(reset.partitions()))
        .setChangedPartitionCount(reset.changed())
        .build();
  }

  public static Result<Optional<OffsetReset>> start(QueueStart start) {
    return switch (start) {
      case QUEUE_START_UNSPECIFIED -> Result.done(Optional.empty());
      case QUEUE_START_EARLIEST -> Result.done(Optional.of(new OffsetReset.Earliest()));
      case QUEUE_START_LATEST -> Result.done(Optional.of(new OffsetReset.Latest()));
      case UNRECOGNIZED -> Result.refused(Refusal.invalid("start", "start has an unknown value"));
    };
  }

  public static GroupServiceStartQueueResponse started(StartQueue.Started started) {
    var response = GroupServiceStartQueueResponse.newBuilder().setWarning(started.warning());
    started
        .start()
        .ifPresent(start ->
            response.setStart(
                start instanceof OffsetReset.Latest
                    ? QueueStart.QUEUE_START_LATEST
                    : QueueStart.QUEUE_START_EARLIEST));
    return response.build();
  }

  public static GroupServiceListResponse configured(
      GroupConfiguration.Listed listed, Access access) {
    var response = GroupServiceListResponse.newBuilder();
    response
        .getConfiguredBuilder()
        .addAllNames(listed.configured().stream().filter(access::seesGroup).toList());
    listed
        .queues()
        .forEach((group, topics) -> {
          List<String> visible = topics.stream().filter(access::seesTopic).toList();
          if (access.seesGroup(group) && !visible.isEmpty()) {
            response.addQueuesBuilder().setGroup(group).addAllTopics(visible);
          }
        });
    return response.build();
  }

  public static OptionalLong expectedResetAtMs(GroupServiceUndoOffsetResetRequest request) {
    Timestamp at = request.getExpectedResetAt();
    return request.hasExpectedResetAt()
        ? OptionalLong.of(at.getSeconds() * 1000 + at.getNanos() / 1_000_000)
        : OptionalLong.empty();
  }

  public static GroupServiceUndoOffsetResetResponse undone(UndoneReset reset) {
    return GroupServiceUndoOffsetResetResponse.newBuilder()
        .setGeneration(reset.generation())
        .setResetAt(timestamp(reset.resetAt()))
        .addAllPartitions(resets(reset.partitions()))
        .setGroupGone(reset.groupGone())
        .build();
  }

  public static List<io.minikafka.admin.v1.CommittedPartition> committed(
      List<CommittedPartition> offsets) {
    return offsets.stream()
        .map(one ->
            io.minikafka.admin.v1.CommittedPartition.newBuilder()
                .setTopic(one.topic())
                .setPartition(one.partition())
                .setOffset(one.offset())
                .setMetadata(one.metadata())
                .build())
        .toList();
  }

  private static List<io.minikafka.admin.v1.PartitionReset> resets(List<PartitionReset> resets) {
    return resets.stream().map(GroupChangeMessages::reset).toList();
  }

  private static io.minikafka.admin.v1.PartitionReset reset(PartitionReset reset) {
    io.minikafka.admin.v1.PartitionReset.Builder message =
        io.minikafka.admin.v1.PartitionReset.newBuilder()
            .setTopic(reset.topic())
            .setPartition(reset.partition())
            .setReplayedRecords(reset.replayed())
            .setSkippedRecords(reset.skipped())
            .setClamp(
                switch (reset.clamp()) {
                  case NONE -> OffsetClamp.OFFSET_CLAMP_UNSPECIFIED;
                  case TO_LOG_START -> OffsetClamp.OFFSET_CLAMP_TO_LOG_START;
                  case TO_END -> OffsetClamp.OFFSET_CLAMP_TO_END;
                })
            .addAllWarnings(reset.warnings());
    reset.oldOffset().ifPresent(message::setOldOffset);
    reset.newOffset().ifPresent(message::setNewOffset);
    return message.build();
  }

  static GroupState state(GroupSummary.State state) {
    return switch (state) {
      case EMPTY -> GroupState.GROUP_STATE_EMPTY;
      case STABLE -> GroupState.GROUP_STATE_STABLE;
      case REBALANCING -> GroupState.GROUP_STATE_REBALANCING;
    };
  }

  public static List<GroupSetting> settings(GroupConfig config) {
    return GroupConfigKey.settable().stream()
        .filter(config::isListed)
        .map(key ->
            GroupSetting.newBuilder()
                .setKey(key.key())
                .setValue(config.value(key))
                .setOverridden(config.overrides().containsKey(key))
                .setAllowed(key.bounds())
                .setDescription(key.doc())
                .build())
        .toList();
  }
}
