package io.minikafka.log.state;

import io.minikafka.log.file.Hold;
import java.util.List;

/**
 * The current time for retention. A forward jump of the wall clock could expire data early, so
 * retention subtracts the jump for a while. That period is called a hold.
 *
 * @param jumps the holds caused by clock jumps
 */
public record RetentionTime(long wallMs, List<Hold> jumps) {
  /** A smaller step of the wall clock is not a jump. */
  public static final long MAX_CLOCK_STEP_MS = 300_000;

  /**
   * Returns the current time for computing the age of data written at {@code writtenMs}. Only later
   * jumps are subtracted, so data written after a jump ages as usual.
   */
  public long nowFor(long writtenMs) {
    long nowMs = wallMs;
    for (Hold jump : jumps) {
      nowMs -= writtenMs < jump.sinceMs() ? jump.value() : 0;
    }
    return nowMs;
  }

  /** The time without any of the jumps. */
  public long heldMs() {
    return nowFor(Long.MIN_VALUE);
  }

  /** Nothing expires under a negative limit. */
  public boolean hasExpired(long writtenMs, long limitMs) {
    return limitMs >= 0 && writtenMs < nowFor(writtenMs) - limitMs;
  }

  public RetentionTime plus(long ms) {
    return new RetentionTime(wallMs + ms, jumps);
  }

  /** Returns this time as if all holds had ended. */
  public RetentionTime released() {
    return new RetentionTime(wallMs, List.of());
  }

  /**
   * Whether {@code writtenMs} is over five minutes in the future, which suggests that the clock was
   * ahead then.
   */
  public boolean isFuture(long writtenMs) {
    return writtenMs > wallMs + MAX_CLOCK_STEP_MS;
  }
}
