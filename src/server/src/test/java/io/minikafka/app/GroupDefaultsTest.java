package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.settings.GroupDefaults;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Extended
class GroupDefaultsTest {
  private static GroupConfig of(String text) {
    return GroupDefaults.of(TestSettings.of(Path.of("unused"), "group.defaults", text));
  }

  @Test
  void listedConfigsReplaceTheirDefaults() {
    GroupConfig config = of("share.delivery.count.limit = 10, share.auto.offset.reset=latest,");
    assertEquals(10, config.shareDeliveryLimit());
    assertEquals(new GroupConfig.OffsetReset.Latest(), config.shareOffsetReset().orElseThrow());
    assertEquals(30_000, config.shareLockMs());
  }

  @Test
  void kafkaEnvKeepsKafkasValuesWithoutChangingTheSharedSetting(@TempDir Path root) {
    KafkaEnv kafka = KafkaEnv.of(Map.of(), root, _ -> Optional.empty());
    assertFalse(kafka.settings().containsKey(GroupDefaults.SETTING));
    assertEquals(List.of("earliest", "read_committed", "10000"), queueValues(KafkaEnv.NONE, ""));
    assertEquals(List.of("latest", "read_uncommitted", "0"), queueValues(kafka, ""));
    assertEquals(
        List.of("latest", "read_uncommitted", "7"), queueValues(kafka, "share.retry.backoff.ms=7"));
  }

  private static List<String> queueValues(KafkaEnv env, String setting) {
    GroupConfig config =
        env.groupDefaults(TestSettings.of(Path.of("unused"), "group.defaults", setting));
    return Stream.of(
            GroupConfigKey.SHARE_AUTO_OFFSET_RESET,
            GroupConfigKey.SHARE_ISOLATION_LEVEL,
            GroupConfigKey.SHARE_RETRY_BACKOFF_MS)
        .map(config::value)
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          share.delivery.count.limit | is not NAME=VALUE
          group.share.delivery.count.limit=3 | the name of a group config
          share.delivery.count.limit=26 | must be 2 to 25
          share.delivery.count.limit=2,share.delivery.count.limit=3 | listed twice
          consumer.session.timeout.ms=9000 | minikafka.kafka.consumer-session-ms
          """)
  void mistakesAreRefused(String text, String expected) {
    String message = assertThrows(IllegalArgumentException.class, () -> of(text)).getMessage();
    assertTrue(message.contains(expected), message);
  }
}
