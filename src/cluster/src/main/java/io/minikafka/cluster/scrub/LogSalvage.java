package io.minikafka.cluster.scrub;

import io.minikafka.cluster.format.LogEntry;
import io.minikafka.cluster.format.Operation;
import io.minikafka.cluster.ledger.CorruptEntryException;
import io.minikafka.cluster.ledger.EntryCopies;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.codec.MalformedException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads the snapshot and the shared log for a replay, past entries of which no copy is intact.
 *
 * <p>Nearly all bytes of an entry are file contents, which have checksums of their own. So a
 * corrupt copy is replayed if its operations can still be parsed, and recovery then reports the
 * offsets. An entry cannot be skipped, because it may create or rename files.
 *
 * <p>The ledger is marked first. A leader whose cache is intact then replaces it with a snapshot,
 * and this standby restarts instead of taking over with the corrupt bytes. One thread at a time.
 */
public final class LogSalvage {
  private static final System.Logger LOG = System.getLogger(LogSalvage.class.getName());

  private final ReplicaLedgers replica;
  private final Set<Long> withLostEntries = new HashSet<>();

  public LogSalvage(ReplicaLedgers replica) {
    this.replica = replica;
  }

  /** Like {@link LedgerReader#read}. */
  public List<byte[]> read(long ledger, LedgerReader in, long first, int count) throws IOException {
    try {
      return in.read(first, count);
    } catch (CorruptEntryException e) {
      List<byte[]> entries = new ArrayList<>();
      for (EntryCopies entry : in.inspect(first, count)) {
        long number = first + entries.size();
        if (entry.isUnavailable()) {
          throw new IOException(
              "entry %d of ledger %d is corrupt or missing on %s; waiting for the copy on %s"
                  .formatted(number, ledger, entry.bad(), entry.unchecked()),
              e);
        }
        entries.add(entry.isLost() ? salvage(ledger, number, entry) : entry.bytes());
      }
      return entries;
    }
  }

  private byte[] salvage(long ledger, long entry, EntryCopies copies) throws IOException {
    byte[] bytes = copies.bytes();
    String what =
        "entry %d of ledger %d has no intact copy (corrupt or missing: %s)"
            .formatted(entry, ledger, String.join(" and ", copies.bad()));
    if (!withLostEntries.contains(ledger)) {
      replica.scrubStore().markCorrupt(ledger, what);
      withLostEntries.add(ledger);
    }
    try {
      for (Operation operation : LogEntry.decode(bytes).operations()) {
        if (operation instanceof Operation.Write write) {
          replica.lostBytes().addSalvaged(write.file());
        }
      }
    } catch (MalformedException e) {
      throw new IOException(
          what
              + ", and the log cannot be replayed without it. A running broker can replace it;"
              + " otherwise bring back a disk or an object that has it, or restore a backup",
          e);
    }
    LOG.log(Level.ERROR, () -> "Replaying a corrupt copy, because " + what);
    return bytes;
  }

  /** Ends the replica if a snapshot has replaced a ledger that it could not read intact. */
  public void requireLatest() throws IOException {
    if (!withLostEntries.isEmpty() && !replica.replayed().containsAll(withLostEntries)) {
      throw replica.lifecycle().fail("the leader has replaced a corrupt ledger that it replayed");
    }
  }
}
