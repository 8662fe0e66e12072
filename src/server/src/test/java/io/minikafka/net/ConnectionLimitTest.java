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
  private static final int ALLOWANCE = 2;

  private final List<Slot> evicted = new ArrayList<>();
  private ConnectionLimit limit = new ConnectionLimit(LIMIT, SPARES, () -> 0);

  @Test
  void oneAddressAloneGetsTheWholeLimitAndNoMore() {
    fill("leak", LIMIT);

    assertEquals(Optional.empty(), limit.admit("leak", false, false));
    assertEquals(List.of(), evicted);
  }

  @Test
  void theOldestAbandonedConnectionOfTheWorstAddressIsEvictedOnlyAfterALogin() {
    fill("quiet", ALLOWANCE + 1);
    List<Slot> leaked = fill("leak", LIMIT - ALLOWANCE - 1);
    leaked.subList(0, 3).forEach(Slot::tryUse);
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
    assertTrue(slot.tryKeep(true));
    assertEquals(Optional.empty(), limit.admit("leak", false, false));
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
  void manySmallAddressesLeaveTheLastSpareSlotToANewOne() {
    for (int i = 0; i < LIMIT; i++) {
      fill("leak-" + i, 1);
    }
    for (int i = 0; i < SPARES - 1; i++) {
      assertTrue(limit.admit("leak-" + i, true, false).orElseThrow().tryKeep(true));
    }

    assertEquals(0, admitAll("leak-9"));
    Slot relayed = limit.admit("standby", true, true).orElseThrow();
    relayed.moveTo("leak-9");
    assertFalse(relayed.tryKeep(true));
    relayed.release();
    assertTrue(limit.admit("new", true, false).orElseThrow().tryKeep(true));
  }

  @Test
  void addressesWithEqualSharesDoNotEvictEachOther() {
    fill("a", LIMIT / 2);
    fill("b", LIMIT / 2 - 1);
    fill("c", 1);

    assertEquals(Optional.empty(), limit.admit("b", false, false));
  }

  @Test
  void anAddressLosesOnlyWhatExceedsItsAllowance() {
    limit = new ConnectionLimit(LIMIT, 0, () -> 0);
    fill("large", LIMIT).subList(ALLOWANCE + 1, LIMIT).forEach(Slot::tryUse);
    assertTrue(holder().startsWith("Address large has abandoned 3 of 10"), holder());

    assertTrue(limit.admit("new", false, false).isPresent());

    assertEquals(Optional.empty(), limit.admit("new", false, false));
    assertEquals(1, evicted.size());
    assertEquals(
        "No address has more than 2 abandoned connections. The largest have 10 of 10 connections:"
            + " large (9), new (1). In all, 2 are abandoned.",
        holder());
  }

  @Test
  void aSpareSlotOutlastsTheClaimOfItsAddressUntilItIsAbandoned() {
    List<Slot> busy = fill("large", LIMIT);
    busy.forEach(Slot::tryUse);
    Slot slot = limit.admit("new", false, false).orElseThrow();
    assertTrue(slot.tryKeep(true));
    for (Slot leaving : busy.subList(0, SPARES / 2)) {
      leaving.release();
      assertTrue(limit.admit("new", false, false).orElseThrow().tryKeep(true));
    }

    assertTrue(slot.tryKeep(true));
    slot.abandon();
    assertFalse(slot.tryKeep(true));
  }

  private String holder() {
    return limit.highUse().findAny().orElseThrow().holder().inWords();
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

  /** Admits abandoned connections. */
  private List<Slot> fill(String address, int count) {
    List<Slot> slots =
        Stream.generate(() -> limit.admit(address, false, false).orElseThrow())
            .limit(count)
            .toList();
    for (Slot slot : slots) {
      slot.onEviction(() -> evicted.add(slot));
      slot.abandon();
    }
    return slots;
  }
}
