package io.minikafka.cli.transaction;

import picocli.CommandLine.Command;

@Command(
    name = "transaction",
    description = "List, describe and abort transactions of Kafka producers.",
    footer = {
      "",
      "Examples:",
      "  minikafka transaction list --open",
      "  minikafka transaction abort payments-1"
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TransactionListCommand.class,
      TransactionDescribeCommand.class,
      TransactionAbortCommand.class
    })
public final class TransactionCommand {}
