package io.minikafka.broker.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.RecordScan;
import io.minikafka.broker.schedule.ScheduledJobStatus.State;
import io.minikafka.broker.schedule.cron.Recurrence;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Follows the records of one key, and derives the state of its newest job. One thread. */
public final class KeyHistory {
  /** Marks a cancellation that the broker has written, which it does only for a waiting job. */
  private static final ByteBuffer IN_TIME = UTF_8.encode("minikafka.cancelled-in-time");

  /** A producer's cancellation counts only after its fsync, whose time the log does not have. */
  private static final long FSYNC_MARGIN_MS = 1_000;

  private long lastOffset = -1;
  private @Nullable Position job;
  private Optional<Recurrence> recurrence = Optional.empty();
  private OptionalLong cancelledMs = OptionalLong.empty();
  private boolean cancelledInTime;
  private boolean inTransaction;

  /** The record that cancels a waiting job. */
  public static RawRecord cancellation(RawRecord job, long nowMs) {
    return new RawRecord(nowMs, job.key(), null, headers -> headers.visit(IN_TIME, null));
  }

  /** Ignores a record that it has seen, or an older one. */
  void apply(RecordScan.Current record) {
    if (record.offset() <= lastOffset) {
      return;
    }
    lastOffset = record.offset();
    inTransaction = record.isPending();
    if (inTransaction) {
      return;
    }
    if (!record.isTombstone()) {
      job = new Position(record.timestamp(), record.offset());
      recurrence = Recurrence.of(record.raw());
      cancelledMs = OptionalLong.empty();
    } else if (cancelledMs.isEmpty()) {
      long appendedMs = Math.max(0, record.appendTimeMs());
      cancelledMs = OptionalLong.of(appendedMs);
      cancelledInTime =
          isFromBroker(record.raw())
              || (job != null && appendedMs > 0 && appendedMs + FSYNC_MARGIN_MS < job.dueMs());
    }
  }

  private static boolean isFromBroker(RawRecord cancellation) {
    var found = new AtomicBoolean();
    cancellation.headers().forEach((name, _) -> found.compareAndSet(false, name.equals(IN_TIME)));
    return found.get();
  }

  /**
   * @param finished from before the last record was applied; otherwise a job whose cancellation has
   *     not been read yet could seem delivered
   */
  ScheduledJobStatus status(FinishedJobs finished) {
    return new ScheduledJobStatus(
        state(finished), Optional.ofNullable(job), cancelledMs, recurrence);
  }

  private State state(FinishedJobs finished) {
    if (inTransaction) {
      return State.IN_TRANSACTION;
    }
    if (cancelledMs.isPresent()) {
      return cancelledInTime ? State.CANCELLED : State.CANCELLED_OR_DELIVERED;
    }
    if (job == null) {
      return State.NOT_FOUND;
    }
    return finished.contains(job.offset(), job.dueMs()) ? State.DELIVERED : State.WAITING;
  }
}
