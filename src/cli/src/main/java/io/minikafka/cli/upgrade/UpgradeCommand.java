package io.minikafka.cli.upgrade;

import picocli.CommandLine.Command;

/** The commands about the format of a broker's data. */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Show which release can open the data, and finalize an upgrade.",
    subcommands = {UpgradeStatusCommand.class, UpgradeFinalizeCommand.class})
public final class UpgradeCommand {}
