package io.minikafka.broker.schedule;

import static io.minikafka.result.Futures.then;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.ScheduledJobStatus.State;
import io.minikafka.broker.schedule.Window.Job;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Appends the next run of each recurring job that was copied. One thread.
 *
 * <p>The order is: a durable copy, a durable next run, and then the mark. A crash in between
 * repeats the copy, but cannot end the recurrence.
 *
 * <p>A next run replaces whatever has its key, so it would revive a job that a producer has just
 * cancelled. It is therefore written while other appends are held back, and only if a {@link
 * JobLookup} still finds the job. If a transaction may yet change the job, a later step decides.
 *
 * <p>The next run is the first occurrence after the time before the copy. All the runs that were
 * missed until then have thus become one, and none that falls due later is skipped.
 */
final class NextRuns {
  private final Target schedule;
  private final Delivery.Dependencies shared;

  /** The jobs whose copies are durable, and whose next runs are not. */
  private final NavigableMap<Position, Job> copied = new TreeMap<>();

  private long copiedMs;
  private long checkedTo;

  NextRuns(Target schedule, Delivery.Dependencies shared) {
    this.schedule = schedule;
    this.shared = shared;
  }

  boolean isEmpty() {
    return copied.isEmpty();
  }

  /**
   * Call it only while it is empty.
   *
   * @param timeMs from before the jobs were copied
   * @param readTo no record below this offset replaces or cancels them
   */
  void add(List<Job> jobs, long timeMs, long readTo) {
    jobs.forEach(job -> copied.put(job.position(), job));
    copiedMs = timeMs;
    checkedTo = readTo;
  }

  /** When a job was copied, if it still lacks its next run. */
  OptionalLong copiedMs(Position job) {
    return copied.containsKey(job) ? OptionalLong.of(copiedMs) : OptionalLong.empty();
  }

  void clear() {
    copied.clear();
  }

  /** Removes and returns the jobs that are finished now. The result completes on the executor. */
  CompletableFuture<Result<List<Job>>> write() {
    List<Job> jobs = List.copyOf(copied.values());
    JobLookup lookup =
        shared.lookup(schedule, new JobSelection.Versions(List.copyOf(copied.keySet()), checkedTo));
    List<Job> finished = new ArrayList<>();
    return then(
            lookup.start(),
            _ -> lookup.appendExclusively(arena -> prepare(lookup, jobs, finished, arena)))
        .thenApplyAsync(
            written -> {
              if (written instanceof Result.Refused<?>(Refusal why)) {
                String message = "cannot store the next run of a recurring job: " + why.message();
                return Result.refused(why.error(), message);
              }
              finished.forEach(job -> copied.remove(job.position()));
              return Result.done(finished);
            },
            shared.executor());
  }

  private Result<List<CheckedBatch>> prepare(
      JobLookup lookup, List<Job> jobs, List<Job> finished, Arena arena) {
    try (Arena scratch = Arena.ofConfined()) {
      List<ByteBuffer> entries = new ArrayList<>();
      return lookup
          .statuses((_, _) -> false, job -> entries.add(nextRun(job.raw()).toEntry(scratch)))
          .map(statuses -> {
            for (int i = 0; i < jobs.size(); i++) {
              if (statuses.get(i).state() != State.IN_TRANSACTION) {
                finished.add(jobs.get(i));
              }
            }
            return entries.isEmpty() ? List.of() : List.of(RawRecord.join(entries, arena));
          });
    }
  }

  private RawRecord nextRun(RawRecord job) {
    long dueMs = Recurrence.of(job).orElseThrow().afterMs(copiedMs);
    return new RawRecord(dueMs, job.key(), job.value(), job.headers());
  }
}
