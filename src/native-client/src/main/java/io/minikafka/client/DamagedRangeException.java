package io.minikafka.client;

import io.minikafka.TopicPartition;

/**
 * The broker has found the records from {@link #from} (inclusive) to {@link #to} (exclusive) to be
 * corrupt. To skip them, seek to {@link #to}.
 */
public final class DamagedRangeException extends FetchException {
  private static final long serialVersionUID = 1;
  private final long from;
  private final long to;

  DamagedRangeException(TopicPartition partition, long from, long to) {
    super(
        partition,
        "offsets %d to %d are corrupt; seek to %d to skip them".formatted(from, to - 1, to),
        null);
    this.from = from;
    this.to = to;
  }

  /** Returns the first corrupt offset. */
  public long from() {
    return from;
  }

  /** Returns the first offset after the corrupt range. */
  public long to() {
    return to;
  }
}
