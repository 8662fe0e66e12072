package io.minikafka.membership;

import static io.minikafka.membership.StorageNodeStatus.State.MISSING;
import static io.minikafka.membership.StorageNodeStatus.State.READ_ONLY;
import static io.minikafka.membership.StorageNodeStatus.State.REFILLING;
import static io.minikafka.membership.StorageNodeStatus.State.UP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.StorageNodeStatus.State;
import io.minikafka.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a cluster is healthy, and when it can do without a storage node. */
class ClusterRulesTest {
  private static final BrokerStatus LEADER = TestBrokers.status("a:8080", Role.LEADER, 0);

  private List<BrokerStatus> brokers = List.of(LEADER, standby(50));
  private LedgerTotal onEachLostNode = new LedgerTotal(2, 100);
  private LedgerTotal unavailable = LedgerTotal.NONE;
  private int mostCopies = 2;
  private long usableBytes = 500;

  private static BrokerStatus standby(long lagMs) {
    return TestBrokers.status("b:8080", Role.STANDBY, lagMs);
  }

  /** Each running node has 350 bytes to spare. */
  private ClusterStatus cluster(State... states) {
    List<StorageNodeStatus> nodes = new ArrayList<>();
    LedgerTotal underReplicated = LedgerTotal.NONE;
    for (State state : states) {
      LedgerTotal own = state.hasItsData() ? LedgerTotal.NONE : onEachLostNode;
      Optional<Capacity> volume =
          Optional.of(new Capacity(500, 1000)).filter(_ -> state != MISSING);
      nodes.add(
          new StorageNodeStatus("s" + (nodes.size() + 1), state, nodes.size() < 3, volume, own));
      underReplicated = underReplicated.plus(own);
    }
    var storage =
        new StorageStatus(nodes, underReplicated, unavailable, mostCopies, List.of(), List.of());
    var space = Optional.of(new Capacity(usableBytes, 1500));
    return new ClusterStatus("c", 2, brokers, new ClusterStatus.Connected(storage, 0), space, 0);
  }

  @Test
  void aRefillingNodeDoesNotCountAsACopy() {
    assertEquals(List.of(), cluster(UP, UP, UP).problems());
    assertEquals(
        List.of(
            "storage node s2 is refilling",
            "too few copies of 2 ledgers; do not stop another storage node"),
        cluster(UP, REFILLING, UP).problems());
  }

  @Test
  void anUnreadyNodeDoesNotCount() {
    assertEquals(List.of("storage node s2 is unready"), cluster(UP, State.UNREADY, UP).problems());
    assertRefused("only 2 writable", cluster(UP, State.UNREADY, UP, MISSING), "s4");
  }

  @Test
  void aBrokerMustReachOneNodePerCopy() {
    assertTrue(cluster(UP, MISSING, READ_ONLY).reachesEnoughNodes());
    assertFalse(cluster(UP, MISSING, MISSING).reachesEnoughNodes());
  }

  @ParameterizedTest
  @CsvSource({
    "a:9092, 1, b:8080, b:9092, 1, true",
    "a:9092, 1, a:8081, a:9093, 1, true",
    "'', 1, b:8080, '', 1, true",
    "a:9092, 1, b:8080, b:9092, 2, false",
    "all:9092, 1, b:8080, ALL:9092, 1, false",
    "'', 1, a:8081, '', 1, false",
    "a:9092, , b:8080, b:9092, , false"
  })
  void brokersWithTheirOwnAddressesNeedTheirOwnNodeIds(
      String advertised,
      Integer id,
      String otherAddress,
      String otherAdvertised,
      Integer otherId,
      boolean warns) {
    brokers =
        List.of(
            new BrokerStatus("a:8080", Role.LEADER, 0, "", profile(advertised, id)),
            new BrokerStatus(otherAddress, Role.STANDBY, 0, "", profile(otherAdvertised, otherId)));
    ClusterStatus status = cluster(UP, UP, UP);
    assertEquals(List.of(), status.problems());
    assertEquals(warns ? 1 : 0, status.warnings().size());
    status.warnings().forEach(text -> assertTrue(text.contains("minikafka.node-id"), text));
  }

  @ParameterizedTest
  @CsvSource({"9092, 0", "9093, 1"})
  void withoutAnAdvertisedAddressThePortsCount(int otherPort, int warnings) {
    brokers =
        List.of(
            new BrokerStatus("a:8080", Role.LEADER, 0, "", profile("", 1, 9092)),
            new BrokerStatus("a:8081", Role.STANDBY, 0, "", profile("", 1, otherPort)));
    assertEquals(warnings, cluster(UP, UP, UP).warnings().size());
  }

  private static BrokerProfile profile(String advertised, Integer nodeId, Integer... ports) {
    var id = nodeId == null ? OptionalInt.empty() : OptionalInt.of(nodeId);
    return new BrokerProfile("", Map.of(), Set.of(ports), advertised, 0, "", id);
  }

  @Test
  void aStandbyThatLagsIsNotReady() {
    brokers = List.of(LEADER, standby(60_000));
    assertEquals(List.of("no standby is ready to take over"), cluster(UP, UP, UP).problems());
  }

  @Test
  void aMissingLeaderIsExplainedByEachBroker() {
    brokers = List.of(new BrokerStatus("b:8080", Role.JOINING, 0, "no port", TestBrokers.PROFILE));
    assertEquals(
        List.of(
            "no broker is serving",
            "no standby is ready to take over",
            "broker b:8080 is not ready: no port"),
        cluster(UP, UP, UP).problems());
  }

  @Test
  void aBrokerThatIsTakingOverDoesNotServe() {
    brokers = List.of(TestBrokers.status("a:8080", Role.TAKING_OVER, 0), standby(50));
    assertEquals(List.of("no broker is serving"), cluster(UP, UP, UP).problems());
  }

  @Test
  void fullStorageIsAProblem() {
    usableBytes = 10;
    assertEquals(
        List.of(
            "storage node s1 is read-only",
            "storage is full or nearly so: more data would not fit on the other nodes if one were lost; delete data or add a storage node"),
        cluster(READ_ONLY, UP, UP).problems());
  }

  @Test
  void onlyAStoppedNodeIsRemovedButARunningOneCanBeChecked() {
    ClusterStatus running = cluster(UP, UP, UP, UP);
    assertTrue(Decommission.check(running, "s4", true) instanceof Result.Done);
    assertRefused("s4 is still running", running, "s4");
    assertTrue(
        Decommission.check(cluster(UP, UP, UP, MISSING), "S4", false) instanceof Result.Done);
  }

  @Test
  void unknownNodesAndVotersAreRefused() {
    assertRefused("which has s1, s2, s3", cluster(UP, UP, UP), "s4");
    assertRefused("s3 runs ZooKeeper", cluster(UP, UP, MISSING, UP), "s3");
  }

  @Test
  void oneMoreWritableNodeThanCopiesMustRemain() {
    for (State other : List.of(MISSING, READ_ONLY, REFILLING)) {
      assertRefused(
          "only 2 writable storage nodes would remain, and 2 copies need 3",
          cluster(UP, other, UP, MISSING),
          "s4");
    }
    // Another cluster on the same nodes keeps three copies.
    mostCopies = 3;
    assertRefused("3 copies need 4", cluster(UP, UP, UP, MISSING), "s4");
  }

  @Test
  void theDataMustBeReadableAndFit() {
    onEachLostNode = new LedgerTotal(9, 1_051);
    assertRefused("have space for 1,050", cluster(UP, UP, UP, MISSING), "s4");
    unavailable = new LedgerTotal(1, 1);
    assertRefused("no complete copy of 1 ledger", cluster(UP, UP, UP, MISSING, MISSING), "s4");
  }

  private static void assertRefused(String text, ClusterStatus cluster, String address) {
    Result<?> result = Decommission.check(cluster, address, false);
    assertTrue(
        result instanceof Result.Refused<?>(var why) && why.message().contains(text),
        result::toString);
  }
}
