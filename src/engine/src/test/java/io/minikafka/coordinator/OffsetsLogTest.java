package io.minikafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.codec.Bytes;
import io.minikafka.codec.MalformedException;
import io.minikafka.partition.FakeStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.Replay;
import io.minikafka.partition.StorageExhaustedException;
import io.minikafka.record.BatchMarker;
import io.minikafka.result.BrokerError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OffsetsLogTest {
  private final List<Optional<GroupReply.Failed>> outcomes = new ArrayList<>();

  private static void gather(TestLog log, String... keysAndValues) {
    for (String pair : keysAndValues) {
      String[] both = pair.split("=", 2);
      log.log.gather(
          TestLog.text(both[0]), both.length == 1 ? null : TestLog.text(both[1]), List.of(), false);
    }
  }

  private void append(TestLog log, String... keysAndValues) {
    gather(log, keysAndValues);
    var _ = log.log.append(outcomes::add);
  }

  /** Remembers what was replayed as {@code key=value} and {@code key}, and what was missing. */
  private static final class Lines implements Replay.Sink {
    final List<String> lines = new ArrayList<>();

    @Override
    public void replay(long offset, Bytes key, Optional<Bytes> value) {
      if (text(key).equals("unknown")) {
        throw new MalformedException("key type 9");
      }
      lines.add(text(key) + value.map(bytes -> "=" + text(bytes)).orElse(""));
    }

    @Override
    public void missing(Replay.Damage damage) {
      lines.add("missing %d to %d".formatted(damage.from(), damage.to()));
    }

    private static String text(Bytes bytes) {
      return new String(bytes.toArray(), StandardCharsets.UTF_8);
    }
  }

  private static List<String> replay(TestLog log) throws IOException {
    Lines lines = new Lines();
    Replay.of(TestLog.partition(log.store), OffsetsLog.NAME, lines, true);
    return lines.lines;
  }

  @Test
  void gatheredRecordsFormOneBatchAndAreReplayedInOrder() throws IOException {
    TestLog log = new TestLog();
    append(log, "a=1", "b=2", "a");
    log.store.force();
    assertEquals(1, log.store.batches.size());
    assertEquals(List.of("a=1", "b=2", "a"), replay(log));
  }

  /** No batch may be larger than the log takes. */
  @Test
  void independentRecordsAreSplitIntoSeveralBatches() throws IOException {
    TestLog log = new TestLog();
    ByteBuffer large = ByteBuffer.allocate(1 << 20);
    for (int i = 0; i < 20; i++) {
      log.log.gather(TestLog.text("k" + i), large.duplicate(), List.of(), true);
    }
    log.log.gather(TestLog.text("last"), large.duplicate(), List.of(), false);
    var _ = log.log.append(outcomes::add);
    for (int batches = 1; batches <= 3; batches++) {
      assertEquals(List.of(), outcomes);
      assertEquals(batches, log.store.batches.size());
      log.store.force();
    }
    assertEquals(List.of(Optional.empty()), outcomes);
    assertEquals(21, replay(log).size());
    append(log, "a=1");
    log.store.force();
    assertEquals(4, log.store.batches.size());
  }

  @Test
  void recordsThatBelongTogetherOverflowTogether() throws IOException {
    TestLog log = new TestLog();
    ByteBuffer large = ByteBuffer.allocate(1 << 20);
    for (int commit = 0; commit < 3; commit++) {
      log.log.gather(TestLog.text("commit" + commit), large.duplicate(), List.of(), true);
      for (int page = 0; page < 4; page++) {
        log.log.gatherInSameBatch(TestLog.text("page" + page), large.duplicate(), List.of());
      }
    }
    assertEquals(10, log.log.gatheredRecords());
    var _ = log.log.append(outcomes::add);
    log.store.force();
    log.store.force();
    assertEquals(2, log.store.batches.size());
    assertEquals(15, replay(log).size());
  }

  @Test
  void anAppendCompletesWhenItIsDurable() {
    TestLog log = new TestLog();
    append(log, "a=1");
    assertEquals(List.of(), outcomes);
    log.store.force();
    assertEquals(List.of(Optional.empty()), outcomes);
  }

  @Test
  void unflushedRecordsAreNotReplayed() throws IOException {
    TestLog log = new TestLog();
    append(log, "a=1");
    log.store.force();
    append(log, "a=2");
    assertEquals(List.of("a=1"), replay(log));
  }

  @Test
  void droppedRecordsAreNotAppended() throws IOException {
    TestLog log = new TestLog();
    gather(log, "a=1");
    log.log.drop();
    assertEquals(0, log.log.gatheredRecords());
    append(log, "b=2");
    log.store.force();
    assertEquals(List.of("b=2"), replay(log));
  }

  @Test
  void aRefusedAppendSaysWhyAndLeavesNothing() throws IOException {
    TestLog log = new TestLog();
    log.store.forceOnFlush = true;
    log.store.appendFault =
        Optional.of(() -> {
          throw new StorageExhaustedException("full", new IOException("full"));
        });
    append(log, "a=1");
    log.store.appendFault = Optional.empty();
    append(log, "b=2");
    assertEquals(BrokerError.DISK_FULL, outcomes.getFirst().orElseThrow().error());
    assertEquals(List.of("b=2"), replay(log));
  }

  @Test
  void aLargeBatchIsReadBackWholeAndItsBufferNotKept() throws IOException {
    TestLog log = new TestLog();
    log.store.forceOnFlush = true;
    String large = "x".repeat(9 << 20);
    append(log, "a=" + large);
    append(log, "b=2");
    assertEquals(List.of("a=" + large, "b=2"), replay(log));
  }

  @Test
  void corruptionIsReportedWithThePrecedingTimeAndSkipped() throws IOException {
    FakeStore store =
        new FakeStore() {
          @Override
          public ReadResult read(long offset, int maxBytes, boolean atLeastOne, long limit)
              throws IOException {
            return offset >= 1 && offset < 3
                ? new ReadResult.Damaged(1, 3)
                : super.read(offset, maxBytes, atLeastOne, offset < 1 ? 1 : limit);
          }
        };
    store.forceOnFlush = true;
    TestLog log = new TestLog(store);
    append(log, "a=1");
    append(log, "b=2", "c=3");
    append(log, "d=4");
    Lines lines = new Lines();
    Replay.Result result = Replay.of(log.partition, OffsetsLog.NAME, lines, false);
    assertEquals(List.of("a=1", "missing 1 to 3", "d=4"), lines.lines);
    assertEquals(List.of(new Replay.Damage(1, 3, TestLog.CLOCK.millis())), result.damage());
    assertEquals(2, result.records());
  }

  @Test
  void aRecordOfAnUnknownKindFailsTheReplayWithItsOffset() {
    TestLog log = new TestLog();
    log.store.forceOnFlush = true;
    append(log, "a=1", "unknown=2", "b=3");
    IOException refused = assertThrows(IOException.class, () -> replay(log));
    assertEquals(
        "the offsets log holds a record at offset 1 that this build cannot read (key type 9); a"
            + " newer version wrote it. No changes made",
        refused.getMessage());
  }

  @Test
  void aFlippedBitCostsTheRestOfItsBatch() throws IOException {
    TestLog log = new TestLog();
    log.store.forceOnFlush = true;
    append(log, "a=1");
    append(log, "b=2", "c=3");
    append(log, "d=4");
    flip(log.store.batches.get(1).bytes(), -1);
    assertEquals(List.of("a=1", "b=2", "missing 2 to 3", "d=4"), replay(log));
  }

  @Test
  void aCorruptBatchHeaderFailsTheReplayWithItsOffset() {
    TestLog log = new TestLog();
    log.store.forceOnFlush = true;
    append(log, "a=1");
    append(log, "b=2", "c=3");
    flip(log.store.batches.get(1).bytes(), BatchMarker.BYTES - 1);
    IOException refused = assertThrows(IOException.class, () -> replay(log));
    assertTrue(String.valueOf(refused.getMessage()).contains("offset 1"), refused::toString);
  }

  /**
   * @param at from the end if negative
   */
  private static void flip(ByteBuffer bytes, int at) {
    int index = at < 0 ? bytes.limit() + at : at;
    bytes.put(index, (byte) (bytes.get(index) ^ 1));
  }
}
