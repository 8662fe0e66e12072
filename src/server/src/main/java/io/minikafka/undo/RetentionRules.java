package io.minikafka.undo;

import io.minikafka.broker.topics.TopicHistory.SuspendedSetting;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.Partition;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.TopicSettings;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Decides which settings endanger records. */
final class RetentionRules {
  /** Restored records last at least this long, or half of their topic's retention. */
  private static final long GRACE_MS = TimeUnit.HOURS.toMillis(1);

  private RetentionRules() {}

  static boolean keepsLess(StoreSettings before, StoreSettings after) {
    return limitMs(after) < limitMs(before)
        || limitBytes(after) < limitBytes(before)
        || startsCompacting(before, after);
  }

  /**
   * The overrides that keep a restored topic from losing its records again. May block.
   *
   * @param then the settings at the recovery point
   * @param now what the topic would get under today's defaults
   */
  static List<SuspendedSetting> suspend(
      TopicSettings own,
      StoreSettings then,
      StoreSettings now,
      List<Partition> partitions,
      long nowMs)
      throws IOException {
    Map<SettingKey, String> overrides = new EnumMap<>(SettingKey.class);
    StoreSettings applied = now;
    if (startsCompacting(then, now)) {
      overrides.put(SettingKey.CLEANUP_POLICY, then.cleanup().policy().text());
      applied = now.withCleanup(then.cleanup());
    }
    boolean byTime = limitMs(applied) < limitMs(then);
    boolean bySize = limitBytes(applied) < limitBytes(then);
    for (Partition partition : partitions) {
      byTime = byTime || expiresSoon(partition, limitMs(applied), nowMs);
      bySize = bySize || exceeds(partition, applied);
    }
    if (byTime) {
      overrides.put(SettingKey.RETENTION_MS, "-1");
    }
    if (bySize) {
      overrides.put(SettingKey.RETENTION_BYTES, "-1");
    }
    return overrides.entrySet().stream()
        .map(
            one ->
                new SuspendedSetting(
                    one.getKey().key(), one.getValue(), own.own().getOrDefault(one.getKey(), "")))
        .toList();
  }

  private static boolean expiresSoon(Partition partition, long limitMs, long nowMs)
      throws IOException {
    return limitMs < Long.MAX_VALUE
        && partition.appendTime(partition.snapshot().start())
            instanceof AppendTimeLookup.Found oldest
        && nowMs - oldest.appendTime() > limitMs - Math.min(GRACE_MS, limitMs / 2);
  }

  /**
   * A log is usually above its limit by up to a segment, and a remote one can be an eighth of it.
   */
  private static boolean exceeds(Partition partition, StoreSettings settings) {
    long limit = limitBytes(settings);
    long bytes = partition.maintenance().stats().map(LogStats::bytes).orElse(0L);
    return bytes - limit > Math.max(settings.segmentBytes(), limit / 8);
  }

  private static boolean startsCompacting(StoreSettings before, StoreSettings after) {
    return after.cleanup().compacts() && !before.cleanup().compacts();
  }

  private static long limitMs(StoreSettings settings) {
    return limit(settings, settings.retentionMs());
  }

  private static long limitBytes(StoreSettings settings) {
    return limit(settings, settings.retentionBytes());
  }

  private static long limit(StoreSettings settings, long value) {
    return settings.cleanup().deletes() && value >= 0 ? value : Long.MAX_VALUE;
  }
}
