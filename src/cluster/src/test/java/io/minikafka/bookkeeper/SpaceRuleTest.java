package io.minikafka.bookkeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.FreeSpacePlacement;
import io.minikafka.cluster.ledger.Ledgers.Space;
import io.minikafka.suite.Extended;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.bookkeeper.client.BookieInfoReader.BookieInfo;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.feature.SettableFeatureProvider;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.net.BookieSocketAddress;
import org.apache.bookkeeper.stats.NullStatsLogger;
import org.junit.jupiter.api.Test;

/** Nodes are named by letters, and a volume of 1,000 bytes has a limit of 850. */
@Extended
class SpaceRuleTest {
  private final Map<BookieId, BookieInfo> writable = new HashMap<>();
  private final Set<BookieId> lost = new HashSet<>();
  private final Map<Set<BookieId>, Long> stored = new HashMap<>();
  private final Random random = new Random(1);
  private int copies = 2;

  private static Set<BookieId> ids(String letters) {
    return letters
        .chars()
        .mapToObj(Character::toString)
        .map(BookieId::parse)
        .collect(Collectors.toSet());
  }

  private void add(String nodes, long totalBytes) {
    ids(nodes).forEach(node -> writable.put(node, new BookieInfo(totalBytes, totalBytes)));
  }

  private void use(Set<BookieId> nodes, long bytes) {
    for (BookieId node : nodes) {
      BookieInfo volume = writable.get(node);
      writable.put(
          node, new BookieInfo(volume.getTotalDiskSpace(), volume.getFreeDiskSpace() - bytes));
    }
  }

  private void store(Set<BookieId> nodes, long bytes) {
    use(nodes, bytes);
    stored.merge(nodes, bytes, Long::sum);
  }

  private void storeOnEach(long bytes, String... ensembles) {
    List.of(ensembles).forEach(nodes -> store(ids(nodes), bytes));
  }

  private void lose(String nodes) {
    lost.addAll(ids(nodes));
    writable.keySet().removeAll(lost);
  }

  private Space space() {
    return new SpaceRule(copies, writable, lost, stored, 0).space();
  }

  @Test
  void threeNodesHoldWhatTheSmallestHolds() {
    add("ab", 5_000);
    add("c", 1_000);
    assertEquals(850, space().totalBytes());
    storeOnEach(800, "ab");
    assertEquals(50, space().freeBytes());
  }

  @Test
  void threeEqualNodesAreFullAt57Percent() {
    add("abc", 1_000);
    storeOnEach(280, "ab", "bc", "ac");
    assertEquals(10, space().freeBytes());
    storeOnEach(105, "ab", "bc", "ac");
    assertEquals(0, space().freeBytes());
    assertEquals(110, space().reserveBytes());
  }

  @Test
  void aFailureAndItsRepairLeaveTheFigureAsItWas() {
    add("abc", 1_000);
    storeOnEach(200, "ab", "bc", "ac");
    assertEquals(250, space().freeBytes());
    lose("c");
    assertEquals(250, space().freeBytes());
    stored.clear();
    add("ab", 1_000);
    storeOnEach(600, "ab");
    assertEquals(250, space().freeBytes());
    assertEquals(850, space().totalBytes());
  }

  @Test
  void otherFilesOnTheVolumesNeedNoRepair() {
    add("abc", 1_000);
    use(ids("abc"), 750);
    assertEquals(100, space().freeBytes());
  }

  @Test
  void aRefillingNodeCountsWithAllItsData() {
    add("ab", 5_000);
    add("c", 1_000);
    storeOnEach(200, "ab", "bc", "ac");
    add("c", 1_000);
    assertEquals(250, space().freeBytes());
  }

  @Test
  void twoLargeNodesCannotRepairEachOther() {
    add("abc", 1_000);
    storeOnEach(280, "ab", "bc", "ac");
    add("de", 10_000);
    assertEquals(3 * 290, space().freeBytes());
    storeOnEach(800, "de");
    assertEquals(70, space().freeBytes());
  }

  @Test
  void threeCopiesOnFourNodes() {
    copies = 3;
    add("abcd", 1_000);
    storeOnEach(200, "abc", "abd", "acd", "bcd");
    assertEquals(50, space().freeBytes());
    assertEquals(850, space().totalBytes());
  }

  @Test
  void entriesSinceTheScanCountAsUnrepaired() {
    add("abc", 1_000);
    assertEquals(750, new SpaceRule(2, writable, lost, stored, 100).space().freeBytes());
  }

  @Test
  void fillingByThePlacementPolicyUsesMostOfTheCapacityAndNoNodePassesItsLimit() throws Exception {
    add("abc", 256_000);
    fill();
    add("de", 512_000);
    fill();
    long total = stored.values().stream().mapToLong(Long::longValue).sum();
    assertTrue(total > space().totalBytes() * 3 / 4, total + " of " + space());
    writable.forEach((node, volume) ->
        assertTrue(FreeSpacePlacement.bytesBelow(85, volume) >= 0, node + ": " + volume));
  }

  private void fill() throws Exception {
    while (space().freeBytes() >= 2_000) {
      store(Set.copyOf(FreeSpacePlacement.choose(copies, writable, random)), 1_000);
    }
  }

  @Test
  void aLedgerLeavesANodeThatIsShortOfSpaceOnlyForMuchEmptierOnes() {
    add("abc", 1_000);
    use(ids("a"), 750);
    use(ids("bc"), 700);
    assertFalse(shouldReplace("ab", 200), "the other nodes are nearly as full");
    add("d", 2_000);
    assertFalse(shouldReplace("ad", 200), "the second copy has no much better node");
    add("e", 2_000);
    assertTrue(shouldReplace("ab", 200));
    assertTrue(shouldReplace("ad", 200));
    assertFalse(shouldReplace("ab", 100), "it fits");
    assertFalse(shouldReplace("de", 5_000), "these are the emptiest nodes");
    assertFalse(shouldReplace("dx", 200), "x has not responded");
  }

  @Test
  void aNewLedgerIsNotReplaced() throws Exception {
    for (int round = 0; round < 1_000; round++) {
      add("abcd", 1_000);
      ids("abcd").forEach(node -> use(Set.of(node), random.nextInt(600, 1_000)));
      List<BookieId> ensemble = FreeSpacePlacement.choose(copies, writable, random);
      assertFalse(placement().shouldReplace(ensemble, 1_000), ensemble + " of " + writable);
    }
  }

  private boolean shouldReplace(String ensemble, long bytes) {
    return placement().shouldReplace(List.copyOf(ids(ensemble)), bytes);
  }

  private FreeSpacePlacement placement() {
    FreeSpacePlacement placement = new FreeSpacePlacement();
    var _ =
        placement.initialize(
            new ClientConfiguration(),
            Optional.empty(),
            null,
            SettableFeatureProvider.DISABLE_ALL,
            NullStatsLogger.INSTANCE,
            _ -> new BookieSocketAddress("127.0.0.1", 3181));
    placement.onClusterChanged(writable.keySet(), Set.of());
    placement.updateBookieInfo(writable);
    return placement;
  }

  @Test
  void aFullNodeIsTheLastResort() throws Exception {
    add("abcd", 1_000);
    use(ids("a"), 960);
    use(ids("b"), 900);
    use(ids("c"), 840);
    assertEquals(ids("cd"), Set.copyOf(FreeSpacePlacement.choose(2, writable, random)));
    assertEquals(ids("bcd"), Set.copyOf(FreeSpacePlacement.choose(3, writable, random)));
  }
}
