package io.minikafka.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.admin.v1.AdvertisedListener;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.result.Result;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressCheckTest {
  private boolean atConnectionLimit;
  private AddressCheck.Connections connections;

  @Test
  void anAddressIsBrokenOnlyIfNoKafkaClientCouldWorkFromHere(@TempDir Path data) {
    try (var broker =
        EmbeddedBroker.start(data, "security.enabled", "true", "security.super-users", "root")) {
      connections = connectionsOf(broker);
      String closed = "127.0.0.1:" + FreePorts.next();
      assertEquals("", check(at(broker.address())));
      assertFinds("BROKEN .*" + closed + ".*refused.*", at(closed));
      assertFinds(
          "BROKEN .*belongs to the cluster 'minikafka'.*",
          at(broker.address()).setClusterId("prod"));
      assertFinds("BROKEN .*", at(broker.address()).setTls(true));
      assertFinds("UNCHECKED .*" + closed + ".*", at(broker.address()), at(closed));
      assertFinds("RISKY .*loopback.*", at(closed).setLoopbackAddress(broker.address()));
      assertFinds("BROKEN .*advertise-loopback.*", at(broker.address()).setLoopbackAddress(closed));
      assertFinds("UNCHECKED .*DESCRIBE_CONFIGS.*");
    }
  }

  @Test
  void anotherBrokerWithTheSameClusterIdDoesNotPass(@TempDir Path data) {
    try (var broker = EmbeddedBroker.start(data.resolve("a"));
        var other = EmbeddedBroker.start(data.resolve("b"))) {
      connections = connectionsOf(broker);
      assertFinds("BROKEN .*leads to another broker.*", at(other.address()));
      assertFinds("RISKY .*another broker.*", at(broker.address()), at(other.address()));

      connections =
          _ -> {
            throw new IOException("not allowed");
          };
      assertFinds("UNCHECKED .*not allowed", at(broker.address()));
    }
  }

  @Test
  void aRefusalAtTheConnectionLimitIsNotBlamedOnTheAddress(@TempDir Path data) throws Exception {
    try (var broker = EmbeddedBroker.start(data, "net.max-connections", "1");
        var other = new KafkaWire(broker.port())) {
      other.call(new ApiVersionsRequestData(), 0);
      connections = connectionsOf(broker);
      atConnectionLimit = true;

      assertFinds("UNCHECKED .*connection limit", at(broker.address()));
      assertFinds("BROKEN .*refused.*", at("127.0.0.1:" + FreePorts.next()));
    }
  }

  @Test
  void aProxyMayEndTlsInFrontOfAPlaintextListener(@TempDir Path data) throws Exception {
    TestCertificate ca = TestCertificate.ca(data, "ca", TestCertificate.EC);
    SSLContext named = ca.issue("proxy", 1).context(ca);
    SSLContext misnamed = ca.issue("misnamed", 1, List.of("127.0.0.2")).context(ca);
    try (var broker = EmbeddedBroker.start(data.resolve("a"));
        var other = EmbeddedBroker.start(data.resolve("b"));
        var proxy = new TlsProxy(named, false, broker.port());
        var toOther = new TlsProxy(named, false, other.port());
        var forOtherHost = new TlsProxy(misnamed, false, broker.port());
        var mutual = new TlsProxy(named, true, broker.port())) {
      connections = connectionsOf(broker);
      assertEquals("", check(at(proxy.address())));
      assertFinds("BROKEN .*leads to another broker.*", at(toOther.address()));
      assertFinds("BROKEN .*another host name.*", at(forOtherHost.address()));
      assertFinds("UNCHECKED .*client certificate.*", at(mutual.address()));
      assertFinds(
          "BROKEN .*advertise-loopback.*",
          at(proxy.address()).setLoopbackAddress(broker.address()));
      // A plaintext listener that advertises the port of a TLS listener is a mistake.
      assertFinds(
          "(?s)BROKEN .*does not respond as this listener.*",
          at(proxy.address()),
          at(proxy.address()).setTls(true));
    }
  }

  private static AddressCheck.Connections connectionsOf(EmbeddedBroker broker) {
    return name ->
        broker.controls().broker().connections(100, 0).join() instanceof Result.Done(var page)
            && page.connections().stream().anyMatch(one -> one.clientName().equals(name));
  }

  private static AdvertisedListener.Builder at(String address) {
    return AdvertisedListener.newBuilder()
        .setName("A")
        .setClusterId("minikafka")
        .setAddress(address);
  }

  private void assertFinds(String pattern, AdvertisedListener.Builder... listeners) {
    String found = check(listeners);
    assertTrue(found.matches("HEALTH_SEVERITY_" + pattern), found);
  }

  private String check(AdvertisedListener.Builder... listeners) {
    return String.join(
        "\n",
        new AddressCheck(Optional.empty(), connections, atConnectionLimit)
            .check(Stream.of(listeners).map(AdvertisedListener.Builder::build).toList()).stream()
                .map(one -> one.getSeverity() + " " + one.getMessage())
                .toList());
  }
}
