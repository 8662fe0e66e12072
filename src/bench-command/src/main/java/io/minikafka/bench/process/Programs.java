package io.minikafka.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The processes that a run can start, in addition to the broker that most of its points share.
 * Immutable.
 *
 * @param broker the command that starts a broker like the shared one
 * @param peer the broker whose startup time is compared with that of {@code broker}
 * @param idleProcess the command line that starts {@link IdleProcess#run}
 * @param parent the directory in which brokers get their data directories
 * @param log the file for the brokers' output
 * @param removal deletes a topic
 */
public record Programs(
    OwnBroker.Command broker,
    Optional<OwnBroker.Command> peer,
    List<String> idleProcess,
    Path parent,
    Path log,
    Target.Removal removal) {
  /**
   * Starts a separate broker for one point. These settings precede the user's flags on its command
   * line.
   */
  public OwnBroker start(List<String> settings) throws IOException, InterruptedException {
    List<String> flags = new ArrayList<>();
    settings.forEach(setting -> flags.add("-D" + setting));
    flags.addAll(broker.flags());
    return OwnBroker.start(
        new OwnBroker.Command(broker.program(), flags, broker.javaOpts()), parent, log);
  }

  public Target target(OwnBroker started) {
    return Target.of(started, removal);
  }

  /**
   * Returns the text of the {@code variant} column: whether the command's package has an AOT cache.
   */
  public String variant(OwnBroker.Command command) {
    Path app = Path.of(command.program().getFirst()).toAbsolutePath().resolveSibling("quarkus-app");
    return Files.exists(app.resolve("broker.aot")) ? "AOT cache" : "no AOT cache";
  }
}
