package io.minikafka.log.flush;

import io.minikafka.disk.Replication;
import io.minikafka.log.flush.LogFlusher.Staged;
import io.minikafka.log.state.LogContext;
import io.minikafka.partition.Wakeups;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes many logs durable on a replicated disk. A round notes the end of every waiting log, waits
 * once for the whole disk and then acknowledges them all. Nothing is copied, because the disk's own
 * log is the journal.
 *
 * <p>To the {@link GroupCommitter} this is one more log, so rounds run on its threads, one at a
 * time. A log that has rolled, or is busy, is passed on to fsync its own files. If the disk limits
 * its rate of fsyncs, a rolled log joins the round, and a busy one first tries the next round.
 */
public final class ReplicationCommitter extends FlushTarget implements FlushScheduler {
  private final LogContext context;
  private final Replication disk;
  private final GroupCommitter committer;

  // Guarded by itself.
  private final List<LogFlusher> queue = new ArrayList<>();

  /** The logs that were busy in the last round. */
  private Set<LogFlusher> deferred = Set.of();

  public ReplicationCommitter(LogContext context, GroupCommitter committer, Replication disk) {
    this.context = context;
    this.committer = committer;
    this.disk = disk;
  }

  @Override
  public void request(LogFlusher log, int appends, int pendingBytes) {
    synchronized (queue) {
      if (!log.queued) {
        log.queued = true;
        queue.add(log);
      }
    }
    committer.requestNow(this);
  }

  @Override
  int flush() throws IOException {
    List<Staged> staged = new ArrayList<>();
    boolean committed = false;

    try {
      disk.forceRound(() -> stageWaiting(staged));
      committed = true;
    } finally {
      for (Staged part : staged) {
        part.release(committed);
      }
    }
    staged.removeIf(part -> !part.hasEntry() && part.sealed().isEmpty());
    if (!staged.isEmpty()) {
      Wakeups.batch(() -> staged.forEach(Staged::acknowledge));
      context.checkpoints().soon();
    }
    return staged.size();
  }

  private boolean stageWaiting(List<Staged> staged) {
    Set<LogFlusher> busy = new HashSet<>();
    for (LogFlusher log : takeWaiting()) {
      Staged part = disk.limitsFsyncRate() ? log.stageAllFiles() : log.stage();
      if (part != null) {
        staged.add(part);
      } else if (disk.limitsFsyncRate() && !deferred.contains(log)) {
        // Its own fsync would last into the next round, and keep it out of that one too.
        busy.add(log);
        request(log, 0, 0);
      } else {
        committer.requestNow(log);
      }
    }
    deferred = busy;
    return !staged.isEmpty();
  }

  private List<LogFlusher> takeWaiting() {
    synchronized (queue) {
      List<LogFlusher> waiting = List.copyOf(queue);
      queue.clear();
      waiting.forEach(log -> log.queued = false);
      return waiting;
    }
  }

  @Override
  public String toString() {
    return "the cluster's shared log";
  }
}
