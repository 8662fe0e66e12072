package io.minikafka.cli.log;

import io.minikafka.admin.v1.LogServiceTailRequest;
import io.minikafka.admin.v1.LogServiceTailResponse;
import io.minikafka.admin.v1.OffsetGap;
import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.Payload;
import io.minikafka.admin.v1.TailedHeader;
import io.minikafka.admin.v1.TailedRecord;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.option.PartitionParameters;
import io.minikafka.cli.option.StartPoint;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "tail",
    description = "Preview the records of a partition. Use consume for complete data.",
    footer = {
      "",
      "Stops at a corrupt range and reports it.",
      "",
      "Examples:",
      "  minikafka log tail access 0",
      "  minikafka log tail access 0 --from -100 --follow",
      "  minikafka log tail access 0 --from 5000 --max 20 --output json",
      "  minikafka log tail access 0 --from 2026-01-31T12:00:00Z",
      "  minikafka log tail access 0 --from 15m"
    })
final class LogTailCommand extends AdminCommand {
  @Mixin PartitionParameters of;

  @Option(
      names = "--from",
      paramLabel = "WHERE",
      defaultValue = "-10",
      converter = StartPoint.Converter.class,
      description = "Start position (default: -10): " + StartPoint.LEGEND + ".")
  StartPoint from = new StartPoint.Newest(10);

  @Option(
      names = "--max",
      paramLabel = "N",
      converter = WholeNumber.TailCount.class,
      description = "Maximum number of records. Default: 1000000.")
  int max;

  @Option(names = "--follow", description = "Keep waiting for new records.")
  boolean follow;

  @Override
  public Integer call() throws IOException {
    LogServiceTailRequest.Builder request =
        LogServiceTailRequest.newBuilder()
            .setTopic(of.topic)
            .setPartition(of.partition)
            .setFollow(follow)
            .setMaxRecords(max);
    begin(request);
    admin.logParts(stub -> stub.tail(request.build()), this::take);
    return 0;
  }

  private void begin(LogServiceTailRequest.Builder request) throws IOException {
    switch (from) {
      case StartPoint.Beginning() -> request.setFromOffset(logStart());
      case StartPoint.End() -> request.setNewest(0);
      case StartPoint.Offset(long offset) -> request.setFromOffset(offset);
      case StartPoint.Newest(long count) ->
          request.setNewest((int) Math.min(count, Integer.MAX_VALUE));
      case StartPoint.Time(long timestampMs) ->
          request.setFromTime(Formats.toProto(Instant.ofEpochMilli(timestampMs)));
    }
  }

  private long logStart() throws IOException {
    return admin.describeTopic(of.topic).getPartitionsList().stream()
        .filter(partition -> partition.getPartition() == of.partition)
        .mapToLong(Partition::getLogStartOffset)
        .findFirst()
        .orElse(0);
  }

  /**
   * @return whether more is wanted
   */
  private boolean take(LogServiceTailResponse part) {
    if (output.isJson()) {
      json(part).print();
    } else {
      out().println(part.hasGap() ? words(part.getGap()) : words(part.getRecord()));
    }
    // Whoever read it may be gone.
    return !System.out.checkError();
  }

  private static String words(OffsetGap gap) {
    return "%d to %d  %s"
        .formatted(
            gap.getFromOffset(),
            gap.getToOffset() - 1,
            gap.getLost()
                ? "lost: skipped by a repair"
                : gap.getUnused()
                    ? "unused: left by a loss or an import"
                    : "emptied by compaction");
  }

  private static String words(TailedRecord record) {
    StringBuilder text = new StringBuilder();
    text.append(record.getOffset());
    text.append("  ").append(record.hasTimestamp() ? Formats.time(record.getTimestamp()) : "-");
    text.append("  ").append(record.hasKey() ? words(record.getKey()) : "null");
    text.append("  ").append(record.hasValue() ? words(record.getValue()) : "null");
    for (TailedHeader header : record.getHeadersList()) {
      text.append("  ")
          .append(header.getKey())
          .append('=')
          .append(header.hasValue() ? words(header.getValue()) : "null");
    }
    int more = record.getHeaderCount() - record.getHeadersCount();
    return more == 0 ? text.toString() : text + "  and %d more headers".formatted(more);
  }

  /** In quotes, on one line; bytes that are no text by their number. */
  private static String words(Payload payload) {
    if (!payload.hasText()) {
      return "(%d bytes)".formatted(payload.getSizeBytes());
    }
    StringBuilder quoted = new StringBuilder("\"");
    for (char c : payload.getText().toCharArray()) {
      if (c == '"' || c == '\\') {
        quoted.append('\\').append(c);
      } else if (Character.isISOControl(c)) {
        quoted.append("\\u%04x".formatted((int) c));
      } else {
        quoted.append(c);
      }
    }
    quoted.append('"');
    return payload.getData().size() == payload.getSizeBytes()
        ? quoted.toString()
        : quoted + "… (%d bytes)".formatted(payload.getSizeBytes());
  }

  private JsonObject json(LogServiceTailResponse part) {
    JsonObject json = JsonObject.of(of.topic, of.partition);
    OffsetGap gap = part.getGap();
    return part.hasGap()
        ? json.put("gap", gap.getLost() ? "lost" : gap.getUnused() ? "unused" : "compacted")
            .putRange(gap.getFromOffset(), gap.getToOffset())
        : json.putAll(json(part.getRecord()));
  }

  private static JsonObject json(TailedRecord record) {
    return new JsonObject()
        .put("offset", record.getOffset())
        .putIf(record.hasTimestamp(), "timestamp", record.getTimestamp())
        .putIf(record.hasAppendTime(), "appendTime", record.getAppendTime())
        .putAll(payload("key", record.hasKey(), record.getKey()))
        .putAll(payload("value", record.hasValue(), record.getValue()))
        .put(
            "headers",
            record.getHeadersList(),
            header ->
                new JsonObject()
                    .put("key", header.getKey())
                    .putAll(payload("value", header.hasValue(), header.getValue())));
  }

  private static JsonObject payload(String name, boolean present, Payload payload) {
    if (!present) {
      return new JsonObject().put(name, null);
    }
    long size = payload.getSizeBytes();
    return new JsonObject()
        .putIf(payload.hasText(), name, payload.getText())
        .putIf(!payload.hasText(), name + "Base64", payload.getData().toByteArray())
        .putIf(size > payload.getData().size(), name + "SizeBytes", size);
  }
}
