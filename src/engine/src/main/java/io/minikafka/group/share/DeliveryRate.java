package io.minikafka.group.share;

/**
 * The token bucket of {@code share.max.deliveries.per.second}. Each delivered record takes a token,
 * and the bucket holds those of one second. Times are on the state machine's monotonic clock.
 */
final class DeliveryRate {
  private static final int SECOND_MS = 1_000;

  /** At high rates, this lets one event and its fsync deliver several records. */
  private static final int MIN_WAIT_MS = 10;

  /** 0 without a limit. */
  private int perSecond;

  /** In thousandths of a token, so that each millisecond adds a whole number. */
  private long level;

  private long filledAtMs;

  /** The tokens are not stored, so a restart must not grant another burst. */
  void startEmpty(int limit, long nowMs) {
    perSecond = limit;
    level = 0;
    filledAtMs = nowMs;
  }

  /** Refills the bucket, and returns how many records may be delivered now. */
  int tokens(int limit, long nowMs) {
    long elapsedMs = perSecond == 0 ? SECOND_MS : Math.min(SECOND_MS, nowMs - filledAtMs);
    perSecond = limit;
    level = Math.min((long) limit * SECOND_MS, level + elapsedMs * limit);
    filledAtMs = nowMs;
    return limit == 0 ? Integer.MAX_VALUE : (int) (level / SECOND_MS);
  }

  /** When to try again after {@link #tokens} has returned 0. */
  long nextTokenMs() {
    return filledAtMs + Math.max(MIN_WAIT_MS, Math.ceilDiv(SECOND_MS - level, perSecond));
  }

  void take(long records) {
    level = Math.max(0, level - records * SECOND_MS);
  }

  /** Returns the tokens of offsets that had no record, or were not sent. */
  void refund(long offsets) {
    level += offsets * SECOND_MS;
  }
}
