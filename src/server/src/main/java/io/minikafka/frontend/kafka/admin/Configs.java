package io.minikafka.frontend.kafka.admin;

import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.topic.DynamicDefaults;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.SettingSpec.Kafka;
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
  private static final int KAFKA_MIN_SEGMENT_BYTES = 1 << 20;

  private final Topics topics;
  private final AdminOptions options;
  private final int maxBatchBytes;

  /**
   * One config of a topic, group or broker.
   *
   * @param value that of the first synonym, unless a limit of the broker caps it
   * @param synonyms its value at every level that sets it, in order of precedence
   */
  record Config(
      String name,
      String value,
      ConfigType type,
      boolean readOnly,
      String doc,
      List<DescribeConfigsSynonym> synonyms) {
    byte source() {
      return synonyms.getFirst().source();
    }
  }

  Configs(Topics topics, BrokerLimits limits, AdminOptions options) {
    this.maxBatchBytes = Math.min(limits.maxBatchBytes(), KafkaBatch.MAX_BYTES);
    this.topics = topics;
    this.options = options;
  }

  static Optional<SettingKey> ofDynamicName(String name) {
    return Arrays.stream(SettingKey.values())
        .filter(key -> key.brokerConfig().filter(name::equals).isPresent())
        .findFirst();
  }

  /** The value of a read-only broker config; empty for any other name. */
  Optional<String> readOnlyValue(String name, BrokerIdentity.Node node) {
    return readOnly(node)
        .filter(config -> config.name().equals(name))
        .map(config -> config.text())
        .findFirst();
  }

  List<Config> ofTopic(TopicSettings settings) {
    return Arrays.stream(SettingKey.values())
        .filter(key -> !isListedOnlyIfSet(key) || settings.own().containsKey(key))
        .map(key -> {
          List<DescribeConfigsSynonym> synonyms = synonyms(key, settings);
          boolean readOnly = kafkaRejects(key, synonyms.getFirst().value());
          return config(key.key(), key, readOnly, synonyms);
        })
        .toList();
  }

  /** As Kafka lists its internal configs. */
  private static boolean isListedOnlyIfSet(SettingKey key) {
    return key.kafka() == Kafka.INTERNAL || key.kafka() == Kafka.EXTENSION;
  }

  /**
   * MirrorMaker skips read-only configs. If it copied one that Kafka rejects, the target topic
   * would get none of its configs. The flag is only reported: these configs can still be changed.
   */
  private static boolean kafkaRejects(SettingKey key, String value) {
    return key.kafka() == Kafka.EXTENSION
        || key.kafka() == Kafka.LISTED_EXTENSION
        || (key == SettingKey.SEGMENT_BYTES && Long.parseLong(value) < KAFKA_MIN_SEGMENT_BYTES);
  }

  /** Only the defaults that were set, as in Kafka. */
  List<Config> ofCluster() {
    List<Config> configs = new ArrayList<>();
    topics
        .dynamicDefaults()
        .cluster()
        .own()
        .forEach((key, value) -> {
          String name = key.brokerConfig().orElse(key.key());
          configs.add(
              config(
                  name,
                  key,
                  false,
                  List.of(synonym(name, value, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG))));
        });
    return configs;
  }

  List<Config> ofBroker(BrokerIdentity.Node node) {
    List<Config> configs = new ArrayList<>();
    for (SettingKey key : SettingKey.values()) {
      key.brokerConfig()
          .ifPresent(
              name -> configs.add(config(name, key, false, synonyms(key, TopicSettings.NONE))));
    }
    readOnly(node).forEach(config -> configs.add(config(config)));
    return configs;
  }

  private Stream<AdminOptions.ReadOnly> readOnly(BrokerIdentity.Node node) {
    String listener = node.listener() + "://" + Utils.formatAddress(node.host(), node.port());
    return Stream.concat(
        options.readOnly().stream(),
        Stream.of(
            new AdminOptions.ReadOnly(
                ADVERTISED_LISTENERS,
                List.of(listener),
                "",
                "The address advertised to this client.")));
  }

  private List<DescribeConfigsSynonym> synonyms(SettingKey key, TopicSettings topic) {
    Optional<String> implied = topic.implied(key).filter(_ -> !topic.own().containsKey(key));
    if (implied.isPresent()) {
      return List.of(synonym(key.key(), implied.get(), ConfigSource.DEFAULT_CONFIG));
    }
    String name = key.brokerConfig().orElse(key.key());
    DynamicDefaults dynamic = topics.dynamicDefaults();
    String startup =
        key == SettingKey.REMOTE_STORAGE_ENABLE
            ? String.valueOf(offloadsByDefault(topic))
            : key.defaultIn(topics.startupDefaults());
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

  private boolean offloadsByDefault(TopicSettings topic) {
    String policy = synonyms(SettingKey.CLEANUP_POLICY, topic).getFirst().value();
    return topics.coldReader().isPresent() && !CleanupPolicy.of(policy).orElseThrow().compacts();
  }

  static Stream<DescribeConfigsSynonym> startupSynonyms(String name, String value, String builtIn) {
    DescribeConfigsSynonym last = synonym(name, builtIn, ConfigSource.DEFAULT_CONFIG);
    return value.equals(builtIn)
        ? Stream.of(last)
        : Stream.of(synonym(name, value, ConfigSource.STATIC_BROKER_CONFIG), last);
  }

  static DescribeConfigsSynonym synonym(String name, @Nullable String value, ConfigSource source) {
    return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
  }

  private static Config config(AdminOptions.ReadOnly config) {
    ConfigType type =
        switch (config.value()) {
          case Boolean _ -> ConfigType.BOOLEAN;
          case List<?> _ -> ConfigType.LIST;
          case Short _ -> ConfigType.SHORT;
          case Integer _ -> ConfigType.INT;
          case Long _ -> ConfigType.LONG;
          default -> ConfigType.STRING;
        };
    return new Config(
        config.name(),
        config.text(),
        type,
        true,
        config.doc(),
        startupSynonyms(config.name(), config.text(), config.builtIn()).toList());
  }

  private Config config(
      String name, SettingKey key, boolean readOnly, List<DescribeConfigsSynonym> synonyms) {
    ConfigType type =
        switch (key.unit()) {
          case MS -> ConfigType.LONG;
          case BYTES, COUNT -> key.max() > Integer.MAX_VALUE ? ConfigType.LONG : ConfigType.INT;
          case RATIO -> ConfigType.DOUBLE;
          case CHOICE, REPLICAS, TOPIC ->
              key.choices().contains("false") ? ConfigType.BOOLEAN : ConfigType.STRING;
        };
    // Producers size their batches by this limit, so it must be the one that applies. Other values
    // are reported as set, because declarative tools compare the text.
    String value = synonyms.getFirst().value();
    if (key == SettingKey.MAX_MESSAGE_BYTES) {
      value = String.valueOf(Math.min(Integer.parseInt(value), maxBatchBytes));
    }
    return new Config(
        name, value, key.isList() ? ConfigType.LIST : type, readOnly, key.doc(), synonyms);
  }
}
