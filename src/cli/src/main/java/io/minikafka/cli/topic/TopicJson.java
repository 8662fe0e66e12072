package io.minikafka.cli.topic;

import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.SettingSource;
import io.minikafka.admin.v1.Topic;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import java.util.List;
import java.util.UUID;

/** What the topic commands print for programs. */
final class TopicJson {
  /** Of a topic that would be made. */
  private static final String NO_ID = new UUID(0, 0).toString();

  private TopicJson() {}

  static JsonObject topic(Topic topic) {
    return new JsonObject()
        .put("topic", topic.getName())
        .putIf(!topic.getId().equals(NO_ID), "topicId", topic.getId())
        .put("partitionCount", topic.getPartitionCount())
        .put("internal", topic.getInternal());
  }

  static JsonObject settings(List<Setting> settings) {
    JsonObject byKey = new JsonObject();
    for (Setting setting : settings) {
      byKey.put(
          setting.getKey(),
          new JsonObject().put("value", setting.getValue()).put("source", source(setting)));
    }
    return byKey;
  }

  static String source(Setting setting) {
    return setting.getSource() == SettingSource.SETTING_SOURCE_TOPIC ? "topic" : "broker";
  }

  static JsonObject partition(Partition partition) {
    return new JsonObject()
        .put("partition", partition.getPartition())
        .put("epoch", partition.getEpoch())
        .put("logStartOffset", partition.getLogStartOffset())
        .put("durableOffset", partition.getDurableOffset())
        .put("highWatermark", partition.getHighWatermark())
        .put("logEndOffset", partition.getLogEndOffset())
        .putIf(partition.hasSizeBytes(), "sizeBytes", partition.getSizeBytes())
        .putIf(partition.getRemoteBytes() > 0, "remoteBytes", partition.getRemoteBytes())
        .putIf(partition.hasSegmentCount(), "segmentCount", partition.getSegmentCount())
        .putIf(partition.hasExactRecordCount(), "exactRecordCount", partition.getExactRecordCount())
        .putNonEmpty("offlineReason", partition.getOfflineReason())
        .putIf(
            partition.getDamagedRangeCount() > 0,
            "damagedRangeCount",
            partition.getDamagedRangeCount())
        .putIf(
            partition.getDamagedRangeCount() > 0,
            "damage",
            partition.getDamageList().stream().map(Formats::damageJson).toList());
  }
}
