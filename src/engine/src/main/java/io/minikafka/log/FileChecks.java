package io.minikafka.log;

import io.minikafka.disk.Disk;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.state.LogContext;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;

/**
 * Runs the {@link DeletedSegmentCheck} and the {@link RestartCheck} of each log once a second.
 *
 * <p>Checking a thousand written logs at once would keep a core from appends and fsyncs for several
 * milliseconds. A round therefore has short steps, and each step is followed by its logs' share of
 * the second. Logs without new writes need no system call, so an idle broker takes a single step.
 *
 * <p>One thread at a time; blocks.
 */
final class FileChecks {
  static final Duration INTERVAL = Duration.ofSeconds(1);
  static final int WRITTEN_LOGS_PER_STEP = 32;

  private final LogContext context;
  private final Disk.DiskLock lock;
  private final Collection<PartitionLog> logs;

  private Iterator<PartitionLog> round = Collections.emptyIterator();

  /**
   * @param logs a concurrent view of the open logs
   */
  FileChecks(LogContext context, Disk.DiskLock lock, Collection<PartitionLog> logs) {
    this.context = context;
    this.lock = lock;
    this.logs = logs;
  }

  /** Checks the next logs, and returns the delay until the next step. */
  Duration step() {
    if (lock.isDeleted()) {
      var cause = new NoSuchFileException(LogFiles.lock(context.data()).toString());
      context.failure().report("the data directory", cause);
      return INTERVAL;
    }
    if (!round.hasNext()) {
      round = logs.iterator();
    }
    int visited = 0;
    for (int written = 0; written < WRITTEN_LOGS_PER_STEP && round.hasNext(); visited++) {
      PartitionLog log = round.next();
      if (log.checkWrittenSegments()) {
        written++;
      }
      RestartCheck.run(log.openLog());
    }
    int all = logs.size();
    return visited >= all ? INTERVAL : INTERVAL.multipliedBy(visited).dividedBy(all);
  }
}
