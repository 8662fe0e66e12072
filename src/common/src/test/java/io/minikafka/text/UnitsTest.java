package io.minikafka.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnitsTest {
  @ParameterizedTest
  @CsvSource({
    "7d,604800000",
    "7D,604800000",
    "' 7 Days ',604800000",
    "1H30M,5400000",
    "1h 30min,5400000",
    "5MS,5",
    "1.5s,1500",
    "pt1h,3600000",
    "2592000000ms,2592000000"
  })
  void convertsDurations(String text, String ms) {
    assertEquals(ms, Units.normalize("retention.ms", text));
  }

  @ParameterizedTest
  @CsvSource({
    "64MiB,67108864",
    "64mib,67108864",
    "64Mi,67108864",
    "64MB,64000000",
    "64mb,64000000",
    "1.5 KiB,1536",
    "1kB,1000",
    "512B,512",
    "7EiB,8070450532247928832"
  })
  void convertsSizes(String text, String bytes) {
    assertEquals(bytes, Units.normalize("segment-bytes", text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "64", "-1", "64M", "-1MB", "1iB", "MB", "1,5MB", "8EiB", "999999999999999d"})
  void leavesPlainAmbiguousAndInvalidValuesUnchanged(String text) {
    assertEquals(text, Units.normalize("retention.ms", text));
    assertEquals(text, Units.normalize("retention.bytes", text));
  }

  @Test
  void onlyWholeGroupsOfThreeDigitsAreUngrouped() {
    assertEquals("5011", Units.ungroup("5,011"));
    assertEquals("-1234567", Units.ungroup("-1,234,567"));
    for (String other : List.of("1,5", "0,003", "1,0000", "1,500 GiB", "compact,delete")) {
      assertEquals(other, Units.ungroup(other));
    }
  }
}
