package io.minikafka.cli.bucket;

import io.minikafka.admin.v1.BucketServiceResumeRetentionRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.PromptOption;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.List;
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
      "  minikafka bucket resume-retention"
    })
final class BucketResumeRetentionCommand extends ChangeCommand {
  @Mixin PromptOption prompt;

  @Override
  public Integer call() throws IOException {
    if (!dryRun && prompt.asks()) {
      String warning = BucketStatusCommand.retentionWarning(admin);
      if (!warning.isEmpty() && !prompt.confirm(spec, List.of(warning), "Resume retention now?")) {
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
