package io.minikafka.cli.backup;

import picocli.CommandLine.Command;

/** The group of backup commands. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Back up a running broker; verify or restore an archive.",
    subcommands = {
      BackupCreateCommand.class,
      BackupVerifyCommand.class,
      BackupRestoreCommand.class
    })
public final class BackupCommand {}
