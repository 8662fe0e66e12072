package io.minikafka.bench;

import io.minikafka.bench.model.Usage;
import io.minikafka.bench.process.LinuxProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/**
 * Servers on loopback. Closing the cluster, or exiting this JVM, kills them and deletes their data.
 */
abstract class LocalCluster implements AutoCloseable {
  private final String name;
  private final Path out;
  private final Path data;
  private final List<ServerProcess> servers = new CopyOnWriteArrayList<>();

  /**
   * @param out receives the logs and the data directories
   */
  LocalCluster(String name, Path out) throws IOException {
    this.name = name;
    this.out = Files.createDirectories(out);
    this.data = Files.createTempDirectory(out, name + "-").toAbsolutePath();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Starts the servers, and waits until the cluster can lose one. */
  abstract void start() throws IOException, InterruptedException;

  abstract KafkaClients clients();

  /** The leader of the topic's first partition. */
  abstract ServerProcess leader(String topic)
      throws IOException, InterruptedException, ExecutionException;

  /** Waits until a restarted server could take over the topic. */
  abstract void awaitCaughtUp(ServerProcess restarted, String topic)
      throws IOException, InterruptedException, ExecutionException;

  final String name() {
    return name;
  }

  final Path data(String server) {
    return data.resolve(server);
  }

  final ServerProcess launch(String server, ProcessBuilder command) throws IOException {
    servers.add(new ServerProcess(command, out.resolve("%s-%s.log".formatted(name, server))));
    return servers.getLast();
  }

  final Usage usage() {
    return servers.stream().map(s -> Usage.ofProcess(s.pid())).reduce(Usage.none(), Usage::plus);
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
    servers.reversed().forEach(ServerProcess::kill);
    if (Files.notExists(data)) {
      return;
    }
    try (Stream<Path> files = Files.walk(data)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
