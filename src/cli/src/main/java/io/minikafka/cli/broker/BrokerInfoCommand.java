package io.minikafka.cli.broker;

import io.minikafka.admin.v1.BrokerServiceDescribeRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeResponse;
import io.minikafka.cli.command.AdminCommand;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "info",
    description =
        "Show the broker's version, recovery summary, changed settings, disk usage and counts.",
    footer = {"", "Examples:", "  minikafka broker info", "  minikafka broker info --output json"})
final class BrokerInfoCommand extends AdminCommand {

  @Override
  public Integer call() throws IOException {
    BrokerServiceDescribeResponse told =
        admin.broker(stub -> stub.describe(BrokerServiceDescribeRequest.getDefaultInstance()));
    if (output.isJson()) {
      BrokerText.json(told).print();
    } else {
      BrokerText.print(told, out());
    }
    return 0;
  }
}
