package io.minikafka.broker.offsets;

import java.util.List;

/** The position to which a request resets a group's offsets. Its values are not yet validated. */
public sealed interface ResetTarget {
  /** The request named no target, which is an error. */
  record None() implements ResetTarget {}

  /** The log start. */
  record Earliest() implements ResetTarget {}

  /** The last stable offset, which is the high watermark unless a transaction is incomplete. */
  record Latest() implements ResetTarget {}

  /** The same offset in every partition. */
  record Offset(long offset) implements ResetTarget {}

  /**
   * The first record with a timestamp at or after this time.
   *
   * @param seconds the seconds since the epoch
   * @param nanos the nanoseconds within that second
   */
  record Time(long seconds, int nanos) implements ResetTarget {}

  /**
   * Like {@link Time}, for the current time minus this duration. Both fields have the same sign.
   */
  record Ago(long seconds, int nanos) implements ResetTarget {}

  /** The committed offset plus {@code by}, which is negative to move back. */
  record Shift(long by) implements ResetTarget {}

  /** The offsets that another group has committed. */
  record FromGroup(String group) implements ResetTarget {}

  /** The new offsets of an earlier plan, which the group's commits may have outdated. */
  record FromPlan(String token) implements ResetTarget {}

  /** An explicit offset for each listed partition. */
  record Offsets(List<PartitionOffset> offsets) implements ResetTarget {
    public Offsets {
      offsets = List.copyOf(offsets);
    }
  }
}
