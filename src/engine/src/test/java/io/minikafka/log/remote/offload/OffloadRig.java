package io.minikafka.log.remote.offload;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.TransferLimits;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.log.HandExecutor;
import io.minikafka.log.LogBench;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StoreSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** A log with a bucket. Two batches of five records fill a segment. */
final class OffloadRig {
  static final StoreSettings SETTINGS = LogBench.segments(1600);

  final MemoryBucket bucket = new MemoryBucket();
  final HandExecutor uploads = new HandExecutor();
  final LogBench bench;
  final List<String> warnings = new ArrayList<>();
  int requests;
  boolean owned = true;
  PartitionStore store;

  private StoreSettings settings;

  OffloadRig(Path data, StoreSettings settings, int maxSegments) throws IOException {
    this.settings = settings;
    bench = new LogBench(data);
    bench.observer =
        new EngineObserver() {
          @Override
          public void onUpkeepFailed(PartitionId partition, String what, String reason) {
            warnings.add(what + ": " + reason);
          }

          @Override
          public void onCompactionFailed(PartitionId partition, boolean full, String reason) {
            warnings.add("compaction: " + reason);
          }
        };
    bench.bucket = Optional.of(setup(bucket, uploads, maxSegments, 1));
    respond(MemoryBucket.Fault.NONE);
    bench.directory.close();
    start();
  }

  static BucketSetup setup(MemoryBucket bucket, Executor uploads, int maxSegments, long seed) {
    return new BucketSetup(
        bucket,
        uploads,
        Runnable::run,
        new Random(seed),
        1 << 20,
        (long) maxSegments * RemoteSegment.HEAP_BYTES,
        1000,
        TransferLimits.SMALLEST);
  }

  void respond(MemoryBucket.Fault fault) {
    requests = 0;
    bucket.hook((_, _) -> {
      requests++;
      return fault;
    });
  }

  void start() throws IOException {
    bench.directory = bench.openDirectory();
    store = bench.open(settings);
    bench.directory.startOffloading(() -> owned);
  }

  void stop() throws IOException {
    store.close();
    bench.directory.close();
  }

  void restart() throws IOException {
    stop();
    start();
  }

  void configure(StoreSettings changed) {
    settings = changed;
    store.configure(changed);
  }

  /** Appends ten records for each, and fsyncs. */
  void fill(int segments) throws IOException {
    for (int i = 0; i < 2 * segments; i++) {
      bench.append(store, 5, 100);
    }
    store.flush(1);
  }

  void waitSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      bench.advanceMs(1000);
    }
  }

  List<RemoteSegment> remote() throws IOException {
    return RemoteManifest.load(bench.disk, bench.partition()).segments();
  }

  /** Such as "0-20 20-30". */
  String ranges() throws IOException {
    return remote().stream()
        .map(s -> s.baseOffset() + "-" + s.nextOffset())
        .collect(Collectors.joining(" "));
  }

  OffloadStats stats() {
    return bench.directory.offloadStats().orElseThrow();
  }

  /** Flips a bit in the value of a record in the bucket. */
  void corrupt(long offset) {
    String value = offset + ";" + offset + ";" + offset;
    for (byte[] object : bucket.objects().values()) {
      int at = new String(object, StandardCharsets.ISO_8859_1).indexOf(";" + value);
      if (at >= 0) {
        object[at] ^= 4;
        return;
      }
    }
    throw new AssertionError("no object holds offset " + offset);
  }
}
