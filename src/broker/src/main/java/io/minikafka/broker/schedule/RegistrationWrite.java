package io.minikafka.broker.schedule;

import static io.minikafka.result.Futures.then;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.Registrations.Request;
import io.minikafka.broker.schedule.ScheduledJobStatus.State;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Registers recurring jobs, as one step of their {@link Delivery}. Each instance is used once.
 *
 * <p>A registration always appends, and so replaces the job with its ID. If that job is overdue,
 * the new one keeps its time, because the run would otherwise be lost. If not, it is due at its
 * next occurrence. Registering a job again therefore neither adds nor removes a run. A request may
 * also have jobs without cron headers, and cancellations, which keep their timestamps.
 *
 * <p>Only the overdue jobs matter, and the window normally has all of them. The lookup then reads
 * just the records that the window has not seen, however long the log is.
 */
final class RegistrationWrite {
  private final Target schedule;
  private final List<Request> requests;
  private final List<ByteBuffer> ids;
  private final NextRuns nextRuns;
  private final JobLookup lookup;
  private final long nowMs;
  private final List<CheckedBatch> batches = new ArrayList<>();

  /** For each request, the outcome that holds once the batches are durable. */
  private final List<Result<List<Position>>> outcomes = new ArrayList<>();

  RegistrationWrite(
      Target schedule, List<Request> requests, NextRuns nextRuns, Delivery.Dependencies shared) {
    this.schedule = schedule;
    this.requests = requests;
    this.ids = requests.stream().flatMap(one -> one.jobs().stream()).map(RawRecord::key).toList();
    this.nextRuns = nextRuns;
    this.lookup = shared.lookup(schedule, new JobSelection.Keys(ids));
    this.nowMs = shared.clock().getAsLong();
  }

  /**
   * Completes the requests, and then the result.
   *
   * @param readTo the window has seen the records below this offset
   * @param firstWaiting no job waits below this offset
   */
  CompletableFuture<?> run(Window window, long readTo, long firstWaiting, FinishedJobs finished) {
    Position due = Position.endOf(nowMs);
    NavigableSet<Long> overdue = new TreeSet<>();
    for (ByteBuffer id : ids) {
      window.find(id).filter(job -> job.isBefore(due)).ifPresent(job -> overdue.add(job.offset()));
    }
    long from = window.admits(due) ? readTo : firstWaiting;
    return completedFuture(from)
        .thenCompose(_ ->
            then(
                lookup.start(overdue, from),
                _ -> lookup.appendExclusively(arena -> prepare(finished, arena))))
        .whenComplete((written, failure) -> {
          for (int i = 0; i < requests.size(); i++) {
            int index = i;
            if (written == null) {
              requests.get(i).result().completeExceptionally(failure);
            } else {
              requests.get(i).result().complete(written.flatMap(_ -> outcomes.get(index)));
            }
          }
        });
  }

  private Result<List<CheckedBatch>> prepare(FinishedJobs finished, Arena arena) {
    return lookup
        .statuses(finished, _ -> {})
        .map(statuses -> {
          int from = 0;
          for (Request request : requests) {
            int to = from + request.jobs().size();
            outcomes.add(add(request.jobs(), statuses.subList(from, to), arena));
            from = to;
          }
          return batches;
        });
  }

  private Result<List<Position>> add(
      List<RawRecord> jobs, List<ScheduledJobStatus> before, Arena arena) {
    if (before.stream().anyMatch(old -> old.state() == State.IN_TRANSACTION)) {
      return Result.refused(
          BrokerError.STATE_MOVED,
          "an open transaction may change the job with this ID; retry when it has ended");
    }
    List<Position> runs = new ArrayList<>();
    for (int i = 0; i < jobs.size(); i++) {
      RawRecord job = jobs.get(i);
      long dueMs = dueMs(job, before.get(i));
      // Other appends are held back, so the records get the next offsets.
      runs.add(new Position(dueMs, schedule.partition().resumeOffset() + batches.size()));
      var run = new RawRecord(dueMs, job.key(), job.value(), job.headers());
      batches.add((CheckedBatch) run.toBatch(arena));
    }
    return Result.done(runs);
  }

  private long dueMs(RawRecord job, ScheduledJobStatus before) {
    Recurrence recurrence = Recurrence.of(job).orElse(null);
    if (recurrence == null) {
      return job.timestamp();
    }
    Position old = before.state() == State.WAITING ? before.job().orElseThrow() : Position.END;
    OptionalLong ranMs = nextRuns.copiedMs(old);
    if (ranMs.isPresent()) {
      return recurrence.afterMs(ranMs.getAsLong());
    }
    return old.dueMs() <= nowMs ? old.dueMs() : recurrence.afterMs(nowMs);
  }
}
