package io.minikafka.main;

import io.minikafka.app.cluster.ClusterRestore;
import io.minikafka.cli.Commands;
import io.minikafka.cli.backup.RestoreTarget;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;

/** What stands before the name of a command. */
@Command(
    name = "minikafka",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "A Kafka-compatible event log: broker and command-line tools.",
    commandListHeading = "",
    footer = {
      "",
      "Examples:",
      "  minikafka serve",
      "  minikafka topic create orders",
      "  echo hello | minikafka produce orders",
      "  minikafka consume orders",
      "",
      "Run 'minikafka help COMMAND' or 'minikafka COMMAND --help' for details."
    })
final class RootCommand implements RestoreTarget.Clusters {
  @Override
  public RestoreTarget cluster(
      String peers, Map<String, String> settings, Optional<Path> cache, Consumer<String> warnings) {
    return ClusterRestore.configure(peers, settings, cache, warnings)::run;
  }

  /** The help's list of commands, with a heading before the first of each group. */
  static String commandList(Help help) {
    StringBuilder list = new StringBuilder();
    for (Commands.Group group : Commands.Group.values()) {
      Map<String, Help> members = new LinkedHashMap<>(help.subcommands());
      members.keySet().removeIf(name -> groupOf(name) != group);
      String heading = group.name().charAt(0) + group.name().substring(1).toLowerCase(Locale.ROOT);
      list.append(help.createHeading("%n%s:%n", heading)).append(help.commandList(members));
    }
    return list.toString();
  }

  /** The servers are not in {@link Commands}. */
  private static Commands.Group groupOf(String name) {
    return Commands.ALL.stream()
        .filter(command -> command.name().equals(name))
        .map(Commands.Entry::group)
        .findAny()
        .orElse(Commands.Group.RUN);
  }
}
