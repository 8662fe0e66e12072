package io.minikafka.log.recoverypoint.restore;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.log.recoverypoint.CleanStop;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Detects a running owner of a prefix by the head that it writes in each interval. */
public final class OwnerActivity {
  /** The default of {@code minikafka.bucket.recovery-point-interval-ms}. */
  static final long DEFAULT_INTERVAL_MS = 60_000;

  private static final long POLL_MS = 1_000;

  private OwnerActivity() {}

  /** Blocks until the owner's next head is overdue, unless it has stopped cleanly. */
  public static boolean isRunning(
      Prefix prefix, long intervalMs, InstantSource clock, Consumer<String> progress)
      throws IOException {
    var first = prefix.currentHead();
    if (first.isEmpty() || CleanStop.hasStopped(prefix.bucket(), false)) {
      return false;
    }
    Head head = first.get().getValue();
    long limitMs = intervalMs * 5 / 4;
    long waitMs =
        head.released()
            ? limitMs
            : Math.clamp(head.timeMs() + limitMs - clock.millis(), 0, limitMs);
    if (waitMs > 0) {
      progress.accept(
          "Waiting up to %d s to see whether a broker still writes to %s"
              .formatted(waitMs / 1_000, prefix.bucket()));
    }
    for (; waitMs > 0; waitMs -= POLL_MS) {
      LockSupport.parkNanos(MILLISECONDS.toNanos(Math.min(waitMs, POLL_MS)));
      if (prefix.heads().stream().anyMatch(key -> key.compareTo(first.get().getKey()) > 0)) {
        return true;
      }
    }
    return false;
  }
}
