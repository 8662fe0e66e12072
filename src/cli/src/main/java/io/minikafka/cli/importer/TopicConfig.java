package io.minikafka.cli.importer;

import io.minikafka.topic.SettingKey;
import io.minikafka.topic.SettingSpec.Import;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The configs of a topic, as an import sees them.
 *
 * @param copied what the target topic is given
 * @param ignored the names of configs that the topic sets but that have no effect on minikafka
 */
record TopicConfig(Map<String, String> copied, List<String> ignored) {
  private static final String CLEANUP_POLICY = "cleanup.policy";
  private static final String RETENTION_MS = "retention.ms";
  static final String RETENTION_BYTES = "retention.bytes";

  static final Set<String> VALIDATIONS =
      Set.of("confluent.key.schema.validation", "confluent.value.schema.validation");

  /** What may remove records. The limits are -1 if there are none. */
  record Cleanup(boolean compacts, long retentionMs, long retentionBytes) {}

  /** Topics whose configs cannot be read, and schedules, are reported and left out. */
  static Map<String, TopicConfig> read(Cluster cluster, Collection<String> topics, Report report)
      throws IOException {
    Map<String, TopicConfig> configs = new HashMap<>();
    for (List<String> some : Cluster.chunks(topics, Cluster.NAMES_PER_REQUEST)) {
      var results =
          cluster.admin().describeConfigs(some.stream().map(TopicConfig::resource).toList());
      for (var result : results.values().entrySet()) {
        String topic = result.getKey().name();
        report.attempt(
            topic,
            () ->
                configs.put(topic, of(cluster.get("cannot read its configs", result.getValue()))));
      }
    }
    return configs;
  }

  static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  static List<AlterConfigOp> operations(Map<String, String> values) {
    return values.entrySet().stream()
        .map(entry -> new ConfigEntry(entry.getKey(), entry.getValue()))
        .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
        .toList();
  }

  private static TopicConfig of(Config config) throws IOException {
    if (config.get(SettingKey.SCHEDULE_TARGET_TOPIC.key()) != null) {
      // The records do not show which jobs have been delivered, so a copy cannot be a schedule.
      throw new IOException(
          "it is a schedule, and the jobs of a copy would never run; leave it out with --exclude, or move the broker with 'minikafka backup create' and 'backup restore'");
    }
    // If a source does not tell its retention, nothing may be deleted.
    Map<String, String> copied = new TreeMap<>(Map.of(RETENTION_MS, "-1", RETENTION_BYTES, "-1"));
    List<String> ignored = new ArrayList<>();
    for (ConfigEntry entry : config.entries()) {
      boolean set = entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
      Import rule = SettingKey.of(entry.name()).map(SettingKey::imported).orElse(Import.NEVER);
      if (entry.value() != null
          && (rule == Import.ALWAYS
              || (rule == Import.IF_SET && set && suitsTarget(entry, config)))) {
        copied.put(entry.name(), entry.value());
      } else if (set) {
        ignored.add(entry.name());
      }
    }
    return new TopicConfig(copied, ignored.stream().sorted().toList());
  }

  private static boolean suitsTarget(ConfigEntry entry, Config config) {
    if (entry.name().equals(SettingKey.REMOTE_STORAGE_ENABLE.key())) {
      // A target with a bucket tiers by default, and one without rejects true.
      return "false".equals(entry.value());
    }
    // Under another strategy, validation would refuse every record.
    ConfigEntry strategy =
        config.get(entry.name().replace("schema.validation", "subject.name.strategy"));
    return !VALIDATIONS.contains(entry.name())
        || strategy == null
        || String.valueOf(strategy.value()).endsWith(".TopicNameStrategy");
  }

  /** For a target that does not get the source's schemas. */
  TopicConfig withoutValidation() {
    Map<String, String> rest = new TreeMap<>(copied);
    List<String> dropped = new ArrayList<>(ignored);
    for (String name : VALIDATIONS) {
      if (Boolean.parseBoolean(rest.remove(name))) {
        dropped.add(name);
      }
    }
    return new TopicConfig(rest, dropped);
  }

  /** No size limit applies until the copy's size is known. */
  Map<String, String> whileCopying() {
    Map<String, String> config = new TreeMap<>(copied);
    if (cleanup().retentionBytes() >= 0) {
      config.put(RETENTION_BYTES, "-1");
    }
    return config;
  }

  Cleanup cleanup() {
    String policy = copied.getOrDefault(CLEANUP_POLICY, "delete");
    return policy.contains("delete")
        ? new Cleanup(policy.contains("compact"), limit(RETENTION_MS), limit(RETENTION_BYTES))
        : new Cleanup(policy.contains("compact"), -1, -1);
  }

  private long limit(String name) {
    return Math.max(-1, Long.parseLong(copied.getOrDefault(name, "-1")));
  }
}
