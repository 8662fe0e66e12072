package io.minikafka.cluster.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TransferLimits;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.PacedBucket;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.RootStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A writer whose PUTs get no response, or a slow one. */
@Timeout(20)
class LatePutTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final BucketStorage storage =
      new BucketStorage(
          bucket, 0, TransferLimits.SMALLEST, Thread::startVirtualThread, System::nanoTime);
  private final AtomicInteger puts = new AtomicInteger();
  private final Semaphore cancelled = new Semaphore(0);

  @Test
  void everyKindOfWriteIsSentAgain() throws Exception {
    bucket.hook((operation, _) ->
        operation == Operation.PUT && puts.incrementAndGet() % 2 == 1 ? hang() : Fault.NONE);
    assertTrue(storage.rootStore().compareAndSet(RootStore.ABSENT, new byte[1]));
    LedgerWriter writer = storage.ledgers().create();
    append(writer).get();
    writer.close();

    cancelled.acquire(4);
    assertEquals(1, storage.ledgers().open(writer.id()).end().entries());
  }

  @Test
  void aConflictWithTheFirstAttemptLeadsToAThird() throws Exception {
    LedgerWriter writer = storage.ledgers().create();
    bucket.hook((operation, _) ->
        switch (operation == Operation.PUT ? puts.incrementAndGet() : 0) {
          case 1 -> hang();
          case 2 -> Fault.UNAVAILABLE;
          default -> Fault.NONE;
        });
    append(writer).get();
    assertEquals(3, puts.get());
  }

  @Test
  void theSecondAttemptCannotPassASeal() throws Exception {
    LedgerWriter writer = storage.ledgers().create();
    new BucketStorage(
            bucket.newClient(), 0, TransferLimits.SMALLEST, Runnable::run, System::nanoTime)
        .ledgers()
        .fence(writer.id());
    bucket.hook((_, _) -> puts.incrementAndGet() == 1 ? hang() : Fault.NONE);
    var failure = assertThrows(ExecutionException.class, append(writer)::get);
    assertTrue(failure.getMessage().contains("fenced"), failure.getMessage());
  }

  @Test
  void aServerThatIsAlwaysSlowSoonGetsEachPutOnce() throws Exception {
    LedgerWriter writer = storage.ledgers().create();
    countPutsThatTake(Duration.ofMillis(500));
    for (int writes = 0; puts.getAndSet(0) != 1; writes++) {
      assertTrue(writes < 10, "every PUT is still sent twice");
      append(writer).get();
    }
  }

  @Test
  void aRepetitionDoesNotWaitForTheTurnOfItsKey() throws Exception {
    var paced = new PacedBucket(bucket, () -> 0, LockSupport::parkNanos);
    LedgerWriter writer =
        new BucketStorage(
                paced, 0, TransferLimits.SMALLEST, Thread::startVirtualThread, System::nanoTime)
            .ledgers()
            .create();
    bucket.hook((_, _) -> puts.incrementAndGet() == 1 ? hang() : Fault.NONE);
    append(writer).get();
    assertTrue(puts.get() > 1);
  }

  @Test
  void aLargeObjectGetsTimeForItsTransfer() throws Exception {
    LedgerWriter writer = storage.ledgers().create();
    countPutsThatTake(Duration.ofSeconds(1));
    var _ = writer.append(new byte[500_000]);
    append(writer).get();
    assertEquals(1, puts.get());
  }

  @Test
  void onlyOneOfSeveralLateWritesIsRepeated() throws Exception {
    LedgerWriter writer = storage.ledgers().create();
    countPutsThatTake(Duration.ofHours(1));
    for (int i = 0; i < 4; i++) {
      var _ = append(writer);
    }
    // The first repetition is cancelled when the second replaces it.
    cancelled.acquire();
    assertTrue(puts.get() <= 4 + 2, puts + " PUTs");
  }

  private void countPutsThatTake(Duration delay) {
    bucket.hook((_, _) -> {
      puts.incrementAndGet();
      return respondAfter(delay);
    });
  }

  private static CompletableFuture<Void> append(LedgerWriter writer) {
    CompletableFuture<Void> confirmed = writer.append(new byte[1]);
    writer.flush();
    return confirmed;
  }

  private Fault hang() {
    return respondAfter(Duration.ofHours(1));
  }

  private Fault respondAfter(Duration delay) {
    try {
      Thread.sleep(delay);
    } catch (InterruptedException e) {
      cancelled.release();
      throw new IllegalStateException(e);
    }
    return Fault.NONE;
  }
}
