package io.minikafka.frontend.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.admin.v1.BucketOwnership;
import io.minikafka.admin.v1.BucketService;
import io.minikafka.admin.v1.BucketServiceClaimRequest;
import io.minikafka.admin.v1.BucketServiceClaimResponse;
import io.minikafka.admin.v1.BucketServiceDescribeRequest;
import io.minikafka.admin.v1.BucketServiceDescribeResponse;
import io.minikafka.admin.v1.BucketServiceResumeRetentionRequest;
import io.minikafka.admin.v1.BucketServiceResumeRetentionResponse;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.BucketStatus;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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
        (controls, _) -> describe(controls.bucket(), request.getProbe()).thenApply(Result::done),
        response -> response);
  }

  private static CompletableFuture<BucketServiceDescribeResponse> describe(
      Optional<BucketAdministration> bucket, boolean probe) {
    if (bucket.isEmpty()) {
      return completedFuture(
          BucketServiceDescribeResponse.newBuilder().addProblems(NO_BUCKET).build());
    }
    return (probe ? bucket.get().probe() : completedFuture(bucket.get().status()))
        .thenApply(BucketGrpcService::message);
  }

  @Override
  public Uni<BucketServiceClaimResponse> claim(BucketServiceClaimRequest request) {
    return calls.<BucketAdministration.Claim, BucketServiceClaimResponse>ask(
        (controls, caller) ->
            controls.bucket().isPresent()
                ? controls.bucket().get().claim(caller, request.getValidateOnly())
                : Result.refusedFuture(BrokerError.NOT_POSSIBLE, NO_BUCKET),
        BucketGrpcService::message);
  }

  @Override
  public Uni<BucketServiceResumeRetentionResponse> resumeRetention(
      BucketServiceResumeRetentionRequest request) {
    return calls.<Boolean, BucketServiceResumeRetentionResponse>ask(
        (controls, caller) ->
            controls.bucket().isPresent()
                ? controls.bucket().get().resumeRetention(caller, request.getValidateOnly())
                : Result.refusedFuture(BrokerError.NOT_POSSIBLE, NO_BUCKET),
        paused -> BucketServiceResumeRetentionResponse.newBuilder().setWasPaused(paused).build());
  }

  private static BucketServiceDescribeResponse message(BucketStatus status) {
    List<String> problems = status.problems();
    BucketStatus.RecoveryPoint point = status.recoveryPoint();
    BucketStatus.Offload offload = status.offload();
    var message =
        BucketServiceDescribeResponse.newBuilder()
            .setUrl(status.url())
            .setHealthy(problems.isEmpty())
            .addAllProblems(problems)
            .setOwnership(BucketOwnership.valueOf("BUCKET_OWNERSHIP_" + status.ownership().name()))
            .setRecoveryPointBytes(point.bytes())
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
