package io.minikafka.cli.broker;

import picocli.CommandLine.Command;

/** Who is connected to the data port; without a subcommand it lists them. */
@Command(
    name = "connections",
    synopsisSubcommandLabel = "[COMMAND]",
    description = "List or close connections to the data port.",
    footer = {
      "",
      "Examples:",
      "  minikafka connections",
      "  minikafka connections --output json",
      "  minikafka connections close 17"
    },
    subcommands = {ConnectionsListCommand.class, ConnectionsCloseCommand.class})
public final class ConnectionsCommand extends ConnectionListing {}
