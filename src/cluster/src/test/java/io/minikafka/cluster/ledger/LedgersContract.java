package io.minikafka.cluster.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.ledger.LedgerReader.End;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What every implementation of {@link Ledgers} and {@link RootStore} must do. */
@Timeout(60)
public abstract class LedgersContract {
  private final String cluster = "contract-" + UUID.randomUUID();

  /** A new connection to a cluster's ledgers. A cluster that was never used is empty. */
  protected abstract Ledgers ledgers(String clusterId) throws Exception;

  /** A new connection to a cluster's root record. */
  protected abstract RootStore rootStore(String clusterId) throws Exception;

  @Test
  void aClosedLedgerHasExactlyItsEntries() throws Exception {
    LedgerWriter writer = ledgers(cluster).create();
    List<byte[]> entries = List.of(entry(1), entry(Ledgers.MAX_ENTRY_BYTES), entry(100));
    entries.stream().map(entry -> append(writer, entry)).toList().getLast().get();
    writer.close();
    try (LedgerReader reader = ledgers(cluster).open(writer.id())) {
      assertEquals(new End(3, true), reader.end());
      assertArrayEquals(entries.toArray(), reader.read(0, 3).toArray());
      assertArrayEquals(entries.subList(1, 2).toArray(), reader.read(1, 1).toArray());
    }
  }

  @Test
  void readingAheadChangesNoResult() throws Exception {
    LedgerWriter writer = ledgers(cluster).create();
    List<byte[]> entries = List.of(entry(1), entry(2), entry(3));
    entries.stream().map(entry -> append(writer, entry)).toList().getLast().get();
    writer.close();
    try (LedgerReader reader = ledgers(cluster).open(writer.id())) {
      assertEquals(3, reader.end().entries());
      for (int first = 0; first < 2; first++) {
        for (int count = 1; count < 3; count++) {
          reader.readAhead(1, 2);
          assertArrayEquals(
              entries.subList(first, first + count).toArray(), reader.read(first, count).toArray());
        }
      }
      reader.readAhead(0, 1);
    }
  }

  @Test
  void anEmptyLedgerCanBeClosedOrFenced() throws Exception {
    Ledgers ledgers = ledgers(cluster);
    LedgerWriter closed = ledgers.create();
    closed.close();
    assertEquals(new End(0, true), end(ledgers.open(closed.id())));
    assertEquals(new End(0, true), end(ledgers.fence(closed.id())));
    long open = ledgers.create().id();
    assertEquals(new End(0, false), end(ledgers.open(open)));
    assertEquals(new End(0, true), end(ledgers.fence(open)));
  }

  @Test
  void aReaderFollowsTheWriterWithoutDisturbingIt() throws Exception {
    LedgerWriter writer = ledgers(cluster).create();
    try (LedgerReader reader = ledgers(cluster).open(writer.id())) {
      append(writer, entry(10)).get();
      for (int confirmed = 1; confirmed < 4; confirmed++) {
        append(writer, entry(10 + confirmed)).get();
        int visible = confirmed;
        await(() -> reader.end().entries() >= visible);
        assertFalse(reader.end().closed());
        assertArrayEquals(entry(9 + visible), reader.read(visible - 1, 1).getFirst());
      }
      ledgers(cluster).open(writer.id()).close();
      append(writer, entry(1)).get();
      writer.close();
      await(() -> reader.end().closed());
      assertEquals(new End(5, true), reader.end());
      assertArrayEquals(entry(1), reader.read(4, 1).getFirst());
    }
  }

  @Test
  void fencingKeepsTheLastConfirmedEntryAndStopsTheWriter() throws Exception {
    LedgerWriter writer = ledgers(cluster).create();
    append(writer, entry(7)).get();
    try (LedgerReader fenced = ledgers(cluster).fence(writer.id())) {
      assertEquals(new End(1, true), fenced.end());
      assertArrayEquals(entry(7), fenced.read(0, 1).getFirst());
    }
    assertThrows(ExecutionException.class, append(writer, entry(8))::get);
    assertThrows(ExecutionException.class, append(writer, entry(9))::get);
    assertEquals(new End(1, true), end(ledgers(cluster).open(writer.id())));
  }

  @Test
  void fencingABusyWriterKeepsEveryEntryThatIsEverConfirmed() throws Exception {
    LedgerWriter writer = ledgers(cluster).create();
    Ledgers rival = ledgers(cluster);
    append(writer, entry(1)).get();
    CompletableFuture<Long> confirmed =
        CompletableFuture.supplyAsync(
            () -> appendUntilFenced(writer), work -> Thread.ofPlatform().start(work));
    End end = end(rival.fence(writer.id()));
    assertTrue(end.closed());
    assertTrue(end.entries() >= 1 + confirmed.get(), end + " lacks confirmed entries");
    assertEquals(end, end(ledgers(cluster).fence(writer.id())));
  }

  @Test
  void aCallbackMayAppend() throws Exception {
    LedgerWriter writer = ledgers(cluster).create();
    append(writer, entry(1)).thenCompose(_ -> append(writer, entry(2))).get();
    writer.close();
    assertEquals(new End(2, true), end(ledgers(cluster).open(writer.id())));
  }

  @Test
  void aClusterListsOnlyItsOwnLedgers() throws Exception {
    Ledgers ledgers = ledgers(cluster);
    assertEquals(Set.of(), ledgers.list());
    LedgerWriter closed = ledgers.create();
    closed.close();
    long open = ledgers.create().id();
    ledgers(cluster + "-other").create().close();
    assertEquals(Set.of(closed.id(), open), ledgers(cluster).list());
  }

  @Test
  void aDeletedLedgerIsGoneAndItsIdIsNotReused() throws Exception {
    Ledgers ledgers = ledgers(cluster);
    LedgerWriter writer = ledgers.create();
    append(writer, entry(1)).get();
    ledgers.delete(writer.id());
    ledgers.delete(writer.id());
    assertThrows(NoSuchLedgerException.class, () -> ledgers.open(writer.id()));
    assertThrows(NoSuchLedgerException.class, () -> ledgers.fence(writer.id()));
    assertEquals(Set.of(), ledgers.list());
    assertNotEquals(writer.id(), ledgers.create().id());
  }

  @Test
  void spaceIsReported() throws Exception {
    Ledgers.Space space = ledgers(cluster).space();
    assertTrue(0 < space.freeBytes() && space.freeBytes() <= space.totalBytes(), space::toString);
  }

  @Test
  void theRootRecordChangesOnlyFromTheExpectedVersion() throws Exception {
    RootStore one = rootStore(cluster);
    RootStore other = rootStore(cluster);
    assertEquals(Optional.empty(), one.read());
    assertFalse(one.compareAndSet(0, entry(9)));
    assertTrue(one.compareAndSet(RootStore.ABSENT, entry(1)));
    assertFalse(other.compareAndSet(RootStore.ABSENT, entry(9)));
    assertEquals(0, other.read().orElseThrow().version());
    assertTrue(other.compareAndSet(0, entry(2)));
    assertFalse(one.compareAndSet(0, entry(9)));
    assertEquals(1, one.read().orElseThrow().version());
    assertArrayEquals(entry(2), one.read().orElseThrow().value());
    assertEquals(Optional.empty(), rootStore(cluster + "-other").read());
  }

  /** Returns how many entries were confirmed, after checking that they are a prefix. */
  private static long appendUntilFenced(LedgerWriter writer) {
    long confirmed = 0;
    while (true) {
      List<CompletableFuture<Boolean>> burst = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        burst.add(append(writer, entry(20)).handle((_, error) -> error == null));
      }
      List<Boolean> outcomes = burst.stream().map(CompletableFuture::join).toList();
      if (outcomes.contains(false)) {
        assertTrue(outcomes.lastIndexOf(true) < outcomes.indexOf(false), outcomes::toString);
        return confirmed + outcomes.indexOf(false);
      }
      confirmed += outcomes.size();
      LockSupport.parkNanos(100_000);
    }
  }

  private static CompletableFuture<Void> append(LedgerWriter writer, byte[] entry) {
    CompletableFuture<Void> confirmed = writer.append(entry);
    writer.flush();
    return confirmed;
  }

  private static End end(LedgerReader reader) throws IOException {
    try (reader) {
      return reader.end();
    }
  }

  private static byte[] entry(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    new Poll(30, 5).until(() -> "a condition", condition);
  }
}
