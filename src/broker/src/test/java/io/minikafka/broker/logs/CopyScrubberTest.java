package io.minikafka.broker.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.StoredCopies;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CopyScrubberTest {
  private static final long MINUTE = 60_000;
  private static final int MIB = 1 << 20;

  private final HandTimers timers = new HandTimers();
  private boolean down;

  /** A pass that never ends, in steps of 2 MiB. */
  private final StoredCopies copies =
      new StoredCopies() {
        @Override
        public Verification verify(Set<PartitionId> partitions) {
          throw new AssertionError();
        }

        @Override
        public OptionalLong scrub(long intervalMs) throws IOException {
          if (down) {
            throw new IOException("a node is down");
          }
          return OptionalLong.of(2 * MIB);
        }

        @Override
        public long scrubCompletedMs() {
          return 0;
        }

        @Override
        public Set<Segment> lostSegments() {
          return Set.of();
        }
      };

  private CopyScrubber start(long intervalMs) {
    var scrubber = new CopyScrubber(null, copies, intervalMs, MIB, Runnable::run, timers);
    scrubber.start();
    return scrubber;
  }

  @Test
  void keepsTheRateAndContinuesAfterANodeWasDown() {
    CopyScrubber scrubber = start(MINUTE);
    timers.advanceMs(11 * MINUTE);
    assertEquals(600, (double) scrubber.checkedBytes() / MIB, 4);
    down = true;
    timers.advanceMs(10 * MINUTE);
    down = false;
    timers.advanceMs(10 * MINUTE);
    assertEquals(1_170, (double) scrubber.checkedBytes() / MIB, 34);
  }

  @Test
  void readsNothingIfDisabledOrStopped() {
    CopyScrubber disabled = start(0);
    CopyScrubber stopped = start(MINUTE);
    stopped.stop();
    timers.advanceMs(10 * MINUTE);
    assertEquals(0, disabled.checkedBytes() + stopped.checkedBytes());
  }
}
