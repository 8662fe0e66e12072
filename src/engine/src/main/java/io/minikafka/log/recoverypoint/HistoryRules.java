package io.minikafka.log.recoverypoint;

import io.minikafka.PartitionId;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Event;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Kind;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.PointIndex.Partition;
import io.minikafka.log.recoverypoint.store.PointIndex.Topic;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.partition.Retention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** Decides which points the history keeps, and which of their records. */
final class HistoryRules {
  static final long MINUTE_MS = 60_000;
  static final long HOUR_MS = 60 * MINUTE_MS;
  static final long DAY_MS = 24 * HOUR_MS;

  /** With a short interval, the rest of the last hour has one point a minute. */
  private static final int MAX_RECENT = 120;

  /** An application may delete records every minute, and a crash loop restarts as often. */
  private static final int MAX_REPEATS = 10;

  private HistoryRules() {}

  /**
   * Keeps every point for an hour, hourly ones for two days, and then daily ones and those before
   * an event. A point ages from when it was replaced.
   */
  static PointHistory thin(PointHistory history, long historyMs) {
    List<HistoryEntry> kept = new ArrayList<>(List.of(history.latest()));
    Map<Event, Integer> repeats = new HashMap<>();
    boolean soundKept = history.latest().isSound();
    for (HistoryEntry entry : history.entries().reversed().subList(1, history.entries().size())) {
      List<Event> events = new ArrayList<>();
      for (Event event : entry.events()) {
        boolean routine =
            event.kind() != Kind.TOPIC_DELETED
                && repeats.merge(event, 1, Integer::sum) > MAX_REPEATS;
        if (!routine) {
          events.add(event);
        }
      }
      long ageMs = history.clockMs() - entry.replacedMs();
      HistoryEntry limited = entry.replaced(entry.replacedMs(), events);
      if (!soundKept && (entry.isSound() || limited.precedes(Kind.DATA_LOST))) {
        // It has the only copy of some records, and does not age until a later point is sound.
        kept.add(entry.replaced(history.clockMs(), entry.events()));
        soundKept = entry.isSound();
      } else if (ageMs < historyMs
          && (!events.isEmpty() || isScheduled(entry, ageMs, kept.size()))) {
        kept.add(limited);
      }
    }
    return history.withEntries(kept.reversed());
  }

  /** How many points only the longer of two settings keeps. */
  static int countBetween(PointHistory history, long shorterMs, long longerMs) {
    return thin(history, longerMs).entries().size() - thin(history, shorterMs).entries().size();
  }

  private static boolean isScheduled(HistoryEntry entry, long ageMs, int newerPoints) {
    if (ageMs < HOUR_MS) {
      return newerPoints < MAX_RECENT || spans(entry, MINUTE_MS);
    }
    return spans(entry, ageMs < 2 * DAY_MS ? HOUR_MS : DAY_MS);
  }

  /** Whether it was the latest point when a period began. */
  private static boolean spans(HistoryEntry entry, long periodMs) {
    return entry.storedMs() / periodMs != entry.replacedMs() / periodMs;
  }

  /**
   * Drops the segments that the log has deleted under the retention that applied at the point.
   * Otherwise a topic with an hour of retention would fill the bucket for a week.
   */
  static PointIndex applyRetention(
      PointHistory history, HistoryEntry entry, PointIndex index, PointIndex latest) {
    if (entry.equals(history.latest()) || history.clockMs() - entry.replacedMs() < HOUR_MS) {
      return index;
    }
    long nowMs = entry.timeMs() + history.clockMs() - entry.storedMs();
    List<HistoryEntry> since =
        history.entries().stream().dropWhile(one -> !one.equals(entry)).toList();
    List<Topic> topics = new ArrayList<>();
    for (Topic topic : index.topics()) {
      if (entry.keepsAllOf(topic.id())) {
        topics.add(topic);
        continue;
      }
      // After an event, the log's start no longer tells what the size limit has deleted.
      boolean bySize =
          topic.retention().limitsBytes()
              && since.stream().noneMatch(one -> one.keepsAllOf(topic.id()));
      LongPredicate expired = appendMs -> bySize || topic.retention().hasExpired(appendMs, nowMs);
      List<Partition> partitions = new ArrayList<>();
      for (Partition partition : topic.partitions()) {
        long liveStart =
            latest
                .partition(new PartitionId(topic.id(), partition.number()))
                .map(Partition::start)
                .orElse(Long.MAX_VALUE);
        partitions.add(partition.from(firstKept(partition, liveStart, expired)));
      }
      topics.add(new Topic(topic.id(), topic.name(), topic.retention(), partitions));
    }
    return new PointIndex(topics, index.packs(), index.losses());
  }

  /** Equal for segments that expire at similar ages; 0 if they outlive the default history. */
  static int lifetimeClass(Retention retention) {
    if (retention.limitsBytes()) {
      return -1;
    }
    return (int)
        LongStream.of(2 * HOUR_MS, 12 * HOUR_MS, 6 * DAY_MS)
            .filter(limitMs -> retention.ms() <= limitMs)
            .count();
  }

  private static long firstKept(Partition partition, long liveStart, LongPredicate expired) {
    long from = partition.keptFrom();
    for (RemoteSegment segment : partition.remote()) {
      if (segment.nextOffset() > liveStart || !expired.test(segment.lastAppendTime())) {
        return from;
      }
      from = segment.nextOffset();
    }
    // The local segments expire together.
    return partition.end() <= liveStart && expired.test(partition.lastAppendMs())
        ? partition.end()
        : from;
  }
}
