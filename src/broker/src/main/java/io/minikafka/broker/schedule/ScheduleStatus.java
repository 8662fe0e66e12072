package io.minikafka.broker.schedule;

import java.util.OptionalLong;

/**
 * What an operator sees of a schedule.
 *
 * @param target empty while the schedule is paused
 * @param nextDueMs the due time of the first waiting job; empty if none waits, or it is unknown
 * @param lateSeconds how far delivery is behind the clock, rounded down
 * @param problem why jobs cannot be delivered at present; otherwise empty
 */
public record ScheduleStatus(
    String target, OptionalLong nextDueMs, long lateSeconds, String problem) {
  static final ScheduleStatus PAUSED = new ScheduleStatus("", OptionalLong.empty(), 0, "");
}
