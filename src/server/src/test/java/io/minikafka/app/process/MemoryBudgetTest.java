package io.minikafka.app.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.process.MemoryBudget.Share;
import java.util.EnumSet;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBudgetTest {
  private static final long PERCENT_BYTES = 500_000;

  private final MemoryBudget budget = new MemoryBudget((16 << 20) + 100 * PERCENT_BYTES);
  private final LongSupplier compactionBytes = budget.compactionBytes(Long.MAX_VALUE);

  private void use(long topicsPercent, long groupsPercent) {
    budget.lendUnused(Share.METADATA, () -> topicsPercent * PERCENT_BYTES);
    budget.lendUnused(Share.GROUPS, () -> groupsPercent * PERCENT_BYTES);
  }

  @Test
  void theMarginStaysFreeWhateverTopicsAndGroupsUse() {
    var fixed =
        EnumSet.complementOf(
            EnumSet.of(Share.METADATA, Share.GROUPS, Share.SEARCHES, Share.COMPACTION));
    long fixedBytes = fixed.stream().mapToLong(budget::bytes).sum();

    for (long topics = 0; topics * PERCENT_BYTES <= budget.bytes(Share.METADATA); topics++) {
      for (long groups = 0; groups * PERCENT_BYTES <= budget.bytes(Share.GROUPS); groups++) {
        use(topics, groups);
        long total =
            fixedBytes
                + (topics + groups) * PERCENT_BYTES
                + budget.searchBytes()
                + compactionBytes.getAsLong();

        assertTrue(
            total <= 95 * PERCENT_BYTES,
            "%d%% with topics at %d%% and groups at %d%%"
                .formatted(total / PERCENT_BYTES, topics, groups));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 3, 10",
    "38, 0, 3, 10",
    "28, 10, 3, 10",
    "38, 5, 3, 5",
    "38, 9, 2, 2",
    "38, 10, 1, 2",
    "45, 0, 3, 3",
    "60, 15, 1, 2"
  })
  void searchesAndCompactionBorrowWhatTopicsAndGroupsLeave(
      long topics, long groups, long searches, long compaction) {
    use(topics, groups);

    assertEquals(searches * PERCENT_BYTES, budget.searchBytes());
    assertEquals(compaction * PERCENT_BYTES, compactionBytes.getAsLong());
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, 16, 4",
    "0, 0, 28, 16, 4",
    "0, 0, 35, 9, 4",
    "0, 0, 100, 6, 4",
    "28, 0, 4, 12, 4",
    "38, 10, 0, 2, 1"
  })
  void schedulesBorrowFromCompactionAndWhatRecoveryPointsDoNotNeed(
      long topics, long groups, long recoveryPoint, long schedules, long compaction) {
    use(topics, groups);
    budget.lendToSchedulesWhile(() -> true);
    long fixed = budget.heapBytes() / 25;
    long unused = Math.max(0, 38 - topics - groups);

    assertEquals(
        fixed + unused * PERCENT_BYTES,
        budget.reserveForRecoveryPoint(fixed + recoveryPoint * PERCENT_BYTES));
    assertEquals(schedules * PERCENT_BYTES, budget.scheduleBytes());
    assertEquals(compaction * PERCENT_BYTES, compactionBytes.getAsLong());
  }

  @Test
  void aLoanDoesNotExceedTheConfiguredSize() {
    use(0, 0);

    assertEquals(4 * PERCENT_BYTES, budget.compactionBytes(4 * PERCENT_BYTES).getAsLong());
  }
}
