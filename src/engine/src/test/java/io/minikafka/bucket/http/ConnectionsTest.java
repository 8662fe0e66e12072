package io.minikafka.bucket.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Only the last of the host's three addresses has a server. */
@Timeout(120)
class ConnectionsTest {
  @AutoClose private final SocketServer server = new SocketServer();
  private final AtomicLong nanos = new AtomicLong();
  private final Request request =
      new Request("DELETE", URI.create("http://s3.test:" + server.port()));

  private volatile String addresses = "127.0.0.3 127.0.0.2 127.0.0.1";

  @AutoClose("closeIdle")
  private final Connections connections =
      new Connections(
          new Proxies(new Environment(Map.of("no_proxy", "*"))),
          SSLContext.getDefault(),
          Objects.requireNonNull(new OkHttpClient().x509TrustManager()),
          _ -> AddressesTest.parse(addresses),
          nanos::get);

  ConnectionsTest() throws Exception {}

  @Test
  void aBusyConnectionIsReplacedWhenItIsOld() throws Exception {
    send();
    nanos.addAndGet(Connections.MAX_AGE_NANOS);
    send();
    nanos.incrementAndGet();
    send();
    assertEquals(3, server.received.size());
    assertEquals(2, server.received.stream().map(one -> one.socket()).distinct().count());
  }

  @Test
  void aStalePooledConnectionDoesNotMarkItsAddress() throws Exception {
    try (var other =
        new SocketServer(new ServerSocket(server.port(), 50, SocketServer.local("127.0.0.2")))) {
      addresses = "127.0.0.1 127.0.0.2";
      send();
      server.closeConnections();
      send();
      server.handler = received -> received.socket().close();
      assertThrows(IOException.class, this::send);
      server.handler = SocketServer.Received::succeed;
      send();
      assertEquals(List.of(), other.received);
    }
  }

  @Test
  void aDistantServersUsualDelayIsNotAStall() throws Exception {
    long delayNanos = MILLISECONDS.toNanos(800);
    assertTrue(connections.stallNanos() < delayNanos);
    server.handler =
        received -> {
          nanos.addAndGet(delayNanos);
          received.succeed();
        };
    for (int i = 0; i < 8; i++) {
      send();
    }
    assertTrue(connections.stallNanos() > delayNanos);
  }

  @Test
  void aMalformedHeaderIsNotQuoted() {
    Request bad = request.with(Map.of("X-Amz-Security-Token", "secret\n"));
    var failure = assertThrows(RequestFailure.class, () -> connections.newCall(bad, null, null));
    assertFalse(failure.toString().contains("secret"), failure.toString());
  }

  private void send() throws Exception {
    try (var response = connections.newCall(request, null, null).execute()) {
      assertEquals(200, response.code());
    }
  }
}
