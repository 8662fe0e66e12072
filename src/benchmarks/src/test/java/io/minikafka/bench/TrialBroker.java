package io.minikafka.bench;

import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bucket.GarageProcess;
import io.minikafka.bucket.S3Server;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.it.smallpod.MemoryCgroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A temporary broker in one of several setups, with clients that are configured for it. */
@NullMarked
final class TrialBroker implements AutoCloseable {
  /** The ACLs allow topics and groups with this prefix, and their dead-letter topics. */
  static final String PREFIX = "bench-";

  static final long SMALL_POD_BYTES = 256 << 20;

  /** A real bucket has processors of its own. */
  private static final int GARAGE_NICENESS = 19;

  enum Setup {
    PLAIN,
    /** TLS, and a user with a password who is limited by ACLs. */
    SECURED,
    /** Garage, to which sealed segments move. */
    BUCKET,
    /** In a cgroup of 256 MiB, which needs root. */
    LIMITED
  }

  private final Path program;
  private final Path directory;
  private final Optional<Security> security;
  private @Nullable GarageProcess garage;
  private @Nullable MemoryCgroup cgroup;
  private @Nullable OwnBroker broker;

  private TrialBroker(Path program, Path directory, Optional<Security> security) {
    this.program = program;
    this.directory = directory;
    this.security = security;
  }

  /**
   * @param out receives the log, and a directory that {@link #close} deletes
   */
  static TrialBroker start(Setup setup, Path program, Path out)
      throws IOException, InterruptedException {
    return start(setup, program, out, Optional.empty());
  }

  /** A plain broker that sizes its memory for a container of 256 MiB. */
  static TrialBroker startSmall(Path program, Path out) throws IOException, InterruptedException {
    return start(Setup.PLAIN, program, out, Optional.of("-XX:MaxRAM=256m"));
  }

  private static TrialBroker start(Setup setup, Path program, Path out, Optional<String> javaOpts)
      throws IOException, InterruptedException {
    Path directory =
        Files.createTempDirectory(Files.createDirectories(out), "trial-").toAbsolutePath();
    Optional<Security> security =
        setup == Setup.SECURED ? Optional.of(Security.create(directory)) : Optional.empty();
    var trial = new TrialBroker(program.toAbsolutePath(), directory, security);
    try {
      trial.launch(setup, out.resolve("minikafka.log"), javaOpts);
      return trial;
    } catch (IOException | InterruptedException | RuntimeException e) {
      trial.close();
      throw e;
    }
  }

  private void launch(Setup setup, Path log, Optional<String> javaOpts)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>();
    List<String> flags = new ArrayList<>(security.map(Security::serveFlags).orElse(List.of()));
    if (setup == Setup.BUCKET) {
      garage = new GarageProcess(directory.resolve("garage"), GARAGE_NICENESS);
      words.addAll(S3Server.env(garage.environment()));
      flags.addAll(List.of("--bucket", S3Server.url("bench")));
    }
    if (setup == Setup.LIMITED) {
      cgroup = new MemoryCgroup(SMALL_POD_BYTES);
      words.addAll(limitedTo(cgroup));
    }
    words.add(program.toString());
    var command = new OwnBroker.Command(words, flags, javaOpts);
    broker = OwnBroker.start(command, directory, log, certificate().map(Certificate::trust));
    if (security.isPresent()) {
      Files.writeString(file("access.yaml"), security.get().accessFile(PREFIX));
      superuser().run("apply -f access.yaml");
    }
  }

  /** The words before the launcher that put it into a cgroup of {@link #SMALL_POD_BYTES}. */
  static List<String> limitedTo(MemoryCgroup cgroup) {
    List<String> words = new ArrayList<>(cgroup.prefix());
    // An inherited -XX:MaxRAM would size this broker for more than its cgroup allows.
    String inherited = System.getenv().getOrDefault("JAVA_OPTS", "");
    words.addAll(List.of("env", "JAVA_OPTS=" + inherited + " -XX:MaxRAM=" + SMALL_POD_BYTES));
    return words;
  }

  private OwnBroker broker() {
    return Optional.ofNullable(broker).orElseThrow();
  }

  ServerAddress data() {
    return broker().data();
  }

  ServerAddress http() {
    return broker().http();
  }

  Optional<Security> security() {
    return security;
  }

  Optional<Certificate> certificate() {
    return security.map(Security::certificate);
  }

  boolean hasBucket() {
    return garage != null;
  }

  /** Waits until the sealed segments are in the bucket, if there is one. */
  void awaitOffload() throws IOException, InterruptedException {
    if (hasBucket()) {
      BackgroundWork.awaitOffload(http());
    }
  }

  double cpuNanos() {
    return ProcessUsage.of(broker().pid()).cpuNanos().orElseThrow();
  }

  /** A file in the working directory of the commands. */
  Path file(String name) {
    return directory.resolve(name);
  }

  void deleteFiles(String... names) throws IOException {
    for (String name : names) {
      Disk.deleteTree(new LocalDisk(), file(name));
    }
  }

  Shell minikafka() {
    return minikafkaVia(data().host());
  }

  /** The command line, which reaches the broker at another of its addresses. */
  Shell minikafkaVia(String host) {
    Map<String, String> variables =
        new HashMap<>(security.map(Security::userVariables).orElse(Map.of()));
    variables.put("MINIKAFKA_BROKER", host + ":" + data().port());
    variables.put("MINIKAFKA_ADMIN", host + ":" + http().port());
    return new Shell(List.of(program.toString()), variables, directory);
  }

  Shell superuser() {
    return minikafka().with(security.map(Security::superuserVariables).orElse(Map.of()));
  }

  Shell kcat() {
    List<String> words = new ArrayList<>(List.of("kcat", "-q", "-b", data().toString()));
    security.map(Security::kcatFlags).ifPresent(words::addAll);
    return new Shell(words, Map.of(), directory);
  }

  Shell tar() {
    return new Shell(List.of("tar"), Map.of(), directory);
  }

  /** The config of a Java client, with these further settings. */
  Map<String, Object> kafkaConfig(Map<String, ?> settings) {
    Map<String, Object> config = new HashMap<>(settings);
    config.put("bootstrap.servers", data().toString());
    security.map(Security::kafkaClientConfig).ifPresent(config::putAll);
    return config;
  }

  @Override
  public void close() throws IOException {
    if (broker != null) {
      broker.close();
    }
    if (garage != null) {
      garage.close();
    }
    if (cgroup != null) {
      cgroup.close();
    }
    Disk.deleteTree(new LocalDisk(), directory);
  }
}
