package io.minikafka.frontend.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;

class CallContextTest {
  @Test
  void grpcTimeoutHeadersAreParsed() {
    assertEquals("PT2H", CallContext.timeout("2H").orElseThrow().toString());
    assertEquals("PT2M", CallContext.timeout("2M").orElseThrow().toString());
    assertEquals("PT2S", CallContext.timeout("2S").orElseThrow().toString());
    assertEquals("PT0.002S", CallContext.timeout("2m").orElseThrow().toString());
    assertEquals("PT0.000002S", CallContext.timeout("2u").orElseThrow().toString());
    assertEquals("PT0.000000002S", CallContext.timeout("2n").orElseThrow().toString());
    assertEquals("PT27777H46M39S", CallContext.timeout("99999999S").orElseThrow().toString());
    for (String bad : List.of("", "S", "2", "-2S", "2s", "123456789S", "2 S")) {
      assertFalse(CallContext.timeout(bad).isPresent(), bad);
    }
  }
}
