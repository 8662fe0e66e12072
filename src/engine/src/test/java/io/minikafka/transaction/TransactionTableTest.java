package io.minikafka.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionTableTest {
  private final TransactionTable table =
      new TransactionTable(new TransactionLimits(100, 60_000, 60_000), 1 << 20, () -> 0);

  @Test
  void twoTransactionsInOneMillisecondReuseAnId() {
    transact("busy", 1, 2);
    for (int i = 0; i < 4; i++) {
      transact("once-" + i, 2 + i, 1);
    }

    assertEquals("once-0", table.nextToEvict().orElseThrow().id());
  }

  /** A completion is stored late or never, so a replay can go from a decision to the next begin. */
  @Test
  void aReplayWithoutTheCompletionReusesAnIdToo() {
    transact("busy", 1, 0);
    Transaction first = table.find("busy").orElseThrow().ongoing(1).decided(true, 1);
    Transaction second = first.completed().ongoing(1);
    List.of(first, second, second.decided(true, 1).completed()).forEach(table::put);
    for (int i = 0; i < 4; i++) {
      transact("once-" + i, 2 + i, 1);
    }

    assertEquals("once-0", table.nextToEvict().orElseThrow().id());
  }

  private void transact(String id, long wallMs, int transactions) {
    var value =
        new Transaction(
            id,
            ProducerEpoch.NONE,
            ProducerEpoch.NONE,
            TransactionState.EMPTY,
            1_000,
            -1,
            wallMs,
            List.of(),
            List.of());
    table.put(value);
    for (int i = 0; i < transactions; i++) {
      value = value.ongoing(wallMs);
      table.put(value);
      value = value.decided(true, wallMs);
      table.put(value);
      value = value.completed();
      table.put(value);
    }
  }
}
