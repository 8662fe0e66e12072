package io.minikafka.app;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.kafka.admin.AdminOptions;
import io.minikafka.kafka.admin.AdminOptions.ReadOnly;
import io.minikafka.topic.SettingKey;
import io.smallrye.config.ConfigMappings.ConfigClass;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Maps the startup settings to the broker configs that Kafka's tools look for. */
final class KafkaConfigs {
  private final Map<String, String> builtIn =
      ConfigClass.configClass(BrokerSettings.class).getProperties();

  private KafkaConfigs() {}

  static AdminOptions of(BrokerSettings settings) {
    var configs = new KafkaConfigs();
    return new AdminOptions(
        settings.kafka().maxReplicationFactor(),
        configs.topicDefaults(),
        configs.readOnly(settings));
  }

  private Map<SettingKey, String> topicDefaults() {
    Map<SettingKey, String> defaults = new EnumMap<>(SettingKey.class);
    for (SettingKey key : SettingKey.values()) {
      String value = builtIn.get("minikafka.log." + key.key().replace('.', '-'));
      if (value != null) {
        defaults.put(key, value);
      }
    }
    return defaults;
  }

  private List<ReadOnly> readOnly(BrokerSettings settings) {
    var group = settings.group();
    String host = settings.host().contains(":") ? "[" + settings.host() + "]" : settings.host();
    return List.of(
        mapped("broker.id", "node-id", settings.nodeId()),
        mapped("node.id", "node-id", settings.nodeId()),
        mapped("log.dirs", "data-dir", settings.dataDir().toAbsolutePath().normalize().toString()),
        mapped(
            "auto.create.topics.enable",
            "kafka.auto-create-topics",
            settings.kafka().autoCreateTopics()),
        mapped("num.partitions", "kafka.default-partitions", settings.kafka().defaultPartitions()),
        mapped("socket.request.max.bytes", "net.max-frame-bytes", settings.net().maxFrameBytes()),
        mapped("group.min.session.timeout.ms", "group.min-session-ms", group.minSessionMs()),
        mapped("group.max.session.timeout.ms", "group.max-session-ms", group.maxSessionMs()),
        mapped(
            "transaction.max.timeout.ms",
            "kafka.max-transaction-timeout-ms",
            settings.kafka().maxTransactionTimeoutMs()),
        mapped(
            "transactional.id.expiration.ms",
            "kafka.transactional-id-expiration-ms",
            settings.kafka().transactionalIdExpirationMs()),
        mapped("group.max.size", "group.max-members", group.maxMembers()),
        mapped("offset.metadata.max.bytes", "group.max-metadata-bytes", group.maxMetadataBytes()),
        new ReadOnly(
            "offsets.retention.minutes",
            minutes(group.offsetsRetentionMs()),
            String.valueOf(minutes(Long.parseLong(builtIn("group.offsets-retention-ms")))),
            "Set by minikafka.group.offsets-retention-ms."),
        new ReadOnly(
            "listeners",
            securityProtocol(settings) + "://" + host + ":" + settings.port(),
            "",
            "Set by minikafka.host and minikafka.port."),
        fixed("default.replication.factor", 1),
        fixed("offsets.topic.replication.factor", 1),
        fixed("offsets.topic.num.partitions", 1),
        fixed("delete.topic.enable", true),
        fixed("log.cleaner.enable", true));
  }

  private static int minutes(long ms) {
    return Math.clamp(Math.floorDiv(ms, 60_000), -1, Integer.MAX_VALUE);
  }

  private String builtIn(String setting) {
    return Objects.requireNonNull(builtIn.get("minikafka." + setting), setting);
  }

  private ReadOnly mapped(String name, String setting, Object value) {
    return new ReadOnly(name, value, builtIn(setting), "Set by minikafka." + setting + ".");
  }

  private static ReadOnly fixed(String name, Object value) {
    return new ReadOnly(name, value, value.toString(), "Not configurable.");
  }

  private static String securityProtocol(BrokerSettings settings) {
    return (settings.security().enabled() ? "SASL_" : "")
        + (settings.tls().certFile().isPresent() ? "SSL" : "PLAINTEXT");
  }
}
