package io.minikafka.cli.log;

import io.minikafka.admin.v1.LogServiceListSegmentsRequest;
import io.minikafka.admin.v1.LogServiceListSegmentsResponse;
import io.minikafka.admin.v1.Segment;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.option.PartitionParameters;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "segments",
    description = "List the segments of a partition, oldest first.",
    footer = {"", "Examples:", "  minikafka log segments access 0"})
final class LogSegmentsCommand extends AdminCommand {
  @Mixin PartitionParameters of;

  @Override
  public Integer call() throws IOException {
    List<Segment> segments = new ArrayList<>();
    String page = "";
    do {
      LogServiceListSegmentsRequest request =
          LogServiceListSegmentsRequest.newBuilder()
              .setTopic(of.topic)
              .setPartition(of.partition)
              .setPageSize(1_000)
              .setPageToken(page)
              .build();
      LogServiceListSegmentsResponse answer = admin.logs(stub -> stub.listSegments(request));
      segments.addAll(answer.getSegmentsList());
      page = answer.getNextPageToken();
    } while (!page.isEmpty());
    printList(segments, this::json, LogSegmentsCommand::table, "there are no segments yet");
    if (!output.isJson()) {
      segments.stream()
          .flatMap(segment -> segment.getDamageList().stream())
          .forEach(range -> out().println(Formats.damage(range)));
    }
    return 0;
  }

  private JsonObject json(Segment segment) {
    return JsonObject.of(of.topic, of.partition)
        .put("baseOffset", segment.getBaseOffset())
        .put("nextOffset", segment.getNextOffset())
        .put("sizeBytes", segment.getSizeBytes())
        .putIf(segment.hasNewestTimestamp(), "newestTimestamp", segment.getNewestTimestamp())
        .putIf(segment.hasLastAppendTime(), "lastAppendTime", segment.getLastAppendTime())
        .put("active", segment.getActive())
        .put("compacted", segment.getCompacted())
        .put("damage", segment.getDamageList(), Formats::damageJson);
  }

  private static Table table(List<Segment> segments) {
    Table table = new Table("BASE", "NEXT", "SIZE", "NEWEST-RECORD", "LAST-APPEND", "STATE");
    for (Segment segment : segments) {
      table.row(
          segment.getBaseOffset(),
          segment.getNextOffset(),
          Formats.size(segment.getSizeBytes()),
          segment.hasNewestTimestamp() ? Formats.time(segment.getNewestTimestamp()) : "-",
          segment.hasLastAppendTime() ? Formats.time(segment.getLastAppendTime()) : "-",
          state(segment));
    }
    return table;
  }

  private static String state(Segment segment) {
    String state = segment.getActive() ? "active" : segment.getCompacted() ? "compacted" : "sealed";
    return segment.getDamageCount() == 0 ? state : state + ", corrupt";
  }
}
