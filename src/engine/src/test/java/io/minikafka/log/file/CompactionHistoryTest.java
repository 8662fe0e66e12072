package io.minikafka.log.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.golden.HexText;
import io.minikafka.log.file.CompactionHistory.Run;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CompactionHistoryTest {
  private static final long HOUR_MS = 3_600_000;
  private static final long DAY_MS = 24 * HOUR_MS;

  @Test
  void matchesTheGoldenBytes() throws IOException {
    CompactionHistory history =
        new CompactionHistory(List.of(new Run(1000, 1_700_000_000_000L, 1_700_000_000_000L, 2)));
    byte[] golden = HexText.golden("compaction-history");

    assertEquals(ByteBuffer.wrap(golden), CompactionFile.encode(history));
    assertEquals(Optional.of(history), decoded(golden));
  }

  @Test
  void aCorruptOrTruncatedHistoryIsIgnored() throws IOException {
    byte[] golden = HexText.golden("compaction-history");
    for (int i = 0; i < golden.length; i++) {
      byte[] flipped = golden.clone();
      flipped[i] ^= 4;
      assertEquals(Optional.empty(), decoded(flipped), "byte " + i);
    }
    for (int length = 0; length < golden.length; length++) {
      assertEquals(Optional.empty(), decoded(java.util.Arrays.copyOf(golden, length)));
    }
  }

  private static Optional<CompactionHistory> decoded(byte[] bytes) {
    return CompactionFile.decode(
        Path.of("compaction"), ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN));
  }

  @Test
  void aTombstoneExpiresOneRetentionAfterItsFirstCompaction() {
    CompactionHistory history =
        CompactionHistory.NONE
            .after(10, 0, DAY_MS, new long[] {1})
            .after(20, 2 * HOUR_MS, DAY_MS, new long[] {1, 1});

    assertFalse(history.isTombstoneExpired(9, DAY_MS - 1, DAY_MS));
    assertTrue(history.isTombstoneExpired(9, DAY_MS, DAY_MS));
    assertFalse(history.isTombstoneExpired(10, DAY_MS, DAY_MS));
    assertTrue(history.isTombstoneExpired(10, DAY_MS + 2 * HOUR_MS, DAY_MS));
    assertFalse(history.isTombstoneExpired(20, Long.MAX_VALUE, DAY_MS), "nobody saw it");
    assertTrue(history.hasDue(DAY_MS, DAY_MS));
    assertFalse(history.hasDue(DAY_MS - 1, DAY_MS));
  }

  /** However often a log is compacted, its tombstones grow old. */
  @Test
  void theHistoryStaysSmallAndDelaysTombstonesByAtMostASixteenth() {
    CompactionHistory history = CompactionHistory.NONE;
    long minuteMs = 60_000;
    for (int minute = 1; minute <= 5000; minute++) {
      long nowMs = minute * minuteMs;
      history = history.after(minute, nowMs, DAY_MS, new long[history.runs().size() + 1]);
      long seenLongAgo = minute - (DAY_MS + DAY_MS / 16) / minuteMs;
      assertTrue(
          seenLongAgo < 0 || history.isTombstoneExpired(seenLongAgo, nowMs, DAY_MS),
          "at " + minute);
      long seenLater = Math.max(0, minute - DAY_MS / minuteMs + 1);
      assertFalse(history.isTombstoneExpired(seenLater, nowMs, DAY_MS), "at " + minute);
    }
    assertTrue(history.runs().size() <= 40, () -> "runs");
    assertEquals(5000, history.cleanTo());
  }

  @Test
  void theNumberOfRunsIsLimitedForAnyRetention() {
    CompactionHistory history = CompactionHistory.NONE;
    for (int i = 1; i < 500; i++) {
      long retentionMs = i % 2 == 0 ? Long.MAX_VALUE : 1;
      history = history.after(i, i * DAY_MS, retentionMs, new long[history.runs().size() + 1]);
      assertTrue(history.runs().size() <= CompactionHistory.MOST_RUNS);
    }
  }
}
