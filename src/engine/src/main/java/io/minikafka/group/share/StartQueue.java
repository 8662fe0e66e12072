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
 * Gives a share group its first offsets in a topic, and creates the group if necessary. A file that
 * declares the queue is applied again and again, so this never moves a group that has offsets in
 * the topic, and never restarts one that was deleted after it had run jobs there.
 *
 * @param start if it is empty, the group starts as its first HTTP worker would
 * @param logs as in {@link ShareRequest.Demand}
 */
public record StartQueue(
    String topic,
    Optional<OffsetReset> start,
    Function<PartitionId, Optional<LogBounds>> logs,
    boolean validateOnly)
    implements GroupRequest {
  /**
   * @param start the one that was used; empty if the group was left as it is
   * @param warning why a group without offsets was left so; otherwise empty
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
      // A group that was deleted before it finished a job keeps its backlog.
      long latest = at.use().deletedAt(id).orElse(at.log(id).stable());
      offsets.put(id, Math.max(at.log(id).start(), isLatest ? latest : 0));
    }
    return store(context, group, offsets)
        .orElseGet(() ->
            new Started(chosen.or(() -> Optional.of(new OffsetReset.Earliest())), offsets, ""));
  }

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
