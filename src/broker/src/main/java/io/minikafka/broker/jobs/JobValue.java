package io.minikafka.broker.jobs;

import io.minikafka.codec.Blob;

/**
 * A job's value, which can be larger than the free heap. A null value is empty here.
 *
 * @param entries the log entries that contain the value, in pooled memory or a temporary file
 * @param at the index of the value in {@code entries}
 */
public record JobValue(Blob entries, int at, int length) {
  /** Call it once. */
  public void release() {
    entries.release();
  }
}
