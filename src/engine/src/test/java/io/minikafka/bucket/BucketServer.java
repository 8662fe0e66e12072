package io.minikafka.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.FreePorts;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.provider.Buckets;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An object store's process on loopback, with one bucket and one key. */
public abstract class BucketServer implements AutoCloseable {
  public static final String BUCKET = "minikafka";

  private static final int START_LIMIT_S = 90;

  final Path directory;
  private final int port = FreePorts.next();
  private final List<Process> processes = new ArrayList<>();

  BucketServer(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
  }

  /** The variables of a client that reaches the server, or a proxy, at this address. */
  public abstract Map<String, String> environment(String host, int port);

  public Map<String, String> environment() {
    return environment("127.0.0.1", port);
  }

  /** {@code env NAME=VALUE ...}, to put before a command, as in {@code BrokerProcess.startBy}. */
  public static List<String> env(Map<String, String> variables) {
    List<String> command = new ArrayList<>(List.of("env"));
    variables.forEach((name, value) -> command.add(name + "=" + value));
    return command;
  }

  /** The URL of a prefix in the bucket. */
  public abstract String location(String prefix);

  public int port() {
    return port;
  }

  /** The port for a client's next connection. A server with several gateways varies it. */
  public int nextPort() {
    return port;
  }

  /** Without the second between two writes of a key, which would only slow a test down. */
  public ConditionalBucket open(String prefix) {
    return Buckets.open(
        location(prefix),
        new ClientOptions(environment(), Clock.systemUTC(), Buckets.IDLE_TIMEOUT));
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  void launch(List<String> command) throws IOException {
    Redirect output = Redirect.appendTo(directory.resolve("server.out").toFile());
    processes.add(builder(command, output).start());
  }

  /** Runs a command until it succeeds, because the server may still be starting. */
  void configure(List<String> command) throws IOException, InterruptedException {
    Redirect output = Redirect.to(directory.resolve("commands.out").toFile());
    await(() -> builder(command, output).start().waitFor() == 0);
  }

  void awaitWritable() throws IOException, InterruptedException {
    try (Bucket probe = open("probe")) {
      await(() -> {
        try {
          probe.put("probe", new byte[1]);
          probe.delete("probe");
          return true;
        } catch (BucketException e) {
          Files.writeString(directory.resolve("commands.out"), e.getMessage());
          return false;
        }
      });
    }
  }

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  void await(Condition condition) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + SECONDS.toNanos(START_LIMIT_S);
    while (!condition.holds()) {
      MILLISECONDS.sleep(50);
      if (!processes.stream().allMatch(Process::isAlive) || System.nanoTime() > deadline) {
        close();
        throw new IOException(
            "the server did not start:\n"
                + Files.readString(directory.resolve("commands.out"))
                + Files.readString(directory.resolve("server.out")));
      }
    }
  }

  private ProcessBuilder builder(List<String> command, Redirect output) {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("RUST_LOG", "warn");
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    return builder;
  }
}
