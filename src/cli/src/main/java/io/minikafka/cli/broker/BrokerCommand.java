package io.minikafka.cli.broker;

import picocli.CommandLine.Command;

/** The group of commands that ask about the broker itself, over gRPC. */
@Command(
    name = "broker",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Inspect the broker.",
    subcommands = {BrokerInfoCommand.class})
public final class BrokerCommand {}
