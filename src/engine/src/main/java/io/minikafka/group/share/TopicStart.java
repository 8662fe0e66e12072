package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.CommittedOffsets;
import io.minikafka.group.EventContext;
import io.minikafka.group.Group;
import io.minikafka.group.TopicUse;
import io.minikafka.group.TopicsView.TopicView;
import io.minikafka.text.Listing;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A topic in which a group may have to start, during one event. The group need not exist. */
final class TopicStart {
  private static final int NAMED_OFFSETS = 10;

  final TopicView topic;

  private final EventContext context;
  private final String group;
  private final Function<PartitionId, Optional<LogBounds>> logs;
  private @Nullable TopicUse use;

  TopicStart(
      EventContext context,
      String group,
      TopicView topic,
      Function<PartitionId, Optional<LogBounds>> logs) {
    this.context = context;
    this.group = group;
    this.topic = topic;
    this.logs = logs;
  }

  /** Every HTTP request asks this, so the usual case looks only at the first partition. */
  boolean isStarted() {
    return hasOffsets(group);
  }

  private boolean hasOffsets(String name) {
    CommittedOffsets offsets = context.table.offsets(name);
    return offsets.head(new PartitionId(topic.id(), 0)).isPresent()
        || offsets.topicIds().contains(topic.id());
  }

  LogBounds log(PartitionId partition) {
    return logs.apply(partition).orElseGet(() -> new LogBounds(0, 0, 0));
  }

  /** The state at the first call, which looks at every group. */
  TopicUse use() {
    if (use == null) {
      use = new TopicUse(context, group, topic.id(), id -> log(id).start());
    }
    return use;
  }

  /** Whether a group of any kind may have finished a record that still exists. */
  boolean isUsed() {
    return isUsedByQueue() || use().isUsedByReader();
  }

  private boolean isUsedByQueue() {
    boolean hasRecords =
        topic.partitionIds().stream().map(this::log).anyMatch(at -> at.end() > at.start());
    return use().isUsedByQueue(hasRecords);
  }

  /**
   * Why an HTTP worker must not start the group here; empty if it may, or the group has started.
   */
  Optional<String> checkImplicitStart() {
    return isStarted()
            || StartOffsets.offsetReset(context.table.config(group), true).isPresent()
            || !(isOtherGroupOfQueue() || isUsed())
        ? Optional.empty()
        : Optional.of(choice());
  }

  /**
   * A queue's group has the topic's name. Any other is usually a name copied from elsewhere, and
   * would leave one of the two groups idle, which keeps finished jobs from being deleted.
   */
  private boolean isOtherGroupOfQueue() {
    return topic.isQueue() && !group.equals(topic.name());
  }

  /**
   * Ends with a command that is safe to copy: it repeats no job that a queue has run, and skips no
   * backlog that only readers have seen, or that a deleted group has left. Names no other group
   * than a queue's own, because the caller may not be allowed to know them. Does not suggest {@code
   * share.auto.offset.reset}, which outlives the group and would repeat its jobs later.
   */
  String choice() {
    // Members that work in other topics would block the reset, which leaves their jobs alone.
    boolean hasMembers = context.table.group(group).filter(Group::isInUse).isPresent();
    String reset =
        "minikafka group reset %s%s --topic %s"
            // Any other name would need a shell's quotes.
            .formatted(
                group.matches("\\w[\\w.:-]*") ? group : "GROUP",
                hasMembers ? " --force" : "",
                topic.name());
    List<PartitionId> deleted =
        topic.partitionIds().stream().filter(id -> use().deletedAt(id).isPresent()).toList();
    boolean hasOwnGroup = hasOffsets(topic.name());
    // A converted topic keeps the groups that it had, so it may have none of its own name.
    if (deleted.isEmpty() && isOtherGroupOfQueue() && (hasOwnGroup || !isUsedByQueue())) {
      return "Topic '%1$s' is a queue, whose workers use the group '%1$s'. Group '%2$s' would run each job a second time. If you want that, choose its start: %3$s %4$s"
          .formatted(topic.name(), group, reset, hasOwnGroup ? "--to-latest" : "--to-earliest");
    }
    if (deleted.isEmpty() && !isUsedByQueue()) {
      return "Group '%s' is new to topic '%s', which a consumer group has read, but no queue has run. Choose its start: --to-latest skips the waiting jobs, and this runs them all: %s --to-earliest"
          .formatted(group, topic.name(), reset);
    }
    if (deleted.isEmpty()) {
      return "Group '%s' is new to topic '%s', whose jobs may have run in another group. Check the group's name, or choose its start: --to-earliest runs every job, and this only new ones: %s --to-latest"
          .formatted(group, topic.name(), reset);
    }
    // One partition is enough, because StartOffsets continues the others where they were deleted.
    List<String> offsets =
        deleted.stream().map(id -> id.partition() + ":" + deletedAt(id)).toList();
    PartitionId first = deleted.getFirst();
    return "The offsets of group '%s' in topic '%s' were deleted at %s (partition:offset). A reset can run every job again or skip the waiting ones. This one continues all partitions at those offsets: %s:%d --to-offset %d"
        .formatted(
            group,
            topic.name(),
            Listing.of(offsets, NAMED_OFFSETS),
            reset,
            first.partition(),
            deletedAt(first));
  }

  private long deletedAt(PartitionId partition) {
    return use().deletedAt(partition).orElseThrow();
  }
}
