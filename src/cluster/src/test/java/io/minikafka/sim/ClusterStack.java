package io.minikafka.sim;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.cluster.LedgerReplica;
import io.minikafka.cluster.Replica;
import io.minikafka.cluster.ReplicaSettings;
import io.minikafka.cluster.bucket.BucketStorage;
import io.minikafka.cluster.bucket.SimBucket;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.cluster.ledger.StorageProfile;
import io.minikafka.disk.Disk;
import io.minikafka.partition.PartitionStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The local log on a replicated disk: every process takes over from the one before, with an empty
 * cache. The limits are so small that most reads are remote and snapshots are frequent.
 *
 * <p>Every call to the storage nodes counts as two operations of the simulated disk, so a process
 * can end before or after it.
 */
final class ClusterStack implements Stack {
  final MemoryStorage storage = new MemoryStorage();

  /** How often each step of {@link MemoryStorage.Observer} was taken. */
  final Map<String, Integer> steps = new HashMap<>();

  /** The disk's operation number just before each change to the storage nodes. */
  final List<Long> changes = new ArrayList<>();

  private final UnaryOperator<Ledgers> changeLedgers;
  private final UnaryOperator<Disk> changeDisk;

  Function<Path, ReplicaSettings> settings =
      data -> new ReplicaSettings(data, 4_000, 3_000, 12_000, 3_500, 0, 4 << 20);

  private StorageProfile profile = StorageProfile.UNBATCHED;

  /** The step that fails, if any. */
  String failing = "";

  /** Of the latest process. */
  Disk disk;

  ClusterStack() {
    this(ledgers -> ledgers, disk -> disk);
  }

  /** With deliberate bugs. */
  ClusterStack(UnaryOperator<Ledgers> changeLedgers, UnaryOperator<Disk> changeDisk) {
    this.changeLedgers = changeLedgers;
    this.changeDisk = changeDisk;
  }

  /** The log behaves as it does on a bucket, with fewer fsyncs. */
  static ClusterStack batched() {
    ClusterStack stack = new ClusterStack();
    stack.profile = new StorageProfile(4 << 20, 0, 3_000);
    return stack;
  }

  /** The same with the ledgers in a bucket. */
  static Stack on(MemoryBucket bucket) {
    Random ids = new Random(bucket.objects().size());
    return process -> {
      BucketStorage storage = SimBucket.direct(bucket, ids);
      Disk taken = new ClusterStack().takeOver(process, storage.ledgers(), storage.rootStore());
      return Stack.local(_ -> taken).open(process);
    };
  }

  @Override
  public PartitionStores open(Process process) throws IOException {
    Disk taken = takeOver(process);
    return Stack.local(_ -> taken).open(process);
  }

  Disk takeOver(Process process) throws IOException {
    MemoryStorage.Client client =
        storage.new Client() {
          @Override
          public StorageProfile profile() {
            return profile;
          }
        };
    client.observe(step -> {
      steps.merge(step, 1, Integer::sum);
      SimDisk local = (SimDisk) process.disk;
      if (step.matches("before (append|create|close|fence|compareAndSet|delete)")) {
        changes.add(local.operations());
      }
      local.countOperation(step);
      if (step.equals(failing)) {
        throw new IOException("no storage node responds");
      }
    });
    return takeOver(process, client, client);
  }

  private Disk takeOver(Process process, Ledgers ledgers, RootStore root) throws IOException {
    Path data = process.directory;
    Replica replica =
        LedgerReplica.open(
            settings.apply(data),
            new Replica.Dependencies(
                changeLedgers.apply(ledgers),
                root,
                process.disk,
                process.clock,
                process.clock,
                process.worker,
                process::mustEnd));
    disk = changeDisk.apply(replica.takeOver());
    return disk;
  }
}
