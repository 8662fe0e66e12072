package io.minikafka.app.kafkaenv;

import static java.util.concurrent.TimeUnit.HOURS;

import io.minikafka.app.settings.GroupDefaults;
import io.minikafka.app.settings.KafkaEquivalent;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Translates the variables about identity, topics, groups and transactions. */
final class BrokerVariables {
  /** The cluster id of Apache's image. */
  private static final String IMAGE_CLUSTER_ID = "5L6g3nShT-eMCtK--X86sw";

  private final KafkaVariables variables;

  BrokerVariables(KafkaVariables variables) {
    this.variables = variables;
  }

  /** Derives the settings, and returns the topic defaults that have none. */
  TopicSettings translate() {
    // Kafka's defaults, where clients can tell the difference.
    variables.set("minikafka.log.retention-ms", HOURS.toMillis(168));
    variables.set("minikafka.log.max-message-bytes", 1_048_588);
    for (KafkaEquivalent one : KafkaEquivalent.all()) {
      for (String key : one.properties().reversed()) {
        if (one.isNumber()) {
          variables.setNumber(one.setting(), key);
        } else if (one.isBoolean()) {
          variables.flag(key).ifPresent(value -> variables.set(one.setting(), value));
        } else {
          variables.get(key).ifPresent(value -> variables.set(one.setting(), value));
        }
      }
    }
    fitBatchesInFrames();
    if (variables.has("offsets.retention.minutes")) {
      variables.set("minikafka.group.strict-offsets-retention", true);
    }
    identity();
    groupDefaults();
    variables.get("create.topics").ifPresent(this::startupTopics);
    return topicDefaults();
  }

  /** Files often give both limits the same value, but a frame also holds the request's header. */
  private void fitBatchesInFrames() {
    String setting = "minikafka.net.max-frame-bytes";
    long neededBytes =
        variables.numberOfSetting("minikafka.log.max-message-bytes").orElse(0)
            + BrokerLimits.FRAME_ROOM_BYTES;
    if (variables.numberOfSetting(setting).orElse(neededBytes) < neededBytes) {
      variables.set(setting, neededBytes);
    }
  }

  /** Takes the defaults of group configs that no setting of their own has taken. */
  private void groupDefaults() {
    List<String> defaults = new ArrayList<>();
    for (GroupConfigKey config : GroupConfigKey.values()) {
      String key = GroupConfig.brokerName(config).orElse("");
      Optional<String> value = variables.isUnread(key) ? variables.get(key) : Optional.empty();
      if (value.isEmpty()) {
        continue;
      }
      if (variables.explicit(GroupDefaults.SETTING).isPresent()) {
        variables.warn(
            "Ignoring %s, because %s is set".formatted(variables.name(key), GroupDefaults.SETTING));
      } else if (config.valueError(value.get()).isPresent()) {
        throw variables.malformed(key, config.bounds());
      } else {
        defaults.add(config.key() + "=" + value.get());
      }
    }
    if (!defaults.isEmpty()) {
      variables.set(GroupDefaults.SETTING, String.join(",", defaults));
    }
  }

  private void identity() {
    for (String key : List.of("broker.id", "node.id")) {
      // -1 asks ZooKeeper for an id.
      long id = variables.number(key).orElse(-1);
      if (id < -1 || id > Integer.MAX_VALUE) {
        throw variables.malformed(key, "0 to " + Integer.MAX_VALUE);
      }
      if (id >= 0) {
        variables.set("minikafka.node-id", id);
      }
    }
    Optional<String> clusterId = variables.get("cluster.id");
    // On storage nodes the id selects the data, so the flag alone must not change it.
    if (clusterId.isPresent() || variables.explicit("minikafka.cluster.peers").isEmpty()) {
      variables.set("minikafka.cluster-id", clusterId.orElse(IMAGE_CLUSTER_ID));
    }
  }

  /** The older images' {@code NAME:PARTITIONS:REPLICAS[:POLICY],...}. */
  private void startupTopics(String list) {
    String separator = variables.get("create.topics.separator").orElse(",");
    variables.set(
        "minikafka.topics",
        list.replace(separator, ",")
            .replaceAll("(:\\d+):\\d+(?=\\s*(,|\\R|$))", "$1")
            .replaceAll("(:\\d+):\\d+:", "$1:cleanup.policy="));
  }

  /** Takes the topic defaults that have an effect, and that no setting has taken. */
  private TopicSettings topicDefaults() {
    TopicSettings defaults = TopicSettings.NONE;
    for (SettingKey config : SettingKey.values()) {
      String key = config.brokerConfig().orElse("");
      Optional<String> value =
          config.hasEffect() && variables.isUnread(key) ? variables.get(key) : Optional.empty();
      if (value.isPresent()) {
        defaults =
            switch (defaults.with(List.of(SettingChange.set(config.key(), value.get())))) {
              case Result.Done<TopicSettings>(TopicSettings next) -> next;
              case Result.Refused<TopicSettings>(Refusal why) ->
                  throw variables.refuse(key, "is invalid: " + why.message());
            };
      }
    }
    return defaults;
  }
}
