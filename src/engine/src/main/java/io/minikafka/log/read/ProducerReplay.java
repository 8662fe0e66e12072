package io.minikafka.log.read;

import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.TimeIndex;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;

/**
 * Rebuilds producer state by replaying the batches written since its snapshot. Reads only batch
 * headers.
 */
public final class ProducerReplay {
  private ProducerReplay() {}

  /** Blocks. No append may run meanwhile. */
  public static void run(OpenLog log) {
    LogState state = log.state();
    long from = log.producers().snapshot().end();
    if (!state.readable() || from == state.end()) {
      return;
    }
    if (log.context().producers().hasSnapshot()) {
      state
          .views()
          .filter(view -> view.nextOffset() > from && view.bytes() > 0)
          // Startup must not need the bucket. The producer snapshot covers every offloaded segment.
          .filter(view -> !(view.segment() instanceof OffloadedSegment))
          .forEach(view -> replay(log, state, view, from));
    }
    log.producers().moveTo(state.end());
    log.context().producers().changed();
  }

  private static void replay(OpenLog log, LogState state, LogState.View view, long from) {
    // Measure expiry from the last append, because a forward clock jump would expire producers
    // early. The broker's usual correction for clock jumps is not available during recovery.
    long nowMs =
        Math.clamp(
            state.content().lastAppendTime(), 0, Math.max(0, log.context().wallClock().millis()));
    long expiredMs = nowMs - log.context().settings().producerExpirationMs();
    try {
      log.segments().used(view.segment());
      if (view.segment() instanceof SealedSegment sealed && sealed.lastAppendTime() < expiredMs) {
        return;
      }
      TimeIndex times = view.segment().indexes().times();
      try (TimeScan scan = new TimeScan(log, state, view, times, times.floorByOffset(from))) {
        scan.forEachBatch(header -> {
          log.producers().apply(header);
          log.context().producers().evictIfFull();
        });
      }
    } catch (IOException e) {
      // An unreadable segment must not take the partition offline. Its batches count as missing, so
      // producers may skip sequence numbers.
      log.context()
          .observer()
          .onUpkeepFailed(log.id(), "producer state recovery", String.valueOf(e.getMessage()));
    }
  }
}
