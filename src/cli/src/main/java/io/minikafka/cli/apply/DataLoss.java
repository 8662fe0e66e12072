package io.minikafka.cli.apply;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds the config changes that let the broker delete records that it had to keep before. */
final class DataLoss {
  private static final String POLICY = "cleanup.policy";
  private static final String PROTECTION = "deletion.protection.enable";

  /** What each cleanup policy promises to keep. Other configs only change when or where it runs. */
  private static final Map<String, List<String>> LIMITS =
      Map.of(
          "delete", List.of("retention.ms", "retention.bytes"),
          "compact", List.of("delete.retention.ms", "min.compaction.lag.ms"));

  private DataLoss() {}

  /** Compares effective values, so a default counts like a config of the topic. */
  static List<String> between(Configs before, Configs after) {
    Set<String> keys = new TreeSet<>();
    LIMITS.forEach(
        (policy, limits) -> {
          if (after.get(POLICY).contains(policy)) {
            if (!before.get(POLICY).contains(policy)) {
              keys.add(POLICY);
            }
            limits.stream()
                .filter(key -> limit(after, key) < limit(before, key))
                .forEach(keys::add);
          }
        });
    // An explicit false is a decision; an omission may be an outdated file.
    if (before.get(PROTECTION).equals("true") && !after.own().containsKey(PROTECTION)) {
      keys.add(PROTECTION);
    }
    return keys.stream().map(key -> before.changeTo(after, key)).toList();
  }

  private static long limit(Configs configs, String key) {
    long value = Long.parseLong(configs.get(key));
    return value < 0 ? Long.MAX_VALUE : value;
  }
}
