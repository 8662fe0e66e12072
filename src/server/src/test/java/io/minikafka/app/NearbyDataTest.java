package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Extended;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Extended
class NearbyDataTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "volume/data, true, volume",
    "volume/data, false, volume",
    "volume, false, volume/data",
    "volume/data, true, volume/minikafka-data"
  })
  void refusesToStartEmptyBesideData(String chosen, boolean isDefault, String other)
      throws IOException {
    assertEquals(Optional.empty(), nearby(chosen, isDefault).error());
    data(other, 2_000);
    String error = nearby(chosen, isDefault).error().orElseThrow();
    assertTrue(
        error.contains(dir.resolve(chosen) + " has no data, but " + dir.resolve(other) + " has"),
        error);
    data(chosen, 3_000);
    assertEquals(Optional.empty(), nearby(chosen, isDefault).error());
  }

  @Test
  void aSecondBrokerMayStartInASiblingDirectory() throws IOException {
    data("volume/minikafka-data", 2_000);
    assertEquals(Optional.empty(), nearby("volume/data", false).error());
  }

  @Test
  void warnsOnceWhenASettingLeavesTheImagesData() throws IOException {
    data("volume/data", 1_000);
    assertEquals(Optional.empty(), nearby("other", false).error());
    assertTrue(nearby("other", false).warning().orElseThrow().contains("volume/data has"));
    data("other", 2_000);
    assertEquals(Optional.empty(), nearby("other", false).warning());
  }

  /** The ordinals are those of Kafka's variables, the settings file, the environment and a flag. */
  @ParameterizedTest
  @CsvSource({
    "255, '', false",
    "260, '', true",
    "300, '', true",
    "400, '', false",
    "300, s1, false"
  })
  void onlyAFormerlyIgnoredSettingMustNotLeaveTheDefaultsData(
      int ordinal, String peers, boolean refused) throws IOException {
    assertEquals(Optional.empty(), setToOther(ordinal, peers).error());
    data("volume/data", 5_000);
    assertEquals(refused, setToOther(ordinal, peers).error().isPresent());
  }

  @ParameterizedTest
  @CsvSource({"4000, true", "5000, false", "5999, false", "9000, false"})
  void aCopyOfTheDefaultsDataIsServedUnlessItIsStale(long copyUsedMs, boolean refused)
      throws IOException {
    data("volume/data", 5_999);
    data("other", copyUsedMs);
    assertEquals(refused, setToOther(300, "").error().isPresent());
  }

  @Test
  void anImageStartsInAnotherDirectoryWithAWarning() throws IOException {
    NearbyData image = setToOther(300, "", "");
    data("volume/data", 5_000);
    assertEquals(Optional.empty(), image.error());
    assertTrue(image.warning().orElseThrow().contains("has no data, but"));
    data("other", 1_000);
    assertEquals(Optional.empty(), image.error());
    assertTrue(image.warning().orElseThrow().contains("more recently"));
    data("other", 9_000);
    assertEquals(Optional.empty(), image.warning());
  }

  /** Under systemd. */
  private NearbyData setToOther(int ordinal, String peers) {
    return setToOther(ordinal, peers, "4d2c");
  }

  private NearbyData setToOther(int ordinal, String peers, String invocationId) {
    var values =
        Map.of(
            "minikafka.data-dir",
            dir.resolve("other").toString(),
            "minikafka.cluster.peers",
            peers,
            "INVOCATION_ID",
            invocationId,
            "MINIKAFKA_DEFAULT_DATA_DIR",
            dir.resolve("volume/data").toString());
    var source = new PropertiesConfigSource(values, "test", ordinal);
    return NearbyData.of(
        dir.resolve("other"), new SmallRyeConfigBuilder().withSources(source).build());
  }

  private NearbyData nearby(String directory, boolean isDefault) {
    return new NearbyData(
        dir.resolve(directory),
        isDefault,
        false,
        Optional.of(dir.resolve("volume/data")),
        dir.resolve("volume"));
  }

  private void data(String directory, long usedMs) throws IOException {
    Path meta = Files.createDirectories(dir.resolve(directory).resolve("meta"));
    Files.setLastModifiedTime(
        Files.writeString(meta.resolveSibling("checkpoint"), ""), FileTime.fromMillis(usedMs));
  }
}
