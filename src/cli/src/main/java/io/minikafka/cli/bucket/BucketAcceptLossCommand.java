package io.minikafka.cli.bucket;

import io.minikafka.admin.v1.BucketServiceAcceptLossRequest;
import io.minikafka.cli.command.ConfirmedCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.group.share.ShareResponse.Outcome;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "accept-loss",
    description = "Stop reporting records that the data directory or the history has lost.",
    footer = {
      "",
      "The last point that has the records then expires like any other, so first restore what you need. Earlier points that lack objects are dropped.",
      "Shows the plan and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka bucket accept-loss --dry-run",
      "  minikafka bucket accept-loss --yes"
    })
final class BucketAcceptLossCommand extends ConfirmedCommand {
  /** Those of the preview, once it has run. */
  private List<String> losses = List.of();

  BucketAcceptLossCommand() {
    super("accept the loss");
  }

  @Override
  protected Outcome send(boolean validateOnly) throws IOException {
    var request =
        BucketServiceAcceptLossRequest.newBuilder()
            .setValidateOnly(validateOnly)
            .addAllExpectedLosses(losses)
            .build();
    losses = admin.bucket(stub -> stub.acceptLoss(request)).getLossesList();
    String verb = validateOnly ? "would accept: " : "accepted: ";
    return new Outcome(
        !losses.isEmpty(),
        new JsonObject().put("losses", losses),
        losses.isEmpty()
            ? List.of("there is no loss to accept")
            : losses.stream().map(verb::concat).toList());
  }
}
