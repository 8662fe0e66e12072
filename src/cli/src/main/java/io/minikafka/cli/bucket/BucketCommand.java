package io.minikafka.cli.bucket;

import picocli.CommandLine.Command;

/** The commands about a broker's bucket. */
@Command(
    name = "bucket",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Manage the bucket of old segments and recovery points.",
    subcommands = {
      BucketStatusCommand.class,
      BucketTestCommand.class,
      BucketPointsCommand.class,
      BucketEraseHistoryCommand.class,
      BucketAcceptLossCommand.class,
      BucketClaimCommand.class
    })
public final class BucketCommand {}
