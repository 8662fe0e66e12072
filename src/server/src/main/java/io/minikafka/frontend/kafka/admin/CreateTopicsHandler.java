package io.minikafka.frontend.kafka.admin;

import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.Names;
import io.minikafka.broker.topics.TopicDescription;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.result.Echo;
import io.minikafka.result.Result;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.TopicSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** CreateTopics. */
record CreateTopicsHandler(KafkaBroker broker, Configs configs, int maxReplicationFactor)
    implements KafkaHandler<CreateTopicsRequestData> {
  private static final System.Logger LOG = System.getLogger(CreateTopicsHandler.class.getName());
  private static final int UNSET = -1;

  @Override
  public void handle(CreateTopicsRequestData request, KafkaCall call) {
    // Kafka has the same limit. It also limits the size of the response.
    if (request.topics().stream().mapToLong(topic -> Math.max(1, partitions(topic))).sum()
        > Names.MAX_PARTITIONS) {
      var error =
          new ApiError(
              Errors.POLICY_VIOLATION,
              "One request can create at most %d partitions".formatted(Names.MAX_PARTITIONS));
      call.respond(
          response(request.topics().stream().map(topic -> result(topic, error, call)).toList()));
      return;
    }
    Map<TopicSettings, List<CreatableTopicConfigs>> shared = new ConcurrentHashMap<>();
    call.respond(
        RequestItems.eachOnce(
                request.topics(),
                CreatableTopic::name,
                topic -> create(topic, request.validateOnly(), shared, call),
                (topic, error) -> result(topic, error, call))
            .thenApply(CreateTopicsHandler::response));
  }

  private static CreateTopicsResponseData response(List<CreatableTopicResult> results) {
    var response = new CreateTopicsResponseData();
    response.topics().addAll(results);
    return response;
  }

  private int partitions(CreatableTopic topic) {
    if (!topic.assignments().isEmpty()) {
      return topic.assignments().size();
    }
    if (topic.numPartitions() != UNSET) {
      return topic.numPartitions();
    }
    boolean isSchedule = topic.configs().find(SettingKey.SCHEDULE_TARGET_TOPIC.key()) != null;
    return isSchedule ? 1 : broker.options().defaultPartitions();
  }

  private CompletableFuture<CreatableTopicResult> create(
      CreatableTopic topic,
      boolean validateOnly,
      Map<TopicSettings, List<CreatableTopicConfigs>> shared,
      KafkaCall call) {
    ApiError error =
        call.access()
            .checkTopicOrCluster(CREATE, topic.name())
            .map(AdminErrors::denied)
            .orElseGet(() -> check(topic, call.node().id()));
    if (error.isFailure()) {
      return CompletableFuture.completedFuture(result(topic, error, call));
    }
    // As in Kafka, the last value of a repeated config counts.
    Map<String, SettingChange> settings = new LinkedHashMap<>();
    topic
        .configs()
        .forEach(config ->
            settings.put(config.name(), SettingChange.set(config.name(), config.value())));
    return broker
        .controls()
        .topics()
        .create(
            call.caller(),
            topic.name(),
            partitions(topic),
            List.copyOf(settings.values()),
            validateOnly)
        .thenApply(outcome -> {
          CreatableTopicResult result = result(topic, AdminErrors.of(outcome), call);
          if (outcome instanceof Result.Done<TopicDescription>(var created)) {
            TopicEntry entry = created.entry();
            result.setTopicId(KafkaBroker.uuid(entry.id()));
            if (call.access().allows(DESCRIBE_CONFIGS, TOPIC, topic.name())) {
              result
                  .setNumPartitions(entry.partitions())
                  .setReplicationFactor((short) 1)
                  .setConfigs(shared.computeIfAbsent(entry.own(), this::describe));
            } else {
              result.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            }
            if (topic.replicationFactor() > 1 && !validateOnly) {
              LOG.log(
                  System.Logger.Level.WARNING,
                  "Topic '%s' was requested with replication factor %d, which has no effect; only cluster mode stores more than one copy"
                      .formatted(topic.name(), topic.replicationFactor()));
            }
          }
          return result;
        });
  }

  private ApiError check(CreatableTopic topic, int node) {
    // First, as in Kafka: applications that create their topics at every start ignore this error.
    if (broker.data().topics().topic(topic.name()).isPresent()) {
      return new ApiError(
          Errors.TOPIC_ALREADY_EXISTS, "Topic '%s' already exists.".formatted(topic.name()));
    }
    for (var config : topic.configs()) {
      if (config.value() == null) {
        return new ApiError(
            Errors.INVALID_CONFIG,
            "Config '%s' has a null value".formatted(Echo.of(config.name())));
      }
    }
    if (!topic.assignments().isEmpty()) {
      return checkAssignment(topic, node);
    }
    int factor = topic.replicationFactor();
    return factor == UNSET || (factor >= 1 && factor <= maxReplicationFactor)
        ? ApiError.NONE
        : new ApiError(
            Errors.INVALID_REPLICATION_FACTOR,
            ("Replication factor is %d, must be -1 or 1 to %d"
                    + " (minikafka.kafka.max-replication-factor); the factor has no effect")
                .formatted(factor, maxReplicationFactor));
  }

  private static ApiError checkAssignment(CreatableTopic topic, int node) {
    if (topic.numPartitions() != UNSET || topic.replicationFactor() != UNSET) {
      return AdminErrors.invalidRequest(
          "With a manual assignment, the partition count and replication factor must be -1");
    }
    if (IntStream.range(0, topic.assignments().size())
        .anyMatch(partition -> topic.assignments().find(partition) == null)) {
      return new ApiError(
          Errors.INVALID_REPLICA_ASSIGNMENT, "Partitions must be numbered from 0 without gaps");
    }
    return AdminErrors.checkReplicas(
        topic.assignments().stream().map(CreatableReplicaAssignment::brokerIds), node);
  }

  private List<CreatableTopicConfigs> describe(TopicSettings settings) {
    return configs.ofTopic(settings).stream()
        .map(config ->
            new CreatableTopicConfigs()
                .setName(config.name())
                .setValue(config.value())
                .setReadOnly(config.readOnly())
                .setConfigSource(config.source()))
        .toList();
  }

  private static CreatableTopicResult result(CreatableTopic topic, ApiError error, KafkaCall call) {
    return new CreatableTopicResult()
        .setName(topic.name())
        .setErrorCode(call.noteError(error.error()))
        .setErrorMessage(error.message());
  }
}
