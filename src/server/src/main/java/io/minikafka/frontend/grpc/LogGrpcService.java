package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.LogService;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceAppendResponse;
import io.minikafka.admin.v1.LogServiceFlushRequest;
import io.minikafka.admin.v1.LogServiceFlushResponse;
import io.minikafka.admin.v1.LogServiceListSegmentsRequest;
import io.minikafka.admin.v1.LogServiceListSegmentsResponse;
import io.minikafka.admin.v1.LogServiceRepairPartitionRequest;
import io.minikafka.admin.v1.LogServiceRepairPartitionResponse;
import io.minikafka.admin.v1.LogServiceTailRequest;
import io.minikafka.admin.v1.LogServiceTailResponse;
import io.minikafka.admin.v1.LogServiceVerifyRequest;
import io.minikafka.admin.v1.LogServiceVerifyResponse;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.logs.LogAdministration;
import io.minikafka.broker.logs.SegmentPage;
import io.minikafka.broker.topics.JobWarnings;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.call.ThrottledFeed;
import io.minikafka.frontend.grpc.convert.LogMessages;
import io.minikafka.frontend.grpc.convert.PageToken;
import io.minikafka.frontend.grpc.convert.TailMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.TopicPrecondition;
import io.quarkus.grpc.GrpcService;
import io.smallrye.common.annotation.Blocking;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Implements {@code minikafka.admin.v1.LogService}.
 *
 * <p>Calls start on event loops, except those that may iterate over all topics. Cancellation or an
 * expired deadline cancels the broker operation if it has not started.
 */
@GrpcService
public class LogGrpcService implements LogService {
  private final Calls calls;

  LogGrpcService(BrokerAccess broker) {
    this.calls = new Calls("LogService", broker);
  }

  @Override
  public Uni<LogServiceListSegmentsResponse> listSegments(LogServiceListSegmentsRequest request) {
    PageToken page =
        PageToken.of("LogService.ListSegments", request.getTopic(), request.getPartition());
    return ask(
        (logs, caller) ->
            page.number(request.getPageToken())
                .compose(from ->
                    logs.segments(
                        request.getTopic(), request.getPartition(), request.getPageSize(), from)),
        (SegmentPage segments) ->
            LogServiceListSegmentsResponse.newBuilder()
                .addAllSegments(segments.segments().stream().map(LogMessages::segment).toList())
                .setNextPageToken(page.after(segments.next()))
                .build());
  }

  @Override
  public Uni<LogServiceAppendResponse> append(LogServiceAppendRequest request) {
    return calls.ask(
        (controls, caller) -> AppendCalls.append(controls, caller, request),
        records ->
            LogServiceAppendResponse.newBuilder()
                .addAllRecords(records.stream().map(LogMessages::appended).toList())
                .build());
  }

  @Override
  @Blocking
  public Uni<LogServiceFlushResponse> flush(LogServiceFlushRequest request) {
    return ask(
        (logs, caller) ->
            logs.flush(
                caller,
                request.getTopic(),
                request.hasPartition()
                    ? OptionalInt.of(request.getPartition())
                    : OptionalInt.empty()),
        partitions ->
            LogServiceFlushResponse.newBuilder()
                .addAllPartitions(partitions.stream().map(LogMessages::flushed).toList())
                .build());
  }

  @Override
  @Blocking
  public Multi<LogServiceVerifyResponse> verify(LogServiceVerifyRequest request) {
    return calls.stream(
        (controls, caller) ->
            controls
                .logs()
                .verify(
                    request.getTopic(),
                    request.hasPartition()
                        ? OptionalInt.of(request.getPartition())
                        : OptionalInt.empty()),
        LogMessages::verified);
  }

  @Override
  public Uni<LogServiceRepairPartitionResponse> repairPartition(
      LogServiceRepairPartitionRequest request) {
    return calls.ask(
        (controls, caller) -> {
          String topic = request.getTopic();
          List<String> warnings = controls.topics().scheduleWarnings(caller).ofRepair(topic);
          String topicId = controls.topics().idOf(topic).map(UUID::toString).orElse("");
          var action = LogMessages.action(request.getAction());
          if (action.isEmpty()) {
            return Result.refusedFuture(
                Refusal.invalid(
                    "action",
                    "action is %d, must be 1 (skip) or 2 (cut)"
                        .formatted(request.getActionValue())));
          }
          JobWarnings jobs = controls.topics().jobWarnings(controls.security().access(caller));
          var repaired =
              Futures.map(
                  controls
                      .logs()
                      .repair(
                          caller,
                          topic,
                          TopicPrecondition.ofId(request.getExpectedTopicId()),
                          request.getPartition(),
                          action.get(),
                          request.getOffset(),
                          request.getValidateOnly()),
                  repair ->
                      LogMessages.repaired(repair).toBuilder()
                          .setTopicId(topicId)
                          .addAllScheduleWarnings(warnings));
          return request.getValidateOnly()
              ? repaired.thenCompose(result -> result.compose(plan -> warn(request, plan, jobs)))
              : repaired;
        },
        LogServiceRepairPartitionResponse.Builder::build);
  }

  private static CompletableFuture<Result<LogServiceRepairPartitionResponse.Builder>> warn(
      LogServiceRepairPartitionRequest request,
      LogServiceRepairPartitionResponse.Builder plan,
      JobWarnings jobs) {
    var lost = new OffsetRange(plan.getLost().getFromOffset(), plan.getLost().getToOffset());
    return jobs.ofOffsets(request.getTopic(), request.getPartition(), lost)
        .thenApply(warnings -> Result.done(plan.addAllJobWarnings(warnings)));
  }

  @Override
  public Multi<LogServiceTailResponse> tail(LogServiceTailRequest request) {
    int maxBytes = TailMessages.payloadBytes(request);
    return calls.stream(
        (controls, caller) ->
            TailMessages.tail(request)
                .flatMap(tail ->
                    controls.logs().tail(caller, request.getTopic(), request.getPartition(), tail))
                .<Feed<LogServiceTailResponse>>map(feed ->
                    new ThrottledFeed<>(
                        feed,
                        item -> TailMessages.item(item, maxBytes),
                        controls.security().quotas().fetch(),
                        caller.principal())),
        Function.identity());
  }

  private <T, A> Uni<A> ask(
      BiFunction<LogAdministration, Caller, CompletableFuture<Result<T>>> question,
      Function<T, A> answer) {
    return calls.ask((controls, caller) -> question.apply(controls.logs(), caller), answer);
  }
}
