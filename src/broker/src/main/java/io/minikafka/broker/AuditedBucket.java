package io.minikafka.broker;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.limit.LimitUse;
import io.minikafka.partition.admin.PointSummary;
import io.minikafka.result.Result;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Adds audit events to the changes of a bucket. Any thread; no method blocks. */
public record AuditedBucket(BucketAdministration bucket, Audit audit)
    implements BucketAdministration, BucketHistory {
  @Override
  public BucketStatus status() {
    return bucket.status();
  }

  @Override
  public CompletableFuture<BucketStatus> probe() {
    return bucket.probe();
  }

  @Override
  public BucketHistory history() {
    return this;
  }

  @Override
  public CompletableFuture<Result<List<PointSummary>>> list(String topic) {
    return bucket.history().list(topic);
  }

  @Override
  public CompletableFuture<Result<Claim>> claim(Caller caller, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.BUCKET_CLAIM,
        "",
        validateOnly,
        () -> bucket.claim(caller, validateOnly),
        (event, claim) -> event.before("owner", claim.alreadyOwner()).after("owner", true));
  }

  @Override
  public List<LimitUse> highLimits() {
    return bucket.history().highLimits();
  }

  @Override
  public CompletableFuture<Result<Erased>> erase(
      Caller caller, OptionalLong expectedDeletions, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.BUCKET_ERASE_HISTORY,
        "",
        validateOnly,
        () -> bucket.history().erase(caller, expectedDeletions, validateOnly),
        (event, erased) -> event.before("points", erased.before().points()));
  }

  @Override
  public CompletableFuture<Result<Status>> acceptLoss(
      Caller caller, List<String> expected, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.BUCKET_ACCEPT_LOSS,
        "",
        validateOnly,
        () -> bucket.history().acceptLoss(caller, expected, validateOnly),
        (event, before) -> event.before("losses", before.losses().size()));
  }
}
