package io.minikafka.cli.schedule;

import picocli.CommandLine.Command;

@Command(
    name = "schedule",
    description = "List, cancel and run scheduled jobs, and pause their delivery.",
    footer = {
      "",
      "A schedule is a topic with the config schedule.target.topic.",
      "",
      "Examples:",
      "  minikafka schedule jobs jobs.later",
      "  minikafka schedule cancel jobs.later order-17"
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ScheduleListCommand.class,
      ScheduleJobsCommand.class,
      ScheduleCancelCommand.class,
      ScheduleRunCommand.class,
      SchedulePauseCommand.class,
      ScheduleResumeCommand.class
    })
public final class ScheduleCommand {}
