package io.minikafka.broker.append;

import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.partition.Wakeups;
import io.minikafka.record.CheckedBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the batches from one read of a connection and writes them together, so that many small
 * produce requests to a partition become one write. Not thread-safe.
 */
final class Burst {
  /**
   * At this size the burst is written before the read ends, because a larger write would be no
   * cheaper.
   */
  static final int FULL_BYTES = 256 << 10;

  private final List<Partition> undrained = new ArrayList<>();
  private int bytes;

  /** Queues a batch. If the burst is then full, starts writing its batches and returns true. */
  boolean offer(
      Partition partition, CheckedBatch batch, Durability wanted, Consumer<AppendResult> done) {
    if (partition.offer(batch, wanted, done)) {
      undrained.add(partition);
    }
    bytes += batch.bytes();
    boolean full = bytes >= FULL_BYTES;
    if (full) {
      drain();
    }
    return full;
  }

  void drain() {
    if (undrained.size() > 1) {
      Wakeups.batch(this::drainAll);
    } else {
      drainAll();
    }
  }

  private void drainAll() {
    bytes = 0;
    // An acknowledgement can start the next request, which may offer a batch during this loop.
    while (!undrained.isEmpty()) {
      Partition next = undrained.removeLast();
      try {
        next.drain();
      } catch (RuntimeException | Error e) {
        // No other thread will write the remaining partitions' batches, so drain them despite the
        // failure.
        drain();
        throw e;
      }
    }
  }
}
