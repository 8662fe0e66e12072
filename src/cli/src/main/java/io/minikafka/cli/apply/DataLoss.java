package io.minikafka.cli.apply;

import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.Retention;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds the config changes that let the broker delete records that it had to keep before. */
final class DataLoss {
  private static final String POLICY = "cleanup.policy";
  private static final String PROTECTION = "deletion.protection.enable";

  private DataLoss() {}

  /** Compares effective values, so a default counts like a config of the topic. */
  static List<String> between(Configs before, Configs after) {
    Set<String> keys = new TreeSet<>();
    for (String key : retention(after).loweredConfigs(retention(before))) {
      // A limit that had no effect before is lowered by the new policy, whatever its value was.
      keys.add(key.startsWith("retention.") && !policy(before).deletes() ? POLICY : key);
    }
    // An explicit false is a decision; an omission may be an outdated file.
    if (before.get(PROTECTION).equals("true") && !after.own().containsKey(PROTECTION)) {
      keys.add(PROTECTION);
    }
    return keys.stream().map(key -> before.changeTo(after, key)).toList();
  }

  private static CleanupPolicy policy(Configs configs) {
    return CleanupPolicy.of(configs.get(POLICY)).orElseThrow();
  }

  private static Retention retention(Configs configs) {
    // A broker of an earlier release does not report this config.
    long finishedMs =
        Long.parseLong(configs.effective().getOrDefault("retention.finished.ms", "-1"));
    return Retention.of(
            policy(configs),
            Long.parseLong(configs.get("retention.ms")),
            Long.parseLong(configs.get("retention.bytes")),
            Long.parseLong(configs.get("delete.retention.ms")),
            Long.parseLong(configs.get("min.compaction.lag.ms")))
        .withFinishedMs(policy(configs) == CleanupPolicy.DELETE ? finishedMs : -1);
  }
}
