package io.minikafka.cli.upgrade;

import io.minikafka.admin.v1.BrokerServiceFinalizeUpgradeRequest;
import io.minikafka.cli.command.ConfirmedCommand;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "finalize",
    description = "Raise the data to the latest format, which older releases cannot open.",
    footer = {
      "",
      "This cannot be undone. A cluster refuses it while one of its brokers cannot read that format.",
      "",
      "Examples:",
      "  minikafka upgrade finalize --dry-run",
      "  minikafka upgrade finalize --yes"
    })
final class UpgradeFinalizeCommand extends ConfirmedCommand {
  UpgradeFinalizeCommand() {
    super("finalize the upgrade, which cannot be undone");
  }

  @Override
  protected Outcome send(boolean validateOnly) throws IOException {
    var request =
        BrokerServiceFinalizeUpgradeRequest.newBuilder().setValidateOnly(validateOnly).build();
    var result = admin.broker(stub -> stub.finalizeUpgrade(request));
    boolean changes = result.getPreviousFormatVersion() < result.getFormatVersion();
    String line =
        changes
            ? "%s the data from format %d to %d, which releases before %s cannot open"
                .formatted(
                    validateOnly ? "would raise" : "raised",
                    result.getPreviousFormatVersion(),
                    result.getFormatVersion(),
                    result.getOldestRelease())
            : "nothing to finalize: the data has the latest format, " + result.getFormatVersion();
    return new Outcome(
        changes,
        new JsonObject()
            .put("previousFormatVersion", result.getPreviousFormatVersion())
            .put("formatVersion", result.getFormatVersion())
            .put("oldestRelease", result.getOldestRelease()),
        List.of(line));
  }
}
