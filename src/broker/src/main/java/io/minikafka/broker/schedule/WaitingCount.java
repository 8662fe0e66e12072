package io.minikafka.broker.schedule;

import java.util.Collection;
import java.util.Optional;

/**
 * How many jobs of a schedule wait. A recurring job counts once.
 *
 * @param isExact false if the schedule has more jobs than its memory holds, or has not been read
 *     yet; {@code jobs} is then a lower bound
 */
public record WaitingCount(int jobs, boolean isExact) {
  static final WaitingCount UNKNOWN = new WaitingCount(0, false);

  /** Empty if there are no counts. */
  public static Optional<WaitingCount> sum(Collection<WaitingCount> counts) {
    return counts.stream()
        .reduce((a, b) -> new WaitingCount(a.jobs + b.jobs, a.isExact && b.isExact));
  }
}
