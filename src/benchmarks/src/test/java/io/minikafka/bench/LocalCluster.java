package io.minikafka.bench;

import io.minikafka.bench.model.Usage;
import io.minikafka.bench.process.LinuxProcess;
import io.minikafka.it.cluster.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;

/**
 * Servers on loopback. Closing the cluster, or exiting this JVM, kills them and deletes their data.
 */
abstract class LocalCluster implements AutoCloseable {
  enum Signal {
    KILL,
    TERM,
    STOP;

    /** Returns when the server has stopped serving. */
    void send(Node server) throws Exception {
      server.signal("-" + name());
      if (this != STOP) {
        server.exitCode();
      }
    }
  }

  private final String name;
  private final Path data;
  private final List<Node> servers = new CopyOnWriteArrayList<>();

  /**
   * @param out receives a directory for the data and the logs, of which the logs remain
   */
  LocalCluster(String name, Path out) throws IOException {
    this.name = name;
    this.data =
        Files.createTempDirectory(Files.createDirectories(out), name + "-").toAbsolutePath();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Starts the servers, and waits until the cluster can lose one. */
  abstract void start() throws Exception;

  abstract KafkaClients clients();

  /** The leader of the topic's first partition. */
  abstract Node leader(String topic) throws IOException, InterruptedException, ExecutionException;

  /** Waits until a restarted server could take over the topic. */
  abstract void awaitCaughtUp(Node restarted, String topic) throws Exception;

  final String name() {
    return name;
  }

  final Path data(String server) {
    return data.resolve(server);
  }

  /** Includes a server in the measurements and in {@link #close}. */
  final Node add(Node server) {
    servers.add(server);
    return server;
  }

  final Usage usage() {
    return servers.stream().map(s -> ProcessUsage.of(s.pid())).reduce(Usage.none(), Usage::plus);
  }

  /** In the order of launch. */
  final List<Long> residentMb() {
    return servers.stream().map(server -> residentMb(server.pid())).toList();
  }

  static long residentMb(long pid) {
    return Math.round(new LinuxProcess(pid).residentBytes().orElseThrow() / 1e6);
  }

  @Override
  public final synchronized void close() {
    servers.reversed().forEach(Node::kill);
    try {
      for (Node server : servers) {
        if (Files.exists(server.dataDir())) {
          server.wipe();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
