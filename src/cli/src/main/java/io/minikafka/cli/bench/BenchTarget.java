package io.minikafka.cli.bench;

import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.bench.Plan;
import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bench.process.Programs;
import io.minikafka.bench.process.Target;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.option.CredentialsOption;
import io.minikafka.cli.option.TlsOption;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The broker of a run: the one that was named, one that is started and ended, or none. */
record BenchTarget(Optional<Target> target, Optional<Programs> programs) implements AutoCloseable {
  /** Beside the program, if it was built: what its start is compared with. */
  private static final String PLAIN = "plain/minikafka";

  static BenchTarget of(Plan plan, BenchOptions options, CommandSpec spec)
      throws IOException, InterruptedException {
    Optional<Programs> programs = ProgramFile.find().map(program -> programs(program, options));
    ServerAddress named = options.broker;
    if (named != null) {
      ClientSettings.Builder client = ClientSettings.builder(named);
      options.credentials.get().ifPresent(client::credentials);
      options.tls.get().ifPresent(client::tls);
      Target target =
          Target.running(
              client,
              Optional.ofNullable(options.admin),
              (http, topic) -> remove(http, topic, options.credentials, options.tls));
      return new BenchTarget(Optional.of(target), programs);
    }
    if (options.settings.containsKey("minikafka.tls.cert-file")
        || spec.commandLine().getParseResult().hasMatchedOption("--tls")
        || spec.commandLine().getParseResult().hasMatchedOption("--ca-file")) {
      throw new ParameterException(
          spec.commandLine(), "to measure TLS, start a broker and name it with --broker");
    }
    if (plan.startsPrograms() && programs.isEmpty()) {
      throw new IOException(
          "cannot find the minikafka launcher; use --broker to measure a running broker");
    }
    Files.createDirectories(options.out);
    if (!plan.needsBroker()) {
      return new BenchTarget(Optional.empty(), programs);
    }
    OwnBroker own = programs.orElseThrow().start(List.of());
    spec.commandLine().getErr().println("started a temporary broker on %s".formatted(own.data()));
    return new BenchTarget(Optional.of(Target.of(own, BenchTarget::remove)), programs);
  }

  private static Programs programs(Path program, BenchOptions options) {
    List<String> flags = new ArrayList<>();
    options.settings.forEach((name, value) -> flags.add("-D" + name + "=" + value));
    Optional<String> javaOpts = Optional.ofNullable(options.brokerJavaOpts);
    Path peer =
        options.peer == null ? program.resolveSibling(PLAIN) : options.peer.resolve("minikafka");
    boolean isThere = options.peer != null || Files.isExecutable(peer);
    return new Programs(
        new OwnBroker.Command(List.of(program.toString()), flags, javaOpts),
        isThere
            ? Optional.of(new OwnBroker.Command(List.of(peer.toString()), flags, javaOpts))
            : Optional.empty(),
        List.of(program.toString(), "bench", "hold"),
        options.dataDir(),
        options.out.resolve("broker.log"),
        BenchTarget::remove);
  }

  private static void remove(ServerAddress http, String topic) throws IOException {
    remove(http, topic, new CredentialsOption(), new TlsOption());
  }

  private static void remove(
      ServerAddress http, String topic, CredentialsOption credentials, TlsOption tls)
      throws IOException {
    AdminOption admin = new AdminOption();
    admin.credentials = credentials;
    admin.tls = tls;
    admin.address = http;
    admin.call(stub -> stub.delete(TopicServiceDeleteRequest.newBuilder().setName(topic).build()));
  }

  @Override
  public void close() {
    target.flatMap(Target::own).ifPresent(OwnBroker::close);
  }
}
