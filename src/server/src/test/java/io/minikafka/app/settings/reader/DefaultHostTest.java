package io.minikafka.app.settings.reader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.settings.ChangedSettings;
import io.minikafka.app.settings.reader.SettingsReader.Outcome.Valid;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class DefaultHostTest {
  private final Properties before = (Properties) System.getProperties().clone();

  @AfterEach
  void restoreProperties() {
    System.setProperties(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          port=1                                        | localhost
          security.enabled=false                        | localhost
          security.enabled=TRUE                         | 0.0.0.0
          security.enabled=true host=::1                | ::1
          MINIKAFKA_DEFAULT_HOST=                       | localhost
          MINIKAFKA_DEFAULT_HOST=0.0.0.0                | 0.0.0.0
          MINIKAFKA_DEFAULT_HOST=0.0.0.0 host=localhost | localhost
          """)
  void theHostFollowsSecurityAndTheImageUnlessItIsSet(String settings, String host) {
    Valid read = read(settings);
    assertEquals(host, read.settings().host());
    assertEquals(host, read.settings().advertisedHost());
  }

  @Test
  void theImagesHostIsNotAChangedSetting() {
    assertEquals(List.of(), ChangedSettings.of(read("MINIKAFKA_DEFAULT_HOST=0.0.0.0").config()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          advertised-host=events.example                          | advertised-host is events.example
          advertised-host=127.0.1.1                               | advertised-host is 127.0.1.1
          listeners=A://:1 advertised-listeners=A://broker:1      | A is advertised as broker:1
          cluster.peers=s3://logs/eu                              | cluster
          cluster.peers=127.0.0.1,192.0.2.12,192.0.2.13           | cluster
          cluster.peers=127.0.0.1 cluster.admin-address=broker:80 | cluster
          """)
  void settingsThatNeedTheNetworkNeedSecurityOrAHost(String settings, String cause) {
    String error = error(settings).orElseThrow();
    assertTrue(error.contains(cause), error);
    for (String way :
        List.of(
            "MINIKAFKA_SECURITY_ENABLED=true",
            "MINIKAFKA_HOST=0.0.0.0",
            "MINIKAFKA_HOST=localhost")) {
      assertTrue(error.contains(way), error);
    }
    for (String wayOut :
        List.of(
            "security.enabled=true",
            "host=0.0.0.0",
            "host=localhost",
            "MINIKAFKA_DEFAULT_HOST=0.0.0.0")) {
      assertEquals(Optional.empty(), error(settings + " " + wayOut), wayOut);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "advertised-host=LocalHost advertised-port=19092",
        "advertised-host=127.0.0.1",
        "advertised-host=::1",
        "advertised-host=kafka.localhost",
        "advertised-host=0.0.0.0",
        "advertised-host=proxy.example kafka.advertise-loopback=false",
        "listeners=A://:1",
        "listeners=A://0.0.0.0:1 advertised-listeners=A://broker:1",
        "cluster.peers=127.0.0.1:2181,localhost:2191,127.0.0.2",
        "bucket.url=s3://logs/eu"
      })
  void settingsThatWorkOnLocalhostAreAccepted(String settings) {
    assertEquals(Optional.empty(), error(settings));
  }

  private Optional<String> error(String settings) {
    Valid read = read(settings);
    return DefaultHost.error(read.settings(), read.config());
  }

  private Valid read(String settings) {
    System.setProperties((Properties) before.clone());
    for (String setting : settings.split(" ", -1)) {
      String[] parts = setting.split("=", 2);
      System.setProperty((setting.startsWith("MINI") ? "" : "minikafka.") + parts[0], parts[1]);
    }
    return assertInstanceOf(Valid.class, SettingsReader.read());
  }
}
