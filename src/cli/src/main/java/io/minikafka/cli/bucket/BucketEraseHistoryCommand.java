package io.minikafka.cli.bucket;

import io.minikafka.Counted;
import io.minikafka.admin.v1.BucketServiceEraseHistoryRequest;
import io.minikafka.cli.command.ConfirmedCommand;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.group.share.ShareResponse.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "erase-history",
    description = "Erase all earlier recovery points, and the deleted records in them.",
    footer = {
      "",
      "No earlier mistake can be undone afterwards. The objects are deleted after minikafka.bucket.delete-delay-ms. Running storage nodes remove their copies about an hour after minikafka.cluster.delete-delay-ms. The broker first verifies all live records, rewrites the segments that begin with deleted records, and uploads some local files again, so raise --timeout if they are large.",
      "Shows the plan and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka bucket erase-history --dry-run",
      "  minikafka bucket erase-history --yes"
    })
final class BucketEraseHistoryCommand extends ConfirmedCommand {
  /** The broker's permissions do not let it read these settings of a bucket. */
  private static final String PROVIDER_COPIES =
      "if the bucket has versioning, soft delete or replication, its provider keeps copies until you remove them or they expire; on Azure and Google Cloud, soft delete is usually on";

  /** The preview adds its precondition. */
  private final BucketServiceEraseHistoryRequest.Builder request =
      BucketServiceEraseHistoryRequest.newBuilder();

  BucketEraseHistoryCommand() {
    super("erase the history");
  }

  @Override
  protected Outcome send(boolean validateOnly) throws IOException {
    request.setValidateOnly(validateOnly);
    var erased = admin.bucket(stub -> stub.eraseHistory(request.build()));
    if (asks()) {
      request.setExpectedTopicDeletionCount(erased.getTopicDeletionCount());
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s %s, %s"
            .formatted(
                validateOnly ? "would erase" : "erased",
                Counted.of(erased.getHistoryPointCount(), "earlier recovery point"),
                Formats.size(erased.getHistoryBytes())));
    erased.getRemainingList().forEach(place -> lines.add("not erased: " + place));
    lines.add("note: " + PROVIDER_COPIES);
    return new Outcome(
        true,
        new JsonObject()
            .put("historyPointCount", erased.getHistoryPointCount())
            .put("historyBytes", erased.getHistoryBytes())
            .put("remaining", erased.getRemainingList())
            .put("note", PROVIDER_COPIES),
        lines);
  }
}
