package io.minikafka.broker.schedule;

/**
 * The jobs of a schedule that will not be delivered, or not again, as of one moment. It has every
 * delivered job, but only some of those that were replaced or cancelled. Immutable.
 */
public interface FinishedJobs {
  boolean contains(long offset, long dueMs);
}
