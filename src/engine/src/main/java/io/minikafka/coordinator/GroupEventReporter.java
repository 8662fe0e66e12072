package io.minikafka.coordinator;

import io.minikafka.Counted;
import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.Rebalance;
import io.minikafka.limit.Holder;
import io.minikafka.limit.LimitWarnings;
import io.minikafka.text.Printable;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Reports group and transaction events to the broker's log and metrics. */
final class GroupEventReporter {
  private static final System.Logger LOG = System.getLogger(GroupEventReporter.class.getName());

  private final EngineObserver observer;
  private final LimitWarnings limitWarnings;

  GroupEventReporter(EngineObserver observer, Timers timers) {
    this.observer = observer;
    this.limitWarnings = new LimitWarnings(timers::nanoTime);
  }

  void publish(GroupNews news) {
    switch (news) {
      case GroupNews.TransactionAborted(String id, String reason) ->
          LOG.log(Level.WARNING, "Aborted transaction '%s': %s".formatted(id, reason));
      case GroupNews.RefusedAtLimit(Holder holder) ->
          limitWarnings.refused(holder.limit(), "a request", () -> holder);
      case GroupNews.GroupEvicted(String group, int offsets, long lastUsedMs, Holder holder) -> {
        limitWarnings.evicted(holder.limit(), "an unused group", () -> holder);
        if (offsets > 0) {
          observer.onGroupEvicted();
          LOG.log(
              Level.INFO,
              "Deleted group '%s' with %s to make space; it was last used at %s"
                  .formatted(
                      group, Counted.of(offsets, "offset"), Instant.ofEpochMilli(lastUsedMs)));
        }
      }
      case GroupNews.TransactionalIdEvicted(String id, Holder holder) -> {
        limitWarnings.evicted(holder.limit(), "an idle id", () -> holder);
        observer.onTransactionalIdEvicted();
        LOG.log(
            Level.DEBUG, () -> "Deleted idle transactional id '%s' to make space".formatted(id));
      }
      case GroupNews.Granted granted ->
          LOG.log(
              Level.DEBUG,
              () ->
                  "group '%s': %s assigned to %s with grant %d"
                      .formatted(
                          granted.group(), granted.partition(), granted.member(), granted.grant()));
      case GroupNews.Ended ended ->
          LOG.log(
              Level.DEBUG,
              () ->
                  "group '%s': %s revoked from %s with grant %d (%s)"
                      .formatted(
                          ended.group(),
                          ended.partition(),
                          ended.member(),
                          ended.grant(),
                          ended.reason()));
      case GroupNews.Clamped clamped -> {
        observer.onCommitClamped();
        LOG.log(
            Level.WARNING,
            () ->
                "group '%s': committed offset of %s was %d, beyond the log end; lowered to %d"
                    .formatted(
                        clamped.group(),
                        named(clamped.topic(), clamped.partition()),
                        clamped.fromOffset(),
                        clamped.toOffset()));
      }
      case GroupNews.OutOfAttempts out -> observer.onOutOfAttempts(out.end() - out.first());
      case GroupNews.Dropped dropped -> log(dropped);
      case GroupNews.SkippedHistory(String group, String topic, long offsets) ->
          LOG.log(
              Level.WARNING,
              "group '%s' starts in topic '%s' after %s that other or deleted groups have finished; to run them, use: minikafka group reset GROUP --topic %s --to-earliest"
                  .formatted(Printable.of(group), topic, Counted.of(offsets, "record"), topic));
      case GroupNews.DeadLettersDue _ -> {}
      case GroupNews.OffsetExpired expired -> {
        observer.onCommitExpired();
        LOG.log(
            Level.INFO,
            () ->
                "group '%s': committed offset of %s at %d expired; the group is empty and past its retention"
                    .formatted(
                        expired.group(),
                        named(expired.topic(), expired.partition()),
                        expired.offset()));
      }
      case GroupNews.Rebalanced(String group, Rebalance rebalance) -> {
        observer.onRebalanced(rebalance.partitionsMoved(), rebalance.durationMs().orElse(-1));
        LOG.log(
            Level.INFO,
            () ->
                "group '%s' is at generation %d: %s; %s, %s moved"
                    .formatted(
                        group,
                        rebalance.generation(),
                        String.join(", ", rebalance.reasons()),
                        Counted.of(rebalance.members(), "member"),
                        Counted.of(rebalance.partitionsMoved(), "partition")));
      }
    }
  }

  /**
   * Logs the offsets that failed without a dead letter, and those that were deleted unfinished. The
   * message is not rate-limited, because it is the only lasting trace of the latter.
   */
  private static void log(GroupNews.Dropped news) {
    Map<Boolean, List<DeliveredRange>> byDeletion =
        news.ranges().stream()
            .collect(Collectors.partitioningBy(range -> range.failure() == Failure.DELETED));
    byDeletion.forEach((isDeleted, ranges) -> {
      if (!ranges.isEmpty()) {
        log(news, isDeleted ? "dropped offsets" : "keeps failed offsets", ranges);
      }
    });
  }

  private static void log(GroupNews.Dropped news, String what, List<DeliveredRange> ranges) {
    var offsets = new StringJoiner(", ");
    for (DeliveredRange range : ranges) {
      String last = range.length() == 1 ? "" : " to " + (range.end() - 1);
      offsets.add(range.first() + last + " (" + range.failure().label() + ")");
    }
    boolean deliberate = ranges.stream().allMatch(range -> range.failure() == Failure.REJECTED);
    LOG.log(
        deliberate ? Level.INFO : Level.WARNING,
        "group '%s' %s of %s/%d: %s"
            .formatted(
                Printable.of(news.group()),
                what,
                news.topic(),
                news.partition().partition(),
                offsets));
  }

  /**
   * Names a partition by topic and by ID, which locates its files. A deleted topic has only the ID.
   */
  private static String named(String topic, PartitionId partition) {
    return topic.isEmpty()
        ? partition.toString()
        : "%s/%d (%s)".formatted(topic, partition.partition(), partition);
  }
}
