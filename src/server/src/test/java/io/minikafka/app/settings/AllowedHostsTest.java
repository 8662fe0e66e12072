package io.minikafka.app.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AllowedHostsTest {
  @ParameterizedTest
  @CsvSource({
    "localhost:8080, true",
    "10.0.0.7:8080, true",
    "[::1]:8080, true",
    "[::1], true",
    "minikafka, true",
    "minikafka.events.svc:8080, true",
    "minikafka.events.svc.cluster.local, true",
    "KAFKA.example.org:443, true",
    "example.org, false",
    "localhost.example.org, false",
    "127.0.0.1.example.org:8080, false",
    "dead.beef:8080, false",
    "kafka.example.org.example.net, false",
    "'', false"
  })
  void acceptsOnlyHostsThatNoOtherSiteCanHave(String authority, boolean accepted) {
    assertEquals(accepted, new AllowedHosts("a.example.org, kafka.example.org").accepts(authority));
  }

  @Test
  void aStarAcceptsEveryHost() {
    assertTrue(new AllowedHosts("*").accepts("example.org"));
  }
}
