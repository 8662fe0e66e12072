package io.minikafka.console.view;

import io.minikafka.admin.v1.BucketServiceDescribeRequest;
import io.minikafka.admin.v1.BucketServiceDescribeResponse;
import io.minikafka.admin.v1.BucketServiceGrpc;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.EmptyState;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import java.util.List;
import java.util.Locale;

/** The recovery point, the offload and the requests of the broker's bucket. */
public final class BucketView {
  private BucketView() {}

  /** Without a probe: pages refresh every few seconds, and requests to a bucket cost money. */
  static BucketServiceDescribeResponse describe(Request request) {
    return BucketServiceGrpc.newBlockingStub(request.admin())
        .describe(BucketServiceDescribeRequest.getDefaultInstance());
  }

  public static Page show(Request request) {
    BucketServiceDescribeResponse bucket = describe(request);
    Page page = new Page("Bucket");
    if (bucket.getUrl().isEmpty()) {
      return page.add(
          new EmptyState(
              "This broker has no bucket",
              "Start it with --bucket URL to back it up every minute and move old segments off its disk."));
    }
    List<Alert> problems =
        bucket.getProblemsList().stream().map(text -> new Alert(Tone.WARNING, text)).toList();
    return page.refreshing()
        .add(tiles(bucket))
        .add(Region.stack("attention", problems))
        .add(Region.row("facts", details(bucket), requests(bucket)));
  }

  private static Block tiles(BucketServiceDescribeResponse bucket) {
    boolean hasPoint = bucket.hasRecoveryPointAt();
    return Facts.tiles()
        .add(
            "Health",
            bucket.getHealthy()
                ? Cell.text("Healthy").toned(Tone.GOOD)
                : Cell.text("Unhealthy").toned(Tone.WARNING))
        .add("Recovery point age", Cell.duration(bucket.getRecoveryPointAge()).when(hasPoint))
        .add("Local", Cell.bytes(bucket.getLocalBytes()))
        .add("Remote", Cell.bytes(bucket.getRemoteBytes()))
        .add(
            "Offload lag",
            Cell.bytes(bucket.getOffloadLagBytes()),
            bucket.getOffloadLagBytes() == 0
                ? ""
                : "for " + Cell.duration(bucket.getOffloadLagTime()).label());
  }

  private static Block details(BucketServiceDescribeResponse bucket) {
    boolean hasPoint = bucket.hasRecoveryPointAt();
    Cell owner =
        switch (bucket.getOwnership()) {
          case BUCKET_OWNERSHIP_OWNER -> Cell.badge("this broker", Tone.GOOD);
          case BUCKET_OWNERSHIP_NOT_OWNER -> Cell.badge("not this broker", Tone.BAD);
          default -> Cell.badge("unknown", Tone.WARNING);
        };
    return Facts.list("Details")
        .add("Location", Cell.code(bucket.getUrl()))
        .add("Owner", owner)
        .add("Recovery point", Cell.time(bucket.getRecoveryPointAt()).when(hasPoint))
        .add("Recovery point size", Cell.bytes(bucket.getRecoveryPointBytes()).when(hasPoint))
        .add("Earlier points", Cell.count(bucket.getHistoryPointCount()))
        .add(
            "Oldest point",
            Cell.time(bucket.getHistoryStartsAt()).when(bucket.hasHistoryStartsAt()))
        .add("History size", Cell.bytes(bucket.getHistoryBytes()))
        .add("Remote segments", Cell.count(bucket.getRemoteSegmentCount()))
        .add("Remote segment limit", Cell.count(bucket.getRemoteSegmentLimit()))
        .add("Cache", Cell.bytes(bucket.getCacheBytes()))
        .add("Uploaded", Cell.bytes(bucket.getUploadedBytes()))
        .add("Downloaded", Cell.bytes(bucket.getDownloadedBytes()));
  }

  private static Block requests(BucketServiceDescribeResponse bucket) {
    return new Table<>("requests", bucket.getRequestsList())
        .title("Requests since the start")
        .text("Operation", one -> Cell.code(one.getOperation().toUpperCase(Locale.ROOT)))
        .number("Requests", one -> Cell.count(one.getRequestCount()))
        .number("Failed", one -> Cell.count(one.getFailureCount()))
        .first(bucket.getRequestsCount());
  }
}
