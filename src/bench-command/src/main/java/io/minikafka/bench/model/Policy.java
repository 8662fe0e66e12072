package io.minikafka.bench.model;

import java.util.Locale;

/** A topic's flush policy. */
public enum Policy {
  NONE,
  INTERVAL,
  COMMIT;

  /** The value of the topic config {@code flush.policy}. */
  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The baseline for the least work that a produce request waits for under this policy. */
  FloorKey produceFloor(int frameBytes, int inFlight) {
    return this == COMMIT ? FloorKey.fsync(frameBytes) : FloorKey.sink(frameBytes, inFlight);
  }

  FloorKey latencyFloor(int frameBytes) {
    return this == COMMIT ? FloorKey.fsync(frameBytes) : FloorKey.ping(frameBytes);
  }

  /** Returns the spelling that the command line accepts. */
  @Override
  public String toString() {
    return title();
  }
}
