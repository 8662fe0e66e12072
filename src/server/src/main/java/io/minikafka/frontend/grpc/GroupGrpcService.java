package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.GroupService;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetResponse;
import io.minikafka.admin.v1.GroupServiceDeleteOffsetsRequest;
import io.minikafka.admin.v1.GroupServiceDeleteOffsetsResponse;
import io.minikafka.admin.v1.GroupServiceDeleteRequest;
import io.minikafka.admin.v1.GroupServiceDeleteResponse;
import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupServiceDescribeConfigResponse;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.GroupServiceListDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceListDeadLettersResponse;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.GroupServiceListResponse;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetResponse;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersResponse;
import io.minikafka.admin.v1.GroupServiceStartQueueRequest;
import io.minikafka.admin.v1.GroupServiceStartQueueResponse;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetResponse;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.GroupServiceUpdateConfigResponse;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.GroupServiceWatchLagResponse;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.deadletter.DeadLetterQueues;
import io.minikafka.broker.groups.GroupReport;
import io.minikafka.broker.offsets.GroupDeletion.Deleted;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.convert.DeadLetterMessages;
import io.minikafka.frontend.grpc.convert.GroupChangeMessages;
import io.minikafka.frontend.grpc.convert.GroupMessages;
import io.minikafka.frontend.grpc.convert.PageToken;
import io.minikafka.frontend.grpc.convert.QueueMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.result.Futures;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Implements {@code minikafka.admin.v1.GroupService}. Calls start on event loops. */
@GrpcService
public class GroupGrpcService implements GroupService {
  private static final PageToken LIST = PageToken.of("GroupService.List");

  private final Calls calls;

  GroupGrpcService(BrokerAccess broker) {
    this.calls = new Calls("GroupService", broker);
  }

  @Override
  public Uni<GroupServiceListResponse> list(GroupServiceListRequest request) {
    if (request.getConfigured()) {
      return calls.withAccess(this::listConfigured);
    }
    return calls.ask(
        (controls, caller) ->
            LIST.name(request.getPageToken())
                .compose(after ->
                    controls
                        .groups()
                        .list(controls.security().access(caller), request.getPageSize(), after)),
        page ->
            GroupServiceListResponse.newBuilder()
                .addAllGroups(page.groups().stream().map(GroupMessages::group).toList())
                .setNextPageToken(LIST.after(page.next()))
                .build());
  }

  private Uni<GroupServiceListResponse> listConfigured(Access access) {
    return calls.ask(
        (controls, _) -> controls.groups().configs().listWithQueues(),
        listed -> GroupChangeMessages.configured(listed, access));
  }

  @Override
  public Uni<GroupServiceDescribeResponse> describe(GroupServiceDescribeRequest request) {
    return calls.withAccess(access -> describe(request, access));
  }

  private static GroupServiceDescribeResponse described(
      ControlPlane controls, GroupReport report, boolean withHistory) {
    var response = GroupMessages.described(report, withHistory).toBuilder();
    report
        .lag()
        .queue()
        .map(queue -> QueueMessages.status(queue, controls.schedules().delayedJobs(queue)))
        .ifPresent(response.getGroupBuilder()::setQueue);
    return response.build();
  }

  private Uni<GroupServiceDescribeResponse> describe(
      GroupServiceDescribeRequest request, Access access) {
    return calls.ask(
        (controls, caller) ->
            controls
                .groups()
                .describe(request.getGroup())
                .thenCompose(found ->
                    found.compose(report -> {
                      var described =
                          described(
                              controls, report.visibleTo(access), request.getIncludeHistory());
                      return request.getIncludeActions()
                          ? GroupActionCalls.find(controls, caller, request.getGroup(), report)
                              .thenApply(actions ->
                                  Result.done(described.toBuilder().setActions(actions).build()))
                          : CompletableFuture.completedFuture(Result.done(described));
                    })),
        (GroupServiceDescribeResponse described) -> described);
  }

  @Override
  public Uni<GroupServiceDeleteResponse> delete(GroupServiceDeleteRequest request) {
    return calls.withAccess(access -> delete(request, access));
  }

  private Uni<GroupServiceDeleteResponse> delete(GroupServiceDeleteRequest request, Access access) {
    return calls.ask(
        (controls, caller) -> deleteWithJobs(controls, caller, request),
        deleted ->
            GroupServiceDeleteResponse.newBuilder()
                .setOffsetsDigest(deleted.digest())
                .addAllWarnings(deleted.warnings())
                .addAllOffsets(
                    GroupChangeMessages.committed(
                        deleted.offsets().stream()
                            .filter(one -> access.seesTopic(one.topic()))
                            .toList()))
                .build());
  }

  /** The first warning says what happens to a queue's jobs. */
  private static CompletableFuture<Result<Deleted>> deleteWithJobs(
      ControlPlane controls, Caller caller, GroupServiceDeleteRequest request) {
    String group = request.getGroup();
    return controls
        .queues()
        .deletionWarning(caller, group)
        .thenCompose(jobs ->
            Futures.map(
                controls
                    .deletions()
                    .group(
                        caller,
                        group,
                        request.getExpectedOffsetsDigest(),
                        request.getValidateOnly()),
                done ->
                    new Deleted(
                        done.offsets(),
                        done.digest(),
                        Stream.concat(jobs.stream(), done.warnings().stream()).toList())));
  }

  @Override
  public Uni<GroupServiceDeleteOffsetsResponse> deleteOffsets(
      GroupServiceDeleteOffsetsRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .deletions()
                .offsets(
                    caller,
                    request.getGroup(),
                    GroupChangeMessages.selections(request.getPartitionsList()),
                    request.getExpectedOffsetsDigest(),
                    request.getValidateOnly()),
        deleted ->
            GroupServiceDeleteOffsetsResponse.newBuilder()
                .setOffsetsDigest(deleted.digest())
                .addAllWarnings(deleted.warnings())
                .addAllOffsets(GroupChangeMessages.committed(deleted.offsets()))
                .build());
  }

  @Override
  public Uni<GroupServicePlanOffsetResetResponse> planOffsetReset(
      GroupServicePlanOffsetResetRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .resets()
                .plan(
                    controls.security().access(caller),
                    request.getGroup(),
                    GroupChangeMessages.selections(request.getPartitionsList()),
                    GroupChangeMessages.target(request)),
        GroupChangeMessages::plan);
  }

  @Override
  public Uni<GroupServiceApplyOffsetResetResponse> applyOffsetReset(
      GroupServiceApplyOffsetResetRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .resets()
                .apply(caller, request.getToken(), request.getForce(), request.getValidateOnly()),
        GroupChangeMessages::applied);
  }

  @Override
  public Uni<GroupServiceUndoOffsetResetResponse> undoOffsetReset(
      GroupServiceUndoOffsetResetRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .resets()
                .undo(
                    controls.security().access(caller),
                    caller,
                    request.getGroup(),
                    GroupChangeMessages.expectedResetAtMs(request),
                    request.getForce(),
                    request.getValidateOnly()),
        GroupChangeMessages::undone);
  }

  @Override
  public Uni<GroupServiceStartQueueResponse> startQueue(GroupServiceStartQueueRequest request) {
    return calls.ask(
        (controls, caller) ->
            GroupChangeMessages.start(request.getStart())
                .compose(start ->
                    controls
                        .resets()
                        .startQueue(
                            caller,
                            request.getGroup(),
                            request.getTopic(),
                            start,
                            request.getValidateOnly())),
        GroupChangeMessages::started);
  }

  @Override
  public Uni<GroupServiceDescribeConfigResponse> describeConfig(
      GroupServiceDescribeConfigRequest request) {
    return calls.ask(
        (controls, caller) -> controls.groups().configs().describe(request.getGroup()),
        config ->
            GroupServiceDescribeConfigResponse.newBuilder()
                .addAllSettings(GroupChangeMessages.settings(config))
                .build());
  }

  @Override
  public Uni<GroupServiceUpdateConfigResponse> updateConfig(
      GroupServiceUpdateConfigRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .groups()
                .configs()
                .update(
                    controls.security().access(caller),
                    caller,
                    request.getGroup(),
                    request.getSetMap(),
                    request.getResetList(),
                    request.getValidateOnly())
                .thenApply(result ->
                    result.map(config -> updated(request, config, controls.deadLetters()))),
        response -> response);
  }

  private static GroupServiceUpdateConfigResponse updated(
      GroupServiceUpdateConfigRequest request, GroupConfig config, DeadLetterQueues deadLetters) {
    var response =
        GroupServiceUpdateConfigResponse.newBuilder()
            .addAllSettings(GroupChangeMessages.settings(config));
    Stream<String> changed =
        Stream.concat(request.getSetMap().keySet().stream(), request.getResetList().stream());
    deadLetters.warning(request.getGroup(), config, changed).ifPresent(response::addWarnings);
    return response.build();
  }

  @Override
  public Uni<GroupServiceListDeadLettersResponse> listDeadLetters(
      GroupServiceListDeadLettersRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .deadLetters()
                .list(
                    caller, request.getGroup(), DeadLetterMessages.ranges(request.getRangesList())),
        DeadLetterMessages::listed);
  }

  @Override
  public Uni<GroupServiceRedriveDeadLettersResponse> redriveDeadLetters(
      GroupServiceRedriveDeadLettersRequest request) {
    var redrive =
        new DeadLetterQueues.RedriveRequest(
            request.getGroup(),
            DeadLetterMessages.ranges(request.getRangesList()),
            request.getAppendMissing(),
            request.getValidateOnly());
    return calls.ask(
        (controls, caller) -> controls.deadLetters().redrive(caller, redrive),
        DeadLetterMessages::redriven);
  }

  @Override
  public Multi<GroupServiceWatchLagResponse> watchLag(GroupServiceWatchLagRequest request) {
    return calls.stream(
        (controls, caller) ->
            controls
                .groups()
                .watch(
                    controls.security().access(caller),
                    request.getGroupsList(),
                    request.hasInterval()
                        ? Optional.of(GroupMessages.duration(request.getInterval()))
                        : Optional.empty()),
        GroupMessages::watched);
  }
}
