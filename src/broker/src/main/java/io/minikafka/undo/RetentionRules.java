package io.minikafka.undo;

import io.minikafka.broker.topics.TopicHistory.SuspendedSetting;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.Partition;
import io.minikafka.partition.Retention;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.TopicSettings;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Decides which settings endanger a restored topic's records. */
final class RetentionRules {
  /** Restored records last at least this long, or half of their topic's retention. */
  private static final long GRACE_MS = TimeUnit.HOURS.toMillis(1);

  private RetentionRules() {}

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
    Retention before = Retention.of(then);
    if (Retention.of(now).loweredConfigs(before).contains(SettingKey.CLEANUP_POLICY.key())) {
      overrides.put(SettingKey.CLEANUP_POLICY, then.cleanup().policy().text());
      applied = now.withCleanup(then.cleanup());
    }
    Retention after = Retention.of(applied);
    List<String> lowered = after.loweredConfigs(before);
    if (lowered.contains(SettingKey.DELETE_RETENTION_MS.key())) {
      overrides.put(SettingKey.DELETE_RETENTION_MS, Long.toString(before.deleteRetentionMs()));
    }
    if (lowered.contains(SettingKey.MIN_COMPACTION_LAG_MS.key())) {
      // A topic's minimum lag may not exceed its maximum.
      long lagMs = Math.min(before.minCompactionLagMs(), now.cleanup().maxLagMs());
      overrides.put(SettingKey.MIN_COMPACTION_LAG_MS, Long.toString(lagMs));
    }
    boolean byTime = lowered.contains(SettingKey.RETENTION_MS.key());
    boolean bySize = lowered.contains(SettingKey.RETENTION_BYTES.key());
    boolean ofFinished = lowered.contains(SettingKey.RETENTION_FINISHED_MS.key());
    for (Partition partition : partitions) {
      ofFinished = ofFinished || expiresSoon(partition, after.finishedMs(), nowMs);
      byTime = byTime || expiresSoon(partition, after.ms(), nowMs);
      bySize = bySize || exceeds(partition, applied);
    }
    if (byTime) {
      overrides.put(SettingKey.RETENTION_MS, "-1");
    }
    if (ofFinished) {
      overrides.put(SettingKey.RETENTION_FINISHED_MS, "-1");
    }
    if (bySize) {
      overrides.put(SettingKey.RETENTION_BYTES, "-1");
    }
    return overrides.entrySet().stream()
        .map(one ->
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
    long limit = Retention.of(settings).bytes();
    long bytes = partition.maintenance().stats().map(LogStats::bytes).orElse(0L);
    return bytes - limit > Math.max(settings.segmentBytes(), limit / 8);
  }
}
