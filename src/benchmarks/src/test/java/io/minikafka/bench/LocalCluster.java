package io.minikafka.bench;

import io.minikafka.bench.model.Usage;
import io.minikafka.bench.process.LinuxProcess;
import io.minikafka.bench.process.Writeback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Servers on loopback. Closing the cluster, or exiting this JVM, kills them and deletes their data.
 */
abstract class LocalCluster implements AutoCloseable {
  private static final long IDLE_CHECK_MS = 400;
  private static final double IDLE_CORES = 0.2;
  private static final long IDLE_TIMEOUT_MS = 20_000;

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

  /** The address of the first broker. */
  abstract String firstAddress();

  abstract Path firstDataDirectory();

  /** A replicated topic whose partitions the first broker leads, until a failover. */
  abstract NewTopic topicOnFirstBroker(String name, int partitions);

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
  final List<Double> cpuSeconds() {
    return servers.stream()
        .map(server -> Usage.ofProcess(server.pid()).cpuNanos().orElseThrow() / 1e9)
        .toList();
  }

  /** Waits until the servers have almost stopped using the processors, or for a time limit. */
  final void awaitIdle() throws InterruptedException {
    for (long waitedMs = 0; waitedMs < IDLE_TIMEOUT_MS; waitedMs += IDLE_CHECK_MS) {
      Usage before = usage();
      Thread.sleep(IDLE_CHECK_MS);
      if (usage().since(before).cpuNanos().orElseThrow() / 1e6 < IDLE_CORES * IDLE_CHECK_MS) {
        return;
      }
    }
  }

  /** Stops every server with SIGSTOP, and leaves no writes for the kernel to do. */
  final void suspend() throws IOException, InterruptedException {
    for (ServerProcess server : servers.reversed()) {
      server.signal(ServerProcess.Signal.STOP);
    }
    Writeback.finish();
  }

  final void resume() throws IOException, InterruptedException {
    for (ServerProcess server : servers) {
      server.resume();
    }
    awaitIdle();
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
