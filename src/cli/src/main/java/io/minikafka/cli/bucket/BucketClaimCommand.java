package io.minikafka.cli.bucket;

import io.minikafka.Counted;
import io.minikafka.admin.v1.BucketServiceClaimRequest;
import io.minikafka.admin.v1.BucketServiceClaimResponse;
import io.minikafka.cli.command.ConfirmedCommand;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.group.share.ShareResponse.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "claim",
    description = "Make the running broker the owner of its bucket's prefix.",
    footer = {
      "",
      "The broker replaces the previous owner's recovery point with its own, and deletes "
          + "the segments that it does not use when that point leaves the history. It uploads all its local files first, so raise --timeout if they are large.",
      "Shows the plan and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka bucket claim --dry-run",
      "  minikafka bucket claim --yes"
    })
final class BucketClaimCommand extends ConfirmedCommand {
  BucketClaimCommand() {
    super("claim the prefix");
  }

  @Override
  protected Outcome send(boolean validateOnly) throws IOException {
    var request = BucketServiceClaimRequest.newBuilder().setValidateOnly(validateOnly).build();
    BucketServiceClaimResponse claim = admin.bucket(stub -> stub.claim(request));
    JsonObject json =
        new JsonObject()
            .put("url", claim.getUrl())
            .put("alreadyOwner", claim.getAlreadyOwner())
            .put("foreignSegmentCount", claim.getForeignSegmentCount())
            .put("missingSegmentCount", claim.getMissingSegmentCount())
            .putIf(
                claim.hasReplacedRecoveryPointAt(),
                "replacedRecoveryPointAt",
                claim.getReplacedRecoveryPointAt());
    return new Outcome(!claim.getAlreadyOwner(), json, describe(claim, validateOnly));
  }

  private static List<String> describe(BucketServiceClaimResponse claim, boolean isPlan) {
    if (claim.getAlreadyOwner()) {
      return List.of("this broker already owns " + claim.getUrl());
    }
    List<String> lines = new ArrayList<>();
    lines.add("this broker %s %s".formatted(isPlan ? "would own" : "now owns", claim.getUrl()));
    if (claim.hasReplacedRecoveryPointAt()) {
      lines.add(
          "  the previous owner's recovery point of %s %s replaced"
              .formatted(
                  Formats.time(claim.getReplacedRecoveryPointAt()), isPlan ? "would be" : "was"));
    }
    lines.add(
        "  %s that this broker does not use %s be deleted when the history no longer needs them"
            .formatted(
                Counted.of(claim.getForeignSegmentCount(), "remote segment"),
                isPlan ? "would" : "will"));
    if (claim.getMissingSegmentCount() > 0) {
      lines.add(
          "  the bucket lacks %s of this broker, whose records cannot be read"
              .formatted(Counted.of(claim.getMissingSegmentCount(), "remote segment")));
    }
    return List.copyOf(lines);
  }
}
