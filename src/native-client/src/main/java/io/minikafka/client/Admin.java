package io.minikafka.client;

import io.minikafka.TopicPartition;
import io.minikafka.protocol.ErrorCode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Creates and describes topics over the broker's data port, for programs that have only the client
 * jar. The gRPC API has the other administrative operations. Thread-safe.
 *
 * <p>Calls block until the broker responds. Once connected, each request times out after {@code
 * requestTimeoutMs}. A call throws {@link ServerException} if the broker rejects it, and {@link
 * ConnectionException} if the broker is unreachable or does not respond, or the thread is
 * interrupted. Lookups of topics and offsets are retried for {@code outageMs} after a lost
 * connection.
 */
public final class Admin implements AutoCloseable {
  private final ClientRuntime runtime;
  private final Link link;

  private Admin(ClientSettings settings) {
    runtime = ClientRuntime.real("minikafka-admin");
    link = new Link(settings, runtime);
  }

  /** Creates an admin client without blocking. Its first call connects. */
  public static Admin open(ClientSettings settings) {
    return new Admin(settings);
  }

  /** Returns the broker's identity and protocol version. Blocks only to connect. */
  public ServerDescription server() {
    return Failures.await(link.session()).server();
  }

  /**
   * Creates a topic and returns its description.
   *
   * @param settings the topic's config overrides, by name
   * @throws ServerException if the topic exists (TOPIC_EXISTS) or an argument is invalid
   */
  public TopicDescription createTopic(String name, int partitions, Map<String, String> settings) {
    return ask(api -> api.createTopic(name, partitions, false, settings)).description();
  }

  /** Checks the arguments as {@link #createTopic} does, without creating the topic. */
  public void validateTopic(String name, int partitions, Map<String, String> settings) {
    ask(api -> api.createTopic(name, partitions, true, settings));
  }

  /** Describes a topic, or returns empty if it does not exist. */
  public Optional<TopicDescription> topic(String name) {
    try {
      return Optional.of(read(api -> api.topic(name)).description());
    } catch (ServerException e) {
      if (e.error() == ErrorCode.UNKNOWN_TOPIC) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns all topics that this client may see, sorted by name. */
  public List<TopicDescription> topics() {
    return read(BrokerApi::topics).stream()
        .map(TopicInfo::description)
        .sorted(Comparator.comparing(TopicDescription::name))
        .toList();
  }

  /**
   * Returns a group's committed offsets for a topic. Partitions without a commit are omitted, so
   * the map is empty for an unknown group.
   *
   * @throws ServerException with UNKNOWN_TOPIC if the topic does not exist
   */
  public Map<TopicPartition, CommittedOffset> committedOffsets(String group, String topic) {
    TopicInfo info = read(api -> api.topic(topic));
    Map<TopicPartition, UUID> partitions = new LinkedHashMap<>();
    for (int i = 0; i < info.partitions(); i++) {
      partitions.put(new TopicPartition(topic, i), info.id());
    }
    return read(api -> api.groups().committed(group, partitions));
  }

  /**
   * Asks which hash placed a topic's oldest and newest keys. It needs only the right to write.
   *
   * @throws ServerException with STORAGE_FAILED if the broker cannot read those keys, or with
   *     INVALID_REQUEST if they show different hashes
   */
  public TopicKeyHash inferKeyHash(String topic) {
    return read(api -> api.inferKeyHash(topic));
  }

  /** Closes the connection. Waiting and later calls throw {@link ConnectionException}. */
  @Override
  public void close() {
    link.close();
    runtime.close();
  }

  private <T> T read(Function<BrokerApi, CompletableFuture<T>> request) {
    return Failures.await(link.retrying(request));
  }

  private <T> T ask(Function<BrokerApi, CompletableFuture<T>> question) {
    return Failures.await(link.session().thenCompose(session -> question.apply(session.api())));
  }
}
