package io.minikafka.cli.cluster;

import picocli.CommandLine.Command;

/** The commands about a cluster's brokers and storage nodes. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Inspect a cluster, or remove a storage node or cluster ID.",
    subcommands = {
      ClusterStatusCommand.class,
      ClusterDecommissionCommand.class,
      ClusterDeleteCommand.class
    })
public final class ClusterCommand {}
