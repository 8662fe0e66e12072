package io.minikafka.group.share;

import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.share.RecordLocks.Lock;

/**
 * The state of a job, which is one record in one share group, and all its transitions. Immutable.
 *
 * <pre>{@code
 * From               When                                    To
 * Waiting            a worker takes it                       Running, with one more attempt
 * Running            it is accepted                          Ended
 *                    it is rejected                          AwaitingLetter
 *                    it is released, or its lock ends        Retrying; Waiting without a delay
 *                    it is returned, or was never sent       Waiting, with the attempt undone
 *                    it is returned with a delay (a snooze)  Retrying, with the attempt undone
 *                    its lock is renewed                     Running
 *                    it is purged                            Running; Ended instead of a retry
 * Retrying           its delay ends                          Waiting
 * Waiting, Retrying  no attempt is left, or it is deleted    AwaitingLetter
 *                    it is purged, or has no record          Ended
 * AwaitingLetter     its dead letter is durable, or not due  Ended
 * Ended              an operator redrives it                 Waiting, with all its attempts
 * }</pre>
 *
 * <p>Waiting, running and retrying mean what they mean in the manual. A <em>failed</em> job is not
 * a state of its own: it awaits its dead letter, or it has ended and is listed in the group's
 * {@link io.minikafka.group.FailedRecords}.
 */
sealed interface JobState {
  /** The number of deliveries so far, or {@link DeliveredRange#FINISHED}. */
  int attempts();

  /** A worker will get the job, now or after its retry delay. */
  sealed interface Queued extends JobState {}

  /**
   * The job is available.
   *
   * @param snoozeTime that of a snooze that has ended; otherwise 0. It stays stored, so that a
   *     partition that delivers no new jobs still delivers this one.
   */
  record Waiting(int attempts, long snoozeTime) implements Queued {
    /** The only state that needs no stored range. */
    static final Waiting NEW = new Waiting(0);

    Waiting(int attempts) {
      this(attempts, 0);
    }

    Running take(Lock lock) {
      return new Running(attempts + 1, lock, false);
    }
  }

  record Running(int attempts, Lock lock, boolean isPurged) implements JobState {
    /** Only a renewal uses {@code renewed}. */
    JobState acknowledge(Acknowledgement one, Lock renewed, RetryDelay delay) {
      return switch (one.action()) {
        case FINISH -> Ended.STATE;
        case REJECT -> fail(Failure.REJECTED);
        case RELEASE -> release(delay);
        case RETURN -> one.delayMs() == 0 ? undoAttempt() : snooze(one.delayMs(), delay);
        case RENEW -> new Running(attempts, lock.renewedAs(renewed), isPurged);
      };
    }

    /** The lock has timed out, or its connection has closed. */
    JobState loseLock(RetryDelay delay) {
      return lock.send().isSent() ? release(delay) : undoAttempt();
    }

    JobState undoAttempt() {
      return isPurged ? Ended.STATE : new Waiting(attempts - 1);
    }

    private JobState snooze(long delayMs, RetryDelay delay) {
      return isPurged ? Ended.STATE : new Retrying(attempts - 1, delay.snoozeTime(delayMs));
    }

    private JobState release(RetryDelay delay) {
      return isPurged ? Ended.STATE : queued(attempts, delay.releaseTime(attempts), delay);
    }
  }

  /** The job's retry delay or snooze has not ended. {@link RetryDelay} interprets the time. */
  record Retrying(int attempts, long releasedAtMs) implements Queued {}

  /** The job waits for its dead letter. */
  record AwaitingLetter(int attempts, Failure reason) implements JobState {}

  /** The job is not delivered again: accepted, purged, dropped, a dead letter, or absent. */
  record Ended() implements JobState {
    static final Ended STATE = new Ended();

    @Override
    public int attempts() {
      return DeliveredRange.FINISHED;
    }
  }

  default AwaitingLetter fail(Failure reason) {
    return new AwaitingLetter(attempts(), reason);
  }

  default JobState purge() {
    return switch (this) {
      case Queued _ -> Ended.STATE;
      case Running(int attempts, Lock lock, var _) -> new Running(attempts, lock, true);
      case AwaitingLetter _, Ended _ -> this;
    };
  }

  default boolean isLockedBy(Worker worker) {
    return this instanceof Running running && running.lock.worker().equals(worker);
  }

  /** The state of a stored range that has no lock. */
  static JobState of(DeliveredRange range, RetryDelay delay) {
    if (range.count() == DeliveredRange.FINISHED || range.isPurged()) {
      return Ended.STATE;
    }
    return range.awaitsDeadLetter()
        ? new AwaitingLetter(range.count(), range.failure())
        : queued(range.attempts(), range.releasedAtMs(), delay);
  }

  private static Queued queued(int attempts, long releasedAtMs, RetryDelay delay) {
    return delay.leftMs(attempts, releasedAtMs) > 0
        ? new Retrying(attempts, releasedAtMs)
        : new Waiting(attempts, DeliveredRange.isSnooze(releasedAtMs) ? releasedAtMs : 0);
  }

  /** The stored form. A lock without a claim is not part of it. */
  default DeliveredRange toRange(long first, long end) {
    return switch (this) {
      case Waiting(int attempts, long snoozeTime) -> queuedRange(first, end, attempts, snoozeTime);
      case Ended _ -> new DeliveredRange(first, end, attempts());
      case Running(int attempts, Lock lock, boolean isPurged) ->
          new DeliveredRange(
              first,
              end,
              attempts,
              Failure.NONE,
              isPurged ? DeliveredRange.PURGED : 0,
              lock.claim());
      case Retrying(int attempts, long releasedAtMs) ->
          queuedRange(first, end, attempts, releasedAtMs);
      case AwaitingLetter(int attempts, Failure reason) ->
          new DeliveredRange(first, end, attempts, reason, 0);
    };
  }

  private static DeliveredRange queuedRange(long first, long end, int attempts, long releasedAtMs) {
    int count = DeliveredRange.isSnooze(releasedAtMs) ? attempts + 1 : attempts;
    return new DeliveredRange(first, end, count, Failure.NONE, releasedAtMs);
  }
}
