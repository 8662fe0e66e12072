package io.minikafka.broker.schedule.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.RecordScan;
import io.minikafka.broker.schedule.FinishedJobs;
import io.minikafka.broker.schedule.JobLookup;
import io.minikafka.broker.schedule.KeyHistory;
import io.minikafka.broker.schedule.Position;
import io.minikafka.broker.schedule.RecentWrites;
import io.minikafka.broker.schedule.ScheduledJobStatus;
import io.minikafka.broker.schedule.ScheduledJobStatus.State;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.partition.PartitionStore;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Cancels or runs the waiting jobs of a {@link JobLookup}, by appending a record for each key. The
 * lookup has already read most of the log. A <em>write</em> then has these steps:
 *
 * <ol>
 *   <li>Take a turn between two steps of the delivery. No job is delivered during it, so a job that
 *       is not finished now cannot be revived.
 *   <li>Hold back the producers' appends, and read the rest of the log. No newer job can then be
 *       overwritten.
 *   <li>Append the new records, and end the turn when they are durable. The delivery reads them
 *       before it copies another job.
 * </ol>
 *
 * <p>Large jobs need several writes. Each instance is used once.
 */
final class JobChange {
  /** A write has this many bytes off the heap, and one more record. */
  private static final int WRITE_BYTES = 1 << 20;

  private final Target schedule;
  private final Schedules schedules;
  private final RecentWrites writes;
  private final JobLookup lookup;
  private final Action action;

  /** The offsets of the jobs that the writes so far have dealt with. */
  private final Set<Long> handled = new HashSet<>();

  /** The status that each selected job had when a write dealt with it, by its index. */
  private final Map<Integer, ScheduledJobStatus> before = new HashMap<>();

  private int changedJobs;

  enum Action {
    CANCEL,
    RUN
  }

  JobChange(
      Target schedule, Schedules schedules, RecentWrites writes, JobLookup lookup, Action action) {
    this.schedule = schedule;
    this.schedules = schedules;
    this.writes = writes;
    this.lookup = lookup;
    this.action = action;
  }

  /** The number of records that it has appended, also if it was refused later. */
  int changedJobs() {
    return changedJobs;
  }

  /** Returns the states from before the change. */
  CompletableFuture<Result<List<ScheduledJobStatus>>> run() {
    var write = new Write();
    return schedules
        .betweenSteps(schedule.topic(), write::append)
        .thenCompose(result ->
            result.compose(
                statuses -> write.isFull ? run() : completedFuture(Result.done(statuses))));
  }

  private final class Write {
    private final List<CheckedBatch> batches = new ArrayList<>();
    private final NavigableSet<Position> changed = new TreeSet<>();
    private Optional<RecentWrites.Write> written = Optional.empty();
    private Result<List<ScheduledJobStatus>> statuses = Result.done(List.of());
    private Optional<Refusal> invalid = Optional.empty();
    private long bytes;
    private boolean isFull;

    CompletableFuture<Result<List<ScheduledJobStatus>>> append(FinishedJobs finished) {
      return lookup
          .appendExclusively(arena -> prepare(finished, arena))
          .thenApply(result ->
              result.flatMap(_ -> {
                changedJobs += batches.size();
                written.ifPresent(write -> writes.add(schedule.partition(), write));
                return statuses.map(this::asBefore);
              }));
    }

    private Result<List<CheckedBatch>> prepare(FinishedJobs finished, Arena arena) {
      long nowMs = schedules.dueTimeMs();
      statuses = lookup.statuses(finished, job -> add(job, nowMs, arena));
      invalid.ifPresent(why -> statuses = Result.refused(why));
      if (!batches.isEmpty()) {
        // Other appends are held back, so the records get the next offsets.
        PartitionStore.Snapshot log = schedule.partition().snapshot();
        written =
            Optional.of(
                new RecentWrites.Write(
                    log.epoch(),
                    log.end(),
                    log.end() + batches.size(),
                    changed.first(),
                    changed.last()));
      }
      return statuses.map(_ -> batches);
    }

    private void add(RecordScan.Current job, long nowMs, Arena arena) {
      boolean isNew = action == Action.CANCEL || job.timestamp() > nowMs;
      isFull |= isNew && bytes >= WRITE_BYTES;
      if (!isNew || isFull) {
        return;
      }
      handled.add(job.offset());
      changed.add(new Position(job.timestamp(), job.offset()));
      RawRecord old = job.raw();
      RawRecord record =
          action == Action.CANCEL
              ? KeyHistory.cancellation(old, nowMs)
              : new RawRecord(nowMs, old.key(), old.value(), old.headers());
      switch (record.toBatch(arena)) {
        case CheckedBatch batch -> {
          batches.add(batch);
          bytes += batch.bytes();
        }
        case BatchCheck.Refused(String why) ->
            invalid =
                Optional.of(
                    Refusal.of(
                        BrokerError.NOT_POSSIBLE,
                        "the job at offset %d cannot be changed: %s".formatted(job.offset(), why)));
      }
    }

    /** A later write finds the new records of the earlier ones, which the caller must not see. */
    private List<ScheduledJobStatus> asBefore(List<ScheduledJobStatus> found) {
      List<ScheduledJobStatus> all = new ArrayList<>();
      for (ScheduledJobStatus status : found) {
        if (status.state() == State.WAITING
            && handled.contains(status.job().orElseThrow().offset())) {
          before.putIfAbsent(all.size(), status);
        }
        all.add(before.getOrDefault(all.size(), status));
      }
      return all;
    }
  }
}
