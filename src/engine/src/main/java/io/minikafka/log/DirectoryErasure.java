package io.minikafka.log;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.Replication;
import io.minikafka.log.compact.FirstSegmentRewrite;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.flush.JournalCommitter;
import io.minikafka.log.state.LogContext;
import io.minikafka.partition.admin.LogCheck;
import io.minikafka.result.Futures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Erases the remaining bytes of deleted records from a data directory. Any thread; blocks. */
public final class DirectoryErasure {
  private static final int CHECK_STEP_BYTES = 1 << 20;

  private final LogContext context;
  private final Collection<PartitionLog> logs;
  private final JournalCommitter journal;

  DirectoryErasure(LogContext context, Collection<PartitionLog> logs, JournalCommitter journal) {
    this.context = context;
    this.logs = logs;
    this.journal = journal;
  }

  /** Reads all segments, also those in the bucket. Returns a log that is corrupt or unreadable. */
  public Optional<PartitionId> findCorruptLog() throws IOException {
    for (PartitionLog log : List.copyOf(logs)) {
      try {
        if (isCorrupt(log)) {
          return Optional.of(log.openLog().id());
        }
      } catch (IOException e) {
        // Its topic may have been deleted meanwhile.
        if (!log.openLog().isClosed()) {
          throw e;
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isCorrupt(PartitionLog log) throws IOException {
    try (LogCheck check = log.check()) {
      while (!check.isDone()) {
        if (check.step(CHECK_STEP_BYTES).stream()
            .anyMatch(LogCheck.Finding.Unreadable.class::isInstance)) {
          return true;
        }
      }
    }
    // The check has recorded its findings. Those below the log start do not matter.
    return !log.openLog().state().damageInReach().isEmpty();
  }

  /**
   * Removes the records below each log's start. Returns the logs that still hold such records, and
   * why.
   */
  public Map<PartitionId, String> rewriteFirstSegments() {
    Map<PartitionId, String> failures = new HashMap<>();
    try (var rewrite = new FirstSegmentRewrite()) {
      for (PartitionLog log : List.copyOf(logs)) {
        try {
          log.eraseBelowStart(rewrite);
        } catch (IOException e) {
          if (!log.openLog().isClosed()) {
            failures.put(log.openLog().id(), String.valueOf(e.getMessage()));
          }
        }
      }
    }
    return failures;
  }

  /**
   * Removes the copies of records outside the logs, as in the journal and the bucket's local cache.
   * Call it only when the bucket is known to have every object in use, because the cache may
   * otherwise hold an object's last copy.
   */
  public void eraseCopies() throws IOException {
    context.bucket().ifPresent(bucket -> bucket.store().clearCache());
    context.quarantine().deleteOfDeletedTopics(context.disk());
    try {
      journal.erase().join();
      Replication replication = context.mode().replication();
      if (replication != null) {
        replication.eraseDeleted().join();
      }
    } catch (CompletionException e) {
      throw new IOException(Futures.cause(e).getMessage(), e);
    }
  }

  /** The places that may hold deleted records, and that only an operator can clear. */
  public List<String> uncovered() throws IOException {
    List<String> places = new ArrayList<>();
    Replication replication = context.mode().replication();
    addUnlessEmpty(
        replication == null ? context.disk() : replication.localDisk(),
        LogFiles.quarantine(context.data()),
        places);
    addUnlessEmpty(context.disk(), LogFiles.setAside(context.data()), places);
    if (context.disk().exists(LogFiles.backupLinks(context.data()))) {
      places.add("the files of a running backup; repeat the command when it has ended");
    }

    return places;
  }

  private static void addUnlessEmpty(Disk disk, Path directory, List<String> places)
      throws IOException {
    if (disk.isDirectory(directory) && !disk.list(directory).isEmpty()) {
      places.add(
          directory + ", which may have the only copy of some records; check it and delete it");
    }
  }
}
