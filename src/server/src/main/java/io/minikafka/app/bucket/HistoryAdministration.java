package io.minikafka.app.bucket;

import io.grpc.Status;
import io.minikafka.Caller;
import io.minikafka.Counted;
import io.minikafka.broker.BucketHistory;
import io.minikafka.bucket.Bucket;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.restore.PointListing;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.partition.admin.PointSummary;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Lists and changes the history of a running broker's bucket. */
final class HistoryAdministration implements BucketHistory {
  private static final int MAX_NAMED_LOSSES = 20;
  private static final System.Logger LOG = System.getLogger(HistoryAdministration.class.getName());

  private final Bucket bucket;
  private final BucketBackup backup;
  private final Executor executor;

  /** Listings run one at a time, to limit their memory. Guarded by this. */
  private CompletableFuture<?> lastListing = CompletableFuture.completedFuture(null);

  HistoryAdministration(Bucket bucket, BucketBackup backup, Executor executor) {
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
        .forEach(
            loss ->
                losses.add("%s-%d: %s".formatted(loss.topic(), loss.partition(), loss.message())));
    if (backup.losses().size() > MAX_NAMED_LOSSES) {
      losses.add(
          "the data directory lacks "
              + Counted.of(backup.losses().size() - MAX_NAMED_LOSSES, "more range"));
    }
    long incomplete = earlier.stream().filter(HistoryEntry::lacksObjects).count();
    if (incomplete > 0) {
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
      return Result.done(PointListing.list(bucket, executor, topic));
    } catch (IOException e) {
      return Result.refused(BrokerError.BUCKET_UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public CompletableFuture<Result<Status>> erase(Caller caller, boolean validateOnly) {
    return backup.status().problems() > 0
        ? Result.refusedFuture(BrokerError.NOT_POSSIBLE, BucketBackup.HISTORY_NEEDED)
        : change(
            backup::eraseHistory,
            "The history in {0} was erased by {1} at {2}",
            caller,
            validateOnly);
  }

  @Override
  public CompletableFuture<Result<Status>> acceptLoss(Caller caller, boolean validateOnly) {
    return change(
        backup::acceptLoss, "The losses of {0} were accepted by {1} at {2}", caller, validateOnly);
  }

  private CompletableFuture<Result<Status>> change(
      Supplier<CompletableFuture<Void>> round, String logged, Caller caller, boolean validateOnly) {
    if (!backup.ownsBucket()) {
      return Result.refusedFuture(
          BrokerError.NOT_POSSIBLE, "this broker is not known to own " + bucket);
    }
    Status before = status(backup.status());
    if (validateOnly) {
      return CompletableFuture.completedFuture(Result.done(before));
    }
    return round
        .get()
        .thenRun(() -> LOG.log(Level.INFO, logged, bucket, caller.principal(), caller.host()))
        .thenApply(_ -> before)
        .handle(BucketMonitor::result);
  }
}
