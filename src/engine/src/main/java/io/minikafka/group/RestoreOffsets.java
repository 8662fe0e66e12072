package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.Echo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives groups their offsets in topics that are about to be restored, and creates the groups that
 * no longer exist. The offsets come first, so that no consumer finds the topics without them. If
 * the broker stops before the topics exist, the next start deletes the offsets.
 */
public record RestoreOffsets(long ticket, List<Saved> groups, List<GroupRecord.UsedTopic> used)
    implements GroupEvent.ProtocolEvent {
  /**
   * @param kind see {@link GroupProtocol#kind}
   * @param redriven see {@link GroupRecord.Redriven}
   * @param failed see {@link FailedRecords}
   */
  public record Saved(
      String group,
      int kind,
      Map<PartitionId, CommittedOffset> offsets,
      Map<PartitionId, CommittedOffset> redriven,
      List<GroupRecord.FailedPage> failed) {}

  /**
   * @param skipped the groups that got no offsets, each with the reason
   */
  public record Restored(List<String> skipped) implements GroupResult.ProtocolResult {}

  /** Deletes the offsets of a restore that has failed. */
  public record Discard(long ticket) implements GroupEvent.ProtocolEvent {
    @Override
    public void handle(EventContext context) {
      List.copyOf(context.table.groups.values())
          .forEach(group -> group.offsets.deleteIf(context, context.table.topics::isDeleted));
      context.table.usedTopics.dropDeletedTopics(context);
      context.answer(ticket, new GroupResult.Done());
    }

    @Override
    public GroupEvent.Effect effect() {
      return GroupEvent.Effect.WRITE;
    }
  }

  @Override
  public void handle(EventContext context) {
    List<String> skipped = new ArrayList<>();
    for (Saved saved : groups) {
      check(context, saved)
          .ifPresentOrElse(
              why ->
                  skipped.add(
                      "the offsets of group '%s' cannot be stored: %s"
                          .formatted(Echo.of(saved.group), why)),
              () -> store(context, saved));
    }
    if (context.table.hasQueueFormat()) {
      used.forEach(context::write);
    }
    context.answer(ticket, new Restored(skipped));
  }

  private static Optional<String> check(EventContext context, Saved saved) {
    boolean wasShareGroup = saved.kind == GroupRecord.Group.SHARE;
    if (context
        .table
        .group(saved.group)
        .filter(now -> now.isShareGroup() != wasShareGroup)
        .isPresent()) {
      return Optional.of("a group of another type has its name");
    }
    long bytes =
        Stream.concat(saved.offsets.values().stream(), saved.redriven.values().stream())
            .mapToLong(offset -> Footprint.of(offset) + Footprint.ofOffsetKey(saved.group))
            .sum();
    return context
        .capacity
        .checkCount(saved.group)
        .or(() -> context.capacity.checkMemory(saved.group, bytes))
        .map(GroupResult.Refused::message);
  }

  private static void store(EventContext context, Saved saved) {
    if (context.table.group(saved.group).isEmpty()) {
      context.write(
          new GroupRecord.Group(
              new GroupRecord.GroupKey(saved.group),
              saved.kind,
              0,
              "",
              context.wallMs,
              context.table.protocol(saved.kind).emptyState()));
    }
    CommittedOffsets offsets = context.table.offsets(saved.group);
    saved.redriven.forEach((partition, marks) -> offsets.saveRedriven(context, partition, marks));
    saved.failed.forEach(context::write);
    saved.offsets.forEach((partition, offset) ->
        offsets.commit(context, partition, offset.withoutClaims().recommitted(context.wallMs)));
  }

  @Override
  public GroupEvent.Effect effect() {
    return GroupEvent.Effect.WRITE;
  }
}
