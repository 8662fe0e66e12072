package io.minikafka.cli.broker;

import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = "List connections to the data port, oldest first.",
    footer = {
      "",
      "IN-FLIGHT counts requests awaiting a response. PARKED counts those among them"
          + " that wait for records or for their group.",
      "",
      "Examples:",
      "  minikafka connections list",
      "  minikafka connections list --output json"
    })
final class ConnectionsListCommand extends ConnectionListing {}
