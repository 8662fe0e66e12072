package io.minikafka.cli.topic;

import picocli.CommandLine.Command;

/** The group of commands that administer topics, over gRPC. */
@Command(
    name = "topic",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Create, list, describe, alter, delete and restore topics.",
    subcommands = {
      TopicCreateCommand.class,
      TopicListCommand.class,
      TopicDescribeCommand.class,
      TopicAlterCommand.class,
      TopicDeleteRecordsCommand.class,
      TopicDeleteCommand.class,
      TopicPointsCommand.class,
      TopicRestoreCommand.class
    })
public final class TopicCommand {}
