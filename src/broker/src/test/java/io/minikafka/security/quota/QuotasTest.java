package io.minikafka.security.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.LogLines;
import io.minikafka.caller.Caller;
import io.minikafka.partition.FakeStores;
import io.minikafka.security.TestSecurity;
import io.minikafka.security.store.SecurityDependencies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QuotasTest {
  private final HandTimers timers = new HandTimers();
  private final Quotas quotas = TestSecurity.disabled(timers).quotas();
  private final Throttle produce = quotas.produce();

  private void limit(@Nullable String user, long rate) {
    quotas
        .alter(
            Caller.BROKER,
            new Quotas.Change(
                Optional.ofNullable(user), OptionalLong.of(rate), OptionalLong.empty()),
            false)
        .join();
  }

  @Test
  void eachPrincipalHasItsOwnBucketAtItsOwnOrTheDefaultRate() {
    limit(null, 1000);
    limit("b", 2000);
    assertEquals(3000, produce.charge("a", 4000));
    assertEquals(1000, produce.charge("b", 4000));
    assertEquals(0, produce.charge("c", 1000));
    assertEquals(0, quotas.fetch().charge("a", 4000));
  }

  @Test
  void idleTimeEarnsOneSecondAndTheRateHoldsAfterwards() {
    limit("a", 1_000_000);
    produce.charge("a", 1);
    timers.advanceMs(600_000);
    long waitedMs = 0;
    for (int i = 0; i < 100_000; i++) {
      int delayMs = produce.charge("a", 100);
      timers.advanceMs(delayMs);
      waitedMs += delayMs;
    }
    assertEquals(9000, waitedMs);
  }

  @Test
  void correctingAQuotaEndsTheDelay() {
    limit("a", 1);
    assertEquals(60_000, produce.charge("a", Long.MAX_VALUE));
    var delay = produce.afterDelay("a");
    timers.advanceMs(1000);
    assertFalse(delay.isDone());
    limit("a", 0);
    timers.advanceMs(1000);
    assertTrue(delay.isDone());
    assertEquals(List.of(), quotas.list());
  }

  @Test
  void aChangeIsLoggedEvenIfItsCallerCancels() {
    List<Runnable> work = new ArrayList<>();
    var queued =
        new Quotas(
            new SecurityDependencies(
                new FakeStores().meta(),
                work::add,
                Runnable::run,
                timers,
                EngineObserver.NONE,
                _ -> Optional.empty()));
    var change =
        new Quotas.Change(Optional.of("cancelling"), OptionalLong.of(5), OptionalLong.empty());
    try (LogLines log = new LogLines(Quotas.class.getName())) {
      queued.alter(Caller.BROKER, change, false).cancel(false);
      work.forEach(Runnable::run);
      assertEquals(5, queued.produce().rate("cancelling"));
      assertEquals(1, log.lines().stream().filter(line -> line.contains("'cancelling'")).count());
    }
  }
}
