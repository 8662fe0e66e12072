package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.net.ConnectionLimit.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
  private static final int LIMIT = 10;
  private static final int SPARES = 4;

  private final List<Slot> evicted = new ArrayList<>();
  private ConnectionLimit limit = new ConnectionLimit(LIMIT, SPARES, () -> 0);

  @Test
  void oneAddressAloneGetsTheWholeLimitAndNoMore() {
    fill("leak", LIMIT);

    assertEquals(Optional.empty(), limit.admit("leak", false, false));
    assertEquals(List.of(), evicted);
  }

  @Test
  void theLongestIdleConnectionOfTheLargestAddressIsEvictedOnlyAfterALogin() {
    fill("quiet", 1).getFirst().setIdleMs(9000);
    List<Slot> leaked = fill("leak", LIMIT - 1);
    leaked.get(3).setIdleMs(5000);
    Slot slot = limit.admit("new", true, false).orElseThrow();

    assertTrue(slot.tryKeep(false));
    assertEquals(List.of(), evicted);

    assertTrue(slot.tryKeep(true));
    assertEquals(List.of(leaked.get(3)), evicted);
    assertFalse(leaked.get(3).tryUse());
    leaked.get(3).release();
    assertEquals(LIMIT, limit.count());
  }

  @Test
  void aConnectionWaitsInItsSpareSlotWhileAllOthersAreInUse() {
    List<Slot> busy = fill("leak", LIMIT);
    busy.forEach(Slot::tryUse);
    Slot slot = limit.admit("new", false, false).orElseThrow();

    assertTrue(slot.tryKeep(true));
    assertEquals(List.of(), evicted);

    busy.getLast().release();
    assertEquals(Optional.empty(), limit.admit("leak", false, false));
    assertTrue(slot.tryKeep(true));
    assertEquals(List.of(), evicted);
  }

  @Test
  void failingLoginsLeaveSpareSlotsToOthers() {
    fill("leak", LIMIT);

    assertEquals(SPARES / 2, admitAll("wrong password"));
    assertEquals(SPARES / 2, admitAll("new"));
    assertEquals(0, admitAll("another"));
    assertEquals(LIMIT + SPARES, limit.count());
  }

  @Test
  void addressesWithEqualSharesDoNotEvictEachOther() {
    fill("a", LIMIT / 2);
    fill("b", LIMIT / 2 - 1);
    fill("c", 1);

    assertEquals(Optional.empty(), limit.admit("b", false, false));
  }

  @Test
  void withoutSpareSlotsOnlyAConnectionThatNeedsNoLoginReplacesAnother() {
    limit = new ConnectionLimit(LIMIT, 0, () -> 0);
    fill("leak", LIMIT);

    assertEquals(Optional.empty(), limit.admit("new", true, false));
    assertTrue(limit.admit("new", false, false).isPresent());
    assertEquals(1, evicted.size());
    assertEquals(LIMIT, limit.count());
  }

  private long admitAll(String address) {
    return Stream.generate(() -> limit.admit(address, true, false))
        .takeWhile(Optional::isPresent)
        .count();
  }

  /** Admits idle connections. */
  private List<Slot> fill(String address, int count) {
    List<Slot> slots =
        Stream.generate(() -> limit.admit(address, false, false).orElseThrow())
            .limit(count)
            .toList();
    for (Slot slot : slots) {
      slot.onEviction(() -> evicted.add(slot));
      slot.setIdleMs(1000);
    }
    return slots;
  }
}
