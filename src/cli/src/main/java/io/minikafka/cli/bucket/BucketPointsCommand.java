package io.minikafka.cli.bucket;

import io.minikafka.admin.v1.BucketPoint;
import io.minikafka.admin.v1.BucketServiceListPointsRequest;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import io.minikafka.log.recoverypoint.restore.TopicPoints;
import io.minikafka.partition.admin.PointSummary;
import io.minikafka.topic.SavedCatalog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "points",
    description = "List the recovery points that can be restored.",
    footer = {
      "",
      "Pass a time from the list to --at of 'topic restore' or 'backup restore'. BEFORE shows what happened between a point and the next.",
      "",
      "Examples:",
      "  minikafka bucket points",
      "  minikafka bucket points --topic orders",
      "  minikafka bucket points --bucket s3://logs/eu"
    })
final class BucketPointsCommand extends AdminCommand {
  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description =
          "List only the points with this topic, and how many of its offsets each restores.")
  String topic = "";

  @Option(
      names = "--bucket",
      paramLabel = "URL",
      description =
          "Read this bucket (s3://, az:// or gs://NAME/PREFIX) without a broker. The provider's variables give the endpoint and keys.")
  @Nullable String bucketUrl;

  @Override
  public Integer call() throws IOException {
    List<PointSummary> points = bucketUrl == null ? fromBroker() : fromBucket(bucketUrl);
    if (points.isEmpty()) {
      throw new IOException("no recovery point has a topic '%s'".formatted(topic));
    }
    if (output.isJson()) {
      points.forEach(point -> json(point).print());
    } else if (topic.isEmpty()) {
      Table table = new Table("TIME", "STATE", "BEFORE");
      points.forEach(point -> table.row(point.time(), state(point), events(point)));
      table.print(out());
    } else {
      Table table = new Table("TIME", "STATE", "DELETED", "OFFSETS", "EXPIRED", "BEFORE");
      points.forEach(point ->
          table.row(
              point.time(),
              state(point),
              point.deleted().map(deleted -> deleted ? "yes" : "no").orElse("-"),
              point.offsets(),
              point.expiredOffsets(),
              events(point)));
      table.print(out());
    }
    return 0;
  }

  private List<PointSummary> fromBroker() throws IOException {
    var request = BucketServiceListPointsRequest.newBuilder().setTopic(topic).build();
    return admin.bucket(stub -> stub.listPoints(request)).getPointsList().stream()
        .map(BucketPointsCommand::summary)
        .toList();
  }

  private static PointSummary summary(BucketPoint point) {
    return new PointSummary(
        Formats.instant(point.getTakenAt()),
        point.getProblemCount(),
        point.getLacksObjects(),
        point.getEventsList().stream()
            .map(event -> new PointSummary.Event(event.getKind(), event.getTopic()))
            .toList(),
        point.getOffsetCount(),
        point.getExpiredOffsetCount(),
        point.hasDeleted() ? Optional.of(point.getDeleted()) : Optional.empty());
  }

  private List<PointSummary> fromBucket(String url) throws IOException {
    try (Bucket bucket = Buckets.open(url, System.getenv());
        ExecutorService reads = Executors.newCachedThreadPool()) {
      return new TopicPoints(bucket, reads, catalog -> SavedCatalog.decode(catalog).names())
          .list(topic, _ -> false);
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
  }

  private static String state(PointSummary point) {
    return Formats.pointState(point.problems(), point.lacksObjects());
  }

  private static String events(PointSummary point) {
    return point.events().isEmpty()
        ? "-"
        : point.events().stream()
            .map(event -> (event.kind() + " " + event.topic()).strip())
            .collect(Collectors.joining(", "));
  }

  private JsonObject json(PointSummary point) {
    return new JsonObject()
        .put("takenAt", Formats.toProto(point.time()))
        .put("problemCount", point.problems())
        .put("lacksObjects", point.lacksObjects())
        .put(
            "events",
            point.events(),
            event -> new JsonObject().put("kind", event.kind()).putNonEmpty("topic", event.topic()))
        .putIf(!topic.isEmpty(), "offsetCount", point.offsets())
        .putIf(!topic.isEmpty(), "expiredOffsetCount", point.expiredOffsets())
        .putIf(point.deleted().isPresent(), "deleted", point.deleted().orElse(false));
  }
}
