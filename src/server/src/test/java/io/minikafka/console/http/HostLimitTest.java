package io.minikafka.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HostLimitTest {
  private final AtomicInteger created = new AtomicInteger();
  private final HostLimit limit =
      new HostLimit(() -> {
        created.incrementAndGet();
        return new Limit(1, 0, "busy");
      });

  @Test
  void aBusyAddressBlocksOnlyItselfAndIsForgottenAfterwards() {
    String other =
        limit.call(
            "a",
            () -> {
              for (int i = 0; i < 2; i++) {
                assertThrows(StatusRuntimeException.class, () -> limit.call("a", () -> "again"));
              }
              return limit.call("b", () -> "served");
            });
    assertEquals("served", other);
    assertEquals("later", limit.call("a", () -> "later"));
    assertEquals(3, created.get());
  }
}
