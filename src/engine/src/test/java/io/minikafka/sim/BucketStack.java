package io.minikafka.sim;

import io.minikafka.EngineObserver;
import io.minikafka.TransferLimits;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.disk.Disk;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.PartitionLog;
import io.minikafka.log.remote.offload.BucketSetup;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.PartitionStores;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.Tiering;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * The local log with a bucket, to which every topic offloads constantly.
 *
 * <p>Each request counts as an operation of the simulated disk, so a process can end before it.
 * Other work runs during uploads. Objects that the log does not name as in use are deleted at once,
 * and a request while a log is being opened is a violation.
 */
final class BucketStack implements Stack {
  private static final List<Fault> FAULTS = List.of(Fault.values());
  private static final int PART_BYTES = 700;
  private static final long CACHE_BYTES = 6_000;

  final MemoryBucket bucket = new MemoryBucket();
  private final Random random;

  /** One in so many PUTs has a fault; 0 for none. */
  int putsPerFault;

  long segmentListBytes = 1 << 20;
  boolean owned = true;

  /** The data directory's disk. */
  DiskSource disk = process -> process.disk;

  // For negative controls.
  UnaryOperator<Bucket> changeBucket = UnaryOperator.identity();
  boolean reusesKeys;

  /** Of the latest process. */
  LogDirectory directory;

  private boolean opening;
  private boolean nested;

  interface DiskSource {
    Disk open(Process process) throws IOException;
  }

  BucketStack(long seed) {
    this.random = new Random(seed);
  }

  BucketStack withFaults() {
    putsPerFault = 12;
    return this;
  }

  @Override
  public PartitionStores open(Process process) throws IOException {
    nested = false;
    opening = true;
    bucket.hook((operation, key) -> onRequest(process, operation, key));
    var setup =
        new BucketSetup(
            changeBucket.apply(bucket),
            process.worker,
            Runnable::run,
            new Random(reusesKeys ? 0 : random.nextLong()),
            CACHE_BYTES,
            segmentListBytes,
            PART_BYTES,
            TransferLimits.SMALLEST);
    directory =
        Stack.open(
            process,
            disk.open(process),
            ignoringInjectedFaults(process.observer),
            Optional.of(setup));
    opening = false;
    directory.startOffloading(() -> owned);
    return new ChangedStores(directory, BucketStack::alwaysTiered, busy -> opening = busy);
  }

  private Fault onRequest(Process process, RequestCounters.Operation operation, String key)
      throws IOException {
    if (opening) {
      throw new Violation("startup needs the bucket: %s %s", operation, key);
    }
    ((SimDisk) process.disk).countOperation(operation + " " + key);
    if (operation != RequestCounters.Operation.PUT || putsPerFault == 0) {
      return Fault.NONE;
    }
    if (!nested && random.nextInt(4) == 0) {
      nested = true;
      process.step();
      nested = false;
    }
    if (random.nextInt(8) == 0) {
      bucket.deliverLate();
      deleteUnused();
    }
    return random.nextInt(putsPerFault) == 0
        ? FAULTS.get(random.nextInt(FAULTS.size()))
        : Fault.NONE;
  }

  void deleteUnused() {
    directory
        .remoteSegmentIds()
        .ifPresent(used ->
            bucket
                .objects()
                .keySet()
                .removeIf(key -> !used.contains(UUID.fromString(key.split("/", -1)[1]))));
  }

  /** Also compacted topics, which stay local by default. */
  private static PartitionStore alwaysTiered(PartitionStore store) {
    PartitionStore tiered =
        new ForwardingStore(store) {
          @Override
          public void configure(StoreSettings settings) {
            super.configure(settings.remoteStorage() ? settings : settings.withTiering(Tiering.ON));
          }
        };
    tiered.configure(((PartitionLog) store).openLog().settings());
    return tiered;
  }

  private static EngineObserver ignoringInjectedFaults(EngineObserver observer) {
    return (EngineObserver)
        Proxy.newProxyInstance(
            EngineObserver.class.getClassLoader(),
            new Class<?>[] {EngineObserver.class},
            (_, method, arguments) -> {
              try {
                return Arrays.toString(arguments).contains(": injected ")
                    ? null
                    : method.invoke(observer, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
