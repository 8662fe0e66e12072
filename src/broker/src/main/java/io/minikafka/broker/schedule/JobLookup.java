package io.minikafka.broker.schedule;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RecordScan;
import io.minikafka.broker.schedule.ScheduledJobStatus.State;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the states of selected jobs, by reading the records of their keys. Each call continues
 * where the last one ended, so only the first reads much. One call at a time.
 */
public final class JobLookup {
  /** The heap for one selected job. */
  public static final int JOB_BYTES = 600;

  /** Fewer records are read faster than a step can end before them and another begin. */
  private static final int MIN_SKIPPED_RECORDS = 100;

  private final Target schedule;
  private final RecentWrites writes;
  private final JobSelection selection;
  private final Executor executor;
  private final RecordScan scan;
  private final KeyHasher hasher = new KeyHasher();
  private final Map<KeyHasher.Key, KeyHistory> byKey = new HashMap<>();

  /** One for each selected job. */
  private final List<KeyHistory> histories = new ArrayList<>();

  /** The writes after {@link #next} that need not be read. */
  private final Queue<RecentWrites.Write> unrelated = new ArrayDeque<>();

  private long next;

  public JobLookup(
      Target schedule,
      RecentWrites writes,
      JobSelection selection,
      Executor executor,
      LongSupplier nanoTime) {
    this.schedule = schedule;
    this.writes = writes;
    this.selection = selection;
    this.executor = executor;
    this.scan = new RecordScan(schedule, nanoTime);
  }

  /** Call first. It finds the keys, and then catches up. */
  public CompletableFuture<Result<Boolean>> start() {
    return start(new TreeSet<>(), 0);
  }

  /**
   * For a caller that knows the log below an offset. Of those records, a lookup of keys then reads
   * only the {@code wanted} ones.
   */
  CompletableFuture<Result<Boolean>> start(NavigableSet<Long> wanted, long knownTo) {
    next = knownTo;
    return CompletableFuture.supplyAsync(
            () -> findKeys().or(() -> scan.pick(wanted, this::apply)), executor)
        .thenCompose(error -> error.isPresent() ? refuse(error.get()) : catchUp());
  }

  private Optional<Refusal> findKeys() {
    return switch (selection) {
      case JobSelection.Keys(List<ByteBuffer> keys) -> {
        keys.forEach(key -> histories.add(history(key)));
        yield Optional.empty();
      }
      case JobSelection.Versions(List<Position> jobs, long checkedTo) -> readKeys(jobs, checkedTo);
    };
  }

  private Optional<Refusal> readKeys(List<Position> jobs, long checkedTo) {
    long end = schedule.partition().highWatermark();
    NavigableSet<Long> offsets = new TreeSet<>();
    jobs.stream().map(Position::offset).filter(at -> at >= 0 && at < end).forEach(offsets::add);
    next = offsets.isEmpty() ? end : Math.clamp(checkedTo, offsets.first(), end);
    unrelated.addAll(
        writes.outside(schedule.partition(), Collections.min(jobs), Collections.max(jobs)));
    Map<Position, KeyHistory> found = new HashMap<>();
    Optional<Refusal> error =
        scan.pick(
            offsets,
            record -> {
              ByteBuffer key = record.raw().key();
              if (key != null && !record.isTombstone()) {
                KeyHistory history = history(key);
                history.apply(record);
                found.put(new Position(record.timestamp(), record.offset()), history);
              }
            });
    jobs.forEach(job -> histories.add(found.getOrDefault(job, new KeyHistory())));
    return error;
  }

  private KeyHistory history(ByteBuffer key) {
    return byKey.computeIfAbsent(hasher.hash(key), _ -> new KeyHistory());
  }

  /** Reads up to the present high watermark, in steps on the executor. */
  public CompletableFuture<Result<Boolean>> catchUp() {
    var result = new CompletableFuture<Result<Boolean>>();
    readTo(schedule.partition().highWatermark(), result);
    return result;
  }

  /**
   * Holds back the producers' appends, catches up, and appends the batches that {@code prepare}
   * returns. They cannot overwrite a record that the lookup has not seen.
   *
   * @param prepare runs on the executor, and gets the memory for the batches
   * @return completes when the batches are durable
   */
  @SuppressWarnings("MustBeClosedChecker") // The batches outlive this call.
  public CompletableFuture<Result<Boolean>> appendExclusively(
      Function<Arena, Result<List<CheckedBatch>>> prepare) {
    Arena arena = Arena.ofShared();
    var unprepared = new AtomicReference<@Nullable Refusal>();
    Function<Result<Boolean>, List<CheckedBatch>> batches =
        read ->
            switch (read.flatMap(_ -> prepare.apply(arena))) {
              case Result.Done<List<CheckedBatch>>(List<CheckedBatch> all) -> all;
              case Result.Refused<List<CheckedBatch>>(Refusal why) -> {
                unprepared.set(why);
                yield List.of();
              }
            };
    return schedule
        .partition()
        .appendExclusively(() -> catchUp().thenApplyAsync(batches, executor))
        // Closing a shared arena stops every thread briefly, so a flush thread must not do it.
        .whenCompleteAsync((_, _) -> arena.close(), executor)
        .thenApply(refused ->
            refused
                .map(Refusal.Carrier::refusal)
                .or(() -> Optional.ofNullable(unprepared.get()))
                .map(Result::<Boolean>refused)
                .orElse(Result.done(true)));
  }

  private void readTo(long end, CompletableFuture<Result<Boolean>> result) {
    var _ =
        completedFuture(end)
            .thenApplyAsync(this::step, executor)
            .whenComplete((error, failure) -> {
              if (error == null) {
                result.completeExceptionally(failure);
              } else if (error.isPresent()) {
                result.complete(Result.refused(error.get()));
              } else if (next >= end) {
                result.complete(Result.done(true));
              } else {
                readTo(end, result);
              }
            });
  }

  private Optional<Refusal> step(long end) {
    while (!unrelated.isEmpty() && unrelated.element().from() <= next) {
      next = Math.max(next, unrelated.remove().to());
    }
    if (next >= end) {
      return Optional.empty();
    }
    long to =
        unrelated.stream()
            .filter(write -> write.to() - write.from() >= MIN_SKIPPED_RECORDS)
            .findFirst()
            .map(write -> Math.min(end, write.from()))
            .orElse(end);
    scan.seek(next);
    Optional<Refusal> error = scan.step(to, this::apply);
    next = scan.position();
    return error;
  }

  private void apply(RecordScan.Current record) {
    ByteBuffer key = record.raw().key();
    KeyHistory history = key == null ? null : byKey.get(hasher.hash(key));
    if (history != null) {
      history.apply(record);
    }
  }

  /**
   * The states of the selected jobs, in order. Blocks. It reads the jobs that seem to wait or to be
   * delivered again: if compaction has removed a cancellation that the lookup has not seen, it has
   * removed the job before.
   *
   * @param finished from before the last {@link #catchUp}
   * @param onWaiting visits each waiting job once
   */
  public Result<List<ScheduledJobStatus>> statuses(
      FinishedJobs finished, Consumer<RecordScan.Current> onWaiting) {
    List<ScheduledJobStatus> seen =
        IntStream.range(0, histories.size()).mapToObj(i -> status(i, finished)).toList();
    Map<Long, State> missing = new HashMap<>();
    for (ScheduledJobStatus status : seen) {
      if (status.state() == State.WAITING || status.state() == State.DELIVERED) {
        missing.put(status.job().orElseThrow().offset(), status.state());
      }
    }
    Optional<Refusal> error =
        scan.pick(
            new TreeSet<>(missing.keySet()),
            record -> {
              if (missing.remove(record.offset()) == State.WAITING) {
                onWaiting.accept(record);
              }
            });
    if (error.isPresent()) {
      return Result.refused(error.get());
    }
    return Result.done(
        seen.stream()
            .map(status ->
                status.job().filter(job -> missing.containsKey(job.offset())).isPresent()
                    ? ScheduledJobStatus.NOT_FOUND
                    : status)
            .toList());
  }

  /** Whether a selected version belongs to a recurring job whose next run is not selected. */
  public boolean missesNextRun() {
    return selection instanceof JobSelection.Versions(List<Position> jobs, long _)
        && byKey.values().stream()
            .map(history -> history.status((_, _) -> false))
            .filter(newest -> newest.state() == State.WAITING && newest.recurrence().isPresent())
            .anyMatch(newest -> !jobs.contains(newest.job().orElseThrow()));
  }

  private ScheduledJobStatus status(int index, FinishedJobs finished) {
    ScheduledJobStatus newest = histories.get(index).status(finished);
    if (selection instanceof JobSelection.Versions(List<Position> jobs, long _)
        && newest.job().filter(job -> !job.equals(jobs.get(index))).isPresent()) {
      return new ScheduledJobStatus(
          State.REPLACED, Optional.of(jobs.get(index)), OptionalLong.empty(), Optional.empty());
    }
    return newest;
  }

  private static CompletableFuture<Result<Boolean>> refuse(Refusal why) {
    return completedFuture(Result.refused(why));
  }
}
