package io.minikafka.app.bucket;

import io.grpc.Status;
import io.minikafka.Counted;
import io.minikafka.broker.BucketHistory;
import io.minikafka.bucket.Bucket;
import io.minikafka.caller.Caller;
import io.minikafka.limit.LimitUse;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.EventLimit;
import io.minikafka.log.recoverypoint.restore.TopicPoints;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.partition.admin.PointSummary;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.SavedCatalog;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Lists and changes the history of a running broker's bucket. */
final class HistoryAdministration implements BucketHistory {
  private static final int MAX_NAMED_LOSSES = 20;
  private static final System.Logger LOG = System.getLogger(HistoryAdministration.class.getName());

  private final Bucket bucket;
  private final BucketBackup backup;
  private final Erasure erasure;
  private final Topics topics;
  private final Executor executor;

  /** Listings run one at a time, to limit their memory. Guarded by this. */
  private CompletableFuture<?> lastListing = CompletableFuture.completedFuture(null);

  HistoryAdministration(
      Bucket bucket, BucketBackup backup, Erasure erasure, Topics topics, Executor executor) {
    this.erasure = erasure;
    this.topics = topics;
    this.bucket = bucket;
    this.backup = backup;
    this.executor = executor;
  }

  static Status status(BucketBackup.Status backup) {
    List<HistoryEntry> all = backup.history().entries();
    List<HistoryEntry> earlier = all.subList(0, Math.max(0, all.size() - 1));
    List<String> losses = new ArrayList<>();
    backup.losses().stream()
        .limit(MAX_NAMED_LOSSES)
        .forEach(loss ->
            losses.add("%s-%d: %s".formatted(loss.topic(), loss.partition(), loss.message())));
    if (backup.losses().size() > MAX_NAMED_LOSSES) {
      losses.add(
          "the data directory lacks "
              + Counted.of(backup.losses().size() - MAX_NAMED_LOSSES, "more range"));
    }
    long incomplete = earlier.stream().filter(HistoryEntry::lacksObjects).count();
    // While the latest point lacks objects too, the status names the missing offsets instead.
    if (incomplete > 0 && !all.getLast().lacksObjects()) {
      losses.add(
          "the bucket has lost objects of " + Counted.of(incomplete, "earlier recovery point"));
    }
    return new Status(
        earlier.size(),
        earlier.isEmpty() ? 0 : backup.historyBytes(),
        earlier.stream().mapToLong(HistoryEntry::timeMs).min(),
        losses);
  }

  @Override
  public synchronized CompletableFuture<Result<List<PointSummary>>> list(String topic) {
    CompletableFuture<Result<List<PointSummary>>> listing =
        lastListing.handleAsync((_, _) -> read(topic), executor);
    lastListing = listing;
    return listing.copy();
  }

  private Result<List<PointSummary>> read(String topic) {
    try {
      var points =
          new TopicPoints(bucket, executor, catalog -> SavedCatalog.decode(catalog).names());
      return Result.done(points.list(topic, id -> topics.topic(id).isEmpty()));
    } catch (IOException e) {
      return Result.refused(BrokerError.BUCKET_UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public List<LimitUse> highLimits() {
    return EventLimit.highUse(backup.status().history()).toList();
  }

  @Override
  public CompletableFuture<Result<Erased>> erase(
      Caller caller, OptionalLong expectedDeletions, boolean validateOnly) {
    if (!backup.ownsBucket()) {
      return notOwner();
    }
    Status before = status(backup.status());
    long deletions = topics.deletions();
    Runnable audit = () -> log("The history in {0} was erased by {1} at {2}", caller);
    return CompletableFuture.supplyAsync(
        () ->
            erasure
                .run(expectedDeletions, validateOnly, audit)
                .map(remaining -> new Erased(before, remaining, deletions)),
        executor);
  }

  @Override
  public CompletableFuture<Result<Status>> acceptLoss(
      Caller caller, List<String> expected, boolean validateOnly) {
    if (!backup.ownsBucket()) {
      return notOwner();
    }
    Status before = status(backup.status());
    if (!expected.isEmpty() && !Set.copyOf(expected).containsAll(before.losses())) {
      return Result.refusedFuture(Refusal.sincePreview("the losses changed"));
    }
    if (validateOnly) {
      return CompletableFuture.completedFuture(Result.done(before));
    }
    return backup
        .acceptLoss()
        .thenRun(() -> log("The losses of {0} were accepted by {1} at {2}", caller))
        .thenApply(_ -> before)
        .handle(BucketMonitor::result);
  }

  private <T> CompletableFuture<Result<T>> notOwner() {
    return Result.refusedFuture(
        BrokerError.NOT_POSSIBLE, "this broker is not known to own " + bucket);
  }

  private void log(String format, Caller caller) {
    LOG.log(Level.INFO, format, bucket, caller.principal(), caller.host());
  }
}
