package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The time that {@link SlowFrameTimer} gives a frame before it moves to the spool. */
class GracePeriodTest {
  @ParameterizedTest
  @CsvSource({"true, 0, 50", "true, 75, 40", "true, 5000, 40", "false, 0, 50"})
  void aPauseOfTheBrokerUsesUpOnlyOneStep(boolean othersWait, int pauseMs, int expectedRunningMs) {
    var channel = new EmbeddedChannel();
    var expired = new AtomicBoolean();
    channel.freezeTime();
    SlowFrameTimer.afterGrace(channel.eventLoop(), othersWait, () -> expired.set(true));

    advance(channel, pauseMs);
    int runningMs = 0;
    while (!expired.get() && runningMs < 1_000) {
      advance(channel, 1);
      runningMs++;
    }

    assertEquals(expectedRunningMs, runningMs);
  }

  private static void advance(EmbeddedChannel channel, int ms) {
    channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
  }
}
