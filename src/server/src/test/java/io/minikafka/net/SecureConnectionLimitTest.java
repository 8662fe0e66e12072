package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.caller.Caller;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The connection limit with TLS and logins. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs further loopback addresses")
class SecureConnectionLimitTest extends SecurePortHarness {
  private static final int LIMIT = 8;
  private static final byte[] PRODUCE = Requests.produce0(1, "t", 0, Wire.record(0, "k", "v"));

  private final List<WireClient> healthy = new ArrayList<>();

  @Override
  protected NetSettings settings() {
    return settings(LIMIT);
  }

  @Override
  void beforeStart() {
    server.withSpareConnections(4);
  }

  /** The healthy application is the larger one, and has been silent for longer. */
  @BeforeEach
  void fillLimit() throws Exception {
    create("t", 1);
    Security security = server.data().security();
    security.users().create(Caller.BROKER, "alice", TestAcls.PASSWORD, false).join();
    TestAcls.set(security, "allow alice write topic t");
    for (int i = 0; i < LIMIT - 3; i++) {
      healthy.add(logInFrom("127.0.0.1"));
    }
    advanceSeconds(12);
    assertHealthyClientsProduce();
    for (int i = 0; i < 3; i++) {
      logInFrom("127.0.0.2");
    }
    advanceSeconds(32);
  }

  @Test
  void aLoginReplacesAnAbandonedConnection() throws IOException {
    healthy.addFirst(logInFrom("127.0.0.3"));

    assertHealthyClientsProduce();
    await("one is replaced", () -> observed.refused.equals(List.of("connection limit")));
    assertEquals(LIMIT, server.connections());
    assertThrows(IOException.class, () -> logInFrom("127.0.0.2"));
  }

  @Test
  void aHandshakeOrAFailedLoginReplacesNothing() throws IOException {
    assertEquals(0, connectFrom("127.0.0.3").ask(Requests.hello(1)).error());
    advanceSeconds(2);
    assertEquals(LIMIT + 1, server.connections());

    int waiting = timers.waiting();
    WireClient failing = connectFrom("127.0.0.3").send(login("unknown"));
    await("the refusal is delayed", () -> timers.waiting() > waiting);
    advanceSeconds(2);
    assertNotEquals(0, failing.read().error());

    await("only its own slot is free", () -> server.connections() == LIMIT + 1);
    assertEquals(List.of("unauthenticated"), observed.refused);
  }

  private void assertHealthyClientsProduce() throws IOException {
    for (WireClient client : healthy) {
      assertEquals(0, client.ask(PRODUCE).error());
    }
  }

  private WireClient logInFrom(String address) throws IOException {
    WireClient client = connectFrom(address);
    assertEquals(0, client.ask(login("alice")).error());
    return client;
  }

  private static byte[] login(String user) {
    return Wire.body().str("PLAIN").blob(TestAcls.plainToken(user)).frame(13, 1, 1);
  }
}
