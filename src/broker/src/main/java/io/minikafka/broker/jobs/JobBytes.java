package io.minikafka.broker.jobs;

import io.minikafka.codec.Blob;

/**
 * Some bytes of a job's record, which can be larger than the free heap.
 *
 * @param entries the log entries that contain the bytes, in pooled memory or a temporary file
 * @param at the index of the bytes in {@code entries}
 */
public record JobBytes(Blob entries, int at, int length) {
  /** Returns other bytes of the same entries; {@code from} is relative to these. */
  public JobBytes relative(int from, int length) {
    return new JobBytes(entries, at + from, length);
  }
}
