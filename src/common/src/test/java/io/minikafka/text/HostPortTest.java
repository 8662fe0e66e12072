package io.minikafka.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostPortTest {
  @ParameterizedTest
  @CsvSource({
    "broker, broker:9092",
    "10.0.0.1, 10.0.0.1:9092",
    "'', :9092",
    "fd00::5, [fd00::5]:9092",
    "[fd00::5], [fd00::5]:9092",
    "fe80::1%eth0, [fe80::1%eth0]:9092"
  })
  void onlyAnIpv6AddressHasBrackets(String host, String expected) {
    assertEquals(expected, HostPort.format(host, 9092));
  }
}
