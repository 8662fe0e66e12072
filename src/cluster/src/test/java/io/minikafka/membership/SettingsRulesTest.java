package io.minikafka.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which settings serve after brokers have stopped and started in any order. */
class SettingsRulesTest {
  private static final String REGISTRY = "minikafka.schema-registry.url";
  private static final String RETENTION = "minikafka.log.retention-ms";
  private static final SharedSettings OPEN = new SharedSettings(0, Map.of());
  private static final SharedSettings SECURED =
      new SharedSettings(0, Map.of("minikafka.security.enabled", "true"));
  private static final SharedSettings SHORT = new SharedSettings(0, Map.of(RETENTION, "1000"));

  private final Random random = new Random(1);
  private final Map<String, SharedSettings> running = new TreeMap<>();
  private Optional<StoredSettings> stored = Optional.empty();
  private String leader;

  @ParameterizedTest
  @ValueSource(strings = {"a", "a b", "a b c"})
  void everyFinishedRolloutServesWhateverCameBefore(String names) throws IOException {
    List<String> brokers = List.of(names.split(" ", -1));
    roll(OPEN, brokers);
    for (int round = 0; round < 500; round++) {
      SharedSettings target = pick(List.of(OPEN, SECURED, SHORT));
      if (random.nextInt(5) == 0) {
        target = new SharedSettings(round, target.values());
      }
      int reached = 1 + random.nextInt(brokers.size());
      for (String broker : shuffled(brokers).subList(0, reached)) {
        // Any pod may be down meanwhile, and return with the revision that it had.
        String crashed = pick(brokers);
        SharedSettings revision = stop(crashed);
        restart(broker, target);
        if (!crashed.equals(broker)) {
          restart(crashed, revision);
        }
      }
      if (reached == brokers.size()) {
        assertServes(target);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c", "b c"})
  void noOrderOfRestartsLetsWrongBrokersTurnSecurityOff(String wrong) throws IOException {
    List<String> brokers = List.of("a", "b", "c");
    roll(SECURED, brokers);
    // The first broker led last.
    for (String broker : brokers.reversed()) {
      stop(broker);
    }
    for (String broker : wrong.split(" ", -1)) {
      restart(broker, OPEN);
    }
    for (int step = 0; step < 1_000; step++) {
      assertEquals(SECURED, stored.orElseThrow().settings());
      assertEquals(running.containsValue(SECURED), leader != null);
      String broker = pick(brokers);
      if (random.nextBoolean()) {
        stop(broker);
      } else {
        restart(broker, wrong.contains(broker) ? OPEN : SECURED);
      }
    }
  }

  @Test
  void aRunningBrokerWithOtherSettingsDelaysTheChange() throws IOException {
    roll(SECURED, List.of("a", "b", "c"));
    restart("c", SHORT);
    roll(OPEN, List.of("b", "a"));
    assertNull(leader);
    stop("c");
    assertServes(OPEN);
  }

  @Test
  void aLongerRetentionLeadsAtOnceButIsStoredOnlyWithTheLastBroker() throws IOException {
    roll(SHORT, List.of("a", "b", "c"));
    roll(OPEN, List.of("c", "b"));
    stop("a");
    assertEquals(OPEN, running.get(leader));
    assertEquals(SHORT, stored.orElseThrow().settings());

    roll(SHORT, List.of("c", "b"));
    assertServes(SHORT);
    roll(OPEN, List.of("a", "b", "c"));
    assertServes(OPEN);
  }

  @Test
  void aLostLeaderIsNamedAndAHigherVersionOverridesItOnce() throws IOException {
    roll(SECURED, List.of("a", "b"));
    restart("b", OPEN);
    stop("a");
    assertEquals(
        "its settings differ from the cluster's in minikafka.security.enabled; use the cluster's values, or start a with these too. To force the change, even if it deletes data or weakens security, restart this broker with minikafka.cluster.settings-version=1 (Helm: cluster.settingsVersion)",
        assertThrows(
                IOException.class,
                () -> new SettingsRules(OPEN, "b").afterTakeover(stored, List.of()))
            .getMessage());
    restart("b", new SharedSettings(1, OPEN.values()));
    assertServes(OPEN);
    restart("b", OPEN);
    restart("b", new SharedSettings(1, SHORT.values()));
    assertNull(leader);
  }

  @Test
  void aClusterThatShrankToOneBrokerNeedsOneForcedChange() throws IOException {
    roll(OPEN, List.of("a", "b"));
    stop("b");
    restart("a", new SharedSettings(1, SHORT.values()));
    restart("a", OPEN);
    assertServes(OPEN);
  }

  @Test
  void anUpgradeNeedsNoVersionForANewlySharedSetting() throws IOException {
    storeAsRelease050();
    var outside = new SharedSettings(0, Map.of(REGISTRY, "http://r"));
    restart("a", outside);
    assertServes(outside);

    restart("b", new SharedSettings(0, Map.of(REGISTRY, "")));
    stop("a");
    assertNull(leader);
  }

  @Test
  void storesTheGoldenTextAndReadsThatOfTheLastRelease() throws IOException {
    storeAsRelease050();
    var changed = new SharedSettings(0, Map.of(RETENTION, "1000", REGISTRY, "http://r/ü\nx"));
    roll(changed, List.of("a", "b", "a", "b"));
    String state =
        """
        settings-version=7
        #+leader=a
        #+minikafka.log.retention-ms=1000
        #+minikafka.schema-registry.url=http\\://r/ü\\nx
        #+settings-version=7
        #+single-broker=false
        """;
    String golden =
        """
        minikafka.log.retention-ms=1000
        minikafka.schema-registry.url=http\\://r/ü\\nx
        """
            + state;
    assertEquals(golden, new String(stored.orElseThrow().encode(), UTF_8));
    var expected = new StoredSettings(new SharedSettings(7, changed.values()), "a", false);
    assertEquals(expected, StoredSettings.decode(golden.getBytes(UTF_8)));
    assertEquals(expected, StoredSettings.decode(state.getBytes(UTF_8)));
  }

  @Test
  void aStandbyForwardsRequestsOnlyWithTheLeadersSecurity() throws IOException {
    storeAsRelease050();
    StoredSettings open = stored.orElseThrow();
    assertTrue(new SettingsRules(SHORT, "b").mayForward(open, 7));
    var superUsers = new SharedSettings(0, Map.of("minikafka.security.super-users", "ops"));
    assertTrue(new SettingsRules(superUsers, "b").mayForward(open, 7));
    var clientCa = new SharedSettings(0, Map.of("minikafka.tls.client-ca-file", "set"));
    assertFalse(new SettingsRules(clientCa, "b").mayForward(open, 7));
    assertFalse(new SettingsRules(SECURED, "b").mayForward(open, 0));
    assertTrue(new SettingsRules(new SharedSettings(8, SECURED.values()), "b").mayForward(open, 7));
    assertFalse(new SettingsRules(OPEN, "b").mayForward(open, 8));
  }

  private void storeAsRelease050() throws IOException {
    running.clear();
    leader = null;
    String text = "#date\n#minikafka.group.defaults=\nsettings-version=7\n";
    stored = Optional.of(StoredSettings.decode(text.getBytes(UTF_8)));
  }

  private void assertServes(SharedSettings expected) {
    assertTrue(leader != null, () -> running + " " + stored);
    assertEquals(expected.values(), stored.orElseThrow().settings().values());
  }

  private void roll(SharedSettings settings, List<String> brokers) throws IOException {
    for (String broker : brokers) {
      restart(broker, settings);
    }
  }

  private void restart(String broker, SharedSettings settings) throws IOException {
    stop(broker);
    running.put(broker, settings);
    elect();
  }

  private SharedSettings stop(String broker) throws IOException {
    SharedSettings settings = running.remove(broker);
    leader = broker.equals(leader) ? null : leader;
    elect();
    return settings;
  }

  private void elect() throws IOException {
    for (String broker : shuffled(List.copyOf(running.keySet()))) {
      var rules = new SettingsRules(running.get(broker), broker);
      List<BrokerStatus> others =
          running.keySet().stream().filter(one -> !one.equals(broker)).map(this::status).toList();
      stored = stored.map(rules::afterJoin);
      boolean isElected =
          leader == null && stored.flatMap(one -> rules.conflict(one, others)).isEmpty();
      boolean leadsEarly =
          broker.equals(leader)
              && !rules.own().differentFrom(stored.orElseThrow().settings()).isEmpty();
      if (isElected || leadsEarly) {
        stored = Optional.of(StoredSettings.decode(rules.afterTakeover(stored, others).encode()));
        leader = broker;
      }
    }
  }

  private BrokerStatus status(String broker) {
    var profile =
        new BrokerProfile(
            "", Map.of(), Set.of(), "", 0, running.get(broker).checksum(), OptionalInt.empty());
    return new BrokerStatus(broker, BrokerStatus.Role.JOINING, 0, "", profile);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private List<String> shuffled(List<String> brokers) {
    List<String> order = new ArrayList<>(brokers);
    Collections.shuffle(order, random);
    return order;
  }
}
