package io.minikafka.membership;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * What a broker or a storage node writes about itself every two seconds. A storage node of release
 * 0.4.0 writes no report, and a broker of that release has no clock or certificates in it.
 *
 * @param writtenMs by ZooKeeper's clock
 * @param reason why the node is not ready; empty if it is
 */
public record NodeReport(
    long writtenMs,
    String reason,
    Optional<ClockSample> clock,
    Map<Certificates.Use, Instant> certificates) {
  private static final long MAX_AGE_MS = 30_000;

  /**
   * Whether the node has stopped reporting, although its session lasts.
   *
   * @param nowMs by ZooKeeper's clock, which can go back when its leader changes
   */
  public boolean isStale(long nowMs) {
    return Math.abs(nowMs - writtenMs) > MAX_AGE_MS;
  }

  /** Why a storage node does not count, as a phrase that follows its address. */
  public Optional<String> problem(long nowMs) {
    return isStale(nowMs)
        ? Optional.of("has stopped reporting its health")
        : Optional.of(reason).filter(text -> !text.isEmpty());
  }
}
