package io.minikafka.broker.topics;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.partition.Partition;
import io.minikafka.result.Result;
import io.minikafka.topic.ScheduleRules;
import io.minikafka.topic.Topic;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checks that an ordinary topic with one partition holds only jobs that nobody has consumed, as it
 * does if a producer has auto-created it before the schedule was declared. Any thread; the worker
 * reads the log.
 */
record ScheduleConversion(Coordinator coordinator, Executor worker) {
  /** Each read is a task of its own, so that a long log does not occupy a worker. */
  private static final int READ_BYTES = 1 << 20;

  /** Returns the topic's ID if it may become a schedule. */
  CompletableFuture<Result<UUID>> check(Topic topic) {
    Partition log = topic.partitions().getFirst();
    long start = log.snapshot().start();
    if (log.maintenance().remoteEnd() > start) {
      return refuse(topic, "it has segments in the bucket, and a schedule stays on the local disk");
    }
    if (topic.settings().timestamps().logAppendTime() && log.snapshot().end() > start) {
      return refuse(topic, "LogAppendTime has replaced the due times of its records");
    }
    return coordinator
        .query(groups -> Result.done(groups.hasCommits(log.id())))
        .exceptionally(failure -> Result.refused(Coordinator.RefusedException.refusal(failure)))
        .thenComposeAsync(
            found ->
                found.compose(isConsumed ->
                    isConsumed
                        ? refuse(topic, "a group has committed offsets in it")
                        : checkKeys(new Target(topic, log), start, log.lastStableOffset())),
            worker);
  }

  private CompletableFuture<Result<UUID>> checkKeys(Target log, long from, long to) {
    if (from >= to) {
      return completedFuture(Result.done(log.topic().id()));
    }
    var keyless = new AtomicLong(-1);
    Result<Long> read =
        RawRecord.scanCommitted(
            log,
            from,
            to,
            READ_BYTES,
            (offset, record) -> {
              if (record.key() == null) {
                keyless.set(offset);
              }
              return record.key() != null;
            });
    if (keyless.get() >= 0) {
      return refuse(log.topic(), "its record at offset %d has no key".formatted(keyless.get()));
    }
    return completedFuture(read)
        .thenComposeAsync(result -> result.compose(next -> checkKeys(log, next, to)), worker);
  }

  private static CompletableFuture<Result<UUID>> refuse(Topic topic, String reason) {
    return completedFuture(Result.refused(ScheduleRules.cannotConvert(topic, reason)));
  }
}
