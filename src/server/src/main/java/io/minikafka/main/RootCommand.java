package io.minikafka.main;

import io.minikafka.app.cluster.ClusterRestore;
import io.minikafka.cli.backup.RestoreTarget;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** What stands before the name of a command. */
@Command(
    name = "minikafka",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "A Kafka-compatible event log: broker and command-line tools.",
    footer = {"", "Run 'minikafka help COMMAND' or 'minikafka COMMAND --help' for details."})
final class RootCommand implements RestoreTarget.Clusters {
  @Override
  public RestoreTarget cluster(
      String peers, Map<String, String> settings, Optional<Path> cache, Consumer<String> warnings) {
    return ClusterRestore.configure(peers, settings, cache, warnings)::run;
  }
}
