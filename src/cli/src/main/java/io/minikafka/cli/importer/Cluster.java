package io.minikafka.cli.importer;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/**
 * Reads the metadata, offsets and records of one side. It has no consumer or producer, so no client
 * setting can make it commit offsets or create topics.
 */
final class Cluster implements AutoCloseable {
  /** How many topics or groups one admin request names. */
  static final int NAMES_PER_REQUEST = 100;

  private static final short LAST_FETCH_BY_NAME = 12;
  private static final String OFFSETS_TOPIC = "__consumer_offsets";

  private final Endpoint endpoint;
  private @Nullable Network network;
  private @Nullable Admin admin;
  private List<Node> brokers = List.of();
  private SortedMap<String, Topic> topics = new TreeMap<>();
  private boolean groupsOffline;

  /**
   * @param id zero before Kafka 2.8
   * @param leaders by partition
   */
  record Topic(String name, Uuid id, List<Leader> leaders) {
    List<TopicPartition> partitions() {
      return IntStream.range(0, leaders.size()).mapToObj(i -> new TopicPartition(name, i)).toList();
    }

    /** What imported batches of this topic are marked with. */
    int origin() {
      return Long.hashCode(id.getMostSignificantBits() ^ id.getLeastSignificantBits()) >>> 1;
    }
  }

  /**
   * @param epoch -1 if the broker has none
   */
  record Leader(Node node, int epoch) {}

  /**
   * @param stable the last stable offset
   * @param end the high watermark
   */
  record Extent(long start, long stable, long end) {
    static final Extent EMPTY = new Extent(0, 0, 0);
  }

  /** Decides whether the failure of one topic's step ends the call. */
  interface TopicSteps {
    void attempt(String topic, Report.Step step) throws IOException;
  }

  Cluster(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  String name() {
    return endpoint.name();
  }

  Network network() throws IOException {
    if (network == null) {
      network = new Network(endpoint);
    }
    return network;
  }

  Admin admin() throws IOException {
    if (admin == null) {
      try {
        admin = Admin.create(endpoint.config());
      } catch (KafkaException unresolved) {
        throw new RetryException("cannot connect to the " + name(), true);
      }
    }
    return admin;
  }

  /** As of the last {@link #refresh}, without internal topics. */
  SortedMap<String, Topic> topics() {
    return topics;
  }

  Topic topic(String name) throws RetryException {
    Topic topic = topics.get(name);
    if (topic == null) {
      throw new RetryException("the %s no longer has topic %s".formatted(name(), name), false);
    }
    return topic;
  }

  Leader leader(TopicPartition partition) throws RetryException {
    List<Leader> leaders = topic(partition.topic()).leaders;
    if (partition.partition() >= leaders.size()
        || leaders.get(partition.partition()).node.isEmpty()) {
      throw new RetryException("%s has no leader on the %s".formatted(partition, name()), false);
    }
    return leaders.get(partition.partition());
  }

  /** Reads the metadata from an advertised address, since all other requests go to those. */
  void refresh() throws IOException {
    if (brokers.isEmpty()) {
      List<Node> bootstrap = new ArrayList<>();
      for (ServerAddress server : endpoint.servers()) {
        bootstrap.add(new Node(-1 - bootstrap.size(), server.host(), server.port()));
      }
      brokers = List.copyOf(metadata(bootstrap).brokers());
    }
    MetadataResponse response = metadata(brokers);
    brokers = List.copyOf(response.brokers());
    Map<Integer, Node> nodes = response.brokersById();
    topics = new TreeMap<>();
    groupsOffline = false;
    for (var topic : response.data().topics()) {
      if (topic.name().equals(OFFSETS_TOPIC)) {
        groupsOffline = topic.partitions().stream().anyMatch(one -> one.leaderId() < 0);
      }
      if (!topic.isInternal()) {
        Leader[] leaders = new Leader[topic.partitions().size()];
        for (var partition : topic.partitions()) {
          leaders[partition.partitionIndex()] =
              new Leader(
                  nodes.getOrDefault(partition.leaderId(), Node.noNode()),
                  response.hasReliableLeaderEpochs() ? partition.leaderEpoch() : -1);
        }
        topics.put(topic.name(), new Topic(topic.name(), topic.topicId(), List.of(leaders)));
      }
    }
  }

  private MetadataResponse metadata(List<Node> candidates) throws IOException {
    var failure = new RetryException("the %s lists no brokers".formatted(name()), true);
    for (Node node : candidates) {
      try {
        return (MetadataResponse) call(node, MetadataRequest.Builder.allTopics());
      } catch (RetryException e) {
        failure = e;
      }
    }
    throw failure;
  }

  AbstractResponse call(Node node, AbstractRequest.Builder<?> request) throws IOException {
    return network().await(network().send(node, request)).responseBody();
  }

  /** Call it after {@link #refresh}. */
  Node anyBroker() {
    return brokers.getFirst();
  }

  /** Kafka lists the groups of the remaining coordinators without an error. */
  void checkCoordinators() throws RetryException {
    if (groupsOffline) {
      throw new RetryException(
          "a partition of %s has no leader on the %s, so its groups cannot be listed"
              .formatted(OFFSETS_TOPIC, name()),
          false);
    }
  }

  Map<TopicPartition, Extent> extents(Collection<TopicPartition> partitions) throws IOException {
    return extents(partitions, (_, step) -> step.run());
  }

  /** The high watermark is read before the last stable offset: only an older transaction shows. */
  Map<TopicPartition, Extent> extents(Collection<TopicPartition> partitions, TopicSteps steps)
      throws IOException {
    // The admin client would wait for a leader until its timeout.
    List<TopicPartition> led = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      steps.attempt(
          partition.topic(),
          () -> {
            leader(partition);
            led.add(partition);
          });
    }
    var starts = offsets(led, OffsetSpec.earliest(), READ_UNCOMMITTED, steps);
    var ends = offsets(starts.keySet(), OffsetSpec.latest(), READ_UNCOMMITTED, steps);
    Map<TopicPartition, Extent> extents = new HashMap<>();
    offsets(ends.keySet(), OffsetSpec.latest(), READ_COMMITTED, steps)
        .forEach((partition, stable) -> {
          long start = Objects.requireNonNull(starts.get(partition));
          long end = Math.max(stable, Objects.requireNonNull(ends.get(partition)));
          extents.put(partition, new Extent(start, stable, end));
        });
    return extents;
  }

  private Map<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions,
      OffsetSpec spec,
      IsolationLevel isolation,
      TopicSteps steps)
      throws IOException {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (List<TopicPartition> some : chunks(partitions, 1000)) {
      Map<TopicPartition, OffsetSpec> request = new HashMap<>();
      some.forEach(partition -> request.put(partition, spec));
      var result = admin().listOffsets(request, new ListOffsetsOptions(isolation));
      for (TopicPartition partition : some) {
        steps.attempt(
            partition.topic(),
            () -> {
              String what = "cannot read the offsets of " + partition;
              offsets.put(partition, get(what, result.partitionResult(partition)).offset());
            });
      }
    }
    return offsets;
  }

  /**
   * Fetches from one broker, in the order of the offsets. Topic ids and leader epochs make the
   * fetch fail if a topic was created again, or its log may have been truncated, since the last
   * refresh.
   */
  Map<TopicPartition, FetchResponseData.PartitionData> fetch(
      Node node, Map<TopicPartition, Long> offsets, int maxBytes, IsolationLevel isolation)
      throws IOException {
    Map<TopicPartition, FetchRequest.PartitionData> positions = new LinkedHashMap<>();
    Map<Uuid, String> names = new HashMap<>();
    for (var offset : offsets.entrySet()) {
      Topic topic = topic(offset.getKey().topic());
      Optional<Integer> epoch = Optional.of(leader(offset.getKey()).epoch).filter(e -> e >= 0);
      names.put(topic.id, topic.name);
      positions.put(
          offset.getKey(),
          new FetchRequest.PartitionData(topic.id, offset.getValue(), -1, maxBytes, epoch));
    }
    short version =
        names.containsKey(Uuid.ZERO_UUID) ? LAST_FETCH_BY_NAME : ApiKeys.FETCH.latestVersion();
    var request =
        FetchRequest.Builder.forConsumer(version, 0, 0, positions)
            .isolationLevel(isolation)
            .setMaxBytes(maxBytes);
    ClientResponse response = network().await(network().send(node, request));
    var body = (FetchResponse) response.responseBody();
    check(body.error(), "cannot fetch", null);
    return body.responseData(names, response.requestHeader().apiVersion());
  }

  void check(Errors error, String what, @Nullable String message) throws IOException {
    if (error != Errors.NONE) {
      throw failure(what + ": ", error.exception(message));
    }
  }

  <T> T get(Future<T> future) throws IOException {
    return get("", future);
  }

  /**
   * @param what starts the message of a failure
   */
  <T> T get(String what, Future<T> future) throws IOException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw failure(what.isEmpty() ? "" : what + ": ", Objects.requireNonNullElse(e.getCause(), e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /** An offset is out of range if retention or another writer was faster. */
  private IOException failure(String prefix, Throwable cause) {
    // For a denied request, Kafka's message is a dump of the request.
    String reason =
        cause instanceof ClusterAuthorizationException
            ? Errors.CLUSTER_AUTHORIZATION_FAILED.message()
            : cause.getMessage();
    String message = "%sthe %s reports: %s".formatted(prefix, name(), reason);
    boolean temporary =
        cause instanceof OffsetOutOfRangeException
            || (cause instanceof RetriableException && !(cause instanceof CorruptRecordException));
    return temporary ? new RetryException(message, false) : new IOException(message, cause);
  }

  static <T> List<List<T>> chunks(Collection<T> items, int size) {
    List<T> all = List.copyOf(items);
    return IntStream.range(0, Math.ceilDiv(all.size(), size))
        .mapToObj(i -> all.subList(i * size, Math.min(all.size(), (i + 1) * size)))
        .toList();
  }

  /** The next call connects again, starting from the bootstrap addresses. */
  @Override
  public void close() {
    brokers = List.of();
    if (network != null) {
      network.close();
      network = null;
    }
    if (admin != null) {
      admin.close(Duration.ZERO);
      admin = null;
    }
  }
}
