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
}
