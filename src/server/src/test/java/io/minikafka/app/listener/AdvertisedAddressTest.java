package io.minikafka.app.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.TestSettings;
import io.minikafka.app.kafkaenv.KafkaSecurity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdvertisedAddressTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "laptop, 0.0.0.0, 0, true, 127.0.0.1, 127.0.0.1, 127.0.0.1:9092",
    "laptop over IPv6, ::, 0, true, ::1, ::1, localhost:9092",
    "container network, 0.0.0.0, 0, true, 192.0.2.2, 192.0.2.3, 192.0.2.2:9092",
    "published port, localhost, 19092, true, 192.0.2.2, 192.0.2.1, localhost:19092",
    "between pods, mk.ns.svc, 0, true, 192.0.2.2, 192.0.2.3, mk.ns.svc:9092",
    "sidecar, mk.ns.svc, 0, true, 192.0.2.2, 127.0.0.6, mk.ns.svc:9092",
    "port-forward, mk.ns.svc, 30092, true, 127.0.0.1, 127.0.0.1, 127.0.0.1:9092",
    "local tunnel, localhost, 19092, true, 127.0.0.1, 127.0.0.1, localhost:19092",
    "local proxy, mk.example, 443, false, 127.0.0.1, 127.0.0.1, mk.example:443"
  })
  void advertisesAnAddressThatTheClientCanReach(
      String setup,
      String host,
      String port,
      String loopback,
      String local,
      String remote,
      String expected) {
    var settings =
        TestSettings.of(
            Path.of("unused"),
            "advertised-host",
            host,
            "advertised-port",
            port,
            "kafka.advertise-loopback",
            loopback);
    var node =
        new AdvertisedAddress(settings, new Listeners(settings, KafkaSecurity.NONE))
            .forConnection(
                "PLAINTEXT",
                new InetSocketAddress(InetAddress.ofLiteral(local), 9092),
                new InetSocketAddress(InetAddress.ofLiteral(remote), 50_000));
    assertEquals(expected, node.host() + ":" + node.port(), setup);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "own address, 192.0.2.1, 0, 192.0.2.2, 192.0.2.1:9092",
    "own name, b1.example, 0, 192.0.2.2, b1.example:9092",
    "own loopback address, 127.0.0.1, 0, 127.0.0.2, 127.0.0.1:9092",
    "balancer, brokers.example, 443, 192.0.2.2, brokers.example:443",
    "wildcard, 0.0.0.0, 0, 192.0.2.2, 192.0.2.2:9093",
    "one machine, 192.0.2.2, 0, 192.0.2.2, 192.0.2.2:9093",
    "laptop, localhost, 0, 127.0.0.1, localhost:9093",
    "port-forward, mk.ns.svc, 0, 127.0.0.1, 127.0.0.1:9093"
  })
  void clientOfAStandbyGetsTheHostAndPortOfOneBroker(
      String setup, String host, String port, String standby, String expected) {
    var settings =
        TestSettings.of(
            Path.of("unused"), "port", "9092", "advertised-host", host, "advertised-port", port);
    var node =
        new AdvertisedAddress(settings, new Listeners(settings, KafkaSecurity.NONE))
            .forConnection(
                "PLAINTEXT",
                new InetSocketAddress(InetAddress.ofLiteral(standby), 9093),
                new InetSocketAddress(InetAddress.ofLiteral(standby), 50_000));
    assertEquals(expected, node.host() + ":" + node.port(), setup);
  }
}
