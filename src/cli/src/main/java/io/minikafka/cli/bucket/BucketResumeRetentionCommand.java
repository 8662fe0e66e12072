package io.minikafka.cli.bucket;

import io.minikafka.admin.v1.BucketServiceResumeRetentionRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "resume-retention",
    description = "Let retention delete records again, after a hold or 'backup restore --at'.",
    footer = {
      "",
      "First check the broker's clock and each topic's retention. Records beyond it are deleted.",
      "",
      "Examples:",
      "  minikafka bucket resume-retention",
      "  minikafka bucket resume-retention --yes"
    })
final class BucketResumeRetentionCommand extends ChangeCommand {
  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    if (!dryRun && !consent.yes) {
      String warning = BucketStatusCommand.retentionWarning(admin);
      if (!warning.isEmpty()
          && !consent.isGiven(spec, "resume retention now (%s)".formatted(warning))) {
        return 1;
      }
    }
    var request = BucketServiceResumeRetentionRequest.newBuilder().setValidateOnly(dryRun).build();
    boolean wasPaused = admin.bucket(stub -> stub.resumeRetention(request)).getWasPaused();
    String change = dryRun ? "would resume retention" : "resumed retention";
    printResult(
        new JsonObject().put("dryRun", dryRun).put("wasPaused", wasPaused),
        wasPaused ? change : "retention is not paused");
    return 0;
  }
}
