package io.minikafka.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ChangedSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.reader.SettingBounds;
import io.minikafka.membership.SettingsRules;
import io.minikafka.membership.SharedSettings;
import io.minikafka.membership.StoredSettings;
import io.quarkus.runtime.configuration.ConfigUtils;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which differences between two brokers keep one of them from leading. */
class ClusterCandidateTest {
  private static final String LEADER =
      "security.enabled=true security.super-users=a;b security.admin-password-file=/p"
          + " log.retention-ms=7d listeners=INNER://:9093 bucket.url=s3://logs/p";

  @ParameterizedTest
  @CsvSource({
    "security.enabled=false, minikafka.security.enabled",
    "security.acl-mode=off, minikafka.security.acl-mode",
    "security.super-users=a;b;c, minikafka.security.super-users",
    "security.admin-password-file=, minikafka.security.admin-password-file",
    "security.oauth-issuer=other, minikafka.security.oauth-issuer",
    "tls.cert-file=/c, minikafka.tls.cert-file",
    "listener-protocols=INNER:PLAINTEXT, listener INNER",
    "log.retention-ms=1h, minikafka.log.retention-ms",
    "group.strict-offsets-retention=true, minikafka.group.strict-offsets-retention",
    "delete-topic-enable=false, minikafka.delete-topic-enable",
    "console.read-only=true, minikafka.console.read-only",
    "group.defaults=share.delivery.count.limit=9, minikafka.group.defaults",
    "schema-registry.url=http://registry, minikafka.schema-registry.url",
    "cluster.replicas=3, minikafka.cluster.replicas",
    "bucket.url=s3://logs/other, minikafka.bucket.url",
    "bucket.url=, minikafka.bucket.url",
    "cluster.ledgers-path=/other, minikafka.cluster.ledgers-path"
  })
  void theseMustAgree(String change, String named) {
    String conflict = conflict(change).orElseThrow();
    assertTrue(conflict.contains(named), conflict);
    assertEquals(Optional.empty(), conflict(change + " cluster.settings-version=1"));
  }

  @ParameterizedTest
  @CsvSource({
    "security.enabled=TRUE",
    "delete-topic-enable=TRUE",
    "security.acl-mode=STRICT",
    "security.super-users=b;a",
    "security.admin-password-file=/elsewhere",
    "security.authentication-timeout-ms=5s",
    "log.retention-ms=168h",
    "bucket.url=s3://logs/p/ bucket.cache-bytes=1GiB",
    "listeners=INNER://:19093 port=1 node-id=2 cluster.cache-bytes=1GiB"
  })
  void theseMayDiffer(String change) {
    assertEquals(Optional.empty(), conflict(change));
  }

  @ParameterizedTest
  @CsvSource({
    "log.retention-ms, 7d, 30d",
    "log.retention-ms, 30d, -1",
    "log.retention-bytes, 1GiB, -1",
    "group.offsets-retention-ms, 604799999, 7d",
    "group.offsets-retention-ms, 7d, 604800001",
    "bucket.history-ms, 604799999, 7d",
    "bucket.history-ms, 7d, 604800001",
    "audit.enabled, false, TRUE",
    "audit.retention-ms, 364d, 365d",
    "audit.retention-ms, 365d, 366d",
    "audit.retention-bytes, 31MiB, 32MiB",
    "audit.retention-bytes, 32MiB, 33MiB"
  })
  void aBrokerMayLeadIfItOnlyKeepsMore(String name, String lower, String higher) {
    String less = name + "=" + lower;
    String more = name + "=" + higher;
    assertEquals(Optional.empty(), conflict(less, more));
    assertTrue(conflict(more, less).isPresent());
    assertTrue(conflict(less, more + " delete-topic-enable=false").isPresent());
  }

  @Test
  void whatIsExplicitlyOffEqualsWhatIsNotSet() {
    assertEquals(shared("node-id=1"), shared("security.enabled=false bucket.url=none"));
    assertEquals(shared("node-id=1"), shared("security.enabled=FALSE"));
  }

  @Test
  void theLastSlashOfTheRegistrysUrlHasNoMeaning() {
    assertEquals(shared("schema-registry.url=http://r"), shared("schema-registry.url=http://r/"));
  }

  @Test
  void theSettingsThatAreNotStoredAtTheirDefaultsNeverChange() {
    assertEquals(
        25, ClusterMode.sharedSettings().stream().filter(SharedSettings::isLegacy).count());
  }

  @Test
  void aBrokerWithClusterSettingsButNoClusterIsWarned() {
    assertTrue(warning("cluster.cache-bytes=1GiB").orElseThrow().contains("Add --cluster"));
    assertEquals(Optional.empty(), warning("cluster.cache-bytes=1GiB cluster.peers=a,b,c"));
    assertEquals(Optional.empty(), warning("cluster-id=x"));
  }

  @ParameterizedTest
  @CsvSource({"s3://logs/p, 2s, 4000", "s3://logs/p, 5000, 5000", "a;b;c, 2s, 2000"})
  void aLeaseOnABucketIsRenewedAtMostOnceASecond(String peers, String given, int used) {
    var config = config("cluster.peers=%s cluster.session-timeout-ms=%s".formatted(peers, given));
    assertEquals(used, config.getConfigMapping(BrokerSettings.class).cluster().sessionTimeoutMs());
  }

  @Test
  void aClusterOnABucketHasItsOwnDefaultsAndNeedsMemory() {
    String words = "cluster.peers=s3://logs/p cluster.snapshot-bytes=1GiB";
    BrokerSettings settings = config(words).getConfigMapping(BrokerSettings.class);
    assertEquals(Optional.of("s3://logs/p"), settings.bucket().url());
    assertEquals(8_000, settings.cluster().sessionTimeoutMs());
    assertEquals(1 << 30, settings.cluster().snapshotBytes());
    assertEquals(shared(words), shared(words + " bucket.url=s3://logs/p/"));
    assertEquals(
        List.of(),
        SettingBounds.violations(config(words + " bucket.url=s3://logs/p/ bucket.restore=true")));
    assertTrue(ClusterSetup.memoryError(settings, 64 << 20).orElseThrow().contains("512 MiB"));
    assertEquals(Optional.empty(), ClusterSetup.memoryError(settings, 123 << 20));
  }

  @ParameterizedTest
  @CsvSource({
    "cluster.replicas=3, replicas is only for a cluster with storage nodes",
    "cluster.tls-ca-file=/ca, tls-ca-file is only for",
    "bucket.url=s3://logs/q, must be omitted or s3://logs/p",
    "bucket.require-ownership=true, not supported",
    "cluster.peers=s3a://logs, must be s3://NAME/PREFIX",
    "'cluster.peers=a,b,c cluster.write-interval-ms=100', only for a cluster on a bucket"
  })
  void aSettingOfTheOtherKindOfClusterIsRefused(String change, String error) {
    List<String> found = SettingBounds.violations(config("cluster.peers=s3://logs/p " + change));
    assertTrue(found.size() == 1 && found.getFirst().contains(error), found::toString);
  }

  private static Optional<String> warning(String words) {
    SmallRyeConfig config = config(words);
    return ClusterSetup.unusedWarning(
        config.getConfigMapping(BrokerSettings.class), ChangedSettings.of(config));
  }

  private static Optional<String> conflict(String change) {
    return conflict(LEADER, LEADER + " " + change);
  }

  private static Optional<String> conflict(String leader, String standby) {
    var stored = new StoredSettings(shared(leader), "leader", false);
    return new SettingsRules(shared(standby), "standby").conflict(stored, List.of());
  }

  private static SharedSettings shared(String words) {
    SmallRyeConfig config = config(words);
    return ClusterCandidate.of(
            config.getConfigMapping(BrokerSettings.class),
            "test",
            ChangedSettings.of(config),
            KafkaEnv.NONE)
        .shared();
  }

  private static SmallRyeConfig config(String words) {
    Map<String, String> values = new HashMap<>();
    for (String word : words.split(" ", -1)) {
      String[] pair = word.split("=", 2);
      values.put("minikafka." + pair[0], pair[1]);
    }
    return ConfigUtils.configBuilder()
        .withMapping(BrokerSettings.class)
        .withSources(new PropertiesConfigSource(values, "the test", 1000))
        .build();
  }
}
