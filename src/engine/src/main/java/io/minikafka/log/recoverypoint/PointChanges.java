package io.minikafka.log.recoverypoint;

import io.minikafka.directory.Backup;
import io.minikafka.log.backup.LogSummary;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Event;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Kind;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.PointIndex.Loss;
import io.minikafka.log.recoverypoint.store.PointIndex.Partition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compares a snapshot with the previous recovery point, to find records that are gone. */
final class PointChanges {
  /** Limits the size of a head. More topics share one event. */
  private static final int MAX_NAMED_TOPICS = 32;

  private final PointIndex before;
  private final List<LogSummary> logs;
  private final Map<UUID, String> names = new HashMap<>();

  PointChanges(PointIndex before, List<LogSummary> logs) {
    this.before = before;
    this.logs = logs;
    logs.forEach(log -> names.put(log.id().topicId(), log.topic()));
  }

  /** The deletions that users have asked for, between the snapshots of these times. */
  List<Event> events(long beforeMs, long nowMs) {
    Set<UUID> lowered = new HashSet<>();
    Set<UUID> truncated = new HashSet<>();
    for (LogSummary log : logs) {
      UUID id = log.id().topicId();
      // The retention may have been raised again, after it deleted records.
      long loweredMs = log.sinceOpen().retentionLoweredMs();
      if ((beforeMs <= loweredMs && loweredMs <= nowMs)
          || before
              .topic(id)
              .filter(old -> log.retention().asIndexed().isLowerThan(old.retention()))
              .isPresent()) {
        lowered.add(id);
      }
      long deletedTo = Math.min(log.start(), log.sinceOpen().requestedStart());
      if (!LogSummary.isPurgedByStreams(log.topic())
          && before.partition(log.id()).filter(old -> deletedTo > old.start()).isPresent()) {
        truncated.add(id);
      }
    }
    List<Event> events = new ArrayList<>(events(Kind.TOPIC_DELETED, id -> !names.containsKey(id)));
    events.addAll(events(Kind.RETENTION_LOWERED, lowered::contains));
    events.addAll(events(Kind.RECORDS_DELETED, truncated::contains));
    return events;
  }

  private List<Event> events(Kind kind, Predicate<UUID> affected) {
    List<Event> events =
        before.topics().stream()
            .filter(topic -> affected.test(topic.id()))
            .map(topic -> new Event(kind, topic.id(), topic.name()))
            .toList();
    return events.size() > MAX_NAMED_TOPICS ? List.of(Event.of(kind)) : events;
  }

  /**
   * The logs for the next index. An offline one keeps its durable offset, in case recovery later
   * forgets the damage.
   */
  List<LogSummary> logsToIndex() {
    return logs.stream()
        .map(log ->
            before
                .partition(log.id())
                .filter(old -> old.durable() > log.durable() && log.sinceOpen().offline())
                .map(old -> log.withDurable(old.durable()))
                .orElse(log))
        .toList();
  }

  private static String name(LogSummary log) {
    return log.topic() + "/" + log.id().partition();
  }

  /** A loss lasts until its topic is deleted, or an operator accepts it. */
  List<Loss> earlierLosses() {
    return before.losses().stream().filter(loss -> names.containsKey(loss.id().topicId())).toList();
  }

  /**
   * For the first snapshot after a start. Recovery cannot notice missing files if the checkpoint
   * was lost with them, but the previous point still has the offsets.
   *
   * @param reported the problems of the snapshot
   */
  List<Loss> lossesAtStartup(List<Backup.Problem> reported, long nowMs) {
    Set<String> known = partitionsOf(reported);
    List<Loss> losses = new ArrayList<>();
    for (LogSummary log : logs) {
      Partition old = before.partition(log.id()).orElse(null);
      if (old == null) {
        continue;
      }
      boolean isKnown = known.contains(name(log));
      // Without its checkpoint, recovery also forgets the missing files that it has reported.
      if (log.sinceOpen().assumedStart() > old.start()
          || (!isKnown && lacksRemoteSegments(old, log, nowMs))) {
        losses.add(new Loss(log.id(), old.start(), log.start()));
      }
      long lostFrom = Math.max(old.start(), log.sinceOpen().openOffset());
      // Corruption elsewhere in a log that takes appends does not explain a shorter end.
      if (!log.sinceOpen().offline() && lostFrom < old.durable()) {
        losses.add(new Loss(log.id(), lostFrom, Math.max(old.end(), old.durable())));
      }
    }
    return losses;
  }

  /**
   * What a missing {@code remote} file looks like once an earlier start has written a checkpoint.
   */
  private static boolean lacksRemoteSegments(Partition old, LogSummary log, long nowMs) {
    return !old.remote().isEmpty()
        && log.start() == old.remote().getLast().nextOffset()
        && log.start() < old.end()
        && log.start() > log.sinceOpen().requestedStart()
        && !log.retention().limitsBytes()
        && !log.retention().hasExpired(old.remote().getLast().lastAppendTime(), nowMs);
  }

  Backup.Problem problem(Loss loss) {
    return new Backup.Problem(
        names.getOrDefault(loss.id().topicId(), ""),
        loss.id().partition(),
        "offsets %d to %d are missing from the data directory"
            .formatted(loss.from(), loss.to() - 1));
  }

  static Set<String> partitionsOf(List<Backup.Problem> problems) {
    return problems.stream()
        .map(one -> one.topic() + "/" + one.partition())
        .collect(Collectors.toSet());
  }
}
