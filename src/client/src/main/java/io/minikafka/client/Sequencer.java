package io.minikafka.client;

import java.util.concurrent.atomic.AtomicLong;

/** Numbers the batches of one partition for an idempotent producer. Guarded by its queue's lock. */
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

  /** The id is shared by all partitions; the producer requests one while it is {@link #NO_ID}. */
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

  /** Starts a new epoch, because a failed batch has left a gap in this one. */
  void restart() {
    if (next.epoch() < Short.MAX_VALUE) {
      next = new Sequence(next.producerId(), (short) (next.epoch() + 1), 0);
    } else {
      latestId.compareAndSet(next.producerId(), NO_ID);
      next = new Sequence(NO_ID, (short) 0, 0);
    }
  }
}
