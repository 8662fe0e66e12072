package io.minikafka.cli.topic;

import io.minikafka.admin.v1.TopicPoint;
import io.minikafka.admin.v1.TopicServiceListPointsRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "points",
    description = "List deleted topics, or the recovery points of one topic.",
    footer = {
      "",
      "Needs a broker with a bucket. Pass a time to 'minikafka topic restore --at'.",
      "",
      "Examples:",
      "  minikafka topic points",
      "  minikafka topic points orders"
    })
final class TopicPointsCommand extends AdminCommand {
  @Parameters(
      paramLabel = "TOPIC",
      arity = "0..1",
      description = "Topic name. Default: all deleted topics.")
  String topic = "";

  @Override
  public Integer call() throws IOException {
    var request = TopicServiceListPointsRequest.newBuilder().setName(topic).build();
    printList(
        admin.call(stub -> stub.listPoints(request)).getPointsList(),
        TopicPointsCommand::json,
        TopicPointsCommand::table,
        topic.isEmpty()
            ? "the history has no deleted topics that you may see"
            : "no recovery point that you may see has this topic");
    return 0;
  }

  static JsonObject json(TopicPoint point) {
    return TopicJson.topic(point.getTopic())
        .put("time", Formats.instant(point.getTime()).toString())
        .put("offsetCount", point.getOffsetCount())
        .put("deleted", point.getDeleted())
        .putIf(point.hasProblemCount(), "problemCount", point.getProblemCount())
        .putIf(point.hasProblemCount(), "lacksObjects", point.getLacksObjects())
        .putNonEmpty("deletedBy", point.getDeletedBy());
  }

  private static String deleted(TopicPoint point) {
    if (!point.getDeletedBy().isEmpty()) {
      return "by " + point.getDeletedBy();
    }
    return point.getDeleted() ? "yes" : "no";
  }

  private static Table table(List<TopicPoint> points) {
    Table table = new Table("TOPIC", "TIME", "PARTITIONS", "OFFSETS", "STATE", "DELETED", "ID");
    points.forEach(point ->
        table.row(
            point.getTopic().getName(),
            Formats.instant(point.getTime()),
            point.getTopic().getPartitionCount(),
            point.getOffsetCount(),
            Formats.orDash(
                point.hasProblemCount(),
                Formats.pointState(point.getProblemCount(), point.getLacksObjects())),
            deleted(point),
            point.getTopic().getId()));
    return table;
  }
}
