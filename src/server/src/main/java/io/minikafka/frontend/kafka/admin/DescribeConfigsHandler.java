package io.minikafka.frontend.kafka.admin;

import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** DescribeConfigs for topics, groups, the broker and the cluster defaults. */
record DescribeConfigsHandler(KafkaBroker broker, Configs configs)
    implements KafkaHandler<DescribeConfigsRequestData> {
  /** Any group name can be described, so only this limits the size of the response. */
  private static final int MAX_GROUPS = 10_000;

  @Override
  public void handle(DescribeConfigsRequestData request, KafkaCall call) {
    Set<String> groups =
        request.resources().stream()
            .filter(resource -> resource.resourceType() == ConfigResource.Type.GROUP.id())
            .map(DescribeConfigsResource::resourceName)
            .collect(Collectors.toSet());
    if (groups.isEmpty()) {
      call.respond(describe(request, call, Result.done(Map.of())));
    } else if (groups.size() > MAX_GROUPS) {
      String message = "A request can describe at most " + MAX_GROUPS + " groups";
      call.respond(describe(request, call, Result.refused(BrokerError.INVALID_REQUEST, message)));
    } else {
      var found = broker.controls().groups().configs().describe(groups);
      call.respond(found.thenApply(result -> describe(request, call, result)));
    }
  }

  private DescribeConfigsResponseData describe(
      DescribeConfigsRequestData request, KafkaCall call, Result<Map<String, GroupConfig>> groups) {
    // UIs describe every topic at once. Topics with equal settings share their entries.
    Map<TopicSettings, List<DescribeConfigsResourceResult>> shared = new HashMap<>();
    Map<GroupConfig, List<DescribeConfigsResourceResult>> sharedByGroups = new HashMap<>();
    var response = new DescribeConfigsResponseData();
    // A repeated resource is described once, so the number of topics limits the response size.
    Set<ConfigResource> seen = new HashSet<>();
    for (DescribeConfigsResource resource : request.resources()) {
      String name = resource.resourceName();
      var type = ConfigResource.Type.forId(resource.resourceType());
      if (!seen.add(new ConfigResource(type, name))) {
        continue;
      }
      ApiError error =
          AdminErrors.checkConfigAccess(call.access(), false, resource.resourceType(), name)
              .orElseGet(() -> AdminErrors.checkResource(broker, resource.resourceType(), name));
      List<DescribeConfigsResourceResult> entries = List.of();
      if (error.isSuccess() && type == ConfigResource.Type.BROKER) {
        entries =
            entries(request, name.isEmpty() ? configs.ofCluster() : configs.ofBroker(call.node()));
      } else if (error.isSuccess() && type == ConfigResource.Type.GROUP) {
        error = AdminErrors.of(groups);
        if (groups instanceof Result.Done<Map<String, GroupConfig>>(var byName)) {
          entries =
              sharedByGroups.computeIfAbsent(
                  Objects.requireNonNull(byName.get(name)),
                  config -> entries(request, GroupConfigs.of(config)));
        }
      } else if (error.isSuccess()) {
        Optional<Topic> topic = broker.consumable(name);
        if (topic.isPresent()) {
          entries =
              shared.computeIfAbsent(
                  topic.get().entry().own(), own -> entries(request, configs.ofTopic(own)));
        } else {
          error = AdminErrors.unknownTopic(name);
        }
      }
      response
          .results()
          .add(
              new DescribeConfigsResult()
                  .setResourceType(resource.resourceType())
                  .setResourceName(name)
                  .setErrorCode(call.noteError(error.error()))
                  .setErrorMessage(error.message())
                  .setConfigs(select(entries, resource.configurationKeys())));
    }
    return response;
  }

  private static List<DescribeConfigsResourceResult> select(
      List<DescribeConfigsResourceResult> entries, @Nullable List<String> names) {
    return names == null || names.isEmpty()
        ? entries
        : entries.stream().filter(entry -> names.contains(entry.name())).toList();
  }

  private static List<DescribeConfigsResourceResult> entries(
      DescribeConfigsRequestData request, List<Configs.Config> configs) {
    return configs.stream()
        .map(config ->
            new DescribeConfigsResourceResult()
                .setName(config.name())
                .setValue(config.value())
                .setConfigSource(config.source())
                .setConfigType(config.type().id())
                .setReadOnly(config.readOnly())
                .setSynonyms(request.includeSynonyms() ? config.synonyms() : List.of())
                .setDocumentation(request.includeDocumentation() ? config.doc() : null))
        .toList();
  }
}
