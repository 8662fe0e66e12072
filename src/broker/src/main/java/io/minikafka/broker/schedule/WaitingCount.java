package io.minikafka.broker.schedule;

/**
 * How many jobs of a schedule wait. A recurring job counts once.
 *
 * @param isExact false if the schedule has more jobs than its memory holds, or has not been read
 *     yet; {@code jobs} is then a lower bound
 */
public record WaitingCount(int jobs, boolean isExact) {
  static final WaitingCount UNKNOWN = new WaitingCount(0, false);
}
