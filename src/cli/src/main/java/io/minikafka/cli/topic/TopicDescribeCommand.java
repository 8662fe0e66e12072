package io.minikafka.cli.topic;

import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.Table;
import io.minikafka.cli.schedule.ScheduleOutput;
import io.minikafka.text.Units;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "describe",
    description = "Show a topic's configs and partition offsets.",
    footer = {
      "",
      "RECORDS counts the committed records. It is a dash beyond the first 16 MiB of a topic, and for a partition that is partly in the bucket.",
      "",
      "Examples:",
      "  minikafka topic describe access"
    })
final class TopicDescribeCommand extends AdminCommand {
  @Parameters(paramLabel = "TOPIC", description = "Topic name.")
  String topic = "";

  @Override
  public Integer call() throws IOException {
    var request =
        TopicServiceDescribeRequest.newBuilder().setName(topic).setCountRecords(true).build();
    TopicServiceDescribeResponse answer = admin.call(stub -> stub.describe(request));
    if (output.isJson()) {
      TopicJson.topic(answer.getTopic())
          .put("settings", TopicJson.settings(answer.getSettingsList()))
          .put("partitions", answer.getPartitionsList(), TopicJson::partition)
          .putIf(answer.hasSchedule(), "schedule", ScheduleOutput.stateJson(answer.getSchedule()))
          .print();
    } else {
      printPartitions(answer, out());
      printSettings(answer, out());
    }
    return 0;
  }

  private static void printPartitions(TopicServiceDescribeResponse answer, PrintWriter out) {
    out.println(
        "%s, id %s%s"
            .formatted(
                answer.getTopic().getName(),
                answer.getTopic().getId(),
                answer.getTopic().getInternal() ? ", internal" : ""));
    if (answer.hasSchedule()) {
      printSchedule(answer.getSchedule(), out);
    }
    out.println();
    Table partitions =
        new Table(
            "PARTITION",
            "START",
            "DURABLE",
            "HIGH-WATERMARK",
            "END",
            "SIZE",
            "SEGMENTS",
            "EPOCH",
            "RECORDS");
    for (Partition partition : answer.getPartitionsList()) {
      if (!partition.getOfflineReason().isEmpty() && !partition.hasSizeBytes()) {
        // The log is unreadable, so its offsets are unknown.
        partitions.row(partition.getPartition(), "-", "-", "-", "-", "-", "-", "-", "-");
        continue;
      }
      partitions.row(
          partition.getPartition(),
          partition.getLogStartOffset(),
          partition.getDurableOffset(),
          partition.getHighWatermark(),
          partition.getLogEndOffset(),
          partition.hasSizeBytes() ? Formats.size(partition.getSizeBytes()) : "-",
          partition.hasSegmentCount() ? partition.getSegmentCount() : "-",
          partition.getEpoch(),
          Formats.orDash(partition.hasExactRecordCount(), partition.getExactRecordCount()));
    }
    partitions.print(out);
    long remote = answer.getPartitionsList().stream().mapToLong(Partition::getRemoteBytes).sum();
    if (remote > 0) {
      long all = answer.getPartitionsList().stream().mapToLong(Partition::getSizeBytes).sum();
      out.printf("%s local, %s in the bucket%n", Formats.size(all - remote), Formats.size(remote));
    }
    for (Partition partition : answer.getPartitionsList()) {
      partition
          .getDamageList()
          .forEach(range ->
              out.println("%s: %s".formatted(name(answer, partition), Formats.damage(range))));
      int more = partition.getDamagedRangeCount() - partition.getDamageCount();
      if (more > 0) {
        out.println("%s: %d more corrupt ranges".formatted(name(answer, partition), more));
      }
    }
    answer.getPartitionsList().stream()
        .filter(partition -> !partition.getOfflineReason().isEmpty())
        .forEach(partition ->
            out.println(
                "%s is offline: %s"
                    .formatted(name(answer, partition), partition.getOfflineReason())));
  }

  private static void printSchedule(Schedule schedule, PrintWriter out) {
    if (schedule.getTargetTopic().isEmpty()) {
      out.println("paused schedule; set schedule.target.topic to deliver its jobs");
      return;
    }
    out.printf(
        "schedule for %s, next job due: %s, lateness: %s%n",
        schedule.getTargetTopic(),
        schedule.hasNextDueTime() ? Formats.time(schedule.getNextDueTime()) : "-",
        Formats.duration(schedule.getLateness()));
    if (!schedule.getBlockedReason().isEmpty()) {
      out.println("jobs wait: " + schedule.getBlockedReason());
    }
  }

  private static void printSettings(TopicServiceDescribeResponse answer, PrintWriter out) {
    out.println();
    Table settings = new Table("SETTING", "VALUE", "FROM", "ALLOWED");
    for (Setting setting : answer.getSettingsList()) {
      String value = Units.format(setting.getKey(), setting.getValue());
      settings.row(setting.getKey(), value, TopicJson.source(setting), setting.getAllowed());
    }
    if (answer.getSettingsCount() == 0) {
      out.println("settings are hidden: they require describe-configs on the topic");
    } else {
      settings.print(out);
    }
  }

  private static String name(TopicServiceDescribeResponse answer, Partition partition) {
    return answer.getTopic().getName() + "-" + partition.getPartition();
  }
}
