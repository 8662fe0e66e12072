package io.minikafka.frontend.nativeprotocol;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Session;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.protocol.Metadata;
import io.minikafka.result.BrokerError;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** API 2: lists topics and the leaders of their partitions. Any thread; never blocks. */
final class MetadataHandler {
  private static final UUID NO_ID = new UUID(0, 0);

  /** Bytes of a {@link Metadata.Topic} besides its name and its partitions. */
  private static final int TOPIC_BYTES = 2 + 4 + 16 + 1 + 4;

  private static final int PARTITION_BYTES = 4 + 2 + 4 + 4;

  private final Topics topics;
  private final BrokerIdentity identity;
  private final BrokerLimits limits;

  MetadataHandler(Topics topics, BrokerIdentity identity, BrokerLimits limits) {
    this.topics = topics;
    this.identity = identity;
    this.limits = limits;
  }

  void partitionsVersion0(
      Metadata.RequestV0 request, Session session, Consumer<Reply<Metadata.ResponseV0>> done) {
    Optional<Topic> topic = topics.topic(request.topic());
    done.accept(
        topic.isEmpty()
            ? Reply.failure(BrokerError.UNKNOWN_TOPIC, "Unknown topic")
            : Reply.answer(new Metadata.ResponseV0(topic.get().partitions().size())));
  }

  void metadata(
      Metadata.Request request, Session session, Consumer<Reply<Metadata.Response>> done) {
    List<String> names = request.topics();
    if (names.size() > limits.maxRequestTopics()) {
      done.accept(
          Reply.failure(
              BrokerError.LIMIT_REACHED,
              "%d topics in one request; the limit is %d (minikafka.net.max-request-topics)"
                  .formatted(names.size(), limits.maxRequestTopics())));
      return;
    }
    Access access = session.access();
    List<Topic> all =
        names.isEmpty()
            ? topics.topics().stream().filter(topic -> access.seesTopic(topic.name())).toList()
            : List.of();
    long bytes = bytes(names, all, access);
    if (bytes > limits.maxFrameBytes()) {
      done.accept(
          Reply.failure(
              BrokerError.LIMIT_REACHED,
              ("the metadata of %d topics takes %d bytes or more, the limit is %d"
                      + " (minikafka.net.max-frame-bytes); request fewer topics")
                  .formatted(Math.max(names.size(), all.size()), bytes, limits.maxFrameBytes())));
      return;
    }
    BrokerIdentity.Node self = identity.onListener().apply(session.endpoint());
    Metadata.Node node = new Metadata.Node(self.id(), self.host(), self.port());
    List<Metadata.Topic> answers = new ArrayList<>(Math.max(names.size(), all.size()));
    all.forEach(topic -> answers.add(answer(topic, node)));
    // A name may be repeated; its partitions are built once.
    Map<String, Metadata.Topic> built = new HashMap<>();
    for (String name : names) {
      if (access.denies(DESCRIBE, TOPIC, name)) {
        answers.add(
            new Metadata.Topic(
                NativeErrors.code(BrokerError.FORBIDDEN), name, NO_ID, 0, List.of()));
        continue;
      }
      Optional<Topic> topic = topics.topic(name);
      answers.add(
          topic.isEmpty()
              ? new Metadata.Topic(
                  NativeErrors.code(BrokerError.UNKNOWN_TOPIC), name, NO_ID, 0, List.of())
              : built.computeIfAbsent(name, _ -> answer(topic.get(), node)));
    }
    done.accept(Reply.answer(new Metadata.Response(identity.clusterId(), List.of(node), answers)));
  }

  /** A lower bound on the response size, computed before the response is built. */
  private long bytes(List<String> names, List<Topic> all, Access access) {
    long bytes = 0;
    for (Topic topic : all) {
      bytes += bytes(topic.name(), topic.partitions().size());
    }
    for (String name : names) {
      bytes +=
          bytes(
              name,
              topics
                  .topic(name)
                  .filter(_ -> access.seesTopic(name))
                  .map(topic -> topic.partitions().size())
                  .orElse(0));
    }
    return bytes;
  }

  private static long bytes(String name, int partitions) {
    return TOPIC_BYTES + name.length() + (long) PARTITION_BYTES * partitions;
  }

  private static Metadata.Topic answer(Topic topic, Metadata.Node node) {
    List<Metadata.Partition> partitions = new ArrayList<>(topic.partitions().size());
    for (Partition partition : topic.partitions()) {
      PartitionStore.Snapshot now = partition.snapshot();
      BrokerError error = now.isOffline() ? BrokerError.STORAGE_FAILED : BrokerError.NONE;
      partitions.add(
          new Metadata.Partition(
              partition.id().partition(), NativeErrors.code(error), node.node(), now.epoch()));
    }
    int flags =
        (topic.isInternal() ? Metadata.INTERNAL : 0)
            | (topic.entry().own().isSchedule() ? Metadata.SCHEDULE : 0)
            | (ScheduleLink.of(topic.entry()).isPresent() ? Metadata.HAS_SCHEDULE : 0);
    return new Metadata.Topic(0, topic.name(), topic.id(), flags, partitions);
  }
}
