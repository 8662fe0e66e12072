package io.minikafka.log;

import io.minikafka.Counted;
import io.minikafka.log.state.LogContext;
import io.minikafka.time.PeriodicTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Periodically visits every log to roll segments by age, apply retention and request compaction.
 * One visit of all logs is a round. Retention needs a checkpoint before it deletes segments, and a
 * round's logs share that checkpoint.
 *
 * <p>Call {@link #start} and {@link #end} once each. Rounds run on the worker. A round from {@link
 * #soon} can overlap another round. That is safe, because rolls and deletions check the log's state
 * again under its locks.
 */
final class Housekeeper {
  private final LogContext context;
  private final Supplier<Collection<PartitionLog>> logs;
  private final AtomicBoolean soon = new AtomicBoolean();
  private final PeriodicTask task;

  Housekeeper(LogContext context, Supplier<Collection<PartitionLog>> logs) {
    this.context = context;
    this.logs = logs;
    task =
        PeriodicTask.blocking(
            context.timers(),
            context.settings().retentionCheckIntervalMs(),
            context.worker(),
            this::round);
  }

  void start() {
    task.start();
  }

  /** Schedules an extra round, for example for work that became due while the broker was down. */
  void soon() {
    if (soon.compareAndSet(false, true)) {
      context.schedule(
          context.settings().checkpointIntervalMs(),
          () -> {
            soon.set(false);
            round();
          });
    }
  }

  void end() {
    task.stop();
  }

  private void round() {
    context.segmentLimit().recount(logs.get().stream().map(PartitionLog::openLog));
    context.producers().expire(context.holds().time().heldMs(), context.observer());
    List<PartitionLog> due = new ArrayList<>();
    for (PartitionLog log : logs.get()) {
      if (task.isStopped()) {
        return;
      }
      try {
        if (log.housekeep(context.wallClock().millis())) {
          due.add(log);
        }
        log.compactSoon();
      } catch (IOException e) {
        log.openLog().reportUpkeepFailure("housekeeping", e);
      }
    }
    if (due.isEmpty()) {
      return;
    }
    try {
      context.checkpoints().writeDurably();
      for (PartitionLog log : due) {
        log.applyTrim();
      }
    } catch (IOException e) {
      // The next round retries. The warning names no partition, because all share the checkpoint.
      System.getLogger(Housekeeper.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "retention of {0} failed: {1}",
              Counted.of(due.size(), "partition"),
              e.getMessage());
    }
  }
}
