package io.minikafka.broker.deadletter;

import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.group.share.ShareProtocol.Failures;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.partition.Durability;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.Printable;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the dead letters that groups have made due.
 *
 * <ol>
 *   <li>The coordinator stores that a record has failed, and stops delivering it.
 *   <li>The letter is appended and fsynced.
 *   <li>The coordinator finishes the record, and stores the letter's position.
 * </ol>
 *
 * <p>A crash or a failover before step 3 repeats step 2, so a letter can be duplicated but not
 * lost. Any thread.
 */
final class DeadLetterWriter {
  private static final System.Logger LOG = System.getLogger(DeadLetterWriter.class.getName());

  private final Coordinator coordinator;
  private final DeadLetterTopics destinations;
  private final Executor executor;
  private final InstantSource wallClock;
  private final NonBlockingReader reader = new NonBlockingReader();
  private final GroupState.Source states;
  final LetterIndexer indexer;
  private final AtomicBoolean passIsQueued = new AtomicBoolean();
  private final AtomicLong written = new AtomicLong();

  /** By group, as of the last pass. */
  private volatile Map<String, Blocked> blocked = Map.of();

  /** A step 3 that has not succeeded yet. Without it, each retry would write the letters again. */
  private volatile @Nullable LongFunction<GroupEvent> unconfirmed;

  /** Guarded by this. */
  private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);

  /** The groups whose present problem has been logged. Only {@link #poll} uses it. */
  private final Set<String> logged = new HashSet<>();

  private record Blocked(long records, String problem) {}

  DeadLetterWriter(
      GroupState.Source states, DeadLetterTopics destinations, InstantSource wallClock) {
    this.states = states;
    this.coordinator = states.coordinator();
    this.destinations = destinations;
    this.executor = states.executor();
    this.indexer = new LetterIndexer(reader, wallClock);
    this.wallClock = wallClock;
  }

  long written() {
    return written.get();
  }

  SortedMap<String, Long> blockedRecords() {
    SortedMap<String, Long> records = new TreeMap<>();
    blocked.forEach((group, state) -> records.put(group, state.records));
    return records;
  }

  Optional<String> problem(String group) {
    return Optional.ofNullable(blocked.get(group)).map(Blocked::problem);
  }

  /**
   * Retries, and finds the letters that a reload or an undone reset made due. One call at a time.
   */
  CompletableFuture<?> poll() {
    Map<String, Blocked> now = blocked;
    logged.retainAll(now.keySet());
    now.forEach((group, state) -> {
      if (logged.add(group)) {
        LOG.log(
            System.Logger.Level.WARNING,
            Printable.of(
                "Failed records of group '%s' wait for their dead letters: %s"
                    .formatted(Echo.of(group), state.problem)));
      }
    });
    return coordinator
        .query(ShareProtocol::failures)
        .thenAccept(due -> {
          if (!due.isEmpty() || !now.isEmpty()) {
            wake();
          }
        });
  }

  void wake() {
    if (!reader.isClosed() && passIsQueued.compareAndSet(false, true)) {
      var _ =
          enqueue(() -> {
            passIsQueued.set(false);
            return afterConfirming(this::pass);
          });
    }
  }

  void stop() {
    reader.close();
  }

  /** Runs a task between two passes, when the record of every written letter is finished. */
  <T> CompletableFuture<Result<T>> exclusively(Supplier<CompletableFuture<Result<T>>> task) {
    return enqueue(() -> afterConfirming(task));
  }

  private synchronized <T> CompletableFuture<T> enqueue(Supplier<CompletableFuture<T>> task) {
    CompletableFuture<T> result = lastTask.thenComposeAsync(_ -> task.get(), executor);
    lastTask = result.handle((_, _) -> null);
    // A cancellation must not start the next task early.
    return result.copy();
  }

  private <T> CompletableFuture<Result<T>> afterConfirming(
      Supplier<CompletableFuture<Result<T>>> task) {
    return confirm().thenCompose(result -> result.compose(_ -> task.get()));
  }

  private CompletableFuture<Result<GroupResult>> confirm() {
    LongFunction<GroupEvent> event = unconfirmed;
    return event == null
        ? CompletableFuture.completedFuture(Result.done(new GroupResult.Done()))
        : coordinator
            .ask(event)
            .thenApply(result -> {
              if (result instanceof Result.Done<?>) {
                unconfirmed = null;
              }
              return result;
            });
  }

  /** Gives each partition one turn, so that a large backlog or a problem delays no other. */
  private CompletableFuture<Result<Boolean>> pass() {
    Map<String, Blocked> found = new HashMap<>();
    return coordinator
        .query(ShareProtocol::failures)
        .thenCompose(due -> {
          CompletableFuture<?> turns = CompletableFuture.completedFuture(null);
          for (Failures failures : due) {
            turns =
                turns
                    .thenComposeAsync(_ -> afterConfirming(() -> write(failures)), executor)
                    .exceptionally(bug ->
                        Result.refused(
                            BrokerError.INTERNAL_ERROR, String.valueOf(Futures.cause(bug))))
                    .thenAccept(result -> noteProblem(failures, result, found));
          }
          return turns.thenApply(_ -> {
            blocked = found;
            return Result.done(true);
          });
        });
  }

  private static void noteProblem(Failures failures, Result<?> result, Map<String, Blocked> found) {
    if (result instanceof Result.Refused<?>(Refusal why)) {
      found.merge(
          failures.group(),
          new Blocked(failures.count(), why.message()),
          (first, next) -> new Blocked(first.records + next.records, first.problem));
    }
  }

  private CompletableFuture<Result<GroupResult>> write(Failures failures) {
    if (reader.isClosed()) {
      return Result.refusedFuture(BrokerError.SHUTTING_DOWN, "the broker is shutting down");
    }
    return new Locator(destinations.topics())
        .locate(failures.partition().topicId(), failures.partition().partition())
        .compose(source ->
            destinations
                .open(failures.config(), source.topic().name())
                .thenCompose(opened -> opened.compose(topic -> write(failures, source, topic))));
  }

  private CompletableFuture<Result<GroupResult>> write(
      Failures failures, Target source, Topic topic) {
    return destinations
        .prepare(failures.config(), source.topic(), topic)
        .thenCompose(prepared -> prepared.compose(key -> append(failures, source, topic, key)));
  }

  private CompletableFuture<Result<GroupResult>> append(
      Failures failures, Target source, Topic topic, String signingKey) {
    var letters = new LetterBuilder(failures, source, wallClock.millis(), signingKey);
    Partition partition = topic.partitions().get(source.number() % topic.partitions().size());
    var to = new Target(topic, partition);
    return RecordAppender.forBroker(to)
        .appendOffHeap(Durability.FLUSHED, executor, out -> fill(letters, out))
        .thenCompose(results -> finish(failures, to, letters, results));
  }

  /** A record in the bucket is left to a later pass, which the end of its download starts. */
  private void fill(LetterBuilder letters, RecordAppender out) {
    try {
      reader.read(
          this::wake,
          () -> {
            letters.fill(out);
            return true;
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompletableFuture<Result<GroupResult>> finish(
      Failures failures, Target to, LetterBuilder letters, List<AppendedRecord> results) {
    List<OffsetRange> durable = new ArrayList<>();
    Optional<String> problem = letters.problem();
    for (int i = 0; i < results.size(); i++) {
      long offset = letters.offsets().get(i);
      if (results.get(i) instanceof AppendedRecord.Failed failed) {
        problem = Optional.of(failed.refusal().message());
      } else {
        durable.add(new OffsetRange(offset, offset + 1));
      }
    }
    if (durable.isEmpty()) {
      return Result.refusedFuture(BrokerError.NOT_POSSIBLE, problem.orElseThrow());
    }
    written.addAndGet(durable.size());
    var request = new ShareRequest.DeadLettersWritten(failures.partition(), durable);
    unconfirmed = ticket -> new GroupEvent.Request(ticket, failures.group(), request);
    wake();
    return states
        .with(
            failures.group(),
            state -> {
              var add = indexer.search(failures.group(), state, to, Optional.of(request)).request();
              unconfirmed = ticket -> new GroupEvent.Request(ticket, failures.group(), add);
              return CompletableFuture.completedFuture(Result.done(true));
            })
        .thenCompose(_ -> confirm());
  }
}
