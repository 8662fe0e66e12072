package io.minikafka.app;

import static io.minikafka.group.config.GroupConfigKey.CONSUMER_HEARTBEAT_INTERVAL_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_DELIVERY_COUNT_LIMIT;
import static io.minikafka.group.config.GroupConfigKey.SHARE_HEARTBEAT_INTERVAL_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_PARTITION_MAX_RECORD_LOCKS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_SESSION_TIMEOUT_MS;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.GroupDefaults;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.frontend.kafka.KafkaRelease;
import io.minikafka.frontend.kafka.admin.AdminOptions;
import io.minikafka.frontend.kafka.admin.AdminOptions.ReadOnly;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.consumer.Subscription;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.security.AclMode;
import io.minikafka.security.acl.Authorizer;
import io.minikafka.security.login.Authenticator;
import io.minikafka.topic.SettingKey;
import io.smallrye.config.ConfigMappings.ConfigClass;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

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
        Stream.of(
                configs.readOnly(settings),
                groupDefaults(GroupDefaults.of(settings)),
                security(settings))
            .flatMap(List::stream)
            .toList());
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
    var net = settings.net();
    return List.of(
        mapped("broker.id", "node-id", settings.nodeId()),
        mapped("node.id", "node-id", settings.nodeId()),
        mapped("log.dirs", "data-dir", List.of(settings.dataDir().toAbsolutePath().normalize())),
        mapped(
            "auto.create.topics.enable",
            "kafka.auto-create-topics",
            settings.kafka().autoCreateTopics()),
        mapped("num.partitions", "kafka.default-partitions", settings.kafka().defaultPartitions()),
        mapped(
            "socket.request.max.bytes",
            "net.max-frame-bytes",
            EngineSettings.limits(settings).maxFrameBytes()),
        mapped("fetch.max.bytes", "net.max-fetch-bytes", net.maxFetchBytes()),
        mapped(
            "connections.max.idle.ms",
            "net.idle-timeout-ms",
            net.idleTimeoutMs() == 0 ? -1 : net.idleTimeoutMs()),
        mapped(
            "log.retention.check.interval.ms",
            "storage.retention-check-interval-ms",
            settings.storage().retentionCheckIntervalMs()),
        mapped(
            "producer.id.expiration.ms",
            "storage.producer-id-expiration-ms",
            settings.storage().producerIdExpirationMs()),
        mapped("group.initial.rebalance.delay.ms", "group.join-window-ms", group.joinWindowMs()),
        mapped(
            "group.consumer.session.timeout.ms",
            "kafka.consumer-session-ms",
            settings.kafka().consumerSessionMs()),
        mapped("group.consumer.max.size", "group.max-members", group.maxMembers()),
        // Not an equivalent: a low value of Kafka's must not limit consumer groups too.
        new ReadOnly(
            "group.share.max.size",
            group.maxMembers(),
            builtIn("group.max-members"),
            "minikafka.group.max-members limits groups of every kind."),
        mapped(
            "offsets.retention.check.interval.ms",
            "group.offsets-check-interval-ms",
            group.offsetsCheckIntervalMs()),
        mapped(
            "offsets.topic.segment.bytes",
            "group.offsets-segment-bytes",
            group.offsetsSegmentBytes()),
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
        mapped(
            "errors.deadletterqueue.topic.name.prefix",
            "group.dead-letter-prefix",
            group.deadLetterPrefix().orElse("")),
        mapped(
            "errors.deadletterqueue.auto.create.topics.enable",
            "group.dead-letter-auto-create",
            group.deadLetterAutoCreate()),
        mapped("group.max.size", "group.max-members", group.maxMembers()),
        mapped("offset.metadata.max.bytes", "group.max-metadata-bytes", group.maxMetadataBytes()),
        new ReadOnly(
            "offsets.retention.minutes",
            minutes(group.offsetsRetentionMs()),
            String.valueOf(minutes(Long.parseLong(builtIn("group.offsets-retention-ms")))),
            "Set by minikafka.group.offsets-retention-ms."),
        // Kafka 4 has only the feature metadata.version. Older tools read the release from here.
        fixed("inter.broker.protocol.version", KafkaRelease.NAME),
        // As in Kafka, share groups are announced by the feature share.version instead.
        fixed("group.coordinator.rebalance.protocols", List.of("classic", "consumer")),
        fixed("group.consumer.assignors", Subscription.ASSIGNORS),
        fixed("group.consumer.migration.policy", "bidirectional"),
        fixed("group.share.assignors", List.of(ShareProtocol.ASSIGNOR)),
        fixed("transaction.two.phase.commit.enable", false),
        replicas("transaction.state.log.replication.factor", (short) 1),
        replicas("transaction.state.log.min.isr", 1),
        new ReadOnly(
            "remote.log.storage.system.enable",
            settings.bucket().url().isPresent(),
            "false",
            "True if minikafka.bucket.url is set."),
        replicas("default.replication.factor", 1),
        replicas("offsets.topic.replication.factor", (short) 1),
        fixed("offsets.topic.num.partitions", 1),
        mapped("delete.topic.enable", "delete-topic-enable", settings.deleteTopicEnable()),
        fixed("log.cleaner.enable", true));
  }

  private static List<ReadOnly> groupDefaults(GroupConfig defaults) {
    return List.of(
        groupDefault(CONSUMER_HEARTBEAT_INTERVAL_MS, defaults.consumerHeartbeatMs()),
        groupDefault(SHARE_SESSION_TIMEOUT_MS, defaults.shareSessionMs()),
        groupDefault(SHARE_HEARTBEAT_INTERVAL_MS, defaults.shareHeartbeatMs()),
        groupDefault(SHARE_RECORD_LOCK_DURATION_MS, defaults.shareLockMs()),
        groupDefault(SHARE_DELIVERY_COUNT_LIMIT, defaults.shareDeliveryLimit()),
        groupDefault(SHARE_PARTITION_MAX_RECORD_LOCKS, defaults.shareMaxRecordLocks()));
  }

  private static ReadOnly groupDefault(GroupConfigKey key, int value) {
    return new ReadOnly(
        GroupConfig.brokerName(key).orElseThrow(),
        value,
        key.byDefault(),
        "Set by " + GroupDefaults.SETTING + ".");
  }

  private static List<ReadOnly> security(BrokerSettings settings) {
    boolean enabled = settings.security().enabled();
    String bySecurity = "Set by minikafka.security.enabled.";
    List<ListenerConfig> listeners = ListenerConfig.all(settings);
    AclMode aclMode = settings.security().aclMode();
    return List.of(
        new ReadOnly(
            "listeners",
            listeners.stream().map(one -> one.name() + "://" + one.bind()).toList(),
            "",
            "Set by minikafka.host, minikafka.port and minikafka.listeners."),
        new ReadOnly(
            "listener.security.protocol.map",
            ReadOnly.text(
                listeners.stream().map(one -> one.name() + ":" + one.protocol()).toList()),
            "PLAINTEXT:PLAINTEXT",
            "Set by minikafka.security.enabled, tls.cert-file and listener-protocols."),
        new ReadOnly(
            "authorizer.class.name",
            enabled && aclMode != AclMode.OFF ? Authorizer.class.getName() : "",
            "",
            bySecurity),
        new ReadOnly(
            "sasl.enabled.mechanisms",
            enabled
                ? Authenticator.mechanisms(settings.security().oauthJwksUrl().isPresent())
                : List.of(),
            "",
            bySecurity),
        new ReadOnly(
            "connections.max.reauth.ms",
            settings.security().maxReauthMs(),
            "0",
            "Set by minikafka.security.max-reauth-ms."),
        new ReadOnly(
            "ssl.client.auth",
            settings.tls().clientCaFile().isPresent() ? "requested" : "none",
            "none",
            "Set by minikafka.tls.client-ca-file."),
        new ReadOnly(
            "allow.everyone.if.no.acl.found",
            aclMode == AclMode.PERMISSIVE,
            "false",
            "Set by minikafka.security.acl-mode."));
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

  /** Tools compare these with the number of brokers, which is 1 for clients of a cluster too. */
  private static ReadOnly replicas(String name, Number one) {
    return new ReadOnly(
        name,
        one,
        one.toString(),
        "No effect. In a cluster, minikafka.cluster.replicas sets the copies.");
  }

  private static ReadOnly fixed(String name, Object value) {
    return new ReadOnly(name, value, ReadOnly.text(value), "Not configurable.");
  }
}
