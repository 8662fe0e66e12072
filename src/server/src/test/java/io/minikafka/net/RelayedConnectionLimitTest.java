package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.api.Endpoint;
import io.minikafka.net.relay.Relays;
import io.minikafka.net.relay.Route;
import io.minikafka.suite.Poll;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The leader's connection limit, for clients behind a standby. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs further loopback addresses")
class RelayedConnectionLimitTest extends DataPortHarness {
  private static final int LIMIT = 4;

  private final ClusterPorts leader = ports();
  private final ClusterPorts standby = ports();
  private final List<WireClient> relayed = new ArrayList<>();

  private static ClusterPorts ports() {
    Endpoint endpoint = Endpoint.DEFAULT;
    var listener =
        new Listener(endpoint.listener(), "127.0.0.1", 0, Optional.empty(), endpoint.logins());
    return new ClusterPorts(vertx, List.of(listener), new Relays.Limits(100, 1 << 20, 60_000));
  }

  @Override
  protected NetSettings settings() {
    return settings(LIMIT);
  }

  @Override
  void beforeStart() {
    server.withSpareConnections(4).useClusterPorts(leader);
  }

  @AfterEach
  void closeRelayed() throws IOException {
    for (WireClient client : relayed) {
      client.close();
    }
  }

  @Test
  void relayedConnectionsCountByTheirClientsAddressAndKeepTheirRequests() throws Exception {
    Topic topic = create("t", 1);
    standby.setOpen(true);
    follow();
    for (int i = 0; i < LIMIT; i++) {
      assertEquals(0, relayFrom("127.0.0.2").ask(Requests.hello(1)).error());
    }
    for (WireClient waiting : relayed.subList(0, LIMIT - 2)) {
      waiting.send(Requests.fetch1(2, 60_000, 1, topic.id(), 0, 0));
    }
    awaitParked(LIMIT - 2);
    advanceSeconds(2);
    assertEquals(0, relayed.getLast().ask(Requests.hello(2)).error());
    advanceSeconds(32);

    // The standby's probe must work at the limit, and replaces no connection.
    standby.relays().pause();
    follow();
    assertEquals(List.of(), observed.refused);
    assertThrows(IOException.class, () -> relayFrom("127.0.0.2").ask(Requests.hello(1)));
    assertEquals(0, relayFrom("127.0.0.3").ask(Requests.hello(1)).error());

    assertTrue(relayed.get(LIMIT - 2).isClosed());
    assertEquals(LIMIT - 2, broker.parkedFetches.count());
    assertEquals(LIMIT, server.connections());
  }

  /** Retries as a broker does, because a handshake can time out on a busy machine. */
  private void follow() throws Exception {
    int before = server.connections();
    var address = Route.address("127.0.0.1:" + port);
    var listeners = Map.of(Route.DEFAULT_LISTENER, address);
    Poll.await(() -> {
      try {
        standby.relays().follow(new Route("leader", leader.key(), 0, address, "", listeners));
        return true;
      } catch (IOException _) {
        return false;
      }
    });
    await("the end of the probe", () -> server.connections() == before);
  }

  private WireClient relayFrom(String address) throws IOException {
    relayed.add(WireClient.from(address, standby.port(Endpoint.DEFAULT.listener())));
    return relayed.getLast();
  }
}
