package io.minikafka.bench.load;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Tracks how many partitions each consumer of a point has, so that none starts before each has
 * exactly one. Thread-safe.
 */
public final class AssignmentBarrier {
  private final AtomicIntegerArray partitions;

  public AssignmentBarrier(int consumers) {
    partitions = new AtomicIntegerArray(consumers);
  }

  /** Records this consumer's number of partitions, and returns whether all now have exactly one. */
  boolean allAssigned(int consumer, int count) {
    partitions.set(consumer, count);
    for (int i = 0; i < partitions.length(); i++) {
      if (partitions.get(i) != 1) {
        return false;
      }
    }
    return true;
  }
}
