package io.minikafka.log;

import io.minikafka.disk.Replication;
import io.minikafka.log.file.DirectorySettings;
import io.minikafka.log.flush.FlushScheduler;
import io.minikafka.log.flush.GroupCommitter;
import io.minikafka.log.flush.JournalCommitter;
import io.minikafka.log.flush.ReplicationCommitter;
import io.minikafka.log.flush.UnflushedBytes;
import io.minikafka.log.state.LogContext;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * The components that the logs of one directory share to make their appends durable.
 *
 * @param scheduler makes appends durable through the journal or, in a cluster, through replication
 */
record Flushing(FlushScheduler scheduler, JournalCommitter journal, UnflushedBytes unflushed) {
  /**
   * @param mayUseJournal false while the journal holds entries that could not be replayed
   */
  static Flushing of(
      LogContext context, Executor forcers, Checkpointer checkpointer, boolean mayUseJournal)
      throws IOException {
    DirectorySettings settings = context.settings();
    var committer =
        new GroupCommitter(
            forcers, settings.forcers(), context.timers(), context.observer(), context.failure());
    var journal =
        new JournalCommitter(context, committer, mayUseJournal ? settings.journalBytes() : 0);
    Replication replication = context.mode().replication();
    if (replication == null) {
      return new Flushing(journal, journal, new UnflushedBytes(settings.unflushedBytes()));
    }
    return new Flushing(
        new ReplicationCommitter(context, committer, replication),
        journal,
        new UnflushedBytes(
            () -> Math.min(settings.unflushedBytes(), replication.maxUnflushedBytes()),
            context.timers()));
  }
}
