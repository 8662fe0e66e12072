package io.minikafka.cluster.disk;

import static io.minikafka.cluster.format.Archive.ENTRY_BYTES;

import io.minikafka.cluster.format.Archive;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Where this broker has found that no copy is intact. It is not stored. Any thread. */
public final class LostBytes {
  private final Map<Long, BitSet> entriesByLedger = new HashMap<>();

  /** The IDs of the files whose cached bytes came from a corrupt copy. */
  private final Set<Long> salvagedFiles = new HashSet<>();

  /** Records the latest result for an entry. It changes if a node gets its old disk back. */
  public synchronized void setLost(long ledger, long entry, boolean lost) {
    if (lost || entriesByLedger.containsKey(ledger)) {
      entriesByLedger.computeIfAbsent(ledger, _ -> new BitSet()).set(Math.toIntExact(entry), lost);
    }
  }

  /** The ledgers in which an entry was found lost, until they are forgotten. */
  public synchronized Set<Long> ledgers() {
    return Set.copyOf(entriesByLedger.keySet());
  }

  public synchronized void forget(long ledger) {
    entriesByLedger.remove(ledger);
  }

  public synchronized void addSalvaged(long fileId) {
    salvagedFiles.add(fileId);
  }

  synchronized boolean isEmpty() {
    return entriesByLedger.isEmpty() && salvagedFiles.isEmpty();
  }

  synchronized boolean wasSalvaged(FileNode file) {
    return salvagedFiles.contains(file.id);
  }

  /** Whether a part of the file is neither in the cache nor intact in its archive. */
  synchronized boolean isIncomplete(FileNode file) {
    Archive archive = file.archive;
    if (archive == null || file.cached != null) {
      return false;
    }
    BitSet lost = entriesByLedger.get(archive.ledger());
    int next = lost == null ? -1 : lost.nextSetBit((int) (archive.position() / ENTRY_BYTES));
    return next >= 0 && (long) next * ENTRY_BYTES < archive.position() + file.length;
  }
}
