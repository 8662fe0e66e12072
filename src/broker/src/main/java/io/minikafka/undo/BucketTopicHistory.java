package io.minikafka.undo;

import io.minikafka.Names;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.audit.EventDraft;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.broker.topics.TopicChangeEvents;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.Bucket;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.restore.SavedTopic;
import io.minikafka.log.recoverypoint.restore.TopicPoints;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.log.remote.LimitedExecutor;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.topic.SavedCatalog;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the listings and restores of a broker's topics on the bucket's threads. */
public final class BucketTopicHistory implements TopicHistory {
  private static final System.Logger LOG = System.getLogger(BucketTopicHistory.class.getName());

  private final Engine engine;
  private final BucketBackup backup;
  private final TopicPoints history;
  private final Executor executor;

  /** One listing at a time, because each reads every recovery point's index. */
  private final Executor listings;

  private final UncapturedDeletions uncaptured;
  private final Captures captures;
  private final DeletedTopics deleted;
  private final RestoredAccess access;
  private final AtomicBoolean restoring = new AtomicBoolean();

  /** The parts of the broker that a restore uses. */
  public record Engine(
      Topics topics,
      LogDirectory logs,
      Coordinator coordinator,
      Security security,
      InstantSource wallClock,
      Timers timers,
      Executor worker,
      StopSignal stopping) {}

  /**
   * @param executor must not limit its threads, because its tasks wait for each other
   */
  public BucketTopicHistory(
      Engine engine, BucketBackup backup, Bucket bucket, Executor executor, long historyMs) {
    this.engine = engine;
    this.backup = backup;
    this.history =
        new TopicPoints(bucket, executor, catalog -> SavedCatalog.decode(catalog).names());
    this.executor = executor;
    this.listings = new LimitedExecutor(executor, 1);
    this.uncaptured = new UncapturedDeletions(engine.logs.meta(), engine.wallClock, historyMs);
    this.deleted = new DeletedTopics(engine.logs.meta(), engine.wallClock, historyMs);
    this.access = new RestoredAccess(engine.security, new StoredPoints(bucket, executor));
    this.captures =
        new Captures(
            backup::capture,
            () -> !backup.status().error().isEmpty(),
            engine.topics::countRecordDeletion,
            uncaptured,
            deleted,
            engine.timers,
            engine.worker);
  }

  @Override
  public CompletableFuture<Result<List<Point>>> points(String name) {
    return CompletableFuture.supplyAsync(() -> list(name), listings);
  }

  @Override
  public OptionalInt earlierPartitions(String name) {
    return deleted.partitions(name);
  }

  private Result<List<Point>> list(String name) {
    var choice = new PointChoice(engine.topics);
    List<SavedTopic> found = new ArrayList<>();
    Set<UUID> seen = new HashSet<>();
    try {
      history.forEach(one -> {
        if (!Names.isInternal(one.name())
            && (name.isEmpty() ? seen.add(one.id()) : one.name().equals(name))) {
          found.add(one);
        }
      });
    } catch (IOException e) {
      return Result.refused(RefusedException.refusal(e));
    }
    return Result.done(
        (name.isEmpty() ? choice.deleted(found) : found).stream().map(choice::describe).toList());
  }

  @Override
  public Result<Feed<Progress>> restore(Caller caller, Request request) {
    Optional<Refusal> invalid =
        Names.topicNameError(request.name())
            .map(error -> Refusal.invalid("name", error))
            .or(() ->
                Names.topicNameError(request.target())
                    .map(error -> Refusal.invalid("new_name", error)));
    if (invalid.isPresent()) {
      return Result.refused(invalid.get());
    }
    // The owner would delete the topic's remote segments when they leave its history.
    if (!backup.ownsBucket()) {
      return Result.refused(
          BrokerError.BUCKET_UNAVAILABLE,
          "this broker does not own its bucket, or has not reached it yet; see 'minikafka bucket status'");
    }
    if (!restoring.compareAndSet(false, true)) {
      return Result.refused(
          BrokerError.LIMIT_REACHED, "another topic is being restored; try again when it is done");
    }
    var feed = new RestoreFeed();
    Runnable unregister = engine.stopping.whenStopping(feed::close);
    executor.execute(() -> {
      Result<Outcome> result =
          Result.refused(BrokerError.INTERNAL_ERROR, "internal error; see the broker's log");
      try {
        result = run(caller, request, feed);
      } catch (RuntimeException e) {
        LOG.log(Level.ERROR, "The restore of topic '%s' failed".formatted(request.name()), e);
      } finally {
        unregister.run();
        restoring.set(false);
        feed.finish(result);
      }
    });
    return Result.done(feed);
  }

  private Result<Outcome> run(Caller caller, Request request, RestoreFeed feed) {
    return engine
        .security
        .audit()
        .change(
            caller,
            AuditAction.TOPIC_RESTORE,
            request.target(),
            request.validateOnly(),
            change -> CompletableFuture.completedFuture(run(caller, request, feed, change)))
        .join();
  }

  private Result<Outcome> run(
      Caller caller, Request request, RestoreFeed feed, Audit.Change change) {
    try (var _ = backup.pin()) {
      Outcome outcome =
          new TopicRestore(engine, history, captures, access, request, feed)
              .run(caller, uncaptured);
      if (!request.validateOnly()) {
        audit(caller, outcome);
        change.applied(event -> describe(event, outcome));
      }
      return Result.done(outcome);
    } catch (IOException e) {
      return Result.refused(RefusedException.refusal(e));
    }
  }

  private static void describe(EventDraft event, Outcome outcome) {
    TopicChangeEvents.describe(event, null, outcome.topic());
    event
        .topic(outcome.point().name())
        .topic(outcome.replacedAs())
        .detail("source", outcome.point().name())
        .detail("point", Instant.ofEpochMilli(outcome.point().timeMs()))
        .detail("replacedAs", outcome.replacedAs())
        .detail("acceptedLosses", outcome.losses().size());
  }

  private static void audit(Caller caller, Outcome outcome) {
    TopicEntry topic = outcome.topic();
    Point point = outcome.point();
    LOG.log(
        Level.INFO,
        "topic '%s' (id %s, settings %s) was restored from '%s' (id %s) as of %s by %s at %s%s"
            .formatted(
                topic.name(),
                topic.id(),
                topic.own(),
                point.name(),
                point.id(),
                Instant.ofEpochMilli(point.timeMs()),
                caller.principal(),
                caller.host(),
                outcome.replacedAs().isEmpty()
                    ? ""
                    : "; the topic that had its name is now '%s'".formatted(outcome.replacedAs())));
    Stream.of(
            outcome.losses().stream().map(loss -> "accepted a loss: " + loss),
            outcome.abortedTransactions().stream()
                .map(id -> "aborted the transaction of " + Echo.of(id)),
            outcome.suspended().stream()
                .map(one -> "set %s=%s to keep its records".formatted(one.key(), one.value())))
        .flatMap(Function.identity())
        .forEach(what ->
            LOG.log(Level.WARNING, "The restore of topic '%s' %s".formatted(topic.name(), what)));
  }

  @Override
  public <T> CompletableFuture<T> aroundDeletion(
      Topic topic, Consumer<String> warnings, Supplier<CompletableFuture<T>> deletion) {
    return captures.aroundDeletion(topic, warnings, deletion);
  }

  @Override
  public CompletableFuture<Void> beforeSettings(
      List<Topic> topics, Function<Topic, PartitionSettings> changed, Consumer<String> warnings) {
    return captures.beforeSettings(topics, changed, warnings);
  }

  @Override
  public CompletableFuture<Void> beforeRecordDeletion(Topic topic, Consumer<String> warnings) {
    return captures.beforeRecordDeletion(topic, warnings);
  }

  @Override
  public CompletableFuture<String> checkUndo() {
    return captures.attempt().thenApply(this::undoWarning);
  }

  private String undoWarning(Optional<String> failure) {
    BucketBackup.Status status = backup.status();
    if (failure.isEmpty()) {
      return status.problems() == 0
          ? ""
          : "a restore may lack records: the recovery point has problems; see 'minikafka bucket status'";
    }
    OptionalLong lastMs = status.recoveryPointMs();
    String loss =
        lastMs.isPresent()
            ? "records written since %s cannot be restored"
                .formatted(Instant.ofEpochMilli(lastMs.getAsLong()))
            : "the records may be lost for good";
    return "%s, because no new recovery point could be stored: %s".formatted(loss, failure.get());
  }
}
