package io.minikafka.app.settings.reader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.Setting;
import io.minikafka.app.settings.TopicDefaults;
import io.minikafka.app.settings.reader.SettingsReader.Outcome;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.StoreSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsReaderTest {
  private final Properties before = (Properties) System.getProperties().clone();

  @AfterEach
  void restoreProperties() {
    System.setProperties(before);
  }

  @Test
  void defaultsAreWithinTheirRanges() {
    assertInstanceOf(Outcome.Valid.class, SettingsReader.read());
  }

  @Test
  void systemPropertyReplacesADefault() {
    System.setProperty("minikafka.log.segment-bytes", "2048");
    System.setProperty("minikafka.data-dir", "/var/lib/x");
    System.setProperty("minikafka.log.flush-policy", "interval");
    BrokerSettings settings =
        assertInstanceOf(Outcome.Valid.class, SettingsReader.read()).settings();
    assertEquals(2048, settings.log().segmentBytes());
    assertEquals(Path.of("/var/lib/x"), settings.dataDir());
    assertEquals(FlushPolicy.INTERVAL, settings.log().flushPolicy());
  }

  @Test
  void topicsGetTheirDefaultsFromTheSettings() {
    System.setProperty("minikafka.log.segment-bytes", "2048");
    System.setProperty("minikafka.log.retention-ms", "77");
    BrokerSettings settings =
        assertInstanceOf(Outcome.Valid.class, SettingsReader.read()).settings();
    assertEquals(
        new PartitionSettings(
            new StoreSettings(2048, 604_800_000, 4096, -1, 77, FlushPolicy.COMMIT, 1000),
            33_554_432),
        TopicDefaults.of(settings.log()));
  }

  @Test
  void valueBelowItsMinimumIsRefusedWithTheRange() {
    assertEquals(
        List.of("minikafka.log.segment-bytes is 1023, must be 1024 to 1073741824 bytes"),
        refused("minikafka.log.segment-bytes", "1023"));
  }

  @Test
  void minusOneIsAllowedAndMinusTwoIsNot() {
    System.setProperty("minikafka.log.retention-ms", "-1");
    assertInstanceOf(Outcome.Valid.class, SettingsReader.read());
    assertEquals(
        List.of("minikafka.log.retention-ms is -2, must be -1 or at least 1 ms"),
        refused("minikafka.log.retention-ms", "-2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          listeners | localhost:9093 | must be NAME://HOST:PORT
          listeners | A://:70000 | valid host and port
          listeners | A://127.0.0.1:9092 | DEFAULT and A both have port 9092
          listeners | default://:1 | is the default listener
          listeners | SSL://:1 | needs minikafka.tls.cert-file
          listener-protocols | DEFAULT:SASL_PLAINTEXT | needs minikafka.security.enabled=true
          listener-protocols | TYPO:PLAINTEXT | TYPO, which is not in minikafka.listeners
          advertised-listeners | TYPO://h:1 | TYPO, which is not in minikafka.listeners
          topics | a b | illegal character
          topics | a,a:2 | listed twice
          topics | a:0 | partition
          topics | a:3:1 | NAME[:PARTITIONS][:KEY=VALUE]
          topics | a:retention=1 | unknown topic config
          """)
  void mistakesInListenersAndTopicsAreExplained(String name, String value, String expected) {
    System.setProperty("minikafka.port", "9092");
    List<String> problems = refused("minikafka." + name, value);
    assertTrue(problems.size() == 1 && problems.getFirst().contains(expected), problems::toString);
  }

  @Test
  void nonNumericValueIsRefusedInOneLine() {
    assertEquals(
        List.of("minikafka.port is \"ninety\", must be a whole number"),
        refused("minikafka.port", "ninety"));
  }

  @Test
  void acceptsUnitsAnyCaseAndTrailingSpaces() {
    System.setProperty("Minikafka.Log.Segment-MS", "1D");
    System.setProperty("minikafka.storage.verify-bytes-per-second", "\"1mib\"");
    System.setProperty("minikafka.data-dir", "Events ");
    BrokerSettings settings =
        assertInstanceOf(Outcome.Valid.class, SettingsReader.read()).settings();
    assertEquals(86_400_000, settings.log().segmentMs());
    assertEquals(1 << 20, settings.storage().verifyBytesPerSecond());
    assertEquals(Path.of("Events"), settings.dataDir());
  }

  @Test
  void keepsAnExistingDataDirectoryWhoseNameEndsInASpace(@TempDir Path dir) throws Exception {
    Path data = Files.createDirectory(dir.resolve("events "));
    System.setProperty("minikafka.data-dir", data.toString());
    assertEquals(
        data, assertInstanceOf(Outcome.Valid.class, SettingsReader.read()).settings().dataDir());
  }

  @Test
  void unknownUnitIsRefusedWithAnExample() {
    assertEquals(
        List.of(
            "minikafka.log.segment-ms is \"1y\", must be a whole number (or have a unit, as in 30s or 7d)"),
        refused("minikafka.log.segment-ms", "1y"));
  }

  @Test
  void numberTooLargeForItsTypeIsRefusedWithItsRange() {
    assertEquals(
        List.of("minikafka.node-id is 99999999999, must be 0 to 2147483647"),
        refused("minikafka.node-id", "99999999999"));
  }

  @Test
  void everyOverflowingNumberIsRefusedWithItsRange() {
    for (Setting setting : Setting.ALL.values()) {
      if (setting.range().isPresent()) {
        String range = setting.range().get().text();
        for (String value : List.of("99999999999999999999", "-99999999999999999999")) {
          assertEquals(
              List.of("%s is %s, must be %s".formatted(setting.name(), value, range)),
              refused(setting.name(), value));
          System.clearProperty(setting.name());
        }
      }
    }
  }

  @Test
  void unknownFlushPolicyIsRefusedWithTheChoice() {
    assertEquals(
        List.of("minikafka.log.flush-policy is \"never\", must be one of commit, interval, none"),
        refused("minikafka.log.flush-policy", "never"));
  }

  @Test
  void misspeltSettingIsRefused() {
    assertEquals(
        List.of(
            "minikafka.log.segmnt-bytes is not a known setting (did you mean minikafka.log.segment-bytes?)"),
        refused("minikafka.log.segmnt-bytes", "2048"));
  }

  @Test
  void emptyDataDirectoryIsRefused() {
    assertEquals(List.of("minikafka.data-dir is empty"), refused("minikafka.data-dir", ""));
  }

  @Test
  void expressionWithAnUndefinedPropertyIsRefused() {
    assertEquals(
        List.of("Could not expand value nothing in property minikafka.host"),
        refused("minikafka.host", "${nothing}"));
  }

  @Test
  void batchThatFitsInNoFrameIsRefused() {
    System.setProperty("minikafka.net.max-frame-bytes", "1048576");
    assertEquals(
        List.of(
            "minikafka.log.max-message-bytes is 1048576, must be at most 1044480 bytes to fit in"
                + " minikafka.net.max-frame-bytes (1048576)"),
        refused("minikafka.log.max-message-bytes", "1048576"));
  }

  @Test
  void connectionMayNotHoldMoreThanAllConnections() {
    assertEquals(
        List.of(
            "minikafka.net.connection-in-flight-bytes is 268435457, must be at most"
                + " minikafka.net.total-in-flight-bytes (268435456)"),
        refused("minikafka.net.connection-in-flight-bytes", "268435457"));
  }

  @Test
  void aBucketUrlWithAKeyIsRefusedWithoutQuotingIt() {
    String problem = refused("minikafka.bucket.url", "s3://id:hunter2@logs/p").getFirst();
    assertTrue(
        problem.startsWith("minikafka.bucket.url is invalid") && !problem.contains("hunter2"),
        problem);
  }

  @Test
  void aClusterWithAnAzureSecretIsRefusedWithoutQuotingIt() {
    for (String peers :
        List.of("https://acme.example/logs?sv=1&sig=hunter2", "AccountName=a;AccountKey=hunter2")) {
      String problems = refused("minikafka.cluster.peers", peers).toString();
      assertTrue(problems.contains("az://NAME/PREFIX") && !problems.contains("hunter2"), problems);
    }
  }

  @Test
  void aRestoreAtStartupNeedsABucketAndASingleBroker() {
    assertEquals(
        List.of("minikafka.bucket.restore is true, but there is no bucket; add --bucket"),
        refused("minikafka.bucket.restore", "true"));
    assertEquals(
        List.of("minikafka.bucket.require-ownership is true, but there is no bucket; add --bucket"),
        refused("minikafka.bucket.require-ownership", "true"));
    System.setProperty("minikafka.bucket.url", "s3://logs/p");
    String problem = refused("minikafka.cluster.peers", "a,b,c").getFirst();
    assertTrue(problem.contains("not supported in a cluster"), problem);
  }

  @Test
  void everyProblemIsNamed() {
    System.setProperty("minikafka.storage.forcers", "0");
    assertEquals(
        List.of(
            "minikafka.port is 65536, must be 0 to 65535",
            "minikafka.storage.forcers is 0, must be 1 to 64"),
        refused("minikafka.port", "65536"));
  }

  @Test
  void invalidBooleanIsRefused() {
    assertEquals(
        List.of(
            "minikafka.storage.accept-missing-catalog is \"maybe\", must be one of true, false"),
        refused("minikafka.storage.accept-missing-catalog", "maybe"));
  }

  @Test
  void expandsATildeInEveryPath() {
    System.setProperty("user.home", "/home/kim");
    System.setProperty("minikafka.data-dir", "\"~/events\"");
    System.setProperty("minikafka.tls.key-file", "~/tls.key");
    System.setProperty("minikafka.security.enabled", "true");
    System.setProperty("minikafka.security.admin-password-file", "~/password");
    BrokerSettings settings = valid();
    assertEquals(Path.of("/home/kim/events"), settings.dataDir());
    assertEquals(Optional.of("/home/kim/tls.key"), settings.tls().keyFile());
    assertEquals(Optional.of("/home/kim/password"), settings.security().adminPasswordFile());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "data-dir | events # the data | comment",
        "data-dir | events ; the data | comment",
        "data-dir | ~kim/events | absolute path",
        "data-dir | $HOME/events | ${NAME}",
        "data-dir | file:///var/events | URL",
        "data-dir | /disk1/events,/disk2/events | one path",
        "tls.cert-file | tls.crt # renewed monthly | comment",
        "security.admin-password-file | $SECRETS/password | ${NAME}"
      })
  void refusesAPathThatWouldBeTakenLiterally(String name, String value, String hint) {
    System.setProperty("minikafka.security.enabled", "true");
    String problem = refused("minikafka." + name, value).getFirst();
    assertTrue(problem.startsWith("minikafka.%s is \"%s\"".formatted(name, value)), problem);
    assertTrue(problem.contains(hint), problem);
  }

  @Test
  void keepsAnExistingDataDirectoryWithACommentInItsName(@TempDir Path dir) throws Exception {
    Path data = Files.createDirectory(dir.resolve("events # the data"));
    System.setProperty("minikafka.data-dir", data.toString());
    assertEquals(data, valid().dataDir());
  }

  @Test
  void theImagesDataDirectoryIsOnlyADefault() {
    System.setProperty("MINIKAFKA_DEFAULT_DATA_DIR", "/volume/data");
    assertEquals(Path.of("/volume/data"), valid().dataDir());
    System.setProperty("minikafka.data-dir", "minikafka-data");
    assertEquals(Path.of("minikafka-data"), valid().dataDir());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "minikafka.advertised-host | mk:29092 | use mk, and set minikafka.advertised-port to 29092",
        "minikafka.advertised-host | PLAINTEXT://mk:29092 | use mk, and set minikafka.advertised-port",
        "minikafka.advertised-host | [::1]:29092 | use ::1, and set minikafka.advertised-port",
        "minikafka.advertised-host | https://mk.example/ | use mk.example",
        "minikafka.advertised-host | A://mk:1,B://localhost:2 | one host name or IP address",
        "minikafka.advertised-host | mk # outside | one host name or IP address",
        "minikafka.advertised-host | mk.$(POD_NAMESPACE).svc | one host name or IP address",
        "minikafka.advertised-host | mk..svc | one host name or IP address",
        "minikafka.host | 0.0.0.0:9093 | use 0.0.0.0, and set minikafka.port to 9093",
        "minikafka.host | PLAINTEXT://:9093 | use 0.0.0.0, and set minikafka.port to 9093",
        "quarkus.http.host | localhost:8081 | use localhost, and set quarkus.http.port to 8081"
      })
  void refusesAHostWithAnythingElseInIt(String name, String value, String hint) {
    List<String> problems = refused(name, value);
    assertEquals(1, problems.size(), problems::toString);
    assertTrue(problems.getFirst().startsWith(name + " is \"" + value), problems::toString);
    assertTrue(problems.getFirst().contains(hint), problems::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"my_broker-1", "mk.ns.svc.", "192.0.2.1", "::", "[::1]", "fe80::1%eth9"})
  void acceptsHostNamesAndAddresses(String host) {
    System.setProperty("minikafka.advertised-host", host);
    assertEquals(host, valid().advertisedHost());
  }

  @ParameterizedTest
  @CsvSource({
    "security.admin-password-file, admin.txt",
    "security.super-users, ops",
    "security.acl-mode, strict",
    "security.use-common-name, true",
    "security.max-reauth-ms, 1h",
    "security.oauth-groups-claim, roles",
    "console.sso-scopes, email",
    "console.session-timeout-ms, 1h",
    "tls.client-ca-password-file, password.txt"
  })
  void aSettingOfSecurityNeedsAnExplicitSwitch(String name, String value) {
    String problem = String.join("; ", refused("minikafka." + name, value));
    assertTrue(problem.startsWith("minikafka." + name + " has no effect"), problem);

    for (String enabled : List.of("true", "false")) {
      assertTrue(problem.contains("minikafka.security.enabled=" + enabled), problem);
      System.setProperty("minikafka.security.enabled", enabled);
      assertEquals(Boolean.valueOf(enabled), valid().security().enabled());
    }
  }

  @Test
  void anEmptySettingOfSecurityNeedsNoSwitch() {
    System.setProperty("minikafka.security.admin-password-file", "");
    System.setProperty("minikafka.audit.enabled", "true");
    assertEquals(Optional.empty(), valid().security().adminPasswordFile());
  }

  private static BrokerSettings valid() {
    return assertInstanceOf(Outcome.Valid.class, SettingsReader.read()).settings();
  }

  private static List<String> refused(String name, String value) {
    System.setProperty(name, value);
    return assertInstanceOf(Outcome.Refused.class, SettingsReader.read()).problems();
  }
}
