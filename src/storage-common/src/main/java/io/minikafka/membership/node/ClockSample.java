package io.minikafka.membership.node;

/**
 * Three clocks at the moment of one request.
 *
 * @param serverMs the wall clock of ZooKeeper's leader or of the bucket's server, which may be
 *     wrong too
 * @param wallMs the writer's wall clock
 * @param monotonicMs the writer's monotonic clock
 */
public record ClockSample(long serverMs, long wallMs, long monotonicMs) {
  /** Several times the interval between two reports. */
  private static final long MAX_DISTANCE_MS = 10_000;

  /** False if one sample is old, or if ZooKeeper's clock has jumped between the two. */
  public boolean isComparableTo(ClockSample other) {
    return Math.abs(serverMs - other.serverMs) <= MAX_DISTANCE_MS;
  }

  /** What this writer's wall clock showed when the other sample was taken. */
  public long wallMsAt(ClockSample other) {
    return wallMs + other.serverMs - serverMs;
  }
}
