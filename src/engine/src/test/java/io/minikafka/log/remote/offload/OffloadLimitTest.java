package io.minikafka.log.remote.offload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.log.LogBench;
import io.minikafka.partition.PartitionStore;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Poll;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A large broker has a thread for each of its partitions, and all of them have a backlog. */
@Timeout(120)
@Extended
class OffloadLimitTest {
  private static final int PARTITIONS = 9;
  private static final int SEGMENTS = 64;

  /** The default of {@code storage.open-sealed-segments}. */
  private static final int RESERVED_FILES = 512;

  private record Request(Thread thread, CompletableFuture<Void> response) {}

  private final BlockingQueue<Request> inFlight = new LinkedBlockingQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean owned = true;

  @Test
  void offloadsOpenNoMoreSegmentsThanAreReserved() throws Exception {
    Queue<Runnable> offloads = new ConcurrentLinkedQueue<>();
    var bucket = new MemoryBucket();
    var setup =
        new BucketSetup(bucket, offloads::add, Runnable::run, new Random(1), 1 << 20, 1 << 20);
    var bench = new LogBench(Path.of("/data"), new SimDisk(1), Optional.of(setup));
    for (int i = 0; i < PARTITIONS; i++) {
      bench.writeAs = new PartitionId(LogBench.ID.topicId(), i);
      PartitionStore store = bench.directory.open(bench.writeAs, OffloadRig.SETTINGS);
      for (int segment = 0; segment <= SEGMENTS; segment++) {
        bench.append(store, 10, 100);
      }
      store.flush(1);
    }
    bucket.hook((_, _) -> {
      awaitResponse();
      return MemoryBucket.Fault.NONE;
    });
    bench.directory.startOffloading(() -> owned);
    bench.advanceMs(1_000);
    // The check spreads its uploads over the next second.
    bench.advanceMs(999);
    assertEquals(PARTITIONS, offloads.size());
    while (!offloads.isEmpty()) {
      runUntilItWaits(offloads.remove());
    }
    assertTrue(bench.disk.openFiles.get() <= RESERVED_FILES, bench.disk.openFiles + " files");

    // Those that wait end without using the disk, which takes one thread at a time.
    owned = false;
    while (!inFlight.isEmpty()) {
      respond();
    }
    for (Thread thread : threads) {
      thread.join();
    }
    owned = true;
    bucket.always(MemoryBucket.Fault.NONE);
    bench.advanceMs(1);
    bench.advanceMs(999);
    while (!offloads.isEmpty()) {
      offloads.remove().run();
    }
    assertEquals(PARTITIONS, bench.directory.offloadStats().orElseThrow().remoteSegments());
  }

  @ParameterizedTest
  @CsvSource({"1024, 4", "64, 8", "5, 64"})
  void largeSegmentsMoveAFewAtATime(long segmentMib, int concurrent) throws Exception {
    var limit = new OffloadLimit();
    for (int i = 0; i < 64; i++) {
      runUntilItWaits(() -> {
        try (var _ = limit.acquire(1, segmentMib << 20)) {
          awaitResponse();
        }
      });
    }
    assertEquals(concurrent, inFlight.size());
    for (int i = 0; i < 64; i++) {
      respond();
    }
  }

  private void runUntilItWaits(Runnable offload) throws Exception {
    Thread thread = Thread.ofPlatform().daemon().start(offload);
    threads.add(thread);
    new Poll(60, 1).until(() -> "an offload", () -> thread.getState() == Thread.State.WAITING);
  }

  private void awaitResponse() {
    var response = new CompletableFuture<Void>();
    inFlight.add(new Request(Thread.currentThread(), response));
    response.join();
  }

  private void respond() throws InterruptedException {
    Request request = inFlight.take();
    request.response.complete(null);
    request.thread.join();
  }
}
