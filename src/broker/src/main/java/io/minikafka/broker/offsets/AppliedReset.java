package io.minikafka.broker.offsets;

import java.util.List;

/**
 * The result of applying an {@link OffsetPlan}.
 *
 * @param generation the group's generation after the reset
 */
public record AppliedReset(String group, long generation, List<PartitionReset> partitions) {
  public AppliedReset {
    partitions = List.copyOf(partitions);
  }

  /** The number of partitions that the reset changed. */
  public int changed() {
    return (int) partitions.stream().filter(PartitionReset::isChange).count();
  }
}
