package io.minikafka.cli.broker;

import com.google.protobuf.Duration;
import io.minikafka.Counted;
import io.minikafka.admin.v1.Broker;
import io.minikafka.admin.v1.BrokerCounts;
import io.minikafka.admin.v1.BrokerDisk;
import io.minikafka.admin.v1.BrokerRetentionHold;
import io.minikafka.admin.v1.BrokerServiceDescribeResponse;
import io.minikafka.admin.v1.BrokerSetting;
import io.minikafka.admin.v1.BrokerStart;
import io.minikafka.admin.v1.GroupsState;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.PrintWriter;

/** What {@code broker info} prints. */
final class BrokerText {
  private BrokerText() {}

  static void print(BrokerServiceDescribeResponse told, PrintWriter out) {
    Table facts = new Table("BROKER", told.getBroker().getAddress());
    broker(facts, told);
    disk(facts, told.getDisk());
    counts(facts, told.getCounts());
    facts.row("groups", groups(told));
    if (told.hasRetentionHold()) {
      facts.row("retention hold", hold(told.getRetentionHold()));
    }
    facts.print(out);
    if (told.getChangedSettingsCount() > 0) {
      out.println();
      Table settings = new Table("CHANGED SETTING", "VALUE", "DEFAULT", "FROM");
      for (BrokerSetting one : told.getChangedSettingsList()) {
        settings.row(one.getKey(), one.getValue(), one.getDefaultValue(), source(one));
      }
      settings.print(out);
    }
  }

  private static void broker(Table facts, BrokerServiceDescribeResponse told) {
    Broker broker = told.getBroker();
    facts
        .row("node", "%d of %s".formatted(broker.getNodeId(), broker.getClusterId()))
        .row("version", "%s on %s".formatted(broker.getVersion(), broker.getJavaVersion()))
        .row(
            "started",
            "%s, up %s".formatted(Formats.time(broker.getStartedAt()), seconds(broker.getUptime())))
        .row("start", start(told.getStart()))
        .row("flush policy", told.getFlushPolicy());
  }

  static String hold(BrokerRetentionHold hold) {
    return hold.getWarning().isEmpty()
        ? String.join(", and ", hold.getReasonsList()) + "; nothing is overdue"
        : hold.getWarning();
  }

  static JsonObject holdJson(BrokerRetentionHold hold) {
    return new JsonObject()
        .putNonEmpty("warning", hold.getWarning())
        .put("reasons", hold.getReasonsList())
        .putIf(hold.hasRemaining(), "remainingSeconds", hold.getRemaining())
        .put("recordCount", hold.getRecordCount())
        .put("recordBytes", hold.getRecordBytes())
        .put("committedOffsetCount", hold.getCommittedOffsetCount())
        .put("recoveryPointCount", hold.getRecoveryPointCount());
  }

  private static String start(BrokerStart start) {
    return "%s, including %s recovery: %s with %s, %s checked, %s truncated, %s, %d offline"
        .formatted(
            seconds(start.getDuration()),
            seconds(start.getRecoveryDuration()),
            Counted.of(start.getTopicCount(), "topic"),
            Counted.of(start.getPartitionCount(), "partition"),
            Formats.size(start.getCheckedBytes()),
            Formats.size(start.getCutBytes()),
            Counted.of(start.getDamagedRangeCount(), "corrupt range"),
            start.getOfflinePartitionCount());
  }

  private static void disk(Table facts, BrokerDisk disk) {
    facts
        .row("data directory", disk.getDataDirectory())
        .row("log", Formats.size(disk.getLogBytes()))
        .row(
            "unflushed",
            "%s of %s allowed"
                .formatted(
                    Formats.size(disk.getUnflushedBytes()),
                    Formats.size(disk.getUnflushedLimitBytes())))
        .row("pinned", Formats.size(disk.getPinnedBytes()))
        .row(
            "file system",
            disk.hasUsableBytes()
                ? "%s of %s usable"
                    .formatted(
                        Formats.size(disk.getUsableBytes()),
                        Formats.size(disk.getFileSystemBytes()))
                : "unknown");
  }

  private static void counts(Table facts, BrokerCounts counts) {
    facts
        .row("topics", counts.getTopics())
        .row(
            "partitions",
            "%d, %d offline".formatted(counts.getPartitions(), counts.getOfflinePartitions()))
        .row(
            "connections",
            "%d of %d allowed".formatted(counts.getConnections(), counts.getConnectionLimit()))
        .row(
            "HTTP connections",
            "%d of %d allowed"
                .formatted(counts.getHttpConnections(), counts.getHttpConnectionLimit()));
  }

  private static String groups(BrokerServiceDescribeResponse told) {
    GroupsState groups = told.getGroups();
    if (!groups.getServed()) {
      return "not served: " + groups.getReason();
    }
    String count =
        told.getCounts().hasGroups() ? String.valueOf(told.getCounts().getGroups()) : "unknown";
    return groups.getDamagedRangeCount() == 0
        ? count
        : "%s, %s of the offsets log"
            .formatted(count, Counted.of(groups.getDamagedRangeCount(), "corrupt range"));
  }

  private static String source(BrokerSetting setting) {
    return switch (setting.getSource()) {
      case BROKER_SETTING_SOURCE_COMMAND_LINE -> "flag or -D";
      case BROKER_SETTING_SOURCE_ENVIRONMENT -> "environment";
      case BROKER_SETTING_SOURCE_FILE -> setting.getFile();
      case BROKER_SETTING_SOURCE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
    };
  }

  private static JsonObject settings(BrokerServiceDescribeResponse told) {
    JsonObject byKey = new JsonObject();
    for (BrokerSetting one : told.getChangedSettingsList()) {
      byKey.put(
          one.getKey(),
          new JsonObject()
              .put("value", one.getValue())
              .put("defaultValue", one.getDefaultValue())
              .put("source", source(one)));
    }
    return byKey;
  }

  private static String seconds(Duration duration) {
    return Formats.seconds(duration) + " s";
  }

  static JsonObject json(BrokerServiceDescribeResponse told) {
    Broker broker = told.getBroker();
    BrokerStart start = told.getStart();
    BrokerDisk disk = told.getDisk();
    return new JsonObject()
        .put("nodeId", broker.getNodeId())
        .put("clusterId", broker.getClusterId())
        .put("version", broker.getVersion())
        .put("javaVersion", broker.getJavaVersion())
        .put("address", broker.getAddress())
        .put("startedAt", broker.getStartedAt())
        .put("uptimeSeconds", broker.getUptime())
        .put("flushPolicy", told.getFlushPolicy())
        .put(
            "start",
            new JsonObject()
                .put("durationSeconds", start.getDuration())
                .put("recoveryDurationSeconds", start.getRecoveryDuration())
                .put("topicCount", start.getTopicCount())
                .put("partitionCount", start.getPartitionCount())
                .put("checkedBytes", start.getCheckedBytes())
                .put("cutBytes", start.getCutBytes())
                .put("damagedRangeCount", start.getDamagedRangeCount())
                .put("offlinePartitionCount", start.getOfflinePartitionCount()))
        .put("changedSettings", settings(told))
        .put(
            "disk",
            new JsonObject()
                .put("dataDirectory", disk.getDataDirectory())
                .put("logBytes", disk.getLogBytes())
                .put("unflushedBytes", disk.getUnflushedBytes())
                .put("unflushedLimitBytes", disk.getUnflushedLimitBytes())
                .put("pinnedBytes", disk.getPinnedBytes())
                .putIf(disk.hasFileSystemBytes(), "fileSystemBytes", disk.getFileSystemBytes())
                .putIf(disk.hasUsableBytes(), "usableBytes", disk.getUsableBytes()))
        .putIf(told.hasRetentionHold(), "retentionHold", holdJson(told.getRetentionHold()))
        .putAll(counts(told));
  }

  private static JsonObject counts(BrokerServiceDescribeResponse told) {
    BrokerCounts counts = told.getCounts();
    return new JsonObject()
        .put("topicCount", counts.getTopics())
        .put("partitionCount", counts.getPartitions())
        .put("offlinePartitionCount", counts.getOfflinePartitions())
        .put("connectionCount", counts.getConnections())
        .put("connectionLimit", counts.getConnectionLimit())
        .put("httpConnectionCount", counts.getHttpConnections())
        .put("httpConnectionLimit", counts.getHttpConnectionLimit())
        .putIf(counts.hasGroups(), "groupCount", counts.getGroups())
        .put("groupsServed", told.getGroups().getServed())
        .putIf(!told.getGroups().getServed(), "groupsReason", told.getGroups().getReason());
  }
}
