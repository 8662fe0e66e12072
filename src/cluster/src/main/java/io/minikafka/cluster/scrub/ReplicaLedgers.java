package io.minikafka.cluster.scrub;

import io.minikafka.cluster.disk.ArchivedFiles;
import io.minikafka.cluster.disk.FileStore;
import io.minikafka.cluster.disk.LostBytes;
import io.minikafka.cluster.disk.NeededArchives;
import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.ScrubStore;
import io.minikafka.cluster.log.Lifecycle;
import io.minikafka.cluster.log.RootRecord;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The ledgers that a replica's data is in. Any thread. */
public record ReplicaLedgers(
    Ledgers ledgers, ScrubStore scrubStore, RootRecord root, FileStore store, Lifecycle lifecycle) {

  ArchivedFiles archives() {
    return new ArchivedFiles(store);
  }

  LostBytes lostBytes() {
    return store.lostBytes();
  }

  /**
   * What the next snapshot replaces: the last one, the log ledgers, and the archives that only a
   * replay of the log still reads.
   */
  NavigableSet<Long> replayed() {
    NavigableSet<Long> ids = new TreeSet<>(new NeededArchives(store).ledgers());
    ids.removeAll(archives().ledgers());
    Root current = root.current();
    ids.addAll(current.logs());
    if (current.snapshot().exists()) {
      ids.add(current.snapshot().ledger());
    }
    return ids;
  }

  /** Those, and the archives. */
  NavigableSet<Long> inUse() {
    NavigableSet<Long> ids = replayed();
    ids.addAll(archives().ledgers());
    return ids;
  }
}
