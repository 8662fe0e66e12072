package io.minikafka.coordinator;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.group.TestLimits;
import java.time.InstantSource;
import java.util.concurrent.Executor;

/** Builds coordinators with default limits. */
public final class TestCoordinators {
  private TestCoordinators() {}

  public static CoordinatorSettings settings(long sweepIntervalMs) {
    return new CoordinatorSettings(
        TestLimits.GROUPS, sweepIntervalMs, Long.MAX_VALUE, TestLimits.TRANSACTIONS);
  }

  public static Coordinator create(
      InstantSource clock,
      Timers timers,
      Executor worker,
      Dependencies.Topics topics,
      EngineObserver observer) {
    return new Coordinator(
        settings(600_000), new Dependencies(clock, clock, timers, worker, topics, observer));
  }
}
