package io.minikafka.cli.log;

import picocli.CommandLine.Command;

/** The group of commands that look into logs, over gRPC or in their files. */
@Command(
    name = "log",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Inspect, verify, repair and flush partition logs.",
    subcommands = {
      LogSegmentsCommand.class,
      LogVerifyCommand.class,
      LogRepairCommand.class,
      LogTailCommand.class,
      LogAppendCommand.class,
      LogFlushCommand.class,
      OfflineLogCommand.Dump.class,
      OfflineLogCommand.Check.class
    })
public final class LogCommand {}
