package io.minikafka.broker.groups;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the total lag of each group over the last 15 minutes. Each round adds one sample for every
 * group. If not all groups fit in the memory limit, the recently used ones get a history.
 * Thread-safe.
 */
public final class LagHistory {
  static final int ROUNDS = 60;

  /** A little under 15 s, so that every third sample of the metrics starts a round. */
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(14);

  /**
   * The heap for one group's arrays and table entries. The group's name is not counted, because it
   * is shared with the coordinator.
   */
  static final int GROUP_BYTES = ROUNDS * (Long.BYTES + Integer.BYTES) + 192;

  // Guarded by this. The arrays are rings, indexed by round.
  private final LagSeries<String, Series> byGroup;
  private final long[] timesMs = new long[ROUNDS];
  private int round;
  private long roundNanos;

  /** One point of a group's history. */
  public record Sample(Instant at, long records, int seconds) {}

  /** One group's history. It has a value for every round from {@code first} to {@code last}. */
  private static final class Series {
    final long[] records = new long[ROUNDS];
    final int[] seconds = new int[ROUNDS];
    final int first;
    int last;

    Series(int first) {
      this.first = first;
    }
  }

  LagHistory(long limitBytes) {
    byGroup = new LagSeries<>(limitBytes / GROUP_BYTES, LagSeries.MARGIN_MS, _ -> {});
  }

  /**
   * Starts a round if one is due, and returns whether it did. A new round drops the groups that the
   * previous one did not sample.
   */
  synchronized boolean begin(long nanos, long wallMs) {
    if (round > 0 && nanos - roundNanos < INTERVAL_NANOS) {
      return false;
    }
    byGroup.endSample();
    round++;
    roundNanos = nanos;
    timesMs[round % ROUNDS] = wallMs;
    return true;
  }

  synchronized void add(String group, long lastUsedMs, long records, long lagMs) {
    Series series = byGroup.claim(group, lastUsedMs, () -> new Series(round));
    if (series != null) {
      series.records[round % ROUNDS] = records;
      series.seconds[round % ROUNDS] = Math.clamp(lagMs / 1000, 0, Integer.MAX_VALUE);
      series.last = round;
    }
  }

  /** Returns the group's samples, oldest first. */
  synchronized List<Sample> of(String group) {
    List<Sample> samples = new ArrayList<>();
    Series series = byGroup.get(group);
    if (series != null) {
      for (int i = Math.max(series.first, round - ROUNDS + 1); i <= series.last; i++) {
        int slot = i % ROUNDS;
        samples.add(
            new Sample(
                Instant.ofEpochMilli(timesMs[slot]), series.records[slot], series.seconds[slot]));
      }
    }
    return samples;
  }
}
