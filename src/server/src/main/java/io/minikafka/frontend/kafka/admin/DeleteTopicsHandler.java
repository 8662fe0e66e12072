package io.minikafka.frontend.kafka.admin;

import static io.minikafka.security.acl.Operation.DELETE;

import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** DeleteTopics, by name or by id. */
record DeleteTopicsHandler(KafkaBroker broker) implements KafkaHandler<DeleteTopicsRequestData> {
  private static final int DELETION_DISABLED_SINCE = 3;

  @Override
  public void handle(DeleteTopicsRequestData request, KafkaCall call) {
    List<DeleteTopicState> topics = new ArrayList<>(request.topics());
    request.topicNames().forEach(name -> topics.add(new DeleteTopicState().setName(name)));
    call.respond(
        RequestItems.eachOnce(
                topics,
                topic -> topic,
                topic -> delete(topic, call),
                (topic, error) -> result(topic, error, call))
            .thenApply(results -> {
              var response = new DeleteTopicsResponseData();
              response.responses().addAll(results);
              return response;
            }));
  }

  private CompletableFuture<DeletableTopicResult> delete(DeleteTopicState topic, KafkaCall call) {
    Uuid id = topic.topicId();
    boolean byId = !id.equals(Uuid.ZERO_UUID);
    if (byId == (topic.name() != null)) {
      return CompletableFuture.completedFuture(
          result(
              topic, AdminErrors.invalidRequest("Give either a topic name or a topic id"), call));
    }
    ApiError unknown =
        byId ? new ApiError(Errors.UNKNOWN_TOPIC_ID) : AdminErrors.unknownTopic(topic.name());
    Optional<Topic> found = byId ? broker.topic(id) : broker.topic(topic.name());
    if (byId ? denies(call.access(), found) : denies(call.access(), topic.name(), found)) {
      var denied = result(topic, new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED), call);
      found.map(Topic::name).filter(call.access()::seesTopic).ifPresent(denied::setName);
      return CompletableFuture.completedFuture(denied);
    }
    if (found.isEmpty()) {
      return CompletableFuture.completedFuture(result(topic, unknown, call));
    }
    return broker
        .controls()
        .topics()
        .delete(call.caller(), found.get().id())
        .thenApply(AdminErrors::of)
        .thenApply(error ->
            result(topic, error.is(Errors.UNKNOWN_TOPIC_OR_PARTITION) ? unknown : error, call)
                .setName(found.get().name())
                .setTopicId(KafkaBroker.uuid(found.get().id())));
  }

  /** As in Kafka, deletion by id does not need DESCRIBE. */
  private static boolean denies(Access access, Optional<Topic> found) {
    return found.flatMap(topic -> access.checkTopicOrCluster(DELETE, topic.name())).isPresent();
  }

  /** As in Kafka, a caller who may describe a topic is told that it does not exist. */
  private static boolean denies(Access access, String name, Optional<Topic> found) {
    return (found.isPresent() || !access.seesTopic(name))
        && access.checkDeleteTopic(name).isPresent();
  }

  private static DeletableTopicResult result(
      DeleteTopicState topic, ApiError error, KafkaCall call) {
    boolean tooOld =
        error.is(Errors.TOPIC_DELETION_DISABLED) && call.version() < DELETION_DISABLED_SINCE;
    return new DeletableTopicResult()
        .setName(topic.name())
        .setTopicId(topic.topicId())
        .setErrorCode(call.noteError(tooOld ? Errors.INVALID_REQUEST : error.error()))
        .setErrorMessage(error.message());
  }
}
