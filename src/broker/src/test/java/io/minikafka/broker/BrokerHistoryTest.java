package io.minikafka.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.HandTimers;
import io.minikafka.broker.BrokerHistory.Sample;
import io.minikafka.broker.BrokerHistory.Traffic;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class BrokerHistoryTest {
  private long step;

  @Test
  void keepsTheRatesOfTheLastHour() {
    var timers = new HandTimers();
    var history =
        new BrokerHistory(
            () -> new Traffic(10.0 * step, 200.0 * step, 30.0 * step, 400.0 * step),
            () -> step,
            timers,
            () -> Instant.ofEpochSecond(10 * step));
    for (step = 1; step <= 400; step++) {
      timers.advanceMs(BrokerHistory.INTERVAL_MS);
      history.sample();
    }

    assertEquals(BrokerHistory.MAX_SAMPLES, history.samples().size());
    assertEquals(
        new Sample(Instant.ofEpochSecond(410), new Traffic(1, 20, 3, 40), 41),
        history.samples().getFirst());
  }
}
