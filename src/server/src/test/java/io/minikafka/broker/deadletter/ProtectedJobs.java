package io.minikafka.broker.deadletter;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The jobs that the manual promises to keep, as a model that never asks the broker. */
final class ProtectedJobs {
  static final int FINISHED_DAYS = 3;
  private static final int FAILED_DAYS = 30;
  private static final int READER_DAYS = 7;

  record Position(int partition, long offset) {}

  static final class Queue {
    final Set<Position> unfinished = new HashSet<>();
    final Map<Position, Integer> failedOnDay = new HashMap<>();

    /** The unfinished jobs that an undo would restore in the partition of the last reset. */
    private final Set<Position> beforeReset = new HashSet<>();

    private int resetPartition = -1;
    private int resetOnDay;
  }

  final Map<Position, Integer> sentOnDay = new HashMap<>();
  final Map<String, Queue> queues = new HashMap<>();

  /** The jobs of a group that only a reset has made. */
  final Set<Position> awaitingWorker = new HashSet<>();

  boolean isWorkerAwaited;
  int day;

  private final Set<Position> unread = new HashSet<>();
  private int readOnDay = -READER_DAYS;

  void sent(Position job) {
    sentOnDay.put(job, day);
    unread.add(job);
    awaitingWorker.add(job);
    for (Queue queue : queues.values()) {
      queue.unfinished.add(job);
      if (job.partition == queue.resetPartition) {
        queue.beforeReset.add(job);
      }
    }
  }

  void declared(String group, Collection<Position> jobs) {
    var queue = new Queue();
    queue.unfinished.addAll(jobs);
    queues.put(group, queue);
  }

  void readAll() {
    unread.clear();
    readOnDay = day;
  }

  void reset(Queue queue, Position to) {
    queue.resetPartition = to.partition;
    queue.resetOnDay = day;
    queue.beforeReset.clear();
    queue.beforeReset.addAll(from(queue.unfinished, new Position(to.partition, 0)));
    queue.unfinished.removeAll(queue.beforeReset);
    queue.unfinished.addAll(from(sentOnDay.keySet(), to));
  }

  void undone(Queue queue) {
    queue.unfinished.removeIf(job -> job.partition == queue.resetPartition);
    queue.unfinished.addAll(queue.beforeReset);
    queue.beforeReset.clear();
    queue.resetPartition = -1;
  }

  private static List<Position> from(Set<Position> jobs, Position first) {
    return jobs.stream()
        .filter(job -> job.partition == first.partition && job.offset >= first.offset)
        .toList();
  }

  Set<Position> now() {
    Set<Position> kept = younger(sentOnDay, queues.isEmpty() ? Integer.MAX_VALUE : FINISHED_DAYS);
    kept.addAll(day - readOnDay < READER_DAYS ? unread : Set.of());
    kept.addAll(isWorkerAwaited ? awaitingWorker : Set.of());
    for (Queue queue : queues.values()) {
      kept.addAll(queue.unfinished);
      kept.addAll(younger(queue.failedOnDay, FAILED_DAYS));
      kept.addAll(day - queue.resetOnDay < FINISHED_DAYS ? queue.beforeReset : Set.of());
    }
    return kept;
  }

  private Set<Position> younger(Map<Position, Integer> days, int limit) {
    return days.entrySet().stream()
        .filter(job -> day - job.getValue() < limit)
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(HashSet::new));
  }
}
