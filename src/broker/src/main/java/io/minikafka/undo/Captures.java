package io.minikafka.undo;

import io.minikafka.Timers;
import io.minikafka.log.backup.LogSummary;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.Retention;
import io.minikafka.result.Futures;
import io.minikafka.text.Listing;
import io.minikafka.time.BatchQueue;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stores a recovery point before a change that deletes data. The change goes ahead without one,
 * because deleting is how an operator frees a disk that has filled during an outage of the bucket.
 * Any thread; never blocks.
 */
final class Captures {
  /** Below the request timeout of Kafka's clients and of the command line. */
  private static final int WAIT_SECONDS = 20;

  private static final int WAIT_SECONDS_IN_OUTAGE = 3;

  /** An application that deletes what it has consumed must not cause a point each time. */
  private static final long RECORD_DELETION_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final System.Logger LOG = System.getLogger(Captures.class.getName());

  private final Supplier<CompletableFuture<?>> capture;
  private final BooleanSupplier isFailing;
  private final Runnable countRecordDeletion;
  private final UncapturedDeletions uncaptured;
  private final DeletedTopics deleted;
  private final Timers timers;
  private final BatchQueue<Deletion, Deletion> deletions;
  private final Map<UUID, Recent> recent = new ConcurrentHashMap<>();
  private volatile boolean overdue;

  private record Deletion(Topic topic, boolean captured) {}

  private record Recent(long endOffsets, CompletableFuture<Optional<String>> failure) {}

  Captures(
      Supplier<CompletableFuture<?>> capture,
      BooleanSupplier isFailing,
      Runnable countRecordDeletion,
      UncapturedDeletions uncaptured,
      DeletedTopics deleted,
      Timers timers,
      Executor worker) {
    this.capture = capture;
    this.isFailing = isFailing;
    this.countRecordDeletion = countRecordDeletion;
    this.uncaptured = uncaptured;
    this.deleted = deleted;
    this.timers = timers;
    this.deletions = new BatchQueue<>(worker, this::remember);
  }

  /** Completes with the reason if no point was stored in time. */
  CompletableFuture<Optional<String>> attempt() {
    var result = new CompletableFuture<Optional<String>>();
    int seconds = overdue || isFailing.getAsBoolean() ? WAIT_SECONDS_IN_OUTAGE : WAIT_SECONDS;
    Timers.Timer timeout =
        timers.after(
            TimeUnit.SECONDS.toNanos(seconds),
            () -> {
              overdue = true;
              result.complete(
                  Optional.of("the bucket did not store it within %d s".formatted(seconds)));
            });
    var _ =
        capture
            .get()
            .whenComplete((_, failure) -> {
              timeout.cancel();
              overdue = false;
              result.complete(
                  Optional.ofNullable(failure)
                      .map(e -> String.valueOf(Futures.cause(e).getMessage())));
            });
    return result;
  }

  <T> CompletableFuture<T> aroundDeletion(
      Topic topic, Consumer<String> warnings, Supplier<CompletableFuture<T>> deletion) {
    return topic
        .pauseAppends()
        .thenCompose(_ -> {
          // As in PointChoice, an empty topic does not hide an earlier one.
          if (topic.endOffsets() > 0) {
            deleted.add(topic.name(), topic.partitions().size());
          }
          return attempt();
        })
        .thenCompose(failure -> {
          failure.ifPresent(
              why -> warn("topic '%s' was deleted".formatted(topic.name()), why, warnings));
          return deletions.submit(new Deletion(topic, failure.isEmpty()));
        })
        .thenCompose(_ -> deletion.get())
        .whenComplete((_, _) -> topic.resumeAppends());
  }

  private List<Deletion> remember(List<Deletion> batch) {
    List<Topic> missed = batch.stream().filter(one -> !one.captured).map(Deletion::topic).toList();
    try {
      if (!missed.isEmpty()) {
        uncaptured.add(missed);
      }
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "Cannot record where topic {0} ended: {1}",
          Listing.of(missed.stream().map(Topic::name).toList(), 5),
          e.getMessage());
    }
    deleted.store();
    return batch;
  }

  CompletableFuture<Void> beforeSettings(
      List<Topic> topics, Function<Topic, PartitionSettings> changed, Consumer<String> warnings) {
    List<String> affected =
        topics.stream()
            .filter(topic -> !topic.isInternal() && topic.endOffsets() > 0)
            .filter(topic ->
                Retention.of(changed.apply(topic).store())
                    .isLowerThan(Retention.of(topic.settings().store())))
            .map(Topic::name)
            .toList();
    if (affected.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    countRecordDeletion.run();
    return attempt()
        .thenAccept(failure ->
            failure.ifPresent(why ->
                warn(
                    "the retention of %s was lowered".formatted(Listing.of(affected, 5)),
                    why,
                    warnings)));
  }

  CompletableFuture<Void> beforeRecordDeletion(Topic topic, Consumer<String> warnings) {
    if (LogSummary.isPurgedByStreams(topic.name())) {
      return CompletableFuture.completedFuture(null);
    }
    countRecordDeletion.run();
    String change = "records of topic '%s' were deleted".formatted(topic.name());
    var mine = new Recent(topic.endOffsets(), new CompletableFuture<>());
    Recent earlier = recent.putIfAbsent(topic.id(), mine);
    if (earlier != null) {
      Optional<String> skipped =
          Optional.of("a topic gets one such point a minute")
              .filter(_ -> mine.endOffsets > earlier.endOffsets);
      return earlier.failure.thenAccept(failure ->
          failure.or(() -> skipped).ifPresent(why -> warnings.accept(message(change, why))));
    }
    var _ = timers.after(RECORD_DELETION_INTERVAL_NANOS, () -> recent.remove(topic.id()));
    return attempt()
        .thenAccept(failure -> {
          mine.failure.complete(failure);
          failure.ifPresent(why -> warn(change, why, warnings));
        });
  }

  private static void warn(String change, String why, Consumer<String> warnings) {
    LOG.log(Level.WARNING, message(change, why));
    warnings.accept(message(change, why));
  }

  private static String message(String change, String why) {
    return "no recovery point was stored just before %s, so a restore may lack the newest records: %s"
        .formatted(change, why);
  }
}
