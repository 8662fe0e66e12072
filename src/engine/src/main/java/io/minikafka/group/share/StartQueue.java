package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.Checks;
import io.minikafka.group.EventContext;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.TopicsView.TopicView;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Starts a queue that a file declares: it gives a share group its first offsets in a topic, and
 * creates the group if necessary.
 *
 * <p>The same file is applied again and again, so a repetition must neither run a job twice nor
 * skip one. The first of these cases that applies decides:
 *
 * <ol>
 *   <li>The group has offsets in the topic. They stay as they are.
 *   <li>The group was deleted after it had run jobs in the topic. It is not started, and a warning
 *       tells the operator how to continue it.
 *   <li>No start is given or configured, and another group has used the topic. The request is
 *       refused, because only the operator knows whether the old jobs should run.
 *   <li>The group is configured to start at an age. Its first worker starts it, because finding
 *       that offset reads the log.
 *   <li>Otherwise the group starts at the earliest or the latest offsets.
 * </ol>
 *
 * @param start the declared start. If it is empty, {@code share.auto.offset.reset} applies, and
 *     without that config the group starts at the earliest offsets.
 * @param logs returns the offsets of a partition's log, or empty if the partition is offline
 */
public record StartQueue(
    String topic,
    Optional<OffsetReset> start,
    Function<PartitionId, Optional<LogBounds>> logs,
    boolean validateOnly)
    implements GroupRequest {
  /**
   * The response to a request that was not refused.
   *
   * @param start the start that the group was given; empty if the request changed nothing
   * @param offsets the first offsets that the group was given
   * @param warning why a deleted group was not started again; otherwise empty
   */
  public record Started(Optional<OffsetReset> start, Map<PartitionId, Long> offsets, String warning)
      implements GroupResult.ProtocolResult {
    static Started nothing(String warning) {
      return new Started(Optional.empty(), Map.of(), warning);
    }
  }

  @Override
  public void handle(EventContext context, long ticket, String group) {
    Optional<TopicView> found = context.table.topics.named(topic).filter(TopicView::isOrdinary);
    if (!Checks.refused(context, ticket, new HeartbeatRules(context, group).checkCreate())) {
      context.answer(
          ticket,
          found
              .map(view -> decide(context, group, new TopicStart(context, group, view, logs)))
              .orElseGet(() -> new GroupResult.Refused(Refusal.unknownTopic(topic))));
    }
  }

  private GroupResult decide(EventContext context, String group, TopicStart at) {
    if (at.isStarted()) {
      return Started.nothing("");
    }
    Optional<OffsetReset> chosen =
        start.or(() -> StartOffsets.offsetReset(context.table.config(group), true));
    boolean isLatest = chosen.orElse(null) instanceof OffsetReset.Latest;
    // The broker forgets the names of long-deleted groups, and this group may be one of them. That
    // doubt stops only a start that could repeat their jobs, which the latest offsets cannot.
    if (isLatest ? at.use().hasRun() : at.use().mayHaveRun()) {
      return Started.nothing("not starting a queue that may have run before. " + at.choice());
    }
    if (chosen.isEmpty() && at.isUsed()) {
      return new GroupResult.Refused(
          BrokerError.NOT_POSSIBLE,
          "the jobs of topic '%s' may have run in another group; give the start of group '%s': earliest runs them all, and latest only new ones"
              .formatted(topic, group));
    }
    if (chosen.orElse(null) instanceof OffsetReset.ByDuration) {
      return Started.nothing("");
    }
    Map<PartitionId, Long> offsets = new LinkedHashMap<>();
    for (PartitionId id : at.topic.partitionIds()) {
      if (logs.apply(id).isEmpty()) {
        return new GroupResult.Refused(
            BrokerError.PARTITION_OFFLINE, context.table.topics.title(id) + " is offline");
      }
      // A group that was deleted before it finished a job returns to its old offsets, because the
      // end of the log would skip the jobs that were waiting for it.
      long latest = at.use().deletedAt(id).orElse(at.log(id).stable());
      offsets.put(id, Math.max(at.log(id).start(), isLatest ? latest : 0));
    }
    return store(context, group, offsets)
        .orElseGet(() ->
            new Started(chosen.or(() -> Optional.of(new OffsetReset.Earliest())), offsets, ""));
  }

  /** Creates the group with these offsets. Returns the refusal if they do not fit in memory. */
  private Optional<GroupResult> store(
      EventContext context, String group, Map<PartitionId, Long> offsets) {
    List<PartitionId> partitions = List.copyOf(offsets.keySet());
    var full = StartOffsets.checkMemory(context, group, partitions);
    if (full.isEmpty() && !validateOnly) {
      ShareGroup created = new HeartbeatRules(context, group).obtain();
      offsets.forEach((id, offset) -> created.offsets.commit(context, id, offset, 0, ""));
    }
    return full.map(GroupResult.class::cast);
  }

  @Override
  public GroupEvent.Effect effect() {
    return validateOnly ? GroupEvent.Effect.MAY_WRITE : GroupEvent.Effect.ATOMIC_WRITE;
  }
}
