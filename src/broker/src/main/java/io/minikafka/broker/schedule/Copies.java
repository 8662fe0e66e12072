package io.minikafka.broker.schedule;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.RecordScan;
import io.minikafka.broker.schedule.Window.Job;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.PartitionStore;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Copies some jobs from their schedule to its target, with one batch for each partition. The bytes
 * stay off the heap. Each instance is used once, on the thread of the schedules.
 */
final class Copies {
  private final Topic target;
  private final Executor executor;
  private final NavigableMap<Long, Job> unread = new TreeMap<>();
  private final List<Copy> ready = new ArrayList<>();
  private final List<Job> finished = new ArrayList<>();
  private final List<Job> recurring = new ArrayList<>();
  private Optional<Refusal> problem = Optional.empty();

  private record Copy(Job job, int partition, ByteBuffer entry, boolean recurs) {}

  /**
   * @param finished the jobs whose only copies are durable, and those that have left the log
   * @param recurring the jobs whose copies are durable, and that need their next runs
   * @param problem why the other jobs were not copied
   */
  record Outcome(List<Job> finished, List<Job> recurring, Optional<Refusal> problem) {}

  private Copies(Topic target, Executor executor) {
    this.target = target;
    this.executor = executor;
  }

  /** Blocks while it reads the jobs. The result completes on the executor. */
  @SuppressWarnings("MustBeClosedChecker") // The batches outlive this call.
  static CompletableFuture<Outcome> append(
      Target schedule, List<Job> jobs, Topic target, Executor executor) {
    var copies = new Copies(target, executor);
    try (Arena entries = Arena.ofConfined()) {
      copies.read(schedule, jobs, entries);
      Arena batches = Arena.ofShared();
      return copies.write(batches).whenCompleteAsync((_, _) -> batches.close(), executor);
    }
  }

  private void read(Target schedule, List<Job> jobs, Arena arena) {
    jobs.forEach(job -> unread.put(job.position().offset(), job));
    while (!unread.isEmpty() && problem.isEmpty()) {
      Result<Long> next =
          RawRecord.scanCommitted(
              schedule,
              unread.firstKey(),
              unread.lastKey() + 1,
              RecordScan.pickBytes(unread.navigableKeySet()),
              (offset, record) -> {
                Job job = unread.remove(offset);
                if (job != null) {
                  add(job, record, arena);
                }
                return true;
              });
      switch (next) {
        case Result.Refused<Long>(Refusal why) -> problem = Optional.of(why);
        case Result.Done<Long>(Long offset) -> {
          // Compaction has removed these in favor of a later record, or an operator has.
          Map<Long, Job> gone = unread.headMap(offset);
          finished.addAll(gone.values());
          gone.clear();
        }
      }
    }
  }

  private void add(Job job, RawRecord record, Arena arena) {
    // With the cron headers, a copy that is resent to a schedule would recur.
    RawRecord.Headers headers = Recurrence.removeFrom(record.headers());
    var copy = new RawRecord(record.timestamp(), record.key(), record.value(), headers);
    byte[] key = Bytes.of(Objects.requireNonNull(record.key())).toArray();
    int partition = TopicKeys.DEFAULT.partition(key, target.partitions().size());
    ready.add(new Copy(job, partition, copy.toEntry(arena), Recurrence.of(record).isPresent()));
  }

  private CompletableFuture<Outcome> write(Arena arena) {
    List<CompletableFuture<?>> appends = new ArrayList<>();
    byPartition()
        .forEach((partition, copies) -> {
          appends.add(
              target
                  .partitions()
                  .get(partition)
                  .appendUnchecked(RawRecord.join(copies.stream().map(Copy::entry).toList(), arena))
                  .thenAcceptAsync(result -> onAppended(partition, copies, result), executor));
        });
    return CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> new Outcome(finished, recurring, problem));
  }

  /**
   * Stops at the first job for an offline partition. No mark could cover the copies after that job,
   * so the restart that brings the partition back would repeat them.
   */
  private Map<Integer, List<Copy>> byPartition() {
    Map<Integer, List<Copy>> batches = new TreeMap<>();
    ready.sort(Comparator.comparing(copy -> copy.job.position()));
    for (Copy copy : ready) {
      PartitionStore.Snapshot state = target.partitions().get(copy.partition).snapshot();
      if (state.isOffline()) {
        refuse(copy.partition, BrokerError.PARTITION_OFFLINE, "it is offline: " + state.offline());
        break;
      }
      batches.computeIfAbsent(copy.partition, _ -> new ArrayList<>()).add(copy);
    }
    return batches;
  }

  private void onAppended(int partition, List<Copy> copies, AppendResult result) {
    if (result instanceof AppendResult.Refused(Refusal why)) {
      refuse(partition, why.error(), why.message());
    } else {
      copies.forEach(copy -> (copy.recurs ? recurring : finished).add(copy.job));
    }
  }

  private void refuse(int partition, BrokerError error, String cause) {
    String message = "cannot append to %s-%d: %s".formatted(target.name(), partition, cause);
    problem = Optional.of(Refusal.of(error, message));
  }
}
