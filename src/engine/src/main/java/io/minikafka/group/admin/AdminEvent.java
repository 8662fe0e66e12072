package io.minikafka.group.admin;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.CommittedOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** An operator's change to a group. With {@code validateOnly}, only the response is computed. */
public sealed interface AdminEvent extends GroupEvent.ProtocolEvent {
  /**
   * Sets committed offsets atomically, and keeps the previous ones for {@link UndoReset}. Creates
   * the group if necessary.
   *
   * @param changes at most {@link #MAX_CHANGES}
   * @param force also while the group has members; the partitions get new assignment epochs
   * @param generation the group's generation when the plan was made, 0 if there was none; empty
   *     accepts any
   */
  public record SetOffsets(
      long ticket,
      String group,
      List<OffsetChange> changes,
      boolean force,
      boolean validateOnly,
      OptionalLong generation,
      LogStarts starts,
      LogEnds ends)
      implements AdminEvent {
    /** So that the records of a reset, in the worst case some 60 MB, fit in one batch. */
    public static final int MAX_CHANGES = 10_000;

    public SetOffsets {
      changes = List.copyOf(changes);
    }
  }

  /**
   * One partition of {@link SetOffsets}.
   *
   * @param expected the commit that the plan was made for; empty if there was none
   */
  public record OffsetChange(
      PartitionId partition,
      Optional<CommittedOffset> expected,
      long offset,
      int epoch,
      String metadata) {
    public OffsetChange {
      if (offset < 0) {
        throw new IllegalArgumentException("offset " + offset);
      }
    }
  }

  /**
   * Atomically restores the offsets that the group's last reset replaced. Works once per reset.
   *
   * @param force also while the group has members, as for {@link SetOffsets}
   * @param resetAtMs the time of the reset that a preview showed; empty accepts any
   */
  public record UndoReset(
      long ticket,
      String group,
      boolean force,
      boolean validateOnly,
      LogEnds ends,
      OptionalLong resetAtMs)
      implements AdminEvent {
    public UndoReset(long ticket, String group, boolean force, boolean validateOnly, LogEnds ends) {
      this(ticket, group, force, validateOnly, ends, OptionalLong.empty());
    }
  }

  /**
   * Changes the configs of a group atomically. The group need not exist.
   *
   * @param set values that {@link GroupConfigKey#valueError} accepts
   * @param reset the configs that return to their defaults
   */
  public record AlterConfig(
      long ticket,
      String group,
      Map<GroupConfigKey, String> set,
      Set<GroupConfigKey> reset,
      boolean validateOnly)
      implements AdminEvent {}

  @Override
  default void handle(EventContext context) {
    switch (this) {
      case SetOffsets set -> new ResetRules(context).on(set);
      case UndoReset undo -> new ResetRules(context).on(undo);
      case AlterConfig alter -> new ConfigRules(context).on(alter);
    }
  }

  @Override
  default Effect effect() {
    return switch (this) {
      case SetOffsets e -> e.validateOnly ? Effect.MAY_WRITE : Effect.ATOMIC_WRITE;
      case UndoReset e -> e.validateOnly ? Effect.MAY_WRITE : Effect.ATOMIC_WRITE;
      case AlterConfig e -> e.validateOnly ? Effect.READ : Effect.WRITE;
    };
  }
}
