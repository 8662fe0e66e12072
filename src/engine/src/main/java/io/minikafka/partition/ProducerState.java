package io.minikafka.partition;

import io.minikafka.record.BatchMarker;
import java.util.ArrayList;
import java.util.List;

/**
 * What a partition remembers of one idempotent producer.
 *
 * @param allowsGap acknowledged batches may be missing, so the next one may skip sequence numbers
 * @param lastActiveMs by the broker's clock
 * @param lastTimestamp the largest record timestamp of the last batch
 * @param batches the latest ones of this epoch, oldest first
 */
public record ProducerState(
    long id,
    short epoch,
    int nextSequence,
    boolean allowsGap,
    long lastActiveMs,
    long lastTimestamp,
    List<Batch> batches) {
  /** Producers keep at most this many batches in flight, so only these can be retried. */
  private static final int RETAINED_BATCHES = 5;

  /** A batch that was appended. */
  public record Batch(int firstSequence, int count, long baseOffset, long appendTime) {
    long nextOffset() {
      return baseOffset + count;
    }

    int nextSequence() {
      return (firstSequence + count) & Integer.MAX_VALUE;
    }
  }

  public ProducerState {
    batches = List.copyOf(batches);
  }

  /**
   * False if its only batch has failed. A transaction marker that raised the epoch leaves no
   * batches, but it leaves its timestamp.
   */
  public boolean hasWritten() {
    return !batches.isEmpty() || lastTimestamp >= 0;
  }

  static ProducerState after(List<Batch> earlier, BatchMarker header) {
    List<Batch> batches = new ArrayList<>(RETAINED_BATCHES);
    batches.addAll(earlier.subList(earlier.size() < RETAINED_BATCHES ? 0 : 1, earlier.size()));
    batches.add(
        new Batch(header.baseSequence(), header.span(), header.baseOffset(), header.appendTime()));
    return new ProducerState(
        header.producerId(),
        header.producerEpoch(),
        batches.getLast().nextSequence(),
        false,
        header.appendTime(),
        header.maxTimestamp(),
        batches);
  }

  /** The state when nothing is known about the log from this offset on. */
  ProducerState knownUpTo(long offset) {
    List<Batch> kept = batches.stream().filter(batch -> batch.nextOffset() <= offset).toList();
    int next = kept.isEmpty() ? nextSequence : kept.getLast().nextSequence();
    return new ProducerState(id, epoch, next, true, lastActiveMs, lastTimestamp, kept);
  }
}
