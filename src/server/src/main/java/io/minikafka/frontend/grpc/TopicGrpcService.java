package io.minikafka.frontend.grpc;

import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.admin.v1.DeletionPreview;
import io.minikafka.admin.v1.PreviewMode;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicService;
import io.minikafka.admin.v1.TopicServiceAddPartitionsRequest;
import io.minikafka.admin.v1.TopicServiceAddPartitionsResponse;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceCreateResponse;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsResponse;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDeleteResponse;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.admin.v1.TopicServiceListPointsRequest;
import io.minikafka.admin.v1.TopicServiceListPointsResponse;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.admin.v1.TopicServiceListResponse;
import io.minikafka.admin.v1.TopicServiceRestoreRequest;
import io.minikafka.admin.v1.TopicServiceRestoreResponse;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.admin.v1.TopicServiceUpdateConfigResponse;
import io.minikafka.broker.topics.ChangeOutcome;
import io.minikafka.broker.topics.DeletionPreviews;
import io.minikafka.broker.topics.DeletionPreviews.Preview;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.broker.topics.TopicDescription;
import io.minikafka.broker.topics.TopicPage;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.call.Statuses;
import io.minikafka.frontend.grpc.convert.PageToken;
import io.minikafka.frontend.grpc.convert.RestoreMessages;
import io.minikafka.frontend.grpc.convert.TopicMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.TopicPrecondition;
import io.quarkus.grpc.GrpcService;
import io.smallrye.common.annotation.Blocking;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Implements {@code minikafka.admin.v1.TopicService}.
 *
 * <p>Calls start on event loops, except those that iterate over a whole topic or all topics.
 * Cancellation or an expired deadline cancels the broker operation if it has not started.
 */
@GrpcService
public class TopicGrpcService implements TopicService {
  private final Calls calls;

  TopicGrpcService(BrokerAccess broker) {
    this.calls = new Calls("TopicService", broker);
  }

  @Override
  public Uni<TopicServiceCreateResponse> create(TopicServiceCreateRequest request) {
    return calls.withAccess(access -> create(request, access));
  }

  private Uni<TopicServiceCreateResponse> create(TopicServiceCreateRequest request, Access access) {
    return ask(
        (topics, caller) ->
            topics.createWithWarnings(
                caller,
                request.getName(),
                request.getPartitionCount(),
                TopicMessages.changes(request.getSettingsMap()),
                request.getValidateOnly()),
        field -> path(field, "settings"),
        done ->
            TopicServiceCreateResponse.newBuilder()
                .setTopic(TopicMessages.topic(done.value().entry()))
                .addAllSettings(visibleSettings(done.value(), access))
                .addAllScheduleWarnings(done.scheduleWarnings())
                .build());
  }

  @Override
  @Blocking
  public Uni<TopicServiceListResponse> list(TopicServiceListRequest request) {
    return calls.withAccess(access -> list(request, access));
  }

  private Uni<TopicServiceListResponse> list(TopicServiceListRequest request, Access access) {
    boolean withDefaults =
        request.getIncludeCreationInfo() && access.allowsCluster(DESCRIBE_CONFIGS);
    boolean mayCreateAny = request.getIncludeCreationInfo() && access.allowsCluster(CREATE);
    PageToken page = PageToken.of("TopicService.List", request.getIncludeInternal());
    return ask(
        (topics, caller) ->
            CompletableFuture.completedFuture(
                page.name(request.getPageToken())
                    .flatMap(after ->
                        topics.list(
                            access, request.getPageSize(), after, request.getIncludeInternal()))
                    .map(found ->
                        listed(found, topics, request, access)
                            .putAllDynamicDefaults(
                                withDefaults ? topics.dynamicDefaults() : Map.of())
                            .setMayCreateAny(mayCreateAny)
                            .setNextPageToken(page.after(found.next())))),
        field -> field,
        TopicServiceListResponse.Builder::build);
  }

  private static TopicServiceListResponse.Builder listed(
      TopicPage page, TopicAdministration topics, TopicServiceListRequest request, Access access) {
    var response = TopicServiceListResponse.newBuilder();
    for (TopicEntry entry : page.topics()) {
      Topic.Builder topic = TopicMessages.topic(entry).toBuilder();
      if (request.getIncludeUsage()) {
        topic.setUsage(TopicMessages.usage(topics.partitions(entry.id())));
      }
      if (request.getIncludeOverrides() && access.allows(DESCRIBE_CONFIGS, TOPIC, entry.name())) {
        topic.setOverrides(TopicMessages.overrides(topics.settings(entry)));
      }
      response.addTopics(topic);
    }
    return response;
  }

  @Override
  @Blocking
  public Uni<TopicServiceDescribeResponse> describe(TopicServiceDescribeRequest request) {
    return calls.withAccess(access -> describe(request, access));
  }

  private Uni<TopicServiceDescribeResponse> describe(
      TopicServiceDescribeRequest request, Access access) {
    return ask(
        (topics, caller) ->
            CompletableFuture.completedFuture(
                topics
                    .describe(request.getName())
                    .map(
                        topic -> described(topics, topic, counts(request, topics, topic), access))),
        field -> field,
        TopicServiceDescribeResponse.Builder::build);
  }

  private static List<OptionalLong> counts(
      TopicServiceDescribeRequest request, TopicAdministration topics, TopicDescription topic) {
    long before = request.hasCountBeforeOffset() ? request.getCountBeforeOffset() : Long.MAX_VALUE;
    return request.getCountRecords() ? topics.countRecords(topic.entry().id(), before) : List.of();
  }

  private static TopicServiceDescribeResponse.Builder described(
      TopicAdministration topics,
      TopicDescription topic,
      List<OptionalLong> counts,
      Access access) {
    var response =
        TopicServiceDescribeResponse.newBuilder()
            .setTopic(TopicMessages.topic(topic.entry()))
            .addAllSettings(visibleSettings(topic, access))
            .addAllPartitions(TopicMessages.partitions(topic));
    // The status names the target, which is a config.
    topics
        .scheduleStatus(topic.entry().id())
        .filter(_ -> access.allows(DESCRIBE_CONFIGS, TOPIC, topic.entry().name()))
        .ifPresent(status -> response.setSchedule(TopicMessages.schedule(status)));
    for (int i = 0; i < Math.min(counts.size(), response.getPartitionsCount()); i++) {
      if (counts.get(i).isPresent()) {
        response.getPartitionsBuilder(i).setExactRecordCount(counts.get(i).getAsLong());
      }
    }
    return response;
  }

  @Override
  public Uni<TopicServiceDeleteResponse> delete(TopicServiceDeleteRequest request) {
    return askWithPreview(
        request.getName(),
        request.getPreviewMode(),
        request.getValidateOnly(),
        (DeletionPreviews previews, TopicDescription _) -> previews.ofTopic(request.getName()),
        (topics, caller) ->
            topics.delete(
                caller,
                request.getName(),
                TopicPrecondition.ofId(request.getExpectedTopicId()),
                request.getValidateOnly()),
        field -> field,
        done ->
            TopicServiceDeleteResponse.newBuilder()
                .setUndoWarning(done.undoWarning())
                .addAllScheduleWarnings(done.scheduleWarnings())
                .setRestorable(done.restorable())
                .setTopic(TopicMessages.topic(done.value().entry()))
                .build(),
        (response, preview) -> response.toBuilder().setPreview(preview).build());
  }

  @Override
  public Uni<TopicServiceUpdateConfigResponse> updateConfig(
      TopicServiceUpdateConfigRequest request) {
    return askWithPreview(
        request.getName(),
        request.getPreviewMode(),
        request.getValidateOnly(),
        (DeletionPreviews previews, TopicDescription changed) ->
            previews.ofConfigs(changed.entry()),
        (topics, caller) ->
            topics.updateConfig(
                caller,
                request.getName(),
                new TopicPrecondition(
                    request.getExpectedTopicId(), request.getExpectedSettingsMap()),
                TopicMessages.changes(request),
                request.getAllowScheduleConversion(),
                request.getValidateOnly()),
        field -> path(field, "set"),
        done ->
            TopicServiceUpdateConfigResponse.newBuilder()
                .setUndoWarning(done.undoWarning())
                .setTopic(TopicMessages.topic(done.value().entry()))
                .addAllSettings(TopicMessages.settings(done.value()))
                .addAllScheduleWarnings(done.scheduleWarnings())
                .build(),
        (response, preview) -> response.toBuilder().setPreview(preview).build());
  }

  @Override
  public Uni<TopicServiceAddPartitionsResponse> addPartitions(
      TopicServiceAddPartitionsRequest request) {
    var response = TopicServiceAddPartitionsResponse.newBuilder();
    return ask(
        (topics, caller) ->
            topics.addPartitions(
                caller,
                request.getName(),
                TopicPrecondition.ofId(request.getExpectedTopicId()),
                request.getPartitionCount(),
                request.getValidateOnly(),
                response::setOrderWarning),
        field -> path(field, ""),
        topic -> response.setTopic(TopicMessages.topic(topic.entry())).build());
  }

  @Override
  public Uni<TopicServiceDeleteRecordsResponse> deleteRecords(
      TopicServiceDeleteRecordsRequest request) {
    var topicId = new StringBuilder();
    List<LogStart> starts =
        request.getTargetsList().stream()
            .map(target -> new LogStart(target.getPartition(), target.getBeforeOffset()))
            .toList();
    return askWithPreview(
        request.getName(),
        request.getPreviewMode(),
        request.getValidateOnly(),
        (DeletionPreviews previews, List<LogStart> valid) ->
            previews.ofRecords(request.getName(), valid),
        (topics, caller) -> {
          topics.idOf(request.getName()).ifPresent(topicId::append);
          return topics.deleteRecords(
              caller,
              request.getName(),
              TopicPrecondition.ofId(request.getExpectedTopicId()),
              starts,
              request.getValidateOnly());
        },
        field -> field.equals("offset") ? "targets.before_offset" : "targets",
        done ->
            TopicServiceDeleteRecordsResponse.newBuilder()
                .setTopicId(topicId.toString())
                .setUndoWarning(done.undoWarning())
                .addAllScheduleWarnings(done.scheduleWarnings())
                .addAllResults(done.value().stream().map(TopicMessages::result).toList())
                .build(),
        (response, preview) -> response.toBuilder().setPreview(preview).build());
  }

  @Override
  public Uni<TopicServiceListPointsResponse> listPoints(TopicServiceListPointsRequest request) {
    return calls.withAccess(access ->
        calls.ask(
            (controls, _) ->
                controls
                    .topics()
                    .history()
                    .compose(history -> history.points(request.getName()))
                    .thenCompose(found ->
                        found.compose(points ->
                            RestoreMessages.points(points, access, controls.auditTrail().get())
                                .thenApply(Result::done))),
            response -> response));
  }

  @Override
  public Multi<TopicServiceRestoreResponse> restore(TopicServiceRestoreRequest request) {
    return calls.stream(
        (controls, caller) ->
            RestoreMessages.request(request)
                .flatMap(valid -> controls.topics().restore(caller, valid)),
        RestoreMessages::progress);
  }

  /** Maps the broker's name of a field to its path in the request. */
  private static String path(String field, String settings) {
    if (field.startsWith("settings.")) {
      return settings + "[\"" + field.substring("settings.".length()) + "\"]";
    }
    return field.equals("partitions") ? "partition_count" : field;
  }

  private <T, A> Uni<A> ask(
      BiFunction<TopicAdministration, Caller, CompletableFuture<Result<T>>> question,
      UnaryOperator<String> path,
      Function<T, A> answer) {
    return calls.ask((controls, caller) -> question.apply(controls.topics(), caller), path, answer);
  }

  /** Like {@link #ask}, and adds the preview of a valid change if the request wants one. */
  private <T, A> Uni<A> askWithPreview(
      String topic,
      PreviewMode mode,
      boolean validateOnly,
      BiFunction<DeletionPreviews, T, CompletableFuture<Result<Preview>>> preview,
      BiFunction<TopicAdministration, Caller, CompletableFuture<Result<ChangeOutcome<T>>>> change,
      UnaryOperator<String> path,
      Function<ChangeOutcome<T>, A> toResponse,
      BiFunction<A, DeletionPreview, A> withPreview) {
    if (mode == PreviewMode.PREVIEW_MODE_UNSPECIFIED) {
      return ask(change, path, toResponse);
    }
    if (!validateOnly) {
      return Uni.createFrom()
          .failure(
              Statuses.of(Refusal.invalid("preview_mode", "a preview requires validate_only")));
    }
    return calls.withAccess(access ->
        ask(
            (topics, caller) -> {
              var messages = new PreviewMessages(topics, mode, access, topic);
              Function<ChangeOutcome<T>, CompletableFuture<Result<A>>> respond =
                  valid ->
                      preview
                          .apply(topics.previews(), valid.value())
                          .thenCompose(found -> found.compose(messages::of))
                          .thenApply(found ->
                              found.map(one -> withPreview.apply(toResponse.apply(valid), one)));
              return change.apply(topics, caller).thenCompose(result -> result.compose(respond));
            },
            path,
            Function.<A>identity()));
  }

  private static List<Setting> visibleSettings(TopicDescription topic, Access access) {
    return access.allows(DESCRIBE_CONFIGS, TOPIC, topic.entry().name())
        ? TopicMessages.settings(topic)
        : List.of();
  }
}
