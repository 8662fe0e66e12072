package io.minikafka.cli.bucket;

import io.minikafka.Counted;
import io.minikafka.admin.v1.BrokerServiceDescribeRequest;
import io.minikafka.admin.v1.BucketRequests;
import io.minikafka.admin.v1.BucketServiceDescribeRequest;
import io.minikafka.admin.v1.BucketServiceDescribeResponse;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "status",
    description =
        "Show the recovery point, history, local and remote bytes, offload lag and requests.",
    footer = {
      "",
      "The bucket is healthy if it responds now, this broker owns it, it holds a recent "
          + "recovery point of every partition and all remote segments, old segments are moved "
          + "to it in time, and retention is not paused.",
      "",
      "Examples:",
      "  minikafka bucket status",
      "  until minikafka bucket status --check; do sleep 5; done"
    })
final class BucketStatusCommand extends AdminCommand {
  @Option(names = "--check", description = "Exit with 1 unless the broker has a healthy bucket.")
  boolean check;

  @Override
  public Integer call() throws IOException {
    var request = BucketServiceDescribeRequest.newBuilder().setProbe(true).build();
    BucketServiceDescribeResponse status = admin.bucket(stub -> stub.describe(request));
    String held = retentionWarning();
    if (output.isJson()) {
      json(status).putNonEmpty("retentionWarning", held).print();
    } else {
      print(status, held);
    }
    return check && !status.getHealthy() ? 1 : 0;
  }

  /** What a hold or a pause will delete; empty if nothing. */
  private String retentionWarning() throws IOException {
    return admin
        .broker(stub -> stub.describe(BrokerServiceDescribeRequest.getDefaultInstance()))
        .getRetentionHold()
        .getWarning();
  }

  private void print(BucketServiceDescribeResponse status, String held) {
    Table facts = new Table("BUCKET", status.getUrl().isEmpty() ? "none" : status.getUrl());
    if (status.getHealthy()) {
      facts.row("state", "healthy");
    }
    status.getProblemsList().forEach(problem -> facts.row("problem", problem));
    if (!held.isEmpty()) {
      facts.row("warning", held);
    }
    if (status.getUrl().isEmpty()) {
      facts.print(out());
      return;
    }
    String point =
        "%s old (%s), %s"
            .formatted(
                Formats.duration(status.getRecoveryPointAge()),
                Formats.time(status.getRecoveryPointAt()),
                Formats.size(status.getRecoveryPointBytes()));
    String history =
        "%s since %s, %s"
            .formatted(
                Counted.of(status.getHistoryPointCount(), "point"),
                Formats.time(status.getHistoryStartsAt()),
                Formats.size(status.getHistoryBytes()));
    String lag =
        Formats.size(status.getOffloadLagBytes())
            + ", "
            + Formats.duration(status.getOffloadLagTime());
    facts
        .row("ownership", ownership(status))
        .row("recovery point", Formats.orDash(status.hasRecoveryPointAt(), point))
        .row("history", status.hasHistoryStartsAt() ? history : "none")
        .row("local", Formats.size(status.getLocalBytes()))
        .row("remote", Formats.size(status.getRemoteBytes()))
        .row(
            "remote segments",
            status.getRemoteSegmentCount() + " of " + status.getRemoteSegmentLimit())
        .row("offload lag", status.getOffloadLagBytes() == 0 ? "none" : lag)
        .row("cache", Formats.size(status.getCacheBytes()))
        .row("uploaded", Formats.size(status.getUploadedBytes()))
        .row("downloaded", Formats.size(status.getDownloadedBytes()))
        .print(out());
    Table requests = new Table("OPERATION", "REQUESTS", "FAILED");
    for (BucketRequests one : status.getRequestsList()) {
      requests.row(one.getOperation(), one.getRequestCount(), one.getFailureCount());
    }
    out().println();
    requests.print(out());
  }

  private static JsonObject json(BucketServiceDescribeResponse status) {
    JsonObject json =
        new JsonObject()
            .putNonEmpty("url", status.getUrl())
            .put("healthy", status.getHealthy())
            .put("problems", status.getProblemsList());
    if (status.getUrl().isEmpty()) {
      return json;
    }
    boolean hasPoint = status.hasRecoveryPointAt();
    return json.put("ownership", ownership(status))
        .put("warnings", status.getWarningsList())
        .putIf(hasPoint, "recoveryPointAt", status.getRecoveryPointAt())
        .putIf(hasPoint, "recoveryPointAgeSeconds", status.getRecoveryPointAge())
        .putIf(hasPoint, "recoveryPointBytes", status.getRecoveryPointBytes())
        .put("historyPointCount", status.getHistoryPointCount())
        .put("historyBytes", status.getHistoryBytes())
        .putIf(status.hasHistoryStartsAt(), "historyStartsAt", status.getHistoryStartsAt())
        .put("localBytes", status.getLocalBytes())
        .put("remoteBytes", status.getRemoteBytes())
        .put("remoteSegmentCount", status.getRemoteSegmentCount())
        .put("remoteSegmentLimit", status.getRemoteSegmentLimit())
        .put("cacheBytes", status.getCacheBytes())
        .put("offloadLagBytes", status.getOffloadLagBytes())
        .put("offloadLagSeconds", status.getOffloadLagTime())
        .put("requests", status.getRequestsList(), BucketStatusCommand::json)
        .put("uploadedBytes", status.getUploadedBytes())
        .put("downloadedBytes", status.getDownloadedBytes());
  }

  private static JsonObject json(BucketRequests requests) {
    return new JsonObject()
        .put("operation", requests.getOperation())
        .put("requestCount", requests.getRequestCount())
        .put("failureCount", requests.getFailureCount());
  }

  private static String ownership(BucketServiceDescribeResponse status) {
    return switch (status.getOwnership()) {
      case BUCKET_OWNERSHIP_OWNER -> "owner";
      case BUCKET_OWNERSHIP_NOT_OWNER -> "not-owner";
      case BUCKET_OWNERSHIP_UNKNOWN, BUCKET_OWNERSHIP_UNSPECIFIED, UNRECOGNIZED -> "unknown";
    };
  }
}
