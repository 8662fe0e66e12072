package io.minikafka.cli.broker;

import picocli.CommandLine.Command;

/** The group of commands that ask about the broker itself, over gRPC. */
@Command(
    name = "broker",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Inspect the broker, or end a retention hold.",
    subcommands = {BrokerInfoCommand.class, BrokerResumeRetentionCommand.class})
public final class BrokerCommand {}
