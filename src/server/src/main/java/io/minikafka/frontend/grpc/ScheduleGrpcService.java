package io.minikafka.frontend.grpc;

import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.admin.v1.JobSelection;
import io.minikafka.admin.v1.ScheduleService;
import io.minikafka.admin.v1.ScheduleServiceCancelJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceCancelJobsResponse;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsResponse;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsResponse;
import io.minikafka.admin.v1.ScheduleServiceListRequest;
import io.minikafka.admin.v1.ScheduleServiceListResponse;
import io.minikafka.admin.v1.ScheduleServicePauseRequest;
import io.minikafka.admin.v1.ScheduleServicePauseResponse;
import io.minikafka.admin.v1.ScheduleServiceResumeRequest;
import io.minikafka.admin.v1.ScheduleServiceResumeResponse;
import io.minikafka.admin.v1.ScheduleServiceRunJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceRunJobsResponse;
import io.minikafka.admin.v1.ScheduleServiceSendJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceSendJobsResponse;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.broker.schedule.ScheduleStatus;
import io.minikafka.broker.schedule.ScheduledJobStatus;
import io.minikafka.broker.schedule.admin.ScheduleAdministration;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.call.ThrottledFeed;
import io.minikafka.frontend.grpc.convert.ScheduleMessages;
import io.minikafka.frontend.grpc.convert.TopicMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.TopicPrecondition;
import io.quarkus.grpc.GrpcService;
import io.smallrye.common.annotation.Blocking;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;

/** Implements {@code minikafka.admin.v1.ScheduleService}. */
@GrpcService
public class ScheduleGrpcService implements ScheduleService {
  private final Calls calls;

  ScheduleGrpcService(BrokerAccess broker) {
    this.calls = new Calls("ScheduleService", broker);
  }

  @Override
  public Uni<ScheduleServiceListResponse> list(ScheduleServiceListRequest request) {
    return calls.ask(
        (controls, caller) -> {
          Access access = controls.security().access(caller);
          var response = ScheduleServiceListResponse.newBuilder();
          for (ScheduleStatus one : controls.schedules().list(access)) {
            response.addSchedules(
                access.allows(DESCRIBE_CONFIGS, TOPIC, one.name())
                    ? TopicMessages.schedule(one)
                    : TopicMessages.scheduleWithoutTarget(one));
          }
          return completedFuture(Result.done(response.build()));
        },
        Function.identity());
  }

  /** Starts on a worker, because it compiles patterns. */
  @Override
  @Blocking
  public Multi<ScheduleServiceListJobsResponse> listJobs(ScheduleServiceListJobsRequest request) {
    var expected = TopicPrecondition.ofId(request.getExpectedTopicId());
    return calls.stream(
        (controls, caller) ->
            ScheduleMessages.query(request)
                .flatMap(query -> controls.schedules().listJobs(caller, query, expected))
                .<Feed<ScheduleServiceListJobsResponse>>map(feed ->
                    new ThrottledFeed<>(
                        feed,
                        ScheduleMessages::page,
                        controls.security().quotas().fetch(),
                        caller.principal())),
        Function.identity());
  }

  @Override
  public Uni<ScheduleServiceDescribeJobsResponse> describeJobs(
      ScheduleServiceDescribeJobsRequest request) {
    var selection =
        JobSelection.newBuilder()
            .addAllKeys(request.getKeysList())
            .addAllVersions(request.getVersionsList());
    return calls.ask(
        (controls, caller) ->
            ScheduleMessages.selection(selection.build())
                .compose(
                    jobs -> controls.schedules().describeJobs(caller, request.getTopic(), jobs)),
        field -> field.replace("selection", "keys"),
        found ->
            ScheduleServiceDescribeJobsResponse.newBuilder()
                .addAllJobs(ScheduleMessages.statuses(found))
                .build());
  }

  @Override
  public Uni<ScheduleServiceCancelJobsResponse> cancelJobs(
      ScheduleServiceCancelJobsRequest request) {
    var expected = TopicPrecondition.ofId(request.getExpectedTopicId());
    return calls.ask(
        (controls, caller) ->
            ScheduleMessages.selection(request.getSelection())
                .compose(jobs ->
                    controls
                        .schedules()
                        .cancelJobs(
                            caller, request.getTopic(), expected, jobs, request.getValidateOnly())),
        found ->
            ScheduleServiceCancelJobsResponse.newBuilder()
                .addAllJobs(ScheduleMessages.statuses(found))
                .build());
  }

  @Override
  public Uni<ScheduleServiceRunJobsResponse> runJobs(ScheduleServiceRunJobsRequest request) {
    String name = request.getTopic();
    var expected = TopicPrecondition.ofId(request.getExpectedTopicId());
    return calls.ask(
        (controls, caller) -> {
          ScheduleAdministration schedules = controls.schedules();
          return ScheduleMessages.selection(request.getSelection())
              .compose(jobs ->
                  schedules.runJobs(caller, name, expected, jobs, request.getValidateOnly()))
              .thenApply(result ->
                  result.flatMap(jobs -> schedules.status(name).map(now -> ran(jobs, now))));
        },
        Function.identity());
  }

  private static ScheduleServiceRunJobsResponse ran(
      List<ScheduledJobStatus> jobs, ScheduleStatus schedule) {
    return ScheduleServiceRunJobsResponse.newBuilder()
        .addAllJobs(ScheduleMessages.statuses(jobs))
        .setSchedule(TopicMessages.schedule(schedule))
        .build();
  }

  @Override
  public Uni<ScheduleServiceSendJobsResponse> sendJobs(ScheduleServiceSendJobsRequest request) {
    return calls.ask(
        (controls, caller) -> {
          var to =
              new Destination(
                  request.getTopic(),
                  OptionalInt.empty(),
                  KeyPlacement.always(TopicKeys.DEFAULT),
                  request.getValidateOnly(),
                  controls.security().quotas().produce());
          return ScheduleMessages.newJobs(request, controls.schedules().nowMs())
              .compose(jobs -> controls.schedules().sendJobs(caller, to, jobs));
        },
        field ->
            switch (field) {
              case "cron", "zone" -> "recurrence." + field;
              case "id" -> "jobs.key";
              case "value", "headers" -> "jobs." + field;
              default -> field;
            },
        runs ->
            ScheduleServiceSendJobsResponse.newBuilder()
                .addAllJobs(runs.stream().map(ScheduleMessages::version).toList())
                .build());
  }

  @Override
  public Uni<ScheduleServicePauseResponse> pause(ScheduleServicePauseRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .schedules()
                .setPaused(
                    caller,
                    request.getTopic(),
                    TopicPrecondition.NONE,
                    true,
                    request.getValidateOnly()),
        outcome ->
            ScheduleServicePauseResponse.newBuilder()
                .setSchedule(TopicMessages.schedule(outcome.status()))
                .setChanged(outcome.changed())
                .build());
  }

  @Override
  public Uni<ScheduleServiceResumeResponse> resume(ScheduleServiceResumeRequest request) {
    var expected = TopicPrecondition.ofId(request.getExpectedTopicId());
    return calls.ask(
        (controls, caller) ->
            controls
                .schedules()
                .setPaused(caller, request.getTopic(), expected, false, request.getValidateOnly()),
        outcome ->
            ScheduleServiceResumeResponse.newBuilder()
                .setSchedule(TopicMessages.schedule(outcome.status()))
                .setChanged(outcome.changed())
                .build());
  }
}
