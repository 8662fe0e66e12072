package io.minikafka.frontend.kafka.admin;

import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.result.Echo;
import io.minikafka.topic.DynamicDefaults;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingChange.Operation;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.SettingSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** AlterConfigs and IncrementalAlterConfigs. The changes to one resource are atomic. */
record AlterConfigsHandler(KafkaBroker broker, Configs configs) {
  private static final byte SET = 0;
  private static final byte DELETE = 1;
  private static final byte APPEND = 2;
  private static final byte SUBTRACT = 3;

  private record Edit(String name, byte operation, @Nullable String value) {
    SettingChange change(String key) {
      return switch (operation) {
        case DELETE -> SettingChange.reset(key);
        case APPEND -> new SettingChange(key, Optional.ofNullable(value), Operation.APPEND);
        case SUBTRACT -> new SettingChange(key, Optional.ofNullable(value), Operation.SUBTRACT);
        default -> new SettingChange(key, Optional.ofNullable(value));
      };
    }
  }

  /** With {@code replace}, the configs that have no edit return to their defaults. */
  private record Resource(byte type, String name, boolean replace, List<Edit> edits) {
    boolean isTopic() {
      return type == ConfigResource.Type.TOPIC.id();
    }
  }

  void replace(AlterConfigsRequestData request, KafkaCall call) {
    List<Resource> resources = new ArrayList<>();
    for (var resource : request.resources()) {
      List<Edit> edits =
          resource.configs().stream()
              .map(config -> new Edit(config.name(), SET, config.value()))
              .toList();
      resources.add(new Resource(resource.resourceType(), resource.resourceName(), true, edits));
    }
    var results =
        alterAll(
            resources,
            request.validateOnly(),
            call,
            (resource, error) ->
                new AlterConfigsResponseData.AlterConfigsResourceResponse()
                    .setResourceType(resource.type)
                    .setResourceName(resource.name)
                    .setErrorCode(call.noteError(error.error()))
                    .setErrorMessage(error.message()));
    call.respond(results.thenApply(new AlterConfigsResponseData()::setResponses));
  }

  void incremental(IncrementalAlterConfigsRequestData request, KafkaCall call) {
    List<Resource> resources = new ArrayList<>();
    for (var resource : request.resources()) {
      List<Edit> edits =
          resource.configs().stream()
              .map(config -> new Edit(config.name(), config.configOperation(), config.value()))
              .toList();
      resources.add(new Resource(resource.resourceType(), resource.resourceName(), false, edits));
    }
    var results =
        alterAll(
            resources,
            request.validateOnly(),
            call,
            (resource, error) ->
                new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                    .setResourceType(resource.type)
                    .setResourceName(resource.name)
                    .setErrorCode(call.noteError(error.error()))
                    .setErrorMessage(error.message()));
    call.respond(results.thenApply(new IncrementalAlterConfigsResponseData()::setResponses));
  }

  private <R> CompletableFuture<List<R>> alterAll(
      List<Resource> resources,
      boolean validateOnly,
      KafkaCall call,
      BiFunction<Resource, ApiError, R> result) {
    return RequestItems.eachOnce(
        resources,
        resource -> List.of(resource.type, resource.name),
        resource ->
            alter(resource, validateOnly, call).thenApply(error -> result.apply(resource, error)),
        result);
  }

  private CompletableFuture<ApiError> alter(
      Resource resource, boolean validateOnly, KafkaCall call) {
    ApiError error =
        AdminErrors.checkConfigAccess(call.access(), true, resource.type, resource.name)
            .orElseGet(() -> check(resource, call.node()));
    if (error.isFailure()) {
      return CompletableFuture.completedFuture(error);
    }
    if (resource.type == ConfigResource.Type.GROUP.id()) {
      return alterGroup(resource, validateOnly, call);
    }
    TopicAdministration topics = broker.controls().topics();
    if (resource.isTopic()) {
      return topics
          .updateConfig(call.caller(), resource.name, changes(resource), validateOnly)
          .thenApply(AdminErrors::of);
    }
    var scope =
        resource.name.isEmpty() ? DynamicDefaults.Scope.CLUSTER : DynamicDefaults.Scope.NODE;
    // Kafka reports an invalid value of a broker config as an invalid request.
    return topics
        .updateDefaults(call.caller(), scope, changes(resource), validateOnly)
        .thenApply(AdminErrors::of)
        .thenApply(outcome ->
            outcome.is(Errors.INVALID_CONFIG)
                ? AdminErrors.invalidRequest(outcome.message())
                : outcome);
  }

  private CompletableFuture<ApiError> alterGroup(
      Resource resource, boolean validateOnly, KafkaCall call) {
    Map<String, String> set = new HashMap<>();
    Set<String> deleted = new HashSet<>();
    for (Edit edit : resource.edits) {
      if (edit.operation == SET) {
        set.put(edit.name, Objects.requireNonNull(edit.value));
      } else if (edit.operation == DELETE) {
        deleted.add(edit.name);
      } else {
        return CompletableFuture.completedFuture(
            new ApiError(
                Errors.INVALID_CONFIG, "Config '%s' is not a list".formatted(Echo.of(edit.name))));
      }
    }
    // As in Kafka, deleting an unknown config succeeds.
    List<String> reset =
        GroupConfigKey.settable().stream()
            .map(GroupConfigKey::key)
            .filter(key -> resource.replace ? !set.containsKey(key) : deleted.contains(key))
            .toList();
    return broker
        .controls()
        .groups()
        .configs()
        .update(call.access(), call.caller(), resource.name, set, reset, validateOnly)
        .thenApply(AdminErrors::of);
  }

  private ApiError check(Resource resource, BrokerIdentity.Node node) {
    Set<String> seen = new HashSet<>();
    for (Edit edit : resource.edits) {
      Optional<String> problem =
          seen.add(edit.name)
              ? problem(resource, edit, node)
              : Optional.of("is listed more than once");
      if (problem.isPresent()) {
        return AdminErrors.invalidRequest(
            "Config '%s' %s".formatted(Echo.of(edit.name), problem.get()));
      }
    }
    return AdminErrors.checkResource(broker, resource.type, resource.name);
  }

  private Optional<String> problem(Resource resource, Edit edit, BrokerIdentity.Node node) {
    if (edit.operation < SET || edit.operation > SUBTRACT) {
      return Optional.of("has the unknown operation " + edit.operation);
    }
    if (edit.operation == DELETE) {
      return Optional.empty();
    }
    if (edit.value == null) {
      return Optional.of("has a null value");
    }
    if (resource.type == ConfigResource.Type.BROKER.id()
        && Configs.ofDynamicName(edit.name).isEmpty()) {
      Optional<String> current = configs.readOnlyValue(edit.name, node);
      if (current.isEmpty()) {
        return Optional.of(
            "cannot be updated dynamically; only topic defaults such as log.retention.ms can");
      }
      // Operators send their whole desired state, including what already holds.
      if (edit.operation != SET || !isSameValue(current.get(), edit.value)) {
        return Optional.of("is read-only and cannot be updated dynamically");
      }
    }
    return Optional.empty();
  }

  /** Ignores what Kafka's parser ignores: spaces around items, and the case of a boolean. */
  private static boolean isSameValue(String current, String given) {
    String text =
        Arrays.stream(given.split(",", -1)).map(String::strip).collect(Collectors.joining(","));
    boolean isBoolean = current.equals("true") || current.equals("false");
    return current.equals(given)
        || (isBoolean ? current.equalsIgnoreCase(text) : current.equals(text));
  }

  private static List<SettingChange> changes(Resource resource) {
    List<SettingChange> changes = new ArrayList<>();
    for (Edit edit : resource.edits) {
      Optional<String> key =
          resource.isTopic()
              ? Optional.of(edit.name)
              : Configs.ofDynamicName(edit.name).map(SettingKey::key);
      // As in Kafka, deleting an unknown config succeeds.
      key.map(edit::change)
          .filter(change -> edit.operation != DELETE || SettingKey.of(change.key()).isPresent())
          .ifPresent(changes::add);
    }
    if (resource.replace) {
      Set<String> given = changes.stream().map(SettingChange::key).collect(Collectors.toSet());
      Arrays.stream(SettingKey.values())
          // A tool that does not know these configs must not remove them by omission.
          .filter(key -> key.kafka() != SettingSpec.Kafka.EXTENSION)
          .map(SettingKey::key)
          .filter(key -> !given.contains(key))
          .forEach(key -> changes.add(SettingChange.reset(key)));
    }
    return changes;
  }
}
