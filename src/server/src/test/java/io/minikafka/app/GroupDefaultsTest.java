package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.settings.GroupDefaults;
import io.minikafka.group.config.GroupConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupDefaultsTest {
  private static GroupConfig of(String text) {
    return GroupDefaults.of(TestSettings.of(Path.of("unused"), "group.defaults", text));
  }

  @Test
  void listedConfigsReplaceTheirDefaults() {
    GroupConfig config = of("share.delivery.count.limit = 10, share.auto.offset.reset=earliest,");
    assertEquals(10, config.shareDeliveryLimit());
    assertEquals(new GroupConfig.OffsetReset.Earliest(), config.shareOffsetReset());
    assertEquals(30_000, config.shareLockMs());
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
