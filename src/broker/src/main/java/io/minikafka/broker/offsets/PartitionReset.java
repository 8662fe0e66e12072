package io.minikafka.broker.offsets;

import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * The effect of a reset, or of undoing one, on one partition.
 *
 * @param partition the 0-based partition number
 * @param oldOffset the committed offset before the change; empty if there is none
 * @param newOffset the committed offset after the change; empty if there is none
 * @param replayed the number of offsets that the group will read again
 * @param skipped the number of offsets that the group will never read
 * @param warnings what the operator should know before making the change
 */
public record PartitionReset(
    String topic,
    int partition,
    OptionalLong oldOffset,
    OptionalLong newOffset,
    long replayed,
    long skipped,
    Clamp clamp,
    List<String> warnings) {
  static final Comparator<PartitionReset> ORDER =
      Comparator.comparing(PartitionReset::topic).thenComparing(PartitionReset::partition);

  /** How a target outside the log was moved into it. */
  public enum Clamp {
    NONE,
    TO_LOG_START,
    TO_END
  }

  public PartitionReset {
    warnings = List.copyOf(warnings);
  }

  /**
   * Whether the commit changes. Even at the same offset, it changes if a share group will read
   * finished records again.
   */
  public boolean isChange() {
    return !newOffset.equals(oldOffset) || replayed > 0;
  }

  PartitionReset raisedTo(long logStart) {
    long expired = logStart - newOffset.orElse(logStart);
    return expired <= 0
        ? this
        : new PartitionReset(
            topic,
            partition,
            oldOffset,
            OptionalLong.of(logStart),
            Math.max(0, replayed - expired),
            skipped,
            Clamp.TO_LOG_START,
            warnings);
  }
}
