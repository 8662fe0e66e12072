package io.minikafka.cli.broker;

import io.minikafka.admin.v1.BrokerServiceCloseConnectionRequest;
import io.minikafka.admin.v1.Connection;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.WholeNumber;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "close",
    description = "Close a connection to the data port. The client may reconnect.",
    footer = {
      "",
      "Examples:",
      "  minikafka connections close 17",
      "  minikafka connections close 17 --dry-run"
    })
final class ConnectionsCloseCommand extends ChangeCommand {
  @Parameters(
      paramLabel = "ID",
      converter = WholeNumber.Count.class,
      description = "Connection ID, as shown by connections list.")
  long id;

  @Override
  public Integer call() throws IOException {
    BrokerServiceCloseConnectionRequest request =
        BrokerServiceCloseConnectionRequest.newBuilder().setId(id).setValidateOnly(dryRun).build();
    Connection closed = admin.broker(stub -> stub.closeConnection(request)).getConnection();
    printResult(
        ConnectionText.json(closed).put("dryRun", dryRun),
        "%s connection %d of %s from %s"
            .formatted(
                dryRun ? "would close" : "closed",
                closed.getId(),
                ConnectionText.name(closed),
                closed.getPeer()));
    return 0;
  }
}
