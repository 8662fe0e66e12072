package io.minikafka.cli.security;

import picocli.CommandLine.Command;

@Command(
    name = "quota",
    description = "Set, list and delete byte-rate quotas.",
    footer = {
      "",
      "Examples:",
      "  minikafka quota set alice --produce 10MiB",
      "  minikafka quota list"
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {QuotaSetCommand.class, QuotaListCommand.class, QuotaDeleteCommand.class})
public final class QuotaCommand {}
