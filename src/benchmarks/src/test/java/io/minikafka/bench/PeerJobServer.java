package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Redis or RabbitMQ from the PATH, on loopback and in a temporary directory. */
@NullMarked
final class PeerJobServer implements JobServer {
  private final int port = freePort();
  private final String scheme;
  private final Path directory;
  private final Path log;
  private final List<Process> processes = new ArrayList<>();

  private PeerJobServer(String scheme, Path out) throws IOException {
    this.scheme = scheme;
    directory = Files.createTempDirectory(Files.createDirectories(out), scheme).toAbsolutePath();
    log = out.resolve(scheme + "-" + port + ".log");
  }

  /**
   * @param appendFsync {@code always} gives minikafka's guarantee
   */
  static JobServer redis(String appendFsync, Path out) throws IOException, InterruptedException {
    var server = new PeerJobServer("redis", out);
    Files.writeString(
        server.directory.resolve("redis.conf"),
        """
        bind 127.0.0.1
        port %d
        save ""
        appendonly yes
        appendfsync %s
        """
            .formatted(server.port, appendFsync));
    server.start(List.of("redis-server", "redis.conf"), Map.of());
    return server.awaitLog("Ready to accept connections");
  }

  static JobServer rabbitMq(Path out) throws IOException, InterruptedException {
    var server = new PeerJobServer("amqp", out);
    Path config =
        Files.writeString(
            server.directory.resolve("rabbitmq.conf"),
            """
            listeners.tcp.default = 127.0.0.1:%d
            distribution.listener.interface = 127.0.0.1
            """
                .formatted(server.port));
    Map<String, String> environment =
        Map.of(
            "HOME",
            server.directory.toString(),
            "ERL_EPMD_ADDRESS",
            "127.0.0.1",
            "ERL_EPMD_PORT",
            "" + freePort(),
            "RABBITMQ_DIST_PORT",
            "" + freePort(),
            "RABBITMQ_NODENAME",
            "bench@localhost",
            "RABBITMQ_CONFIG_FILE",
            config.toString(),
            "RABBITMQ_MNESIA_BASE",
            server.directory.toString(),
            "RABBITMQ_LOG_BASE",
            server.directory.toString(),
            "RABBITMQ_LOGS",
            "-");
    // Otherwise Erlang starts its port mapper as a daemon, which would outlive the run.
    server.start(List.of("epmd"), environment);
    server.start(List.of("rabbitmq-server"), environment);
    return server.awaitLog("Server startup complete");
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private void start(List<String> command, Map<String, String> environment) throws IOException {
    var builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    try {
      processes.add(builder.start());
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private JobServer awaitLog(String text) throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (!Files.readString(log).contains(text)) {
      if (!processes.getLast().isAlive() || System.nanoTime() - began > MINUTES.toNanos(3)) {
        close();
        throw new IOException("the server did not start; see " + log);
      }
      MILLISECONDS.sleep(20);
    }
    return this;
  }

  private Stream<ProcessHandle> allProcesses() {
    return processes.stream()
        .flatMap(process -> Stream.concat(Stream.of(process.toHandle()), process.descendants()));
  }

  @Override
  public String url() {
    return scheme + "://127.0.0.1:" + port;
  }

  /** Omits the processes that Redis forks to rewrite its file, once they have ended. */
  @Override
  public double cpuNanos() {
    return allProcesses()
        .mapToDouble(process -> ProcessUsage.of(process.pid()).cpuNanos().orElse(0))
        .sum();
  }

  @Override
  public void close() throws IOException {
    allProcesses().toList().forEach(ProcessHandle::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
    Disk.deleteTree(new LocalDisk(), directory);
  }
}
