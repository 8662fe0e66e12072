package io.minikafka.cli.broker;

import io.minikafka.admin.v1.BrokerServiceResumeRetentionRequest;
import io.minikafka.cli.command.ConfirmedCommand;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "resume-retention",
    description = "End a retention hold, and delete what it has kept.",
    footer = {
      "",
      "A lowered setting or a jump of the clock holds its deletions for an hour. 'backup restore --at' pauses retention until this command.",
      "",
      "Examples:",
      "  minikafka broker resume-retention --dry-run",
      "  minikafka broker resume-retention --yes"
    })
final class BrokerResumeRetentionCommand extends ConfirmedCommand {
  private List<String> previewedReasons = List.of();

  BrokerResumeRetentionCommand() {
    super("resume retention now, and delete what is on hold");
  }

  @Override
  protected Outcome send(boolean validateOnly) throws IOException {
    var request =
        BrokerServiceResumeRetentionRequest.newBuilder()
            .addAllExpectedReasons(previewedReasons)
            .setValidateOnly(validateOnly)
            .build();
    var response = admin.broker(stub -> stub.resumeRetention(request));
    if (asks()) {
      previewedReasons = response.getHold().getReasonsList();
    }
    boolean held = response.hasHold();
    List<String> change = new ArrayList<>();
    if (validateOnly) {
      change.add(BrokerText.hold(response.getHold()));
      change.addAll(response.getJobWarningsList());
    }
    change.add(validateOnly ? "would resume retention now" : "resumed retention");
    return new Outcome(
        held,
        new JsonObject()
            .put("wasPaused", held)
            .putIf(held, "retentionHold", BrokerText.holdJson(response.getHold()))
            .putIf(
                response.getJobWarningsCount() > 0, "jobWarnings", response.getJobWarningsList()),
        held ? change : List.of("retention is not on hold"));
  }
}
