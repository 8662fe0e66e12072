package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.DirectoryKind;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.cluster.Replica;
import io.minikafka.cluster.ReplicaSettings;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.disk.AlreadyLockedException;
import io.minikafka.disk.Disk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** The replica through which a restore writes into a cluster. Blocks. */
final class RestoreReplica implements Closeable {
  private static final long POLL_MS = 100;

  /** Covers a snapshot, the deletion of the ledgers that it replaces, and the nodes' cleanup. */
  private static final long SPACE_TIMEOUT_MS = 300_000;

  private final Path data;
  private final Replica replica;

  RestoreReplica(BrokerSettings settings, Ledgers ledgers, RootStore rootStore, Path data)
      throws IOException {
    this.data = data;
    Optional<String> foreign = DirectoryKind.error(data, true);
    if (foreign.isPresent()) {
      throw new IOException(foreign.get());
    }
    ReplicaSettings ofBroker = ClusterSetup.replica(settings);
    try {
      replica =
          ClusterSetup.openReplica(
              new ReplicaSettings(
                  data,
                  // Nothing is read back, and every snapshot copies what is not archived.
                  Math.min(ofBroker.cacheBytes(), ofBroker.activeBytes()),
                  ofBroker.activeBytes(),
                  ofBroker.snapshotBytes(),
                  ofBroker.snapshotIntervalMs(),
                  ofBroker.deleteDelayMs(),
                  ofBroker.memoryBytes()),
              ledgers,
              rootStore,
              InstantSource.system(),
              // The next call on the replica throws the reason.
              _ -> {});
    } catch (AlreadyLockedException e) {
      throw new IOException("%s is in use; choose another --data-dir".formatted(data), e);
    }
  }

  Replica replica() {
    return replica;
  }

  /** Takes over the cluster. */
  void extract(Restore.Source source, ArchiveReader.Listener progress) throws IOException {
    Disk disk = replica.takeOver();
    ArchiveReader.Listener backPressure =
        new ArchiveReader.Listener() {
          @Override
          public void onFile(String path) throws IOException {
            replica.shrinkCache();
            awaitSpace(disk, data);
          }
        };
    new Restore(disk, data).run(source, backPressure, progress);
  }

  /** Archived segments are stored twice until the log that holds them has been deleted. */
  private static void awaitSpace(Disk disk, Path data) throws IOException {
    long deadline = System.nanoTime() + MILLISECONDS.toNanos(SPACE_TIMEOUT_MS);
    while (disk.usableBytes(data) == 0) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the storage nodes or the volume of %s are full".formatted(data));
      }
      LockSupport.parkNanos(MILLISECONDS.toNanos(POLL_MS));
    }
  }

  @Override
  public void close() throws IOException {
    replica.close();
  }
}
