package io.minikafka.broker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.caller.Caller;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupClientsTest {
  private final GroupClients clients = new GroupClients();

  private static Caller caller(long connection, String name) {
    return new Caller(connection, Caller.ANONYMOUS, name, "10.0.0.1");
  }

  @Test
  void clientIsRememberedAfterItsConnectionCloses() {
    Caller caller = caller(1, "billing");
    clients.onGroupRequest(caller);
    assertEquals(Optional.of(caller), clients.on(1));
    clients.onDisconnect(caller);
    assertEquals(Optional.of(caller), clients.on(1));
    assertEquals(Optional.empty(), clients.on(2));
  }

  @Test
  void laterClientNameReplacesAnEmptyOne() {
    clients.onGroupRequest(caller(1, ""));
    clients.onGroupRequest(caller(1, "billing"));
    assertEquals("billing", clients.on(1).orElseThrow().clientName());
  }

  @Test
  void oldestClosedConnectionsAreForgottenAtTheLimit() {
    for (int i = 1; i <= GroupClients.MAX_CLOSED + 2; i++) {
      clients.onGroupRequest(caller(i, ""));
      clients.onDisconnect(caller(i, ""));
    }
    assertEquals(Optional.empty(), clients.on(2));
    assertEquals(3, clients.on(3).orElseThrow().connection());
  }
}
