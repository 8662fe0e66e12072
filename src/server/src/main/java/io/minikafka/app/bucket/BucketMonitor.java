package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.BucketHistory;
import io.minikafka.broker.BucketStatus;
import io.minikafka.broker.BucketStatus.MissingRange;
import io.minikafka.bucket.Bucket;
import io.minikafka.caller.Caller;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.PartMonitor;
import io.minikafka.log.remote.offload.OffloadStats;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Combines the state of the recovery points and of the offload for an operator. */
final class BucketMonitor implements BucketAdministration {
  private static final System.Logger LOG = System.getLogger(BucketMonitor.class.getName());
  private static final long PROBE_TIMEOUT_S = 5;

  private final Bucket bucket;
  private final BucketBackup backup;
  private final PartMonitor parts;
  private final Topics topics;
  private final LogDirectory logs;
  private final long intervalMs;
  private final Executor executor;
  private final BucketHistory history;
  private final InstantSource clock;
  private final long startedMs;
  private final Optional<PrefixGuard> guard;

  /** The probe that all callers share while it is in flight. Guarded by this. */
  private CompletableFuture<String> probe = CompletableFuture.completedFuture("");

  BucketMonitor(
      Bucket bucket,
      BucketBackup backup,
      PartMonitor parts,
      Topics topics,
      LogDirectory logs,
      long intervalMs,
      Executor executor,
      InstantSource clock,
      Optional<PrefixGuard> guard) {
    this.guard = guard;
    this.bucket = bucket;
    this.backup = backup;
    this.parts = parts;
    this.topics = topics;
    this.logs = logs;
    this.intervalMs = intervalMs;
    this.executor = executor;
    this.clock = clock;
    this.startedMs = clock.millis();
    this.history =
        new HistoryAdministration(
            bucket, backup, new Erasure(backup, parts, logs.erasure(), topics), topics, executor);
  }

  @Override
  public BucketHistory history() {
    return history;
  }

  @Override
  public BucketStatus status() {
    return status("");
  }

  private BucketStatus status(String probeError) {
    BucketBackup.Status point = backup.status();
    OffloadStats offload = logs.offloadStats().orElseThrow();
    long ageMs = clock.millis() - point.recoveryPointMs().orElse(startedMs);
    return new BucketStatus(
        bucket.toString(),
        switch (point.state()) {
          case UNKNOWN -> BucketStatus.Ownership.UNKNOWN;
          case OWNER -> BucketStatus.Ownership.OWNER;
          case NOT_OWNER -> BucketStatus.Ownership.NOT_OWNER;
        },
        new BucketStatus.RecoveryPoint(
            point.recoveryPointMs(),
            Math.max(0, ageMs),
            intervalMs,
            point.recoveryPointBytes(),
            point.problems() - point.losses().size(),
            point
                .firstProblem()
                .map(one -> "%s-%d: %s".formatted(one.topic(), one.partition(), one.message()))
                .orElse(""),
            point.error(),
            point.failures()),
        new BucketStatus.Offload(
            offload.localBytes(),
            offload.remoteBytes(),
            offload.remoteSegments(),
            offload.maxRemoteSegments(),
            offload.cacheBytes(),
            offload.lagBytes(),
            offload.lagMs(),
            offload.offloadedBytes(),
            offload.lastError(),
            offload.failures()),
        partStatus(),
        HistoryAdministration.status(point),
        logs.retentionPause().isPaused(),
        bucket.requests(),
        probeError);
  }

  private BucketStatus.Parts partStatus() {
    // First, because a check publishes its result before it clears the error.
    String error = parts.error();
    List<MissingRange> missing = new ArrayList<>();
    parts
        .missing()
        .forEach((id, ranges) -> {
          String topic = topics.nameOf(id.topicId()).orElse(id.topicId().toString());
          for (OffsetRange range : ranges) {
            missing.add(new MissingRange(topic, id.partition(), range.from(), range.to()));
          }
        });
    missing.sort(
        Comparator.comparing(MissingRange::topic).thenComparingInt(MissingRange::partition));
    return new BucketStatus.Parts(missing, error);
  }

  @Override
  public synchronized CompletableFuture<BucketStatus> probe() {
    if (probe.isDone()) {
      probe = CompletableFuture.supplyAsync(this::probeError, executor);
    }
    // The check of a large bucket takes longer, and a later status has its result.
    CompletableFuture<Boolean> checked =
        parts.checkNow().thenApply(_ -> true).completeOnTimeout(false, PROBE_TIMEOUT_S, SECONDS);
    return probe
        .copy()
        .completeOnTimeout(
            "no response within %d s".formatted(PROBE_TIMEOUT_S), PROBE_TIMEOUT_S, SECONDS)
        .thenCombine(checked, (error, _) -> status(error));
  }

  private String probeError() {
    try {
      backup.checkOwner();
      backup.checkLatestPoint();
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  @Override
  public CompletableFuture<Result<Claim>> claim(Caller caller, boolean validateOnly) {
    return CompletableFuture.runAsync(this::allowClaim, executor)
        .thenCompose(_ -> backup.claim(validateOnly))
        .thenApply(claim -> claimed(claim, caller, validateOnly))
        .handle(BucketMonitor::result);
  }

  private void allowClaim() {
    try {
      if (guard.isPresent()) {
        guard.get().allowClaim();
      }
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private Claim claimed(BucketBackup.Claim claim, Caller caller, boolean validateOnly) {
    if (!validateOnly && !claim.alreadyOwner()) {
      LOG.log(
          Level.INFO,
          "Bucket %s was claimed by %s at %s".formatted(bucket, caller.principal(), caller.host()));
    }
    return new Claim(
        bucket.toString(),
        claim.alreadyOwner(),
        claim.replacedPointMs(),
        claim.foreignSegments(),
        claim.missingSegments());
  }

  static <T> Result<T> result(T value, @Nullable Throwable failure) {
    if (failure == null) {
      return Result.done(value);
    }
    if (failure.getCause() instanceof IOException e) {
      return Result.refused(BrokerError.BUCKET_UNAVAILABLE, String.valueOf(e.getMessage()));
    }
    throw new CompletionException(failure.getCause());
  }
}
