package io.minikafka.kafka.admin;

import io.minikafka.protocol.Metadata;
import io.minikafka.topic.DynamicDefaults;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.TopicSettings;
import io.minikafka.topic.Topics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Presents the settings as Kafka configs, with Kafka's names, types, sources and synonyms. */
final class Configs {
  private static final String ADVERTISED_LISTENERS = "advertised.listeners";

  private final Topics topics;
  private final AdminOptions options;

  /**
   * One config of a topic or broker.
   *
   * @param synonyms its value at every level that sets it; the first is the effective one
   */
  record Config(
      String name,
      ConfigType type,
      boolean readOnly,
      String doc,
      List<DescribeConfigsSynonym> synonyms) {
    String value() {
      return synonyms.getFirst().value();
    }

    byte source() {
      return synonyms.getFirst().source();
    }
  }

  Configs(Topics topics, AdminOptions options) {
    this.topics = topics;
    this.options = options;
  }

  /** The broker config that holds a topic setting's default, if that can change at run time. */
  static Optional<String> dynamicName(SettingKey key) {
    return Optional.ofNullable(
        switch (key) {
          case SEGMENT_BYTES,
              INDEX_INTERVAL_BYTES,
              RETENTION_BYTES,
              RETENTION_MS,
              CLEANUP_POLICY,
              MESSAGE_TIMESTAMP_TYPE,
              MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
              MESSAGE_TIMESTAMP_AFTER_MAX_MS,
              PREALLOCATE ->
              "log." + key.key();
          case DELETE_RETENTION_MS, MIN_COMPACTION_LAG_MS, MAX_COMPACTION_LAG_MS ->
              "log.cleaner." + key.key();
          case COMPRESSION_TYPE, MIN_INSYNC_REPLICAS, UNCLEAN_LEADER_ELECTION_ENABLE -> key.key();
          case SEGMENT_MS -> "log.roll.ms";
          case SEGMENT_JITTER_MS -> "log.roll.jitter.ms";
          case SEGMENT_INDEX_BYTES -> "log.index.size.max.bytes";
          case MAX_MESSAGE_BYTES -> "message.max.bytes";
          case MIN_CLEANABLE_DIRTY_RATIO -> "log.cleaner.min.cleanable.ratio";
          case FILE_DELETE_DELAY_MS -> "log.segment.delete.delay.ms";
          case FLUSH_POLICY,
              FLUSH_INTERVAL_MS,
              FLUSH_MS,
              FLUSH_MESSAGES,
              LEADER_REPLICATION_THROTTLED_REPLICAS,
              FOLLOWER_REPLICATION_THROTTLED_REPLICAS,
              REMOTE_STORAGE_ENABLE ->
              null;
        });
  }

  static Optional<SettingKey> ofDynamicName(String name) {
    return Arrays.stream(SettingKey.values())
        .filter(key -> dynamicName(key).filter(name::equals).isPresent())
        .findFirst();
  }

  boolean isReadOnly(String brokerConfig) {
    return brokerConfig.equals(ADVERTISED_LISTENERS)
        || options.readOnly().stream().anyMatch(config -> config.name().equals(brokerConfig));
  }

  List<Config> ofTopic(TopicSettings settings) {
    return Arrays.stream(SettingKey.values())
        .map(key -> config(key.key(), key, synonyms(key, settings)))
        .toList();
  }

  /** Only the defaults that were set, as in Kafka. */
  List<Config> ofCluster() {
    List<Config> configs = new ArrayList<>();
    topics
        .dynamicDefaults()
        .cluster()
        .own()
        .forEach(
            (key, value) -> {
              String name = dynamicName(key).orElse(key.key());
              configs.add(
                  config(
                      name,
                      key,
                      List.of(synonym(name, value, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG))));
            });
    return configs;
  }

  List<Config> ofBroker(Metadata.Node node) {
    List<Config> configs = new ArrayList<>();
    for (SettingKey key : SettingKey.values()) {
      dynamicName(key)
          .ifPresent(name -> configs.add(config(name, key, synonyms(key, TopicSettings.NONE))));
    }
    options.readOnly().forEach(config -> configs.add(readOnly(config)));
    String protocol =
        options.readOnly().stream()
            .filter(config -> config.name().equals("listeners"))
            .map(config -> config.value().toString().replaceFirst(":.*", ""))
            .findFirst()
            .orElse("PLAINTEXT");
    String listener = protocol + "://" + Utils.formatAddress(node.host(), node.port());
    configs.add(
        readOnly(
            new AdminOptions.ReadOnly(
                ADVERTISED_LISTENERS, listener, "", "The address advertised to this client.")));
    return configs;
  }

  private List<DescribeConfigsSynonym> synonyms(SettingKey key, TopicSettings topic) {
    String name = dynamicName(key).orElse(key.key());
    DynamicDefaults dynamic = topics.dynamicDefaults();
    String startup = key.defaultIn(topics.startupDefaults());
    return Stream.concat(
            Stream.of(
                    synonym(key.key(), topic.own().get(key), ConfigSource.TOPIC_CONFIG),
                    synonym(
                        name, dynamic.node().own().get(key), ConfigSource.DYNAMIC_BROKER_CONFIG),
                    synonym(
                        name,
                        dynamic.cluster().own().get(key),
                        ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG))
                .filter(synonym -> synonym.value() != null),
            startupSynonyms(name, startup, options.builtInDefaults().getOrDefault(key, startup)))
        .toList();
  }

  private static Stream<DescribeConfigsSynonym> startupSynonyms(
      String name, String value, String builtIn) {
    DescribeConfigsSynonym last = synonym(name, builtIn, ConfigSource.DEFAULT_CONFIG);
    return value.equals(builtIn)
        ? Stream.of(last)
        : Stream.of(synonym(name, value, ConfigSource.STATIC_BROKER_CONFIG), last);
  }

  private static DescribeConfigsSynonym synonym(
      String name, @Nullable String value, ConfigSource source) {
    return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
  }

  private static Config readOnly(AdminOptions.ReadOnly config) {
    ConfigType type =
        switch (config.value()) {
          case Boolean _ -> ConfigType.BOOLEAN;
          case Integer _ -> ConfigType.INT;
          case Long _ -> ConfigType.LONG;
          default -> ConfigType.STRING;
        };
    return new Config(
        config.name(),
        type,
        true,
        config.doc(),
        startupSynonyms(config.name(), config.value().toString(), config.builtIn()).toList());
  }

  private static Config config(String name, SettingKey key, List<DescribeConfigsSynonym> synonyms) {
    ConfigType type =
        switch (key.unit()) {
          case MS -> ConfigType.LONG;
          case BYTES, COUNT -> key.max() > Integer.MAX_VALUE ? ConfigType.LONG : ConfigType.INT;
          case RATIO -> ConfigType.DOUBLE;
          case CHOICE, REPLICAS ->
              key.choices().contains("false") ? ConfigType.BOOLEAN : ConfigType.STRING;
        };
    return new Config(name, key.isList() ? ConfigType.LIST : type, false, key.doc(), synonyms);
  }
}
