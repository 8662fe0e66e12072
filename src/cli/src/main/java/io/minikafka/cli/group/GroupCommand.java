package io.minikafka.cli.group;

import picocli.CommandLine.Command;

/** The group of commands that look at consumer groups and change them, over gRPC. */
@Command(
    name = "group",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Inspect, configure, reset and delete consumer groups and queues.",
    subcommands = {
      GroupListCommand.class,
      GroupDescribeCommand.class,
      GroupConfigsCommand.class,
      GroupAlterCommand.class,
      GroupResetCommand.class,
      GroupUndoCommand.class,
      GroupJobsCommand.class,
      GroupPauseCommand.class,
      GroupResumeCommand.class,
      GroupPurgeCommand.class,
      GroupDeadLettersCommand.class,
      GroupRedriveCommand.class,
      GroupDeleteOffsetsCommand.class,
      GroupDeleteCommand.class
    })
public final class GroupCommand {}
