package io.minikafka.frontend.grpc.convert;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.DeleteRecordsResult;
import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.ScheduleCause;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.SettingSource;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicOverrides;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.admin.v1.TopicUsage;
import io.minikafka.broker.schedule.ScheduleStatus;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.broker.topics.PartitionDescription;
import io.minikafka.broker.topics.TopicDescription;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.TopicSettings.EffectiveSetting;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Converts topic descriptions to gRPC messages. Stateless. */
public final class TopicMessages {
  /** Per partition; ListSegments returns all of them. */
  private static final int MAX_RANGES = 100;

  private TopicMessages() {}

  public static Topic topic(TopicEntry entry) {
    return Topic.newBuilder()
        .setName(entry.name())
        .setId(entry.id().toString())
        .setPartitionCount(entry.partitions())
        .setInternal(entry.isInternal())
        .build();
  }

  public static Schedule schedule(ScheduleStatus status) {
    Schedule.Builder message =
        Schedule.newBuilder()
            .setTopic(status.name())
            .setTargetTopic(status.target())
            .setPaused(status.paused())
            .setLateness(Durations.fromSeconds(status.lateSeconds()))
            .setBlockedReason(status.problem());
    if (status.cause() != ScheduleStatus.Cause.NONE) {
      message.setCause(ScheduleCause.valueOf("SCHEDULE_CAUSE_" + status.cause().name()));
    }
    status.nextDueMs().ifPresent(ms -> message.setNextDueTime(Timestamps.fromMillis(ms)));
    return message.build();
  }

  /** For a caller who may not read configs, of which the target is one. */
  public static Schedule scheduleWithoutTarget(ScheduleStatus status) {
    return schedule(status).toBuilder()
        .clearTargetTopic()
        .setTargetHidden(!status.target().isEmpty())
        .setBlockedReason(
            switch (status.cause()) {
              case TARGET_MISSING -> "the target does not exist";
              case TARGET_UNUSABLE -> "the target cannot receive jobs";
              case STORAGE -> "a log cannot be read or written";
              default -> status.problem();
            })
        .build();
  }

  public static TopicUsage usage(List<PartitionDescription> partitions) {
    TopicUsage.Builder sum = TopicUsage.newBuilder();
    for (PartitionDescription one : partitions) {
      one.stats()
          .ifPresent(stats ->
              sum.setSizeBytes(sum.getSizeBytes() + stats.bytes())
                  .setRemoteBytes(sum.getRemoteBytes() + stats.remoteBytes())
                  .setSegmentCount(sum.getSegmentCount() + stats.segments()));
      sum.setRecordCount(sum.getRecordCount() + one.highWatermark() - one.logStart())
          .setOfflinePartitionCount(
              sum.getOfflinePartitionCount() + (one.offline().isEmpty() ? 0 : 1))
          .setDamagedRangeCount(sum.getDamagedRangeCount() + one.damage().size());
    }
    return sum.build();
  }

  public static List<Setting> settings(TopicDescription description) {
    return description.settings().stream().map(TopicMessages::setting).toList();
  }

  public static TopicOverrides overrides(List<EffectiveSetting> settings) {
    var overrides = TopicOverrides.newBuilder();
    settings.stream()
        .map(TopicMessages::setting)
        .filter(setting -> setting.getSource() == SettingSource.SETTING_SOURCE_TOPIC)
        .forEach(setting -> overrides.putSettings(setting.getKey(), setting.getValue()));
    return overrides.build();
  }

  private static Setting setting(EffectiveSetting setting) {
    return Setting.newBuilder()
        .setKey(setting.key().key())
        .setValue(setting.value())
        .setSource(
            switch (setting.source()) {
              case TOPIC -> SettingSource.SETTING_SOURCE_TOPIC;
              case BROKER_DEFAULT -> SettingSource.SETTING_SOURCE_BROKER_DEFAULT;
            })
        .setAllowed(setting.key().bounds())
        .setDescription(setting.key().doc())
        .build();
  }

  public static List<Partition> partitions(TopicDescription description) {
    return description.partitions().stream().map(TopicMessages::partition).toList();
  }

  private static Partition partition(PartitionDescription partition) {
    Partition.Builder message =
        Partition.newBuilder()
            .setPartition(partition.partition())
            .setEpoch(partition.epoch())
            .setLogStartOffset(partition.logStart())
            .setHighWatermark(partition.highWatermark())
            .setDurableOffset(partition.durable())
            .setLogEndOffset(partition.logEnd())
            .setOfflineReason(partition.offline());
    message.setDamagedRangeCount(partition.damage().size());
    partition.damage().stream()
        .limit(MAX_RANGES)
        .forEach(range -> message.addDamage(LogMessages.range(range)));
    partition
        .stats()
        .ifPresent(stats ->
            message
                .setSizeBytes(stats.bytes())
                .setRemoteBytes(stats.remoteBytes())
                .setSegmentCount(stats.segments()));
    return message.build();
  }

  public static DeleteRecordsResult result(LogStart start) {
    return DeleteRecordsResult.newBuilder()
        .setPartition(start.partition())
        .setLogStartOffset(start.offset())
        .build();
  }

  public static List<SettingChange> changes(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(setting -> SettingChange.set(setting.getKey(), setting.getValue()))
        .toList();
  }

  public static List<SettingChange> changes(TopicServiceUpdateConfigRequest request) {
    return Stream.concat(
            changes(request.getSetMap()).stream(),
            request.getResetList().stream().map(SettingChange::reset))
        .toList();
  }
}
