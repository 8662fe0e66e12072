package io.minikafka.frontend.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;
import io.minikafka.admin.v1.BucketOwnership;
import io.minikafka.admin.v1.BucketPoint;
import io.minikafka.admin.v1.BucketService;
import io.minikafka.admin.v1.BucketServiceAcceptLossRequest;
import io.minikafka.admin.v1.BucketServiceAcceptLossResponse;
import io.minikafka.admin.v1.BucketServiceClaimRequest;
import io.minikafka.admin.v1.BucketServiceClaimResponse;
import io.minikafka.admin.v1.BucketServiceDescribeRequest;
import io.minikafka.admin.v1.BucketServiceDescribeResponse;
import io.minikafka.admin.v1.BucketServiceEraseHistoryRequest;
import io.minikafka.admin.v1.BucketServiceEraseHistoryResponse;
import io.minikafka.admin.v1.BucketServiceListPointsRequest;
import io.minikafka.admin.v1.BucketServiceListPointsResponse;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.BucketStatus;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.convert.BrokerMessages;
import io.minikafka.frontend.grpc.convert.GroupMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.partition.admin.PointSummary;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Implements {@code minikafka.admin.v1.BucketService}. Calls start on event loops. */
@GrpcService
public class BucketGrpcService implements BucketService {
  private static final String NO_BUCKET = "this broker has no bucket; start it with --bucket";

  private final Calls calls;

  BucketGrpcService(BrokerAccess broker) {
    this.calls = new Calls("BucketService", broker);
  }

  @Override
  public Uni<BucketServiceDescribeResponse> describe(BucketServiceDescribeRequest request) {
    return calls.ask(
        (controls, caller) ->
            describe(controls.bucket(), request.getProbe(), controls.security().access(caller))
                .thenApply(Result::done),
        response -> response);
  }

  private static CompletableFuture<BucketServiceDescribeResponse> describe(
      Optional<BucketAdministration> bucket, boolean probe, Access access) {
    if (bucket.isEmpty()) {
      return completedFuture(
          BucketServiceDescribeResponse.newBuilder().addProblems(NO_BUCKET).build());
    }
    return (probe ? bucket.get().probe() : completedFuture(bucket.get().status()))
        .thenApply(status -> message(status, access));
  }

  @Override
  public Uni<BucketServiceClaimResponse> claim(BucketServiceClaimRequest request) {
    return withBucket(
        (bucket, caller) -> bucket.claim(caller, request.getValidateOnly()),
        BucketGrpcService::message);
  }

  @Override
  public Uni<BucketServiceListPointsResponse> listPoints(BucketServiceListPointsRequest request) {
    return withBucket(
        (bucket, _) -> bucket.history().list(request.getTopic()),
        points ->
            BucketServiceListPointsResponse.newBuilder()
                .addAllPoints(points.stream().map(BucketGrpcService::message).toList())
                .build());
  }

  @Override
  public Uni<BucketServiceEraseHistoryResponse> eraseHistory(
      BucketServiceEraseHistoryRequest request) {
    return withBucket(
        (bucket, caller) ->
            bucket
                .history()
                .erase(
                    caller,
                    request.hasExpectedTopicDeletionCount()
                        ? OptionalLong.of(request.getExpectedTopicDeletionCount())
                        : OptionalLong.empty(),
                    request.getValidateOnly()),
        erased ->
            BucketServiceEraseHistoryResponse.newBuilder()
                .setHistoryPointCount(erased.before().points())
                .setHistoryBytes(erased.before().bytes())
                .addAllRemaining(erased.remaining())
                .setTopicDeletionCount(erased.deletions())
                .build());
  }

  @Override
  public Uni<BucketServiceAcceptLossResponse> acceptLoss(BucketServiceAcceptLossRequest request) {
    return withBucket(
        (bucket, caller) ->
            bucket
                .history()
                .acceptLoss(caller, request.getExpectedLossesList(), request.getValidateOnly()),
        before ->
            BucketServiceAcceptLossResponse.newBuilder().addAllLosses(before.losses()).build());
  }

  private <T, R extends Message> Uni<R> withBucket(
      BiFunction<BucketAdministration, Caller, CompletableFuture<Result<T>>> call,
      Function<T, R> response) {
    return calls.<T, R>ask(
        (controls, caller) ->
            controls.bucket().isPresent()
                ? call.apply(controls.bucket().get(), caller)
                : Result.refusedFuture(BrokerError.NOT_POSSIBLE, NO_BUCKET),
        response);
  }

  private static BucketPoint message(PointSummary point) {
    var message =
        BucketPoint.newBuilder()
            .setTakenAt(BrokerMessages.timestamp(point.time()))
            .setProblemCount(point.problems())
            .setLacksObjects(point.lacksObjects())
            .setOffsetCount(point.offsets())
            .setExpiredOffsetCount(point.expiredOffsets());
    point.deleted().ifPresent(message::setDeleted);
    point
        .events()
        .forEach(event -> message.addEventsBuilder().setKind(event.kind()).setTopic(event.topic()));
    return message.build();
  }

  private static BucketServiceDescribeResponse message(BucketStatus status, Access access) {
    List<String> problems = status.problems(access::seesTopic);
    BucketStatus.RecoveryPoint point = status.recoveryPoint();
    BucketStatus.Offload offload = status.offload();
    var message =
        BucketServiceDescribeResponse.newBuilder()
            .setUrl(status.url())
            .setHealthy(problems.isEmpty())
            .addAllProblems(problems)
            .setOwnership(BucketOwnership.valueOf("BUCKET_OWNERSHIP_" + status.ownership().name()))
            .setRecoveryPointBytes(point.bytes())
            .setHistoryPointCount(status.history().points())
            .setHistoryBytes(status.history().bytes())
            .setLocalBytes(offload.localBytes())
            .setRemoteBytes(offload.remoteBytes())
            .setRemoteSegmentCount(offload.remoteSegments())
            .setRemoteSegmentLimit(offload.maxRemoteSegments())
            .setCacheBytes(offload.cacheBytes())
            .setOffloadLagBytes(offload.lagBytes())
            .setOffloadLagTime(GroupMessages.duration(offload.lagMs()))
            .setUploadedBytes(status.requests().uploadedBytes())
            .setDownloadedBytes(status.requests().downloadedBytes());
    if (point.timeMs().isPresent()) {
      message
          .setRecoveryPointAt(
              BrokerMessages.timestamp(Instant.ofEpochMilli(point.timeMs().getAsLong())))
          .setRecoveryPointAge(GroupMessages.duration(point.ageMs()));
    }
    status
        .history()
        .oldestMs()
        .ifPresent(
            ms -> message.setHistoryStartsAt(BrokerMessages.timestamp(Instant.ofEpochMilli(ms))));
    for (Operation operation : Operation.values()) {
      message
          .addRequestsBuilder()
          .setOperation(operation.name().toLowerCase(Locale.ROOT))
          .setRequestCount(status.requests().requests(operation))
          .setFailureCount(status.requests().failures(operation));
    }
    return message.build();
  }

  private static BucketServiceClaimResponse message(BucketAdministration.Claim claim) {
    var message =
        BucketServiceClaimResponse.newBuilder()
            .setUrl(claim.url())
            .setAlreadyOwner(claim.alreadyOwner())
            .setForeignSegmentCount(claim.foreignSegments())
            .setMissingSegmentCount(claim.missingSegments());
    if (claim.replacedPointMs() > 0) {
      message.setReplacedRecoveryPointAt(
          BrokerMessages.timestamp(Instant.ofEpochMilli(claim.replacedPointMs())));
    }
    return message.build();
  }
}
