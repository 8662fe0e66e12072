package io.minikafka.broker.schedule;

import java.util.function.LongSupplier;

/**
 * Divides a schedule's time between its rounds and the refills of its {@link Window}. One thread.
 *
 * <p>After each round, a refill has a turn as long as the pause that it replaces, so jobs are no
 * later than without it. A round after each read would spend most of the time on fsyncs.
 */
final class RefillPace {
  private static final long TURN_MS = 250;

  /** Limits refills without a target to a tenth of the time. */
  private static final int REST_FACTOR = 9;

  private final LongSupplier clock;
  private boolean hasTurn;
  private long turnFromMs;
  private long refillFromMs;
  private long restUntilMs;

  RefillPace(LongSupplier clock) {
    this.clock = clock;
  }

  void beginTurn() {
    hasTurn = true;
    turnFromMs = clock.getAsLong();
  }

  void endTurn() {
    hasTurn = false;
  }

  boolean hasTurn() {
    // The clock may have been set back.
    return hasTurn && Math.abs(clock.getAsLong() - turnFromMs) < TURN_MS;
  }

  /**
   * Without a target, a refill serves only the status. The window may then be so small that
   * cancellations empty it at once, and one refill would follow another.
   */
  boolean allowsRefill(boolean hasTarget) {
    return hasTarget || clock.getAsLong() >= restUntilMs;
  }

  void onRefillBegan() {
    refillFromMs = clock.getAsLong();
  }

  void onRefillEnded() {
    long nowMs = clock.getAsLong();
    restUntilMs = nowMs + REST_FACTOR * (nowMs - refillFromMs);
  }
}
