package io.minikafka.frontend.kafka.admin;

import static io.minikafka.security.acl.Operation.ALTER_CONFIGS;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;

import io.minikafka.Names;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Error translation and checks shared by the admin handlers. */
final class AdminErrors {
  private AdminErrors() {}

  static ApiError of(Result<?> result) {
    return result instanceof Result.Refused<?>(Refusal refusal)
        ? new ApiError(
            code(refusal),
            refusal.fields().isEmpty() ? refusal.message() : refusal.fields().getFirst().message())
        : ApiError.NONE;
  }

  private static Errors code(Refusal refusal) {
    if (refusal.fields().isEmpty()) {
      return KafkaErrors.ofAdmin(refusal.error());
    }
    return switch (refusal.fields().getFirst().field()) {
      case "name" -> Errors.INVALID_TOPIC_EXCEPTION;
      case "partitions" -> Errors.INVALID_PARTITIONS;
      default -> Errors.INVALID_CONFIG;
    };
  }

  static ApiError invalidRequest(String message) {
    return new ApiError(Errors.INVALID_REQUEST, message);
  }

  static ApiError unknownTopic(String name) {
    return of(Result.refused(Refusal.unknownTopic(name)));
  }

  /** Checks a manual assignment, which has one list of brokers per partition. */
  static ApiError checkReplicas(Stream<List<Integer>> assignment, int node) {
    return assignment.allMatch(List.of(node)::equals)
        ? ApiError.NONE
        : new ApiError(
            Errors.INVALID_REPLICA_ASSIGNMENT,
            "Every partition must be assigned to exactly broker %d, the only broker"
                .formatted(node));
  }

  /** Checks that a config resource exists. The empty broker name means the cluster defaults. */
  static ApiError checkResource(KafkaBroker broker, byte type, String name) {
    int node = broker.identity().node().get().id();
    return switch (ConfigResource.Type.forId(type)) {
      case TOPIC ->
          broker.topic(name).isPresent()
              ? ApiError.NONE
              : Names.topicNameError(name)
                  .filter(_ -> !Names.isInternal(name))
                  .map(error -> new ApiError(Errors.INVALID_TOPIC_EXCEPTION, error))
                  .orElseGet(() -> unknownTopic(name));
      case BROKER ->
          name.isEmpty() || name.equals(String.valueOf(node))
              ? ApiError.NONE
              : invalidRequest(
                  "Broker id is '%s', must be %d or empty".formatted(Echo.of(name), node));
      case GROUP -> name.isEmpty() ? invalidRequest("The group name is empty") : ApiError.NONE;
      default -> invalidRequest("Only topic, group and broker configs are supported");
    };
  }

  static ApiError denied(Refusal refusal) {
    return new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED, refusal.message());
  }

  /** Checks access to the configs of a resource. */
  static Optional<ApiError> checkConfigAccess(
      Access access, boolean alter, byte type, String name) {
    Operation operation = alter ? ALTER_CONFIGS : DESCRIBE_CONFIGS;
    return switch (ConfigResource.Type.forId(type)) {
      case TOPIC -> access.check(operation, ResourceType.TOPIC, name).map(AdminErrors::denied);
      case GROUP ->
          access
              .check(operation, ResourceType.GROUP, name)
              .map(why -> new ApiError(Errors.GROUP_AUTHORIZATION_FAILED, why.message()));
      default ->
          access
              .checkCluster(operation)
              .map(why -> new ApiError(Errors.CLUSTER_AUTHORIZATION_FAILED, why.message()));
    };
  }
}
