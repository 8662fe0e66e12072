package io.minikafka.cli.option;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class KeyValuesTest {
  private static Map<String, String> read(String... options) {
    return KeyValues.parse(List.of(options), CommandSpec.create());
  }

  @Test
  void timesAndSizesMayHaveUnits() {
    assertEquals(Map.of("retention.ms", "604800000"), read("retention.ms=7d"));
    assertEquals(Map.of("segment.bytes", "67108864"), read("segment.bytes=64MiB"));
  }

  @Test
  void valuesWithoutAMatchingUnitArePassedOnUnchanged() {
    Map<String, String> values =
        Map.of("retention.ms", "-1", "retention.bytes", "7d", "cleanup.policy", "7d");
    assertEquals(values, read("retention.ms=-1", "retention.bytes=7d", "cleanup.policy=7d"));
  }
}
