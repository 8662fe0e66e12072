package io.minikafka.bench.process;

import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.Usage;
import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.UUID;
import java.util.function.DoublePredicate;
import java.util.stream.IntStream;

/** The broker under test: its addresses, its metrics and the topics of a run. Not thread-safe. */
public final class Target {
  private static final int CONNECT_LIMIT_MS = 10_000;

  /** Limits disk use when topics cannot be deleted because the HTTP port is unknown. */
  private static final long RETENTION_BYTES = 1L << 30;

  private final ClientSettings client;
  private final Optional<ServerAddress> http;
  private final Removal removal;
  private final Optional<OwnBroker> own;
  private final String topicPrefix = "bench-" + System.currentTimeMillis() + "-";
  private int topics;

  /** Deletes a topic through the admin API. */
  public interface Removal {
    void remove(ServerAddress http, String topic) throws IOException;
  }

  private Target(
      ClientSettings.Builder client,
      Optional<ServerAddress> http,
      Removal removal,
      Optional<OwnBroker> own) {
    this.client = client.clientName("minikafka-bench").build();
    this.http = http;
    this.removal = removal;
    this.own = own;
  }

  /** Targets a broker that was started for this run. */
  public static Target of(OwnBroker own, Removal removal) {
    return new Target(
        ClientSettings.builder(own.data()), Optional.of(own.http()), removal, Optional.of(own));
  }

  /**
   * Targets a broker that is already running. The clients would keep waiting for an unreachable
   * broker, so this tries one connection first.
   *
   * @throws IOException if that connection fails
   */
  public static Target running(
      ClientSettings.Builder client, Optional<ServerAddress> http, Removal removal)
      throws IOException {
    ServerAddress data = client.build().server();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(data.host(), data.port()), CONNECT_LIMIT_MS);
    } catch (IOException e) {
      String reason = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
      throw new IOException(
          "cannot connect to %s: %s (is the broker running? check --broker)"
              .formatted(data, reason),
          e);
    }
    return new Target(client, http, removal, Optional.empty());
  }

  public Usage usage() throws IOException {
    return http.isPresent() ? Scrape.usage(http.get(), client.tls()) : Usage.unknown();
  }

  /** Returns the value of a metric without labels; empty if it is unavailable. */
  public OptionalDouble metric(String name) throws IOException {
    return http.isPresent()
        ? Scrape.metric(http.get(), client.tls(), name)
        : OptionalDouble.empty();
  }

  /**
   * Returns the CPU time of the broker's threads. It prefers {@code /proc} to the metrics, because
   * a scrape would itself make the broker work.
   */
  public OptionalDouble runNanos() throws IOException {
    Optional<LinuxProcess> known = process();
    OptionalDouble ran = known.isPresent() ? known.get().runNanos() : OptionalDouble.empty();
    return ran.isPresent() ? ran : usage().cpuNanos();
  }

  public Optional<LinuxProcess> process() {
    return own.map(broker -> new LinuxProcess(broker.pid()));
  }

  public Optional<Path> dataDirectory() {
    return own.map(OwnBroker::directory);
  }

  public ServerAddress data() {
    return client.server();
  }

  public ClientSettings client() {
    return client;
  }

  /** Empty for a broker given with --broker, whose memory and files cannot be inspected. */
  public Optional<OwnBroker> own() {
    return own;
  }

  /** Creates a topic with a new name and returns its partitions. */
  public List<Lane> createTopic(int partitions, Policy policy) throws IOException {
    return createTopic(
        partitions,
        Map.of("flush.policy", policy.title(), "retention.bytes", "" + RETENTION_BYTES));
  }

  public List<Lane> createTopic(int partitions, Map<String, String> config) throws IOException {
    String name = topicPrefix + ++topics;
    try (Admin admin = Admin.open(client)) {
      Optional<UUID> created = admin.createTopic(name, partitions, config).id();
      UUID id = created.orElseThrow(() -> new IOException("bench requires protocol version 1"));
      return IntStream.range(0, partitions).mapToObj(i -> new Lane(name, id, i)).toList();
    }
  }

  public void deleteTopic(List<Lane> lanes) throws IOException {
    if (http.isPresent()) {
      removal.remove(http.get(), lanes.getFirst().topic());
    }
  }

  /** Waits up to 30 s for a metric to meet a condition. Returns at once if it is unavailable. */
  public void awaitMetric(String name, DoublePredicate condition)
      throws IOException, InterruptedException {
    for (int i = 0; !metric(name).stream().allMatch(condition); i++) {
      if (i == 300) {
        throw new IOException("timed out waiting for broker metric " + name);
      }
      Thread.sleep(100);
    }
  }
}
