package io.minikafka.main;

import picocli.CommandLine.Command;

/** What stands before the name of a command. */
@Command(
    name = "minikafka",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "A single-node event log: broker and command-line tools.",
    footer = {"", "Run 'minikafka help COMMAND' or 'minikafka COMMAND --help' for details."})
final class RootCommand {}
