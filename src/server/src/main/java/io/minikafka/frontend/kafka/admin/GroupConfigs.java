package io.minikafka.frontend.kafka.admin;

import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/** Presents a group's configs with Kafka's types, sources and synonyms. */
final class GroupConfigs {
  private GroupConfigs() {}

  static List<Configs.Config> of(GroupConfig config) {
    return Arrays.stream(GroupConfigKey.values())
        .filter(config::isListed)
        .map(key ->
            new Configs.Config(
                key.key(),
                config.value(key),
                ConfigType.valueOf(key.type().name()),
                false,
                key.doc(),
                synonyms(config, key)))
        .toList();
  }

  private static List<DescribeConfigsSynonym> synonyms(GroupConfig config, GroupConfigKey key) {
    List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
    if (config.overrides().containsKey(key)) {
      synonyms.add(Configs.synonym(key.key(), config.value(key), ConfigSource.GROUP_CONFIG));
    }
    String brokerName = GroupConfig.brokerName(key).orElse(key.key());
    Configs.startupSynonyms(brokerName, config.byDefault(key), key.byDefault())
        .forEach(synonyms::add);
    return synonyms;
  }
}
