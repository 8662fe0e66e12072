package io.minikafka.cli.upgrade;

import io.minikafka.admin.v1.BrokerServiceDescribeUpgradeRequest;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    description = "Show the format of the data, and the oldest release that can open it.",
    footer = {"", "Examples:", "  minikafka upgrade status"})
final class UpgradeStatusCommand extends AdminCommand {
  @Override
  public Integer call() throws IOException {
    var request = BrokerServiceDescribeUpgradeRequest.getDefaultInstance();
    var status = admin.broker(stub -> stub.describeUpgrade(request));
    if (output.isJson()) {
      new JsonObject()
          .put("finalized", status.getFinalized())
          .put("formatVersion", status.getFormatVersion())
          .put("latestFormatVersion", status.getLatestFormatVersion())
          .put("oldestRelease", status.getOldestRelease())
          .put("warnings", status.getWarningsList())
          .putNonEmpty("blocker", status.getBlocker())
          .print();
      return 0;
    }
    Table facts =
        new Table("UPGRADE", status.getFinalized() ? "finalized" : "not finalized")
            .row("format", status.getFormatVersion() + " of " + status.getLatestFormatVersion())
            .row("opens with", status.getOldestRelease() + " and later");
    if (!status.getBlocker().isEmpty()) {
      facts.row("cannot finalize", status.getBlocker());
    }
    facts.print(out());
    return 0;
  }
}
