package io.minikafka.bench.process;

import io.minikafka.bench.model.Row;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A temporary broker that a run starts as a separate process. It listens on free loopback ports,
 * and has its own data directory, which {@link #close} deletes.
 *
 * <p>A shutdown hook also closes it on Ctrl-C or SIGTERM. If this process is killed instead, the
 * broker keeps running and its directory remains. Any thread may call {@code close}, repeatedly.
 */
public final class OwnBroker implements AutoCloseable {
  private static final long READY_LIMIT_NANOS = 60_000_000_000L;
  private static final long POLL_NANOS = 2_000_000;
  private static final int STOP_LIMIT_S = 5;
  private static final String HOST = "127.0.0.1";

  /** Matches the line in which a started broker reports its ports. */
  private static final Pattern PORTS =
      Pattern.compile(" serves: data port (\\d+), HTTP port (\\d+),");

  /** Matches the start of an error line from {@code serve}, the broker's log or the JVM. */
  private static final Pattern ERROR =
      Pattern.compile(
          "minikafka(?: serve)?: |\\S+ \\S+ ERROR |Error|Unrecognized |Invalid |Exception ");

  private final Process process;
  private final Path directory;
  private final Path log;

  /** The size of the log file at launch. Those bytes are the output of earlier brokers. */
  private final long logBytesBefore;

  private final Command command;

  /** Set by {@link #start} before it returns the broker. */
  private long readyNanos;

  private OptionalDouble readyCpuNanos = OptionalDouble.empty();
  private Ports ports = new Ports(0, 0);

  private final Thread hook = new Thread(this::stop, "bench-broker-stop");

  private OwnBroker(
      Process process, Path directory, Path log, long logBytesBefore, Command command) {
    this.process = process;
    this.directory = directory;
    this.log = log;
    this.logBytesBefore = logBytesBefore;
    this.command = command;
  }

  private record Ports(int data, int http) {}

  /**
   * The command that starts a broker.
   *
   * @param program the launcher, and any arguments that precede {@code serve}
   * @param flags the flags of {@code serve}, other than those for the address and the data
   *     directory
   * @param javaOpts the broker's {@code JAVA_OPTS}; if empty, it inherits those of this process
   */
  public record Command(List<String> program, List<String> flags, Optional<String> javaOpts) {}

  /**
   * Starts a broker and waits until it is ready.
   *
   * @param parent the directory in which its data directory is created
   * @param log the file to which its output is appended
   */
  public static OwnBroker start(Command command, Path parent, Path log)
      throws IOException, InterruptedException {
    return start(command, parent, log, Optional.empty());
  }

  /** Starts a broker whose command may enable TLS. The readiness probe then needs {@code tls}. */
  public static OwnBroker start(Command command, Path parent, Path log, Optional<Tls> tls)
      throws IOException, InterruptedException {
    Files.createDirectories(parent);
    Path directory = Files.createTempDirectory(parent, "bench-broker-");
    List<String> words = new ArrayList<>(command.program());
    words.addAll(List.of("serve", "--data-dir", directory.toString(), "--host", HOST));
    // The broker chooses free ports itself and reports them, so no other process can take them
    // first.
    words.addAll(List.of("--port", "0", "--http-port", "0"));
    words.addAll(command.flags());
    ProcessBuilder builder =
        new ProcessBuilder(words)
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    command.javaOpts().ifPresent(options -> builder.environment().put("JAVA_OPTS", options));
    OwnBroker broker;
    long logBytes = Files.exists(log) ? Files.size(log) : 0;
    long began = System.nanoTime();
    try {
      broker = new OwnBroker(builder.start(), directory, log, logBytes, command);
    } catch (IOException e) {
      delete(directory);
      throw e;
    }
    try {
      Runtime.getRuntime().addShutdownHook(broker.hook);
      broker.awaitReady(tls);
      broker.readyNanos = System.nanoTime() - began;
      broker.readyCpuNanos =
          broker.process.info().totalCpuDuration().stream()
              .mapToDouble(Duration::toNanos)
              .findFirst();
      return broker;
    } catch (IOException | RuntimeException e) {
      broker.close();
      throw e;
    }
  }

  public ServerAddress data() {
    return new ServerAddress(HOST, ports.data);
  }

  public ServerAddress http() {
    return new ServerAddress(HOST, ports.http);
  }

  /** The broker's data directory. */
  public Path directory() {
    return directory;
  }

  public Row.Builder processRow() {
    return new LinuxProcess(pid()).row("minikafka", command.javaOpts().orElse(""), readyNanos);
  }

  /** The time from the broker's launch until it was ready. */
  public long readyNanos() {
    return readyNanos;
  }

  /** The broker's CPU time until it was ready; empty if the system does not report it. */
  public OptionalDouble readyCpuNanos() {
    return readyCpuNanos;
  }

  public long pid() {
    return process.pid();
  }

  private void awaitReady(Optional<Tls> tls) throws IOException {
    long deadline = System.nanoTime() + READY_LIMIT_NANOS;
    long seenBytes = logBytesBefore;
    while (ports.http == 0 || !Scrape.isReady(http(), tls)) {
      if (!process.isAlive()) {
        throw new IOException(
            "the broker exited with code %d: %s (see %s)"
                .formatted(process.exitValue(), why(), log));
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            "the broker is not ready after 60 s: %s (see %s)".formatted(why(), log));
      }
      long bytes = Files.size(log);
      if (ports.http == 0 && bytes > seenBytes) {
        seenBytes = bytes;
        ports = output().lines().flatMap(OwnBroker::ports).findFirst().orElse(ports);
      } else {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  private static Stream<Ports> ports(String line) {
    Matcher found = PORTS.matcher(line);
    return found.find()
        ? Stream.of(new Ports(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))))
        : Stream.empty();
  }

  /**
   * Returns the first error line, because later errors are its consequences. Without one, it
   * returns the last line.
   */
  private String why() throws IOException {
    List<String> lines = output().lines().filter(line -> !line.isBlank()).toList();
    if (lines.isEmpty()) {
      return "no output";
    }
    return lines.stream()
        .filter(line -> ERROR.matcher(line).lookingAt())
        .findFirst()
        .orElse(lines.getLast());
  }

  /** Returns this broker's output so far. */
  private String output() throws IOException {
    try (FileChannel file = FileChannel.open(log)) {
      InputStream in = Channels.newInputStream(file.position(logBytesBefore));
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() {
    stop();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // This process is shutting down, and the hook also stops the broker.
    }
  }

  /**
   * Kills a broker that does not stop in time, which is safe because its data is deleted anyway.
   */
  private synchronized void stop() {
    process.destroy();
    try {
      if (!process.waitFor(STOP_LIMIT_S, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
      delete(directory);
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      System.err.println("minikafka bench: " + directory + " could not be deleted: " + e);
    }
  }

  private static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    List<Path> all;
    try (Stream<Path> walk = Files.walk(directory)) {
      all = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : all) {
      Files.deleteIfExists(path);
    }
  }
}
