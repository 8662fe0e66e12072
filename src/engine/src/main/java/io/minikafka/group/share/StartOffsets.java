package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.TopicsView.TopicView;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.share.ShareRequest.Demand;
import io.minikafka.group.share.ShareResponse.Acquired;
import io.minikafka.group.share.ShareResponse.LimitReached;
import io.minikafka.group.share.ShareResponse.Outcome;
import io.minikafka.group.share.ShareResponse.TimeLookup;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides where a group starts in the partitions for which it has no offset.
 *
 * <p>{@code share.auto.offset.reset} applies only to a topic in which the group has no offset at
 * all, and then to all its partitions at once. Any other partition without an offset was therefore
 * added later or left out of a reset. It starts at 0, as in Kafka, so that no record is skipped.
 */
final class StartOffsets {
  private final EventContext context;
  private final ShareGroup group;

  StartOffsets(EventContext context, ShareGroup group) {
    this.context = context;
    this.group = group;
  }

  /**
   * Stores the start offsets of added partitions without waiting for a fetch, so that the group's
   * lag and offset resets include them. Partitions that do not fit in memory are left to {@link
   * #startFor}.
   */
  void startAddedPartitions() {
    for (TopicView topic : topics(group.offsets.topicIds().stream())) {
      commit(withoutOffset(topic), _ -> 0);
    }
  }

  /**
   * Stores the missing start offsets in the topics of a fetch.
   *
   * @return {@link TimeLookup} or {@link LimitReached} if some could not be stored, and otherwise
   *     {@link Acquired#NOTHING}
   */
  Outcome startFor(Worker worker, Demand demand) {
    Outcome outcome = Acquired.NOTHING;
    Stream<PartitionId> unstarted =
        demand.partitions().stream().filter(id -> group.offsets.get(id).isEmpty());
    for (TopicView topic : topics(unstarted.map(PartitionId::topicId).distinct())) {
      List<PartitionId> partitions = withoutOffset(topic);
      Outcome started =
          partitions.size() < topic.partitions()
              ? commit(partitions, _ -> 0)
              : startNewTopic(partitions, offsetReset(worker), demand);
      if (started instanceof TimeLookup) {
        return started;
      }
      outcome = started instanceof LimitReached ? started : outcome;
    }
    return outcome;
  }

  /**
   * An HTTP worker is not a Kafka client, so it has no reason to expect Kafka's default, which
   * skips the jobs that were sent before the first worker.
   */
  private OffsetReset offsetReset(Worker worker) {
    GroupConfig config = context.table.config(group.name);
    return (worker.hasToken() ? config.withKafkaDefaults(false) : config).shareOffsetReset();
  }

  private Outcome startNewTopic(List<PartitionId> partitions, OffsetReset reset, Demand demand) {
    return switch (reset) {
      case OffsetReset.Earliest _ ->
          commit(partitions, id -> demand.logs().apply(id).map(LogBounds::start).orElse(0L));
      case OffsetReset.Latest _ ->
          commit(partitions, id -> demand.logs().apply(id).map(LogBounds::end).orElse(0L));
      case OffsetReset.ByDuration _ when demand.startOffsets().keySet().containsAll(partitions) ->
          commit(partitions, id -> demand.startOffsets().getOrDefault(id, 0L));
      case OffsetReset.ByDuration(Duration age) -> {
        boolean beforeEpoch = age.compareTo(Duration.ofMillis(context.wallMs)) > 0;
        yield new TimeLookup(partitions, beforeEpoch ? 0 : context.wallMs - age.toMillis());
      }
    };
  }

  /** Stores the start offsets of all these partitions, or of none if they do not fit in memory. */
  private Outcome commit(List<PartitionId> partitions, ToLongFunction<PartitionId> start) {
    long growth = partitions.stream().mapToLong(id -> group.offsets.growth(id, "")).sum();
    var full = context.capacity.checkMemory(group.name, growth);
    if (full.isPresent()) {
      return new LimitReached(full.get().message());
    }
    partitions.forEach(id -> group.offsets.commit(context, id, start.applyAsLong(id), 0, ""));
    return Acquired.NOTHING;
  }

  private List<TopicView> topics(Stream<UUID> ids) {
    return ids.flatMap(id -> context.table.topics.withId(id).stream())
        .filter(TopicView::isOrdinary)
        .toList();
  }

  private List<PartitionId> withoutOffset(TopicView topic) {
    return IntStream.range(0, topic.partitions())
        .mapToObj(number -> new PartitionId(topic.id(), number))
        .filter(id -> group.offsets.get(id).isEmpty())
        .toList();
  }
}
