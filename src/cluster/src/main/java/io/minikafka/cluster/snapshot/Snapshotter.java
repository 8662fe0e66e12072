package io.minikafka.cluster.snapshot;

import io.minikafka.cluster.disk.Capture;
import io.minikafka.cluster.disk.FileCopy;
import io.minikafka.cluster.disk.FileSelector;
import io.minikafka.cluster.disk.NeededArchives;
import io.minikafka.cluster.format.LogEntry;
import io.minikafka.cluster.format.Operation;
import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.log.SharedLog;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.TreeSet;

/**
 * Replaces the shared log so far with a snapshot, while writes go on.
 *
 * <ol>
 *   <li>List the cluster's ledgers.
 *   <li>Roll the log, and capture names and lengths at exactly that position.
 *   <li>Write the listing and the unarchived bytes to a ledger, and close it. With a bucket this
 *       step comes later, and omits the bytes of the segments that have been deleted by then.
 *   <li>Wait until the log is confirmed. The copy may reflect later overwrites, truncations and
 *       deletions, and replay repeats those only if they are in the log.
 *   <li>Publish the snapshot by compare-and-set. Until then, a crash leaves only unused ledgers.
 * </ol>
 *
 * <p>A listed ledger that is not one of the snapshot's archives is never needed again. This leader
 * is writing no other ledger. Another broker creates its first ledger after reading the record, so
 * if that ledger is in the list, step 5 makes its takeover fail, or else fails itself.
 */
final class Snapshotter {
  private static final System.Logger LOG = System.getLogger(Snapshotter.class.getName());

  /**
   * A snapshot after step 2. Until it is published or closed, nothing may be archived.
   *
   * @param listed the result of step 1
   */
  record Pending(Set<Long> listed, Capture capture, long timeMs) implements AutoCloseable {
    @Override
    public void close() {
      capture.close();
    }
  }

  private final Ledgers ledgers;
  private final SharedLog log;
  private final FileSelector selector;
  private final NeededArchives archives;
  private final LedgerOutput.Progress progress;

  Snapshotter(
      Ledgers ledgers,
      SharedLog log,
      FileSelector selector,
      NeededArchives archives,
      LedgerOutput.Progress progress) {
    this.archives = archives;
    this.ledgers = ledgers;
    this.log = log;
    this.selector = selector;
    this.progress = progress;
  }

  Pending capture(long nowMs) throws IOException {
    Set<Long> listed = ledgers.list();
    LOG.log(Level.DEBUG, "Taking a snapshot");
    LedgerWriter nextLog = ledgers.create();
    return new Pending(listed, log.roll(nextLog, selector::capture), nowMs);
  }

  /** Returns the ledgers that the snapshot has made obsolete. Closes it in any case. */
  Set<Long> publish(Pending pending) throws IOException {
    try (pending) {
      Root.Snapshot snapshot = write(pending.capture, pending.timeMs);
      log.awaitConfirmed(log.end());
      log.publish(snapshot);
      LOG.log(Level.DEBUG, () -> "Published a snapshot in ledger " + snapshot.ledger());
      Set<Long> used = pending.capture.archiveLedgers();
      archives.snapshotPublished(used);
      Set<Long> obsolete = new TreeSet<>(pending.listed);
      obsolete.removeAll(used);
      return obsolete;
    }
  }

  private Root.Snapshot write(Capture capture, long timeMs) throws IOException {
    try (LedgerOutput out = new LedgerOutput(ledgers, progress)) {
      LogEntry.Builder entry = new LogEntry.Builder(0);
      capture.list(operation -> out.add(operation, entry));
      for (FileCopy file : capture.contents()) {
        file.readInto((at, bytes) -> out.add(new Operation.Write(file.fileId(), at, bytes), entry));
        file.close();
      }
      out.append(entry.take());
      return new Root.Snapshot(out.finish(), entry.end(), capture.logPosition(), timeMs);
    }
  }
}
