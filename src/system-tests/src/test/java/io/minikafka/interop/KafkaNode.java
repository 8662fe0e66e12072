package io.minikafka.interop;

import io.minikafka.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A one-node Apache Kafka cluster (KRaft) on free loopback ports. Closing it, or exiting this JVM,
 * kills the node and deletes its data.
 */
public final class KafkaNode implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final String CLUSTER_ID = "bWluaWthZmthLWludGVyAA";
  private static final long START_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** What one node needs beyond Kafka's defaults. */
  public static final Map<String, String> SINGLE_NODE_CONFIG =
      Map.of(
          "process.roles", "broker,controller",
          "node.id", "1",
          "controller.listener.names", "CONTROLLER",
          "offsets.topic.replication.factor", "1",
          "transaction.state.log.replication.factor", "1",
          "transaction.state.log.min.isr", "1",
          "group.initial.rebalance.delay.ms", "0");

  private final Process process;
  private final Path directory;
  private final String bootstrap;
  private final Thread shutdownHook = new Thread(this::stop, "kafka-stop");
  private long readyNanos;

  private KafkaNode(Process process, Path directory, String bootstrap) {
    this.process = process;
    this.directory = directory;
    this.bootstrap = bootstrap;
  }

  /** Starts a node for functional tests, with JVM options that favor start-up time. */
  public static KafkaNode start(Path parent, Map<String, String> config)
      throws IOException, InterruptedException {
    return start(
        parent, config, List.of("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
  }

  /**
   * Formats a data directory, starts a node and waits until it serves requests.
   *
   * @param parent receives the data directory and {@code kafka.log}
   * @param config broker configs, which override {@link #SINGLE_NODE_CONFIG}
   */
  public static KafkaNode start(Path parent, Map<String, String> config, List<String> jvmOptions)
      throws IOException, InterruptedException {
    KafkaInstallation kafka = KafkaInstallation.resolve();
    Path directory = Files.createTempDirectory(Files.createDirectories(parent), "kafka-");
    String bootstrap = HOST + ":" + FreePorts.next();
    String file = writeConfig(directory, bootstrap, config).toString();
    kafka.runTool(
        "kafka.tools.StorageTool", "format", "--standalone", "-t", CLUSTER_ID, "-c", file);

    List<String> options = new ArrayList<>(List.of("-Dkafka.log.level=INFO"));
    options.addAll(jvmOptions);
    Path log = parent.resolve("kafka.log");
    long launched = System.nanoTime();
    Process process =
        kafka
            .command(options, "kafka.Kafka", file)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    KafkaNode node = new KafkaNode(process, directory, bootstrap);
    Runtime.getRuntime().addShutdownHook(node.shutdownHook);
    try {
      node.awaitStarted(log, launched);
    } catch (IOException | InterruptedException e) {
      node.close();
      throw e;
    }
    return node;
  }

  private static Path writeConfig(Path directory, String bootstrap, Map<String, String> overrides)
      throws IOException {
    String controller = HOST + ":" + FreePorts.next();
    Properties config = new Properties();
    SINGLE_NODE_CONFIG.forEach(config::setProperty);
    config.setProperty("controller.quorum.bootstrap.servers", controller);
    config.setProperty("listeners", "PLAINTEXT://" + bootstrap + ",CONTROLLER://" + controller);
    config.setProperty("log.dirs", directory.resolve("data").toString());
    overrides.forEach(config::setProperty);
    Path file = directory.resolve("server.properties");
    try (OutputStream out = Files.newOutputStream(file)) {
      config.store(out, null);
    }
    return file;
  }

  private void awaitStarted(Path log, long launched) throws IOException, InterruptedException {
    // Latin-1 cannot fail on a character that is only half written.
    while (!Files.readString(log, StandardCharsets.ISO_8859_1).contains("Kafka Server started")) {
      if (process.waitFor(20, TimeUnit.MILLISECONDS)
          || System.nanoTime() - launched > START_TIMEOUT_NANOS) {
        throw new IOException("Kafka did not start:\n" + Files.readString(log));
      }
    }
    readyNanos = System.nanoTime() - launched;
  }

  /** The value for {@code bootstrap.servers}. */
  public String bootstrap() {
    return bootstrap;
  }

  public Path dataDirectory() {
    return directory.resolve("data");
  }

  public ProcessHandle handle() {
    return process.toHandle();
  }

  /** Time from launch to ready, excluding formatting. */
  public long readyNanos() {
    return readyNanos;
  }

  @Override
  public void close() {
    if (Runtime.getRuntime().removeShutdownHook(shutdownHook)) {
      stop();
    }
  }

  private void stop() {
    process.destroyForcibly().onExit().join();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
