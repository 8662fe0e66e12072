package io.minikafka.broker.offsets;

import java.time.Instant;
import java.util.List;

/**
 * The result of undoing a reset.
 *
 * @param generation the group's generation after the undo
 * @param resetAt the time of the original reset
 * @param partitions the restored partitions, each with the reset's offset as its old offset
 * @param groupGone whether the undo deleted the group, because nothing of it was left
 */
public record UndoneReset(
    long generation, Instant resetAt, List<PartitionReset> partitions, boolean groupGone) {
  public UndoneReset {
    partitions = List.copyOf(partitions);
  }
}
