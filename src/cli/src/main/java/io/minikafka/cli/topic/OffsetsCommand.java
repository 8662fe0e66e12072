package io.minikafka.cli.topic;

import io.minikafka.TopicPartition;
import io.minikafka.cli.command.BaseCommand;
import io.minikafka.cli.option.BrokerOption;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import io.minikafka.client.Admin;
import io.minikafka.client.CommittedOffset;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows where the partitions of a topic begin and end, and how far a group has come. */
@Command(
    name = "offsets",
    description = "Show the start, end and committed offsets of a topic's partitions.",
    footer = {
      "",
      "START is the first readable offset and HIGH-WATERMARK follows the last."
          + " OFFSETS is their difference. COMMITTED is the next offset the group reads, or a dash"
          + " if it has none. LAG counts the offsets left to read, and DELETED those deleted unread."
          + " With compaction or transactions there are fewer records than offsets; 'topic"
          + " describe' counts them.",
      "",
      "Examples:",
      "  minikafka offsets access",
      "  minikafka offsets orders --group billing",
      "  minikafka offsets access 0 --time 15m",
      "  minikafka offsets access --time 2026-01-31T12:00:00Z --output json"
    })
public final class OffsetsCommand extends BaseCommand {
  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name.")
  String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PARTITION",
      converter = WholeNumber.Partition.class,
      description = "Partition number. Default: all partitions.")
  @Nullable Integer partition;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "Also show the first offset at or after TIME (2026-01-31T12:00:00Z, or 1h30m before now).")
  @Nullable Instant time;

  @Option(
      names = "--group",
      paramLabel = "G",
      description = "Also show this group's committed offsets and lag.")
  @Nullable String group;

  @Mixin BrokerOption broker;

  private record Row(
      int partition, long start, long highWatermark, OptionalLong atTime, OptionalLong committed) {

    long offsets() {
      return highWatermark - start;
    }

    long lag() {
      return Math.max(0, highWatermark - Math.max(committed.orElse(start), start));
    }

    /** What of the group's was deleted before it read it. */
    OptionalLong deletedUnread() {
      return committed.isPresent()
          ? OptionalLong.of(Math.max(0, start - committed.getAsLong()))
          : OptionalLong.empty();
    }
  }

  @Override
  public Integer call() throws IOException {

    List<Row> rows;
    try (Consumer consumer = Consumer.open(ConsumerSettings.builder(broker.settings()).build())) {
      List<TopicPartition> partitions = partitions(consumer.partitionCount(topic));
      Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
      // Asked for before the ends: so no lag is smaller than it was.
      Map<TopicPartition, CommittedOffset> committed = committed();
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      rows =
          partitions.stream()
              .map(partition ->
                  new Row(
                      partition.partition(),
                      starts.getOrDefault(partition, 0L),
                      ends.getOrDefault(partition, 0L),
                      time != null
                          ? consumer.offsetForTime(partition, time.toEpochMilli())
                          : OptionalLong.empty(),
                      offset(committed.get(partition))))
              .toList();
    }
    if (output.isJson()) {
      rows.forEach(row -> json(row).print());
    } else {
      print(rows);
    }
    if (group != null && rows.stream().allMatch(row -> row.committed.isEmpty())) {
      err().println("group %s has no committed offsets for %s".formatted(group, topic));
    }
    return 0;
  }

  private Map<TopicPartition, CommittedOffset> committed() {
    if (group == null) {
      return Map.of();
    }
    try (Admin admin = Admin.open(broker.settings())) {
      return admin.committedOffsets(group, topic);
    }
  }

  private static OptionalLong offset(@Nullable CommittedOffset committed) {
    return committed == null ? OptionalLong.empty() : OptionalLong.of(committed.offset());
  }

  private List<TopicPartition> partitions(int count) throws IOException {
    if (partition == null) {
      return IntStream.range(0, count)
          .mapToObj(number -> new TopicPartition(topic, number))
          .toList();
    }
    if (partition >= count) {
      throw new IOException("%s has partitions 0 to %d".formatted(topic, count - 1));
    }
    return List.of(new TopicPartition(topic, partition));
  }

  private void print(List<Row> rows) {
    List<String> headings =
        new ArrayList<>(List.of("PARTITION", "START", "HIGH-WATERMARK", "OFFSETS"));
    if (time != null) {
      headings.add("AT-TIME");
    }
    if (group != null) {
      headings.addAll(List.of("COMMITTED", "LAG", "DELETED"));
    }
    Table table = new Table(headings.toArray(String[]::new));
    for (Row row : rows) {
      List<Object> cells =
          new ArrayList<>(List.of(row.partition, row.start, row.highWatermark, row.offsets()));
      if (time != null) {
        cells.add(text(row.atTime));
      }
      if (group != null) {
        cells.add(text(row.committed));
        cells.add(row.lag());
        cells.add(text(row.deletedUnread()));
      }
      table.row(cells.toArray());
    }
    table.print(out());
  }

  private static String text(OptionalLong number) {
    return number.isPresent() ? Long.toString(number.getAsLong()) : "-";
  }

  private JsonObject json(Row row) {
    JsonObject json =
        JsonObject.of(topic, row.partition)
            .put("logStartOffset", row.start)
            .put("highWatermark", row.highWatermark)
            .put("recordCount", row.offsets());
    row.atTime.ifPresent(offset -> json.put("offsetAtTime", offset));
    row.committed.ifPresent(offset -> json.put("committedOffset", offset));
    if (group != null) {
      json.put("lagRecords", row.lag());
    }
    row.deletedUnread().ifPresent(count -> json.put("deletedUnreadRecords", count));
    return json;
  }
}
