package io.minikafka.cli.group;

import picocli.CommandLine.Command;

/** The group of commands that look at consumer groups and change them, over gRPC. */
@Command(
    name = "group",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Inspect and configure consumer groups, and reset or delete their offsets.",
    subcommands = {
      GroupListCommand.class,
      GroupDescribeCommand.class,
      GroupConfigsCommand.class,
      GroupAlterCommand.class,
      GroupResetCommand.class,
      GroupUndoCommand.class,
      GroupDeadLettersCommand.class,
      GroupRedriveCommand.class,
      GroupDeleteOffsetsCommand.class,
      GroupDeleteCommand.class
    })
public final class GroupCommand {}
