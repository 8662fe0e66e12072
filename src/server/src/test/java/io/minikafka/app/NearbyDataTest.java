package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NearbyDataTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "volume/data, true, volume",
    "volume/data, false, volume",
    "volume, false, volume/data",
    "volume/data, true, volume/minikafka-data",
    "volume/events, false, volume/events # the data",
    "home/events, false, volume/~/events"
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
  void refusesAStaleDefaultUntilTheOperatorChooses() throws IOException {
    data("volume/data", 1_000);
    data("volume/minikafka-data", 2_000);
    assertTrue(nearby("volume/data", true).error().orElseThrow().contains("more recently"));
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

  private NearbyData nearby(String directory, boolean isDefault) {
    return new NearbyData(
        dir.resolve(directory),
        isDefault,
        Optional.of(dir.resolve("volume/data")),
        dir.resolve("volume"),
        dir.resolve("home"));
  }

  private void data(String directory, long usedMs) throws IOException {
    Path meta = Files.createDirectories(dir.resolve(directory).resolve("meta"));
    Files.setLastModifiedTime(
        Files.createFile(meta.resolveSibling("checkpoint")), FileTime.fromMillis(usedMs));
  }
}
