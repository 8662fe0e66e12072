package io.minikafka.cluster.log;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.cluster.format.LogEntry;
import io.minikafka.cluster.format.Operation;
import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.cluster.ledger.StorageProfile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When entries are sent and who waits, with appends that the test confirms by hand. */
@Timeout(30)
class SharedLogTest {
  private static final int MAX_QUEUED_BYTES = 1 << 20;

  private final MemoryStorage storage = new MemoryStorage();
  private final MemoryStorage.Client client = storage.connect();
  private final HandTimers timers = new HandTimers();
  private final List<String> fatal = new CopyOnWriteArrayList<>();
  private SharedLog log;
  private long ledger;

  interface Blocking {
    void run() throws IOException;
  }

  @BeforeEach
  void start() throws IOException {
    Lifecycle lifecycle = new Lifecycle(fatal::add);
    RootRecord root = new RootRecord(client, lifecycle);
    LedgerWriter writer = client.create();
    ledger = writer.id();
    root.replace(Root.empty(0).withLog(ledger));
    log =
        new SharedLog(
            root, writer, 0, () -> MAX_QUEUED_BYTES, StorageProfile.UNBATCHED, timers, lifecycle);
    log.start();
    client.holdAppends();
  }

  @Test
  void waitersBeyondTwoEntriesInFlightShareTheNext() throws Exception {
    List<FutureTask<Void>> waiters = List.of(fsync(), fsync(), fsync(), fsync());
    assertEquals(2, client.heldAppends());
    client.releaseOne();
    waiters.getFirst().get();
    assertFalse(waiters.get(1).isDone());
    client.releaseAppends();
    waiters.getLast().get();
    assertEquals(List.of(1, 1, 2), operationsPerEntry(ledger));
  }

  @Test
  void fullEntriesAreSentUnaskedAndAFullQueueBlocksWriters() throws Exception {
    fillQueue();
    assertEquals(2, client.heldAppends());
    FutureTask<Void> writer = blocked(log::awaitSpace);
    client.releaseOne();
    writer.get();
  }

  @ParameterizedTest
  @CsvSource({"1, 32, 64", "100, 2, 8", "900, 2, 2"})
  void aBurstKeepsInFlightWhatTheNodesConfirmInTime(int msPerEntry, int atLeast, int atMost) {
    for (int i = 0; i < 16; i++) {
      fillQueue();
    }
    int peak = 0;
    while (log.confirmed() < log.end()) {
      peak = Math.max(peak, client.heldAppends());
      timers.advanceMs(msPerEntry);
      client.releaseOne();
    }
    assertTrue(peak >= atLeast && peak <= atMost, peak + " entries in flight");
  }

  @Test
  void aFenceFailsEveryWaiterAndIsFatalOnce() throws Exception {
    List<FutureTask<Void>> waiters = List.of(fsync(), fsync(), fsync());
    storage.connect().fence(ledger).close();
    client.releaseAppends();
    waiters.forEach(waiter -> assertThrows(ExecutionException.class, waiter::get));
    assertThrows(IOException.class, log::awaitSpace);
    assertEquals(1, fatal.size());
    assertEquals(0, log.confirmed());
  }

  @Test
  void theTimerSendsWhatNobodyWaitsForAndThenOneHeartbeatASecond() {
    client.releaseAppends();
    add(1);
    timers.advanceMs(2_600);
    assertEquals(List.of(1, 0, 0, 0), operationsPerEntry(ledger));
  }

  @Test
  void steadyTrafficNeedsNoEmptyEntries() throws IOException {
    client.releaseAppends();
    for (int i = 0; i < 3; i++) {
      log.awaitConfirmed(add(1));
      timers.advanceMs(200);
    }
    assertEquals(List.of(1, 1, 1), operationsPerEntry(ledger));
  }

  @Test
  void aRollWritesNothingToTheNewLedgerUntilTheOldOneIsConfirmed() throws Exception {
    LedgerWriter next = client.create();
    add(1);
    FutureTask<Void> roll = blocked(() -> log.roll(next, LongSupplier::getAsLong));
    FutureTask<Void> later = fsync();
    assertEquals(1, client.heldAppends());
    client.observe(step -> {
      if (step.endsWith("compareAndSet") && !storage.entries(next.id()).isEmpty()) {
        fatal.add("written before the root record names it");
      }
    });
    client.releaseAppends();
    roll.get();
    later.get();
    assertEquals(List.of(1), operationsPerEntry(ledger));
    assertEquals(List.of(1), operationsPerEntry(next.id()));
    assertEquals(List.of(), fatal);
  }

  private void fillQueue() {
    for (int i = 0; i < MAX_QUEUED_BYTES / Operation.MAX_WRITE_BYTES; i++) {
      add(Operation.MAX_WRITE_BYTES);
    }
  }

  private long add(int bytes) {
    long position = log.add(new Operation.Write(1, 0, ByteBuffer.allocate(bytes)));
    log.send();
    return position;
  }

  private FutureTask<Void> fsync() throws InterruptedException {
    long position = add(1);
    return blocked(() -> log.awaitConfirmed(position));
  }

  /** Starts a call on a thread of its own, and returns once it waits. */
  static FutureTask<Void> blocked(Blocking call) throws InterruptedException {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          call.run();
          return null;
        });
    Thread thread = Thread.ofPlatform().daemon().start(task);
    long deadline = System.nanoTime() + SECONDS.toNanos(20);
    while (thread.getState() != Thread.State.WAITING) {
      assertTrue(!task.isDone() && System.nanoTime() < deadline, "the call does not wait");
      Thread.sleep(1);
    }
    return task;
  }

  private List<Integer> operationsPerEntry(long id) {
    return storage.entries(id).stream().map(e -> LogEntry.decode(e).operations().size()).toList();
  }
}
