package io.minikafka.frontend.kafka.data;

import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.Names;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.kafka.AuthorizedOperations;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.limit.LimitWarnings;
import io.minikafka.limit.SharedLimit;
import io.minikafka.net.CloseReason;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Printable;
import io.minikafka.topic.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Metadata, and the auto-creation of topics. The response waits for the creation, so a client never
 * sees a topic that it cannot write to yet.
 */
final class MetadataHandler implements KafkaHandler<MetadataRequestData> {
  /** Limits the work of one request. The client's next request creates the remaining topics. */
  private static final int MAX_CREATIONS = 100;

  private final KafkaBroker broker;
  private final LimitWarnings limitWarnings;

  MetadataHandler(KafkaBroker broker) {
    this.broker = broker;
    this.limitWarnings = new LimitWarnings(() -> broker.data().timers().nanoTime());
  }

  @Override
  public void handle(MetadataRequestData request, KafkaCall call) {
    call.session().countDiscoveryRequest();
    List<MetadataRequestTopic> asked = request.topics();
    if (asked == null || (asked.isEmpty() && call.version() == 0)) {
      call.respond(
          response(
              request,
              call,
              broker.topics().stream()
                  .filter(topic -> call.access().seesTopic(topic.name()))
                  .map(this::describe)));
    } else if (asked.size() > broker.data().limits().maxRequestTopics()) {
      call.close(CloseReason.REQUEST_LIMIT, "Metadata request exceeds net.max-request-topics");
    } else if (asked.stream()
        .allMatch(one -> one.name() != null && one.topicId().equals(Uuid.ZERO_UUID))) {
      byName(request, call, asked.stream().map(MetadataRequestTopic::name).distinct().toList());
    } else if (call.version() < 12) {
      call.fail(Errors.INVALID_REQUEST);
    } else {
      // As in Kafka, a request with topic ids has its names ignored.
      Stream<Uuid> ids =
          asked.stream()
              .map(MetadataRequestTopic::topicId)
              .filter(id -> !id.equals(Uuid.ZERO_UUID));
      call.respond(response(request, call, ids.distinct().map(id -> byId(id, call.access()))));
    }
  }

  private MetadataResponseTopic byId(Uuid id, Access access) {
    return broker
        .consumable(id)
        .map(topic ->
            access.denies(DESCRIBE, TOPIC, topic.name())
                ? failed(null, Errors.TOPIC_AUTHORIZATION_FAILED).setTopicId(id)
                : describe(topic))
        .orElseGet(() -> failed(null, Errors.UNKNOWN_TOPIC_ID).setTopicId(id));
  }

  private void byName(MetadataRequestData request, KafkaCall call, List<String> names) {
    Map<String, CompletableFuture<Errors>> creations = new HashMap<>();
    if (request.allowAutoTopicCreation() && broker.options().autoCreateTopics()) {
      names.stream()
          .filter(name -> broker.consumable(name).isEmpty() && Names.topicNameError(name).isEmpty())
          .filter(call.access()::seesTopic)
          .limit(MAX_CREATIONS)
          .forEach(name -> creations.put(name, create(name, call)));
    }
    call.respond(
        CompletableFuture.allOf(creations.values().toArray(CompletableFuture<?>[]::new))
            .thenApply(_ ->
                response(
                    request,
                    call,
                    names.stream().map(name -> lookUp(name, creations.get(name), call.access())))));
  }

  /**
   * Completes with the error to report if the topic is still missing. Losing a race is harmless.
   */
  private CompletableFuture<Errors> create(String name, KafkaCall call) {
    TopicAdministration topics = broker.controls().topics();
    if (!topics.mayAutoCreate(name)) {
      return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    if (call.access().checkTopicOrCluster(CREATE, name).isPresent()) {
      // After a denial, Java's consumer does not ask again for five minutes, and misses a restore.
      return CompletableFuture.completedFuture(
          topics.wasRecentlyDeleted(name)
              ? Errors.UNKNOWN_TOPIC_OR_PARTITION
              : Errors.TOPIC_AUTHORIZATION_FAILED);
    }
    int partitions = topics.partitionsForAutoCreation(name, broker.options().defaultPartitions());
    return topics
        .create(call.caller(), name, partitions, List.of(), false)
        .thenApply(result ->
            result instanceof Result.Refused<?>(Refusal refusal)
                    && refusal.error() == BrokerError.LIMIT_REACHED
                ? limitError(name, call.caller())
                : Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  /** The response carries no message, and librdkafka reports only a timeout. */
  private Errors limitError(String name, Caller caller) {
    limitWarnings.refused(
        SharedLimit.PARTITIONS,
        "to auto-create topic '%s' for client '%s' at %s"
            .formatted(name, Printable.of(caller.clientName()), caller.host()),
        broker.data().topics()::largestHolder);
    return Errors.POLICY_VIOLATION;
  }

  private MetadataResponseTopic lookUp(
      String name, @Nullable CompletableFuture<Errors> creation, Access access) {
    if (access.denies(DESCRIBE, TOPIC, name)) {
      return failed(name, Errors.TOPIC_AUTHORIZATION_FAILED);
    }
    Optional<Topic> topic = broker.consumable(name);
    if (topic.isPresent()) {
      return describe(topic.get());
    }
    if (Names.topicNameError(name).isPresent() && !Names.isInternal(name)) {
      return failed(name, Errors.INVALID_TOPIC_EXCEPTION);
    }
    return failed(
        name, creation == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : creation.resultNow());
  }

  private static MetadataResponseTopic failed(@Nullable String name, Errors error) {
    return new MetadataResponseTopic().setName(name).setErrorCode(error.code());
  }

  private MetadataResponseTopic describe(Topic topic) {
    int node = broker.identity().node().get().id();
    List<Integer> replicas = List.of(node);
    var described =
        new MetadataResponseTopic()
            .setName(topic.name())
            .setTopicId(KafkaBroker.uuid(topic.id()))
            .setIsInternal(topic.isInternal());
    for (Partition partition : topic.partitions()) {
      var one =
          new MetadataResponsePartition()
              .setPartitionIndex(partition.id().partition())
              .setLeaderEpoch(broker.data().epochs().current(partition.id()))
              .setReplicaNodes(replicas);
      if (partition.snapshot().readable()) {
        one.setLeaderId(node).setIsrNodes(replicas);
      } else {
        // Without a leader, producers send records that have no key to the other partitions.
        one.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code())
            .setLeaderId(-1)
            .setOfflineReplicas(replicas);
      }
      described.partitions().add(one);
    }
    return described;
  }

  private MetadataResponseData response(
      MetadataRequestData request, KafkaCall call, Stream<MetadataResponseTopic> topics) {
    BrokerIdentity.Node node = call.node();
    var response =
        new MetadataResponseData()
            .setClusterId(broker.identity().clusterId())
            .setControllerId(node.id());
    response
        .brokers()
        .add(
            new MetadataResponseBroker()
                .setNodeId(node.id())
                .setHost(node.host())
                .setPort(node.port()));
    if (request.includeClusterAuthorizedOperations()) {
      response.setClusterAuthorizedOperations(AuthorizedOperations.cluster(call.access()));
    }
    topics.forEach(topic -> {
      if (request.includeTopicAuthorizedOperations() && topic.name() != null) {
        topic.setTopicAuthorizedOperations(AuthorizedOperations.topic(call.access(), topic.name()));
      }
      call.noteError(Errors.forCode(topic.errorCode()));
      response.topics().add(topic);
    });
    return response;
  }
}
