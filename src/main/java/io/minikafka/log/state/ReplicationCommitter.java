package io.minikafka.log.state;

import io.minikafka.disk.Replication;
import io.minikafka.log.state.JournalCommitter.Member;
import io.minikafka.log.state.JournalCommitter.Staged;
import io.minikafka.partition.Wakeups;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes many logs durable on a replicated disk. A round notes the end of every waiting log, waits
 * once for the whole disk and then acknowledges them all. Nothing is copied, because the disk's own
 * log is the journal.
 *
 * <p>To the {@link GroupCommitter} this is one more log, so rounds run on its threads, one at a
 * time. A log that has rolled, or is busy, is passed on to fsync its own files.
 */
public final class ReplicationCommitter implements FlushScheduler, GroupCommitter.Forceable {
  private final LogContext context;
  private final Replication disk;
  private final Gathering gathering = new Gathering();

  // Guarded by itself.
  private final List<Member> queue = new ArrayList<>();

  // Used by the running round.
  private int forcedLogs;

  public ReplicationCommitter(LogContext context, Replication disk) {
    this.context = context;
    this.disk = disk;
  }

  @Override
  public void request(Member log, int appends, int pendingBytes) {
    synchronized (queue) {
      if (!log.queued().getAndSet(true)) {
        queue.add(log);
      }
    }
    context.committer().requestNow(this);
  }

  @Override
  public void force() throws IOException {
    List<Staged> staged = new ArrayList<>();
    boolean committed = false;
    forcedLogs = 0;
    try {
      for (Member log : takeWaiting()) {
        Staged part = log.stage();
        if (part == null) {
          context.committer().requestNow(log);
        } else {
          staged.add(part);
        }
      }
      if (!staged.isEmpty()) {
        disk.forceAll();
      }
      committed = true;
    } finally {
      for (Staged part : staged) {
        part.member().release(part, committed);
      }
    }
    staged.removeIf(part -> !part.hasEntry());
    forcedLogs = staged.size();
    if (forcedLogs > 0) {
      Wakeups.batch(() -> staged.forEach(part -> part.member().tell(part.state().end())));
      context.checkpoints().soon();
    }
  }

  private List<Member> takeWaiting() {
    synchronized (queue) {
      List<Member> waiting = List.copyOf(queue);
      queue.clear();
      waiting.forEach(log -> log.queued().set(false));
      return waiting;
    }
  }

  @Override
  public int forcedLogs() {
    return forcedLogs;
  }

  @Override
  public Gathering gathering() {
    return gathering;
  }

  @Override
  public String toString() {
    return "the cluster's shared log";
  }
}
