package io.minikafka.cluster.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TransferLimits;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.Uploads;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The largest broker has a backlog for its log, its offloads and a recovery point. The link serves
 * its connections in turn, so a renewal of the lease waits for one socket buffer of each.
 */
@Timeout(60)
class SlowLinkTest {
  private static final TransferLimits LARGEST = new TransferLimits(8, 16);
  private static final int PART_UPLOADERS = 3 * LARGEST.offloadThreads();
  private static final int OBJECT_BYTES = 4 << 20;
  private static final int BUFFER_BYTES = 256 << 10;
  private static final long SLOW_BYTES_PER_MS = 10_000;

  /** The lease lasts 6 s, and is renewed after 2 s. */
  private static final long RENEWAL_MS = 4_000;

  private final AtomicLong nowNanos = new AtomicLong();

  /** The PUTs in flight. Running one completes it. */
  private final Queue<Runnable> link = new ConcurrentLinkedQueue<>();

  private final List<Thread> uploaders = new ArrayList<>();

  /** An uploader that wakes up adds to this before it waits again or ends. */
  private final AtomicLong steps = new AtomicLong();

  private boolean besideLog;

  @Test
  void offloadsAndRecoveryPointsLeaveASlowLinkToTheLog() throws Exception {
    besideLog = true;
    assertEquals(4 + 2, mostConnections(625, nowNanos::get));
    assertTrue(mostConnections(100 * SLOW_BYTES_PER_MS, nowNanos::get) > 3 * (4 + 16));
  }

  @Test
  void aLinkOfTenMegabytesASecondCostsNoLease() throws Exception {
    int connections = mostConnections(SLOW_BYTES_PER_MS, nowNanos::get);
    checkRenewal(connections);
    assertEquals(4 + 16, connections, "as many as the smallest broker has");
  }

  /** A window never closes while its clock stands still. */
  @Test
  void windowsThatStayAtTheirMaximumAreFound() throws Exception {
    int connections = mostConnections(SLOW_BYTES_PER_MS, () -> 0);
    assertThrows(AssertionError.class, () -> checkRenewal(connections));
  }

  @Test
  void aFastLinkWidensTheWindows() throws Exception {
    assertTrue(mostConnections(100 * SLOW_BYTES_PER_MS, nowNanos::get) > 3 * (4 + 16));
  }

  @Test
  void aRecoveryPointDoesNotWaitForTheBacklogOfOffloads() throws Exception {
    Uploads uploads = uploads(discarding(), nowNanos::get);
    start(PART_UPLOADERS, uploads.offloads());
    int parts = link.size();
    start(LARGEST.packUploads(), uploads.recoveryPoints());
    int packs = link.size() - parts;
    var _ = drain(SLOW_BYTES_PER_MS);
    assertEquals(TransferLimits.SMALLEST.packUploads(), packs);
  }

  private static void checkRenewal(int connections) {
    long waitMs = (long) connections * BUFFER_BYTES / SLOW_BYTES_PER_MS;
    assertTrue(waitMs < RENEWAL_MS, waitMs + " ms");
  }

  private int mostConnections(long bytesPerMs, LongSupplier windowClock) throws Exception {
    ConditionalBucket bucket = discarding();
    var storage =
        new BucketStorage(
            new ObjectStore(bucket, link::add, Hedging.NONE, 0),
            0,
            new ObjectWindow(LARGEST.objectsInFlight(), windowClock),
            new Random(1));
    LedgerWriter log = storage.ledgers().create();
    byte[] entry = new byte[BUFFER_BYTES];
    // One object less than the queue holds, because the last would check the ledger's metadata.
    for (long i = 0; i < (LARGEST.queuedBytes(true) - OBJECT_BYTES) / BUFFER_BYTES; i++) {
      var _ = log.append(entry);
    }
    log.flush();
    Uploads uploads = uploads(bucket, windowClock);
    start(PART_UPLOADERS, uploads.offloads());
    start(LARGEST.packUploads(), uploads.recoveryPoints());
    return drain(bytesPerMs);
  }

  private Uploads uploads(Bucket bucket, LongSupplier clock) {
    LongSupplier counted =
        () -> {
          steps.incrementAndGet();
          return clock.getAsLong();
        };
    return besideLog
        ? Uploads.besideLog(bucket, () -> false, () -> false, counted)
        : Uploads.of(bucket, LARGEST, counted);
  }

  private void start(int count, Bucket bucket) throws Exception {
    for (int i = 0; i < count; i++) {
      uploaders.add(Thread.startVirtualThread(() -> upload(bucket)));
      awaitUploaders();
    }
  }

  /** Returns the most PUTs that were in flight at once. */
  private int drain(long bytesPerMs) throws Exception {
    int most = 0;
    while (!link.isEmpty()) {
      most = Math.max(most, link.size());
      nowNanos.addAndGet(OBJECT_BYTES / bytesPerMs * 1_000_000);
      link.remove().run();
      awaitUploaders();
    }
    for (Thread uploader : uploaders) {
      uploader.join();
    }
    return most;
  }

  private void upload(Bucket bucket) {
    try {
      for (int part = 0; part < 3; part++) {
        bucket.put("part", Bucket.Source.of(new byte[0]), 0, OBJECT_BYTES);
        steps.incrementAndGet();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitUploaders() throws Exception {
    new Poll(30, 1).until(() -> "uploaders", this::areUploadersIdle);
  }

  /** One pass is not enough: an uploader can wake another that the pass has already seen. */
  private boolean areUploadersIdle() {
    long before = steps.get();
    return IntStream.range(0, 2).allMatch(_ -> uploaders.stream().allMatch(SlowLinkTest::isIdle))
        && steps.get() == before;
  }

  private static boolean isIdle(Thread thread) {
    return !thread.isAlive() || thread.getState() == Thread.State.WAITING;
  }

  /** The log's PUTs wait in their executor, and the others here. */
  private ConditionalBucket discarding() {
    return (ConditionalBucket)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ConditionalBucket.class},
            (_, method, _) ->
                switch (method.getName()) {
                  case "awaitTurn" -> false;
                  case "putIfAtOnce" -> Optional.of("etag");
                  case "put" -> {
                    var stored = new CompletableFuture<Void>();
                    link.add(() -> stored.complete(null));
                    yield stored.join();
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }
}
