package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.group.CommittedOffsets;
import io.minikafka.group.EventContext;
import io.minikafka.group.TopicUse;
import io.minikafka.group.TopicsView.TopicView;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.group.share.ShareRequest.Demand;
import io.minikafka.group.share.ShareResponse.Acquired;
import io.minikafka.group.share.ShareResponse.LimitReached;
import io.minikafka.group.share.ShareResponse.Outcome;
import io.minikafka.group.share.ShareResponse.TimeLookup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Decides where a group starts in the partitions for which it has no offset.
 *
 * <p>A group starts in all partitions of a topic at once, as {@code share.auto.offset.reset} says.
 * If that config is not set, the group must not repeat the history of other groups. An HTTP worker
 * is then {@linkplain TopicStart#checkImplicitStart refused} in a used topic. A Kafka client has no
 * such error, so it gets the safe start of {@link TopicUse}.
 *
 * <p>Any other partition without an offset was added later or left out of a reset. It starts at 0,
 * as in Kafka, so that no record is skipped. If its offset was deleted, it continues there.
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
    topics(group.offsets.topicIds().stream()).forEach(this::startRest);
  }

  /**
   * Starts in the new topics for which members have been waiting. The members notice a topic only
   * with their next heartbeat, and would miss what another group finishes until then.
   */
  void startAwaitedTopics(Set<String> changed) {
    GroupConfig config = context.table.config(group.name);
    group.members().stream()
        .filter(one -> offsetReset(config, one.isHttp()).isEmpty())
        .flatMap(one -> one.topics().stream())
        .filter(changed::contains)
        .distinct()
        .flatMap(name -> context.table.topics.named(name).stream())
        .filter(topic -> topic.isOrdinary() && !TopicIds.isRestored(topic.id()))
        .map(topic -> new TopicStart(context, group.name, topic, _ -> Optional.empty()))
        .filter(start -> !start.isStarted() && !start.isUsed())
        .forEach(start -> commit(start.topic.partitionIds(), _ -> 0));
  }

  /**
   * Stores the missing start offsets in the topics of a fetch.
   *
   * @return {@link TimeLookup} or {@link LimitReached} if some could not be stored, and otherwise
   *     {@link Acquired#NOTHING}
   */
  Outcome startFor(Worker worker, Demand demand) {
    Outcome outcome = Acquired.NOTHING;
    Stream<PartitionId> unstarted = demand.partitions().stream().filter(this::lacksOffset);
    for (TopicView topic : topics(unstarted.map(PartitionId::topicId).distinct())) {
      var start = new TopicStart(context, group.name, topic, demand.logs());
      Outcome started =
          start.isStarted() ? startRest(topic) : startNew(start, worker.hasToken(), demand);
      if (started instanceof TimeLookup) {
        return started;
      }
      outcome = started instanceof LimitReached ? started : outcome;
    }
    return outcome;
  }

  private Outcome startRest(TopicView topic) {
    List<PartitionId> rest = topic.partitionIds().stream().filter(this::lacksOffset).toList();
    if (rest.isEmpty()) {
      return Acquired.NOTHING;
    }
    var use = new TopicUse(context, group.name, topic.id(), _ -> 0);
    return commit(rest, id -> use.deletedAt(id).orElse(0L));
  }

  private Outcome startNew(TopicStart start, boolean isHttp, Demand demand) {
    List<PartitionId> partitions = start.topic.partitionIds();
    return switch (offsetReset(context.table.config(group.name), isHttp).orElse(null)) {
      case null -> startSafely(start);
      case OffsetReset.Earliest _ -> commit(partitions, id -> start.log(id).start());
      case OffsetReset.Latest _ -> commit(partitions, id -> start.log(id).end());
      case OffsetReset.ByDuration _ when demand.startOffsets().keySet().containsAll(partitions) ->
          commit(partitions, id -> demand.startOffsets().getOrDefault(id, 0L));
      case OffsetReset.ByDuration(Duration age) -> {
        boolean beforeEpoch = age.compareTo(Duration.ofMillis(context.wallMs)) > 0;
        yield new TimeLookup(partitions, beforeEpoch ? 0 : context.wallMs - age.toMillis());
      }
    };
  }

  /**
   * An HTTP worker is not a Kafka client, so it has no reason to expect Kafka's default, which
   * skips the jobs that were sent before the first worker.
   */
  static Optional<OffsetReset> offsetReset(GroupConfig config, boolean isHttp) {
    return (isHttp ? config.withKafkaDefaults(false) : config).shareOffsetReset();
  }

  private Outcome startSafely(TopicStart start) {
    List<PartitionId> partitions = start.topic.partitionIds();
    Outcome outcome = commit(partitions, start.use()::safeStart);
    long skipped =
        partitions.stream()
            .mapToLong(id -> start.use().safeStart(id) - start.log(id).start())
            .sum();
    if (skipped > 0 && outcome.equals(Acquired.NOTHING)) {
      context.tell(new GroupNews.SkippedHistory(group.name, start.topic.name(), skipped));
    }
    return outcome;
  }

  /** Stores the start offsets of all these partitions, or of none if they do not fit in memory. */
  private Outcome commit(List<PartitionId> partitions, ToLongFunction<PartitionId> start) {
    var full = checkMemory(context, group.name, partitions);
    if (full.isPresent()) {
      return new LimitReached(full.get().message());
    }
    partitions.forEach(id -> group.offsets.commit(context, id, start.applyAsLong(id), 0, ""));
    return Acquired.NOTHING;
  }

  static Optional<Refused> checkMemory(
      EventContext context, String group, List<PartitionId> added) {
    CommittedOffsets offsets = context.table.offsets(group);
    return context.capacity.checkMemory(
        group, added.stream().mapToLong(id -> offsets.growth(id, "")).sum());
  }

  private List<TopicView> topics(Stream<UUID> ids) {
    return ids.flatMap(id -> context.table.topics.withId(id).stream())
        .filter(TopicView::isOrdinary)
        .toList();
  }

  private boolean lacksOffset(PartitionId id) {
    return group.offsets.head(id).isEmpty();
  }
}
