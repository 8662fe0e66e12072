package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import io.minikafka.client.TlsException;
import io.minikafka.security.TestCertificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TlsTest extends DataPortHarness {
  @Override
  boolean usesTls() {
    return true;
  }

  /** A client that retried would outlast the test. */
  static void assertFails(int port, @Nullable Tls tls, String expected) {
    var settings = ClientSettings.builder(new ServerAddress("127.0.0.1", port)).outageMs(3_600_000);
    Optional.ofNullable(tls).ifPresent(settings::tls);
    try (Admin admin = Admin.open(settings.build())) {
      String message = assertThrows(TlsException.class, admin::server).getMessage();
      assertTrue(message.contains(expected), message);
    }
  }

  @Test
  void clientExplainsEachMistake() throws Exception {
    Tls trusting = Tls.trusting(ca.cert());
    TestCertificate expired = ca.issue("expired", 0);
    assertFails(port, null, "speaks TLS");
    assertFails(port, Tls.system(), "not signed by a trusted CA");
    assertFails(port, trusting.withServerName("other.invalid"), "another host name");
    assertFails(port, Tls.trusting(directory.resolve("absent")), "absent does not exist");
    assertFails(port, trusting.withCertificate(expired.cert(), expired.key()), "expired at");
    assertFails(port, Tls.of(expired.context(ca)), "rejected the client certificate");
    tls = expired.context(ca);
    assertFails(port, trusting, "has expired");
    assertFails(port, Tls.trusting(expired.cert()), "has expired");
    await(
        "named reasons",
        () -> observed.refused.containsAll(List.of("plaintext client", "tls failed")));
  }

  @Test
  void plaintextKafkaClientGetsNothingThatLooksLikeALength() throws Exception {
    try (var client = new WireClient("127.0.0.1", port)) {
      assertEquals(-1, client.send(Wire.hex("00 00 00 0a 00 12")).socket().getInputStream().read());
    }
  }

  @Test
  void proxyHeaderIsNotTakenForAPlaintextClient() throws Exception {
    try (var client = new WireClient("127.0.0.1", port)) {
      client.send(Wire.hex("0d 0a")).send(Wire.hex("0d 0a 00 0d 0a"));
      await("a reason", () -> !observed.refused.isEmpty());
      assertEquals(List.of("proxy header"), observed.refused);
    }
  }

  @Test
  void connectionsCountBeforeTheirHandshake() throws Exception {
    try (var _ = new WireClient("127.0.0.1", port)) {
      await("counted", () -> server.connections() == 1);
    }
    await("released", () -> server.connections() == 0);
  }
}
