package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import io.minikafka.cluster.member.SharedSettingsStore;
import io.minikafka.directory.StoredFormat;
import io.minikafka.membership.BrokerProfile;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.SettingsRules;
import io.minikafka.membership.SharedSettings;
import io.minikafka.membership.StoredSettings;
import io.minikafka.membership.TestBrokers;
import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What brokers register and store, on a ZooKeeper server in this JVM. */
@Extended
class BrokerRegistryTest {
  private static final int SESSION_MS = 60_000;
  private static final BrokerStatus NEWER =
      new BrokerStatus(
          "a:8080",
          Role.JOINING,
          7,
          "two\nlines = ü",
          new BrokerProfile(
              "9.0.0",
              Map.of(StoredFormat.DIRECTORY, 4, StoredFormat.CATALOG, 3, StoredFormat.LEDGERS, 1),
              Set.of(9092, 9093),
              "brokers:9092",
              1000,
              "checksum",
              OptionalInt.of(2)));

  @TempDir Path data;

  private ServerCnxnFactory port;
  private ZooKeeper zk;
  private ZooKeeperRegistry registry;

  @BeforeEach
  void start() throws Exception {
    port =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    port.startup(new ZooKeeperServer(data.toFile(), data.toFile(), SESSION_MS / 10));
    zk = ZooKeeperSession.open("127.0.0.1:" + port.getLocalPort(), SESSION_MS, SESSION_MS);
    registry = new ZooKeeperRegistry(zk, "");
  }

  @AfterEach
  void stop() throws Exception {
    zk.close();
    port.shutdown();
  }

  @Test
  void aFormatIsRaisedOnlyWhenEveryRegisteredBrokerReadsIt() throws Exception {
    registry.publish(NEWER, Map.of());
    assertEquals(List.of(NEWER), registry.brokers());

    Znodes znodes = new Znodes(zk);
    znodes.create(
        "/brokers/b%3A8080",
        "role=STANDBY\nversion=0.3.0\nformat.directory=3\n".getBytes(UTF_8), CreateMode.EPHEMERAL);

    registry.checkRaise(StoredFormat.DIRECTORY, 3);
    assertRefused(
        "directory format 4, which the broker b:8080 (version 0.3.0) cannot read",
        assertThrows(IOException.class, () -> registry.checkRaise(StoredFormat.DIRECTORY, 4)));
    znodes.delete("/brokers/b%3A8080");
    registry.checkRaise(StoredFormat.DIRECTORY, 4);
  }

  @Test
  void onlyARunningBrokerSharesAnAddress() throws Exception {
    var earlier = new ZooKeeperRegistry(zk, "");
    earlier.publish(NEWER, Map.of());
    registry.publish(NEWER, Map.of());
    registry.publish(NEWER, Map.of());
    assertFalse(registry.hasSharedAddress());

    earlier.publish(NEWER, Map.of());
    registry.publish(NEWER, Map.of());
    assertTrue(earlier.hasSharedAddress() && registry.hasSharedAddress());
  }

  @Test
  void aStandbyThatStopsReportingIsNotReady() throws Exception {
    var expiry = Map.of(Use.LISTENER, Instant.parse("2030-01-01T00:00:00Z"));
    new ZooKeeperRegistry(zk, "").publish(TestBrokers.status("b", Role.STANDBY, 0), expiry);
    registry.publish(NEWER, Map.of());
    assertEquals(Role.STANDBY, registry.brokers().getFirst().role());
    assertEquals(expiry, registry.reports().get("b").certificates());

    var stat = port.getZooKeeperServer().getZKDatabase().getNode("/brokers/b").stat;
    stat.setMtime(stat.getMtime() - 60_000);
    BrokerStatus silent = registry.brokers().getLast();
    assertEquals(Role.JOINING, silent.role());
    assertEquals("it has stopped reporting its health", silent.reason());
  }

  @Test
  void settingsAreReplacedOnlyIfNoOtherBrokerHasChangedThem() throws Exception {
    SharedSettingsStore store = registry.settings();
    var secured = new SharedSettings(0, Map.of("minikafka.security.super-users", "CN=a b;ü"));
    var first = new StoredSettings(secured, "a:8080", true);
    assertEquals(Optional.empty(), store.update(_ -> first));
    assertEquals(Optional.of(first), store.update(_ -> new StoredSettings(secured, "b", true)));
    assertThrows(
        IOException.class,
        () -> store.update(_ -> store.update(_ -> first).orElseThrow().withSecondBroker()));
    assertEquals(Optional.of(first), store.read());
  }

  @Test
  void groupDefaultsAreShared() throws Exception {
    adopt("a", new SharedSettings(2, Map.of()));
    adopt("b", new SharedSettings(0, Map.of(SharedSettings.GROUP_DEFAULTS, "a=1,b=2")));
    var other = new SharedSettings(2, Map.of(SharedSettings.GROUP_DEFAULTS, ""));
    assertRefused(
        "minikafka.group.defaults", assertThrows(IOException.class, () -> adopt("a", other)));
  }

  private void adopt(String address, SharedSettings own) throws IOException {
    registry
        .settings()
        .update(stored -> new SettingsRules(own, address).afterTakeover(stored, List.of()));
  }

  private static void assertRefused(String text, IOException e) {
    assertTrue(e.getMessage().contains(text), e::getMessage);
  }
}
