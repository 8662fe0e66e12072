package io.minikafka.broker.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LagHistoryTest {
  private final LagHistory history = new LagHistory(2L * LagHistory.GROUP_BYTES);
  private long seconds;

  private void round(String... groups) {
    seconds += 15;
    assertTrue(history.begin(seconds * 1_000_000_000, seconds * 1000));
    for (String group : groups) {
      history.add(group, 0, seconds, 2000);
    }
  }

  @Test
  void keepsTheNewestRounds() {
    for (int i = 0; i < 100; i++) {
      round("a");
    }
    assertFalse(history.begin((seconds + 5) * 1_000_000_000, 0));

    List<LagHistory.Sample> samples = history.of("a");
    assertEquals(LagHistory.ROUNDS, samples.size());
    assertEquals(new LagHistory.Sample(Instant.ofEpochSecond(615), 615, 2), samples.getFirst());
    assertEquals(new LagHistory.Sample(Instant.ofEpochSecond(1500), 1500, 2), samples.getLast());
  }

  @Test
  void aGroupOverTheLimitReplacesADeletedOne() {
    round("a", "b", "c");
    round("b", "c");
    assertEquals(List.of(), history.of("c"));

    round("b", "c");
    assertEquals(
        List.of(0, 3, 1),
        List.of(history.of("a").size(), history.of("b").size(), history.of("c").size()));
  }

  @Test
  void aGroupEvictsOnlyOneThatWasLastUsedMuchEarlier() {
    round("a", "b");
    history.add("similar", 60_000, 1, 1);
    history.add("recent", 3_600_000, 1, 1);
    assertEquals(List.of(), history.of("similar"));
    assertEquals(1, history.of("recent").size());
    assertEquals(1, history.of("a").size() + history.of("b").size());
  }
}
