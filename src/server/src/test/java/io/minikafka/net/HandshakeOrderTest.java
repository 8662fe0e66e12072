package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many clients begin their TLS handshakes at once, as after a restart. */
class HandshakeOrderTest extends SecurePortHarness {
  private static final int CROWD = 80;
  private static final int HANDSHAKE_RECORD = 0x16;

  private final List<WireClient> crowd = new ArrayList<>();
  private final List<byte[]> hellos = new ArrayList<>();

  /** The labels of the clients, in the order in which the broker worked on their handshakes. */
  private final List<String> order = new CopyOnWriteArrayList<>();

  private volatile Step duringHandshake = () -> {};

  private interface Step {
    void run() throws IOException;
  }

  /** With one event loop, the handshakes have one order. */
  @Override
  protected NetSettings settings() {
    return new NetSettings(
        "127.0.0.1",
        0,
        1,
        8 << 20,
        100,
        600_000,
        10_000,
        false,
        10_000,
        32 << 20,
        64 << 20,
        16 << 10,
        512 << 10);
  }

  @Override
  SSLEngine newEngine() {
    SSLEngine engine = super.newEngine();
    engine.setHandshakeApplicationProtocolSelector((_, labels) -> {
      order.add(labels.getFirst());
      try {
        duringHandshake.run();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return "";
    });
    return engine;
  }

  @AfterEach
  void disconnect() throws IOException {
    for (WireClient client : crowd) {
      client.close();
    }
  }

  @Test
  void addressesTakeTurns() throws Exception {
    join(CROWD, "127.0.0.2", "leaked");
    join(1, "127.0.0.3", "healthy");

    sendHellosAtOnce(() -> {});

    assertAllAnswered();
    assertTrue(order.indexOf("healthy") <= 1, () -> "at position " + order.indexOf("healthy"));
  }

  @Test
  void behindAProxyAnEstablishedClientIsServedBetweenHandshakes() throws Exception {
    WireClient established = connect();
    established.ask(Requests.hello(1));
    join(CROWD, "127.0.0.1", "leaked");
    var unanswered = new AtomicInteger();
    duringHandshake =
        () -> {
          if (order.size() == 1) {
            established.send(Requests.hello(2));
          }
          if (!established.hasInput()) {
            unanswered.incrementAndGet();
          }
        };

    sendHellosAtOnce(() -> {});

    assertAllAnswered();
    assertEquals(2, established.read().correlationId());
    assertTrue(unanswered.get() < CROWD / 8, "it waited for " + unanswered + " handshakes");
  }

  @Test
  void waitingForATurnDoesNotCountAgainstAClient() throws Exception {
    join(CROWD, "127.0.0.1", "patient");
    duringHandshake = () -> timers.advanceMs(1000);

    sendHellosAtOnce(() -> {});

    assertAllAnswered();
  }

  @Test
  void aClientThatHasLeftCostsNoHandshake() throws Exception {
    join(CROWD, "127.0.0.1", "gone");
    join(1, "127.0.0.1", "last");

    sendHellosAtOnce(() -> {
      for (int i = 0; i < CROWD; i++) {
        crowd.removeFirst().close();
      }
    });

    assertAllAnswered();
    assertTrue(order.size() < CROWD / 8, () -> order.size() + " handshakes");
  }

  @Test
  void anIncompleteHelloHoldsNoTurn() throws Exception {
    join(1, "127.0.0.1", "slow");
    byte[] hello = hellos.getFirst();
    crowd.getFirst().send(Arrays.copyOf(hello, 100));

    assertEquals(0, connect().ask(Requests.hello(1)).error());

    crowd.getFirst().send(Arrays.copyOfRange(hello, 100, hello.length));
    assertAllAnswered();
  }

  private void join(int clients, String address, String label) throws IOException {
    int expected = server.connections() + clients;
    for (int i = 0; i < clients; i++) {
      crowd.add(WireClient.from(address, port));
      hellos.add(ClientHellos.of(tls, label));
    }
    await("accepted", () -> server.connections() == expected);
  }

  /** The broker reads nothing until all have been sent, and {@code then} has run. */
  private void sendHellosAtOnce(Step then) throws Exception {
    var sent = new CompletableFuture<Void>();
    var stalled = new CountDownLatch(2);
    vertx
        .nettyEventLoopGroup()
        .forEach(loop ->
            loop.execute(() -> {
              stalled.countDown();
              sent.join();
            }));
    try {
      stalled.await();
      for (int i = 0; i < crowd.size(); i++) {
        crowd.get(i).send(hellos.get(i));
      }
      then.run();
    } finally {
      sent.complete(null);
    }
  }

  private void assertAllAnswered() throws IOException {
    for (WireClient client : crowd) {
      assertEquals(HANDSHAKE_RECORD, client.socket().getInputStream().read());
    }
  }
}
