package io.minikafka.group.share;

/**
 * The number of jobs in each state.
 *
 * @param isWaitingAtMost whether {@code waiting} may include offsets that have no job
 */
public record JobCounts(
    long waiting, long running, long retrying, long failed, boolean isWaitingAtMost) {
  public static final JobCounts NONE = new JobCounts(0, 0, 0, 0, false);

  public JobCounts plus(JobCounts other) {
    return new JobCounts(
        waiting + other.waiting,
        running + other.running,
        retrying + other.retrying,
        failed + other.failed,
        isWaitingAtMost || other.isWaitingAtMost);
  }
}
