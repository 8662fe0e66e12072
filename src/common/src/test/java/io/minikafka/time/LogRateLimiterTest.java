package io.minikafka.time;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {
  @Test
  void allowsOneMessagePerKindAndInterval() {
    var limiter = new LogRateLimiter(Duration.ofNanos(10));
    assertTrue(limiter.tryAcquire("a", -5));
    assertFalse(limiter.tryAcquire("a", 4));
    assertTrue(limiter.tryAcquire("b", 4));
    assertTrue(limiter.tryAcquire("a", 5));
  }
}
