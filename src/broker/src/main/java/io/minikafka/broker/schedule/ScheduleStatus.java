package io.minikafka.broker.schedule;

import java.util.OptionalLong;

/**
 * What an operator sees of a schedule.
 *
 * @param target empty if the topic's config is
 * @param paused whether only a resume lets it deliver again
 * @param nextDueMs the due time of the first waiting job; empty if none waits, or it is unknown
 * @param waiting how many jobs waited at the last round
 * @param lateSeconds how far delivery is behind the clock, rounded down
 * @param problem the cause as a sentence, with its remedy; empty for {@link Cause#NONE}
 */
public record ScheduleStatus(
    String name,
    String target,
    boolean paused,
    OptionalLong nextDueMs,
    WaitingCount waiting,
    long lateSeconds,
    Cause cause,
    String problem) {

  /** Why jobs cannot be delivered at present. */
  public enum Cause {
    NONE,
    /** By an operator, a restore or an empty target. It is harmless until the schedule is late. */
    PAUSED,
    TARGET_MISSING,
    /** The target is a schedule, or validates schemas. */
    TARGET_UNUSABLE,
    /** A log cannot be read or written. */
    STORAGE,
    /** The broker distrusts a forward jump of the clock. */
    CLOCK_HELD,
    OPEN_TRANSACTION
  }
}
