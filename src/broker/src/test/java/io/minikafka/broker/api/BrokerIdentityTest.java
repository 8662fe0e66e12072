package io.minikafka.broker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.broker.api.BrokerIdentity.Node;
import org.junit.jupiter.api.Test;

class BrokerIdentityTest {
  @Test
  void onlyAnIpv6AddressHasBrackets() {
    assertEquals("[::1]:9092", new Node(1, "::1", 9092).address());
    assertEquals("[::1]:9092", new Node(1, "[::1]", 9092).address());
    assertEquals("broker.example:9092", new Node(1, "broker.example", 9092).address());
  }
}
