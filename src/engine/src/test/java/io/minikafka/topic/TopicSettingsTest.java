package io.minikafka.topic;

import static io.minikafka.topic.Fixtures.DEFAULTS;
import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.Fixtures.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.directory.FormatVersion;
import io.minikafka.kafkabatch.TimestampPolicy;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.StoreSettings;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import io.minikafka.text.Units;
import io.minikafka.topic.SettingSpec.Unit;
import io.minikafka.topic.TopicSettings.EffectiveSetting;
import io.minikafka.topic.TopicSettings.Source;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class TopicSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "segment.bytes, 1024, 1073741824",
    "segment.ms, 1, 9223372036854775807",
    "index.interval.bytes, 1, 1073741824",
    "retention.bytes, 0, 9223372036854775807",
    "retention.ms, 0, 9223372036854775807",
    "flush.interval.ms, 1, 86400000",
    "max.message.bytes, 1, 62914560"
  })
  void numbersAtBothEndsOfTheirRangeAreAccepted(String key, long min, long max) {
    assertEquals(Map.of(key(key), "" + min), own(SettingChange.set(key, "" + min)));
    assertEquals(Map.of(key(key), "" + max), own(SettingChange.set(key, "" + max)));
  }

  @ParameterizedTest
  @CsvSource({
    "segment.bytes, 1023, 1024 to 1073741824 bytes",
    "segment.bytes, 2147483648, 1024 to 1073741824 bytes",
    "segment.bytes, -1, 1024 to 1073741824 bytes",
    "segment.ms, 0, at least 1 ms",
    "index.interval.bytes, -1, 1 to 1073741824 bytes",
    "index.interval.bytes, 2147483648, 1 to 1073741824 bytes",
    "compression.gzip.level, 0, -1 or 1 to 9",
    "retention.ms, -2, -1 or at least 0 ms",
    "flush.interval.ms, 0, 1 to 86400000 ms",
    "flush.interval.ms, 86400001, 1 to 86400000 ms",
    "max.message.bytes, -1, 1 to 62914560 bytes",
    "max.message.bytes, 2147483648, 1 to 62914560 bytes"
  })
  void numberOutOfRangeIsRefusedWithItsRange(String key, long value, String bounds) {
    Refusal error = refused(TopicSettings.NONE.with(List.of(SettingChange.set(key, "" + value))));
    String message = "%s is %d, must be %s".formatted(key, value, bounds);
    assertEquals(
        new Refusal(
            BrokerError.INVALID_REQUEST,
            message,
            List.of(new FieldError("settings." + key, message))),
        error);
  }

  @ParameterizedTest
  @CsvSource({"retention.bytes", "retention.ms"})
  void minusOneSwitchesRetentionOff(String key) {
    assertEquals(Map.of(key(key), "-1"), own(SettingChange.set(key, "-1")));
  }

  @ParameterizedTest
  @CsvSource({
    "'', ''",
    "64k, 64k",
    "1.5, 1.5",
    "２０４８, ２０４８",
    "9223372036854775808, 9223372036854775808"
  })
  void valueThatIsNotAnIntegerIsRefused(String value, String shown) {
    assertEquals(
        "segment.bytes is '%s', must be a whole number (or have a unit, as in 64MiB or 1GB), 1024 to 1073741824 bytes"
            .formatted(shown),
        refused(TopicSettings.NONE.with(List.of(SettingChange.set("segment.bytes", value))))
            .message());
  }

  @ParameterizedTest
  @CsvSource({
    "segment.bytes, 2147483647, 1073741824",
    "index.interval.bytes, 0, 1",
    "index.interval.bytes, 2147483647, 1073741824",
    "retention.bytes, -5, -1",
    "max.message.bytes, 2147483647, 62914560"
  })
  void kafkasWiderRangesAreStoredAndCapped(String key, String value, String effective) {
    TopicSettings own = done(TopicSettings.NONE.with(List.of(SettingChange.set(key, value))));
    assertEquals(Map.of(key(key), value), own.own());
    assertEquals(effective, key(key).defaultIn(own.over(DEFAULTS)));
  }

  @Test
  void longReplicaListIsTruncatedAfterAWholeItem() {
    String key = "leader.replication.throttled.replicas";
    assertEquals(
        Map.of(key(key), "100:1" + ",100:1".repeat(169)),
        own(SettingChange.set(key, "100:1,".repeat(1000))));
  }

  @Test
  void emptyCleanupPolicyNeitherDeletesNorCompacts() {
    var cleanup =
        done(TopicSettings.NONE.with(List.of(SettingChange.set("cleanup.policy", ""))))
            .over(DEFAULTS)
            .store()
            .cleanup();
    assertEquals(List.of(false, false), List.of(cleanup.deletes(), cleanup.compacts()));
  }

  @Test
  void unknownPolicyIsRefusedWithTheKnownOnes() {
    assertEquals(
        "flush.policy is 'always', must be one of none, interval, commit",
        refused(TopicSettings.NONE.with(List.of(SettingChange.set("flush.policy", "always"))))
            .message());
  }

  @Test
  void unknownKeyIsRefusedByNameWithTheKnownOnes() {
    Refusal error =
        refused(TopicSettings.NONE.with(List.of(SettingChange.set("retention.hours", "1"))));
    assertEquals("settings.retention.hours", error.fields().getFirst().field());
    assertTrue(
        error
            .message()
            .startsWith("unknown topic config 'retention.hours'; valid configs: segment.bytes, "));
    List<String> listed = List.of(error.message().split("[:,] "));
    for (SettingKey key : SettingKey.values()) {
      boolean inert = key.doc().startsWith("No effect") || key.choices().size() == 1;
      assertEquals(!inert, listed.contains(key.key()), key::key);
    }
  }

  @Test
  void brokerConfigIsCorrectedToItsTopicConfig() {
    for (SettingKey key : SettingKey.values()) {
      key.brokerConfig()
          .map(SettingKey::unknownError)
          .ifPresent(error -> assertTrue(error.endsWith("did you mean " + key.key() + "?"), error));
    }
  }

  @Test
  void errorTruncatesTheInputAndReplacesControlCharacters() {
    Refusal error =
        refused(
            TopicSettings.NONE.with(
                List.of(SettingChange.set("a\n\u001b" + "b".repeat(5000), ""))));
    assertTrue(error.message().startsWith("unknown topic config 'a??bbb"), error.message());
    assertTrue(
        error.message().length() <= SettingKey.unknownError("").length() + 65, error.message());
  }

  @Test
  void everyErrorOfARequestIsNamed() {
    Refusal error =
        refused(
            TopicSettings.NONE.with(
                List.of(
                    SettingChange.set("segment.bytes", "1"),
                    SettingChange.set("x", "1"),
                    SettingChange.set("retention.ms", "77"),
                    SettingChange.set("retention.ms", "78"))));
    assertEquals(
        List.of("settings.segment.bytes", "settings.x", "settings.retention.ms"),
        error.fields().stream().map(FieldError::field).toList());
    assertTrue(error.message().endsWith("; retention.ms is given twice"), error.message());
  }

  @Test
  void sameNumberIsTheSameSetting() {
    assertEquals(
        own(SettingChange.set("segment.bytes", "2048")),
        own(SettingChange.set("segment.bytes", "02048")));
  }

  @Test
  void sameRatioAndSamePolicyAreTheSameSetting() {
    assertEquals(
        own(SettingChange.set("min.cleanable.dirty.ratio", "0.5")),
        own(SettingChange.set("min.cleanable.dirty.ratio", "00.50")));
    assertEquals(
        done(TopicSettings.NONE.with(
                List.of(SettingChange.set("cleanup.policy", "compact,delete"))))
            .over(DEFAULTS),
        done(TopicSettings.NONE.with(
                List.of(SettingChange.set("cleanup.policy", "delete,compact"))))
            .over(DEFAULTS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cleanup.policy | compress | must be one of delete or compact or compact,delete or empty",
        "min.cleanable.dirty.ratio | 1.01 | must be 0 to 1",
        "min.cleanable.dirty.ratio | -0.1 | must be 0 to 1",
        "min.cleanable.dirty.ratio | NaN | must be a decimal number, 0 to 1",
        "min.cleanable.dirty.ratio | half | must be a decimal number, 0 to 1",
        "delete.retention.ms | -1 | must be at least 0 ms",
        "min.compaction.lag.ms | 1.5 | must be a whole number (or have a unit, as in 30s or 7d), at least 0 ms"
      })
  void cleanupSettingOutOfRangeIsRefusedByName(String key, String value, String said) {
    String error = key(key).valueError(value).orElseThrow();
    assertTrue(error.startsWith(key + " is ") && error.endsWith(said), error);
  }

  @Test
  void topicWithoutOverridesUsesTheBrokerDefaults() {
    PartitionSettings other =
        new PartitionSettings(new StoreSettings(2048, 7, 8, 9, 10, FlushPolicy.INTERVAL, 11), 4096);
    assertEquals(other, TopicSettings.NONE.over(other));
    assertTrue(
        TopicSettings.NONE.effectiveSettings(other, false).stream()
            .allMatch(line -> line.source() == Source.BROKER_DEFAULT));
  }

  @Test
  void ownSettingsWinOverTheBrokers() {
    TopicSettings own =
        done(
            TopicSettings.NONE.with(
                List.of(
                    SettingChange.set("segment.bytes", "2048"),
                    SettingChange.set("segment.ms", "7"),
                    SettingChange.set("index.interval.bytes", "8"),
                    SettingChange.set("retention.bytes", "9"),
                    SettingChange.set("retention.ms", "10"),
                    SettingChange.set("flush.policy", "interval"),
                    SettingChange.set("flush.interval.ms", "11"),
                    SettingChange.set("max.message.bytes", "4096"),
                    SettingChange.set("cleanup.policy", "delete,compact"),
                    SettingChange.set("delete.retention.ms", "12"),
                    SettingChange.set("min.cleanable.dirty.ratio", "0.25"),
                    SettingChange.set("min.compaction.lag.ms", "13"),
                    SettingChange.set("max.compaction.lag.ms", "14"),
                    SettingChange.set("message.timestamp.type", "logappendtime"),
                    SettingChange.set("message.timestamp.before.max.ms", "15"),
                    SettingChange.set("message.timestamp.after.max.ms", "16"))));
    Cleanup cleanup = new Cleanup(CleanupPolicy.COMPACT_DELETE, 12, 0.25, 13, 14);
    assertEquals(
        new PartitionSettings(
            new StoreSettings(2048, 7, 8, 9, 10, FlushPolicy.INTERVAL, 11, cleanup, false),
            4096,
            new TimestampPolicy(true, 15, 16)),
        own.over(DEFAULTS));
    assertEquals(
        own.own().keySet(),
        own.effectiveSettings(DEFAULTS, false).stream()
            .filter(line -> line.source() == Source.TOPIC)
            .map(EffectiveSetting::key)
            .collect(Collectors.toSet()));
  }

  @Test
  void ownSettingThatEqualsTheDefaultStaysOwn() {
    TopicSettings own =
        done(TopicSettings.NONE.with(List.of(SettingChange.set("segment.bytes", "67108864"))));
    assertEquals(
        new EffectiveSetting(SettingKey.SEGMENT_BYTES, "67108864", Source.TOPIC),
        own.effectiveSettings(DEFAULTS, false).getFirst());
  }

  @Test
  void resetSettingFollowsTheBrokerAgain() {
    TopicSettings own =
        done(TopicSettings.NONE.with(List.of(SettingChange.set("retention.ms", "5"))));
    assertEquals(TopicSettings.NONE, done(own.with(List.of(SettingChange.reset("retention.ms")))));
  }

  @Test
  void refusedChangesLeaveNoTrace() {
    TopicSettings own =
        done(TopicSettings.NONE.with(List.of(SettingChange.set("retention.ms", "5"))));
    refused(
        own.with(
            List.of(SettingChange.reset("retention.ms"), SettingChange.set("segment.bytes", "1"))));
    assertEquals(Map.of(SettingKey.RETENTION_MS, "5"), own.own());
  }

  @ParameterizedTest
  @EnumSource(SettingKey.class)
  void defaultsOfTheBrokerAreLegal(SettingKey key) {
    assertEquals(java.util.Optional.empty(), key.valueError(key.defaultIn(DEFAULTS)));
  }

  @ParameterizedTest
  @MethodSource("sizesAndTimes")
  void nameOfASizeOrTimeEndsWithItsUnit(SettingKey key) {
    assertTrue(key.key().endsWith("." + key.unit().text()), key.key());
  }

  static Stream<SettingKey> sizesAndTimes() {
    return Arrays.stream(SettingKey.values())
        .filter(key -> key.unit() == Unit.BYTES || key.unit() == Unit.MS);
  }

  private static SettingKey key(String key) {
    return SettingKey.of(key).orElseThrow();
  }

  private static Map<SettingKey, String> own(SettingChange change) {
    return done(TopicSettings.NONE.with(List.of(change))).own();
  }

  @ParameterizedTest
  @CsvSource({
    "Retention.MS, 7D, retention.ms, 604800000",
    "' segment.bytes ', '1 mib ', segment.bytes, 1048576",
    "cleanup.policy, 'Delete, COMPACT', cleanup.policy, 'delete,compact'",
    "flush.policy, None, flush.policy, none"
  })
  void acceptsUnitsAndAnyCase(String key, String value, String storedKey, String storedValue) {
    assertEquals(storedValue, own(SettingChange.set(key, value)).get(key(storedKey)));
  }

  @Test
  void maxCompactionLagMustNotBeBelowTheMinimum() {
    TopicSettings own =
        done(TopicSettings.NONE.with(List.of(SettingChange.set("max.compaction.lag.ms", "5"))));
    done(own.with(List.of(SettingChange.set("min.compaction.lag.ms", "5"))));
    String refusal = own.with(List.of(SettingChange.set("min.compaction.lag.ms", "6"))).toString();
    assertTrue(refusal.contains("must be at least min.compaction.lag.ms (6)"), refusal);
  }

  @ParameterizedTest
  @CsvSource({
    "none, flush.messages, 1, commit, 1000",
    "interval, flush.messages, 500, commit, 1000",
    "none, flush.messages, 9223372036854775807, none, 1000",
    "none, flush.ms, 0, commit, 1",
    "none, flush.ms, 200, interval, 200",
    "interval, flush.ms, 5000, interval, 1000",
    "none, flush.ms, 9223372036854775807, none, 1000",
    "commit, flush.ms, 5000, commit, 1000"
  })
  void kafkaFlushConfigsOnlyRaiseDurability(
      String policy, String key, String value, String expectedPolicy, long expectedIntervalMs) {
    var settings =
        done(
            TopicSettings.NONE.with(
                List.of(
                    SettingChange.set("flush.policy", policy),
                    SettingChange.set("flush.interval.ms", "1000"),
                    SettingChange.set(key, value))));

    var store = settings.over(DEFAULTS).store();
    assertEquals(expectedPolicy, store.flushPolicy().text());
    assertEquals(expectedIntervalMs, store.flushIntervalMs());
    assertEquals(
        List.of(new EffectiveSetting(key(key), value, Source.TOPIC)),
        settings.effectiveSettings(DEFAULTS, false).stream()
            .filter(line -> line.key() == key(key))
            .toList());
  }

  @ParameterizedTest
  @CsvSource({
    "delete, false, deletion.protection.enable, false",
    "delete, true, local.retention.ms, -2",
    "delete, true, remote.storage.enable, true",
    "delete, false, remote.storage.enable, false",
    "compact, true, remote.storage.enable, false"
  })
  void configWithAnEffectIsListedBeforeItIsSet(
      String policy, boolean hasBucket, String key, String value) {
    TopicSettings own =
        done(TopicSettings.NONE.with(List.of(SettingChange.set("cleanup.policy", policy))));
    assertTrue(
        own.effectiveSettings(own.over(DEFAULTS), hasBucket)
            .contains(new EffectiveSetting(key(key), value, Source.BROKER_DEFAULT)));
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 604800000, 7d",
    "retention.ms, 5400000, 90m",
    "retention.ms, 1500, 1500ms",
    "retention.ms, 0, 0",
    "retention.ms, -1, unlimited",
    "local.retention.ms, -2, -2",
    "local.retention.bytes, -1, unlimited",
    "flush.messages, 9223372036854775807, unlimited",
    "flush.messages, 1024, 1024",
    "segment.bytes, 67108864, 64MiB",
    "max.message.bytes, 16777200, 16777200",
    "compression.gzip.level, -1, -1"
  })
  void valueCanBeSetAsItIsShown(String key, String value, String shown) {
    assertEquals(shown, Units.format(key, value));
    assertEquals(SettingChange.set(key, value), SettingChange.set(key, shown));
  }

  /** A release cannot open a catalog that has its version and a name that it does not know. */
  @Test
  void newConfigNeedsAnUnreleasedFormatVersion() {
    Map<Integer, Integer> released = Map.of(6, 45, 7, 1, 8, 0);
    List<Integer> versions =
        Arrays.stream(SettingKey.values()).map(SettingKey::formatVersion).toList();
    released.forEach((version, configs) ->
        assertEquals(
            configs,
            Collections.frequency(versions, version),
            "configs of the released version " + version));
    assertTrue(Collections.max(versions) <= FormatVersion.LATEST, "add the FormatVersion");
  }
}
