package io.minikafka.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Numbers the batches of one partition for an idempotent producer. Guarded by the lock of that
 * partition's queue.
 */
final class Sequencer {
  static final long NO_ID = -1;

  /** What identifies a batch to the broker. It stays the same when the batch is retried. */
  record Sequence(long producerId, short epoch, int first) {
    Sequence plus(int records) {
      return new Sequence(producerId, epoch, (first + records) & Integer.MAX_VALUE);
    }
  }

  private final AtomicLong latestId;
  private Sequence next = new Sequence(NO_ID, (short) 0, 0);

  /**
   * All partitions share {@code latestId}, the producer id. Whenever its value is {@link #NO_ID},
   * the producer requests a new id from the broker.
   */
  Sequencer(AtomicLong latestId) {
    this.latestId = latestId;
  }

  /** Returns false if the producer must first request an id. */
  boolean acquireId() {
    if (next.producerId() == NO_ID) {
      next = new Sequence(latestId.get(), (short) 0, 0);
    }
    return next.producerId() != NO_ID;
  }

  Sequence take(int records) {
    Sequence taken = next;
    next = next.plus(records);
    return taken;
  }

  /** Starts a new producer epoch, because a failed batch has left a gap in the sequence numbers. */
  void restart() {
    if (next.epoch() < Short.MAX_VALUE) {
      next = new Sequence(next.producerId(), (short) (next.epoch() + 1), 0);
    } else {
      latestId.compareAndSet(next.producerId(), NO_ID);
      next = new Sequence(NO_ID, (short) 0, 0);
    }
  }
}
