package io.minikafka.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {
  private static final Instant NOW = Instant.parse("2027-01-31T12:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "+90s, 2027-01-31T12:01:30Z",
    "+1d, 2027-02-01T12:00:00Z",
    "2027-03-01T13:00:00+01:00, 2027-03-01T12:00:00Z",
    "2027-03-01 13:00:00+0100, 2027-03-01T12:00:00Z",
    "now, 2027-01-31T12:00:00Z",
    "+1w, 2027-02-07T12:00:00Z",
    "+2 weeks 1d, 2027-02-15T12:00:00Z",
    "2027-03-01 09:00:00 +0200, 2027-03-01T07:00:00Z",
    "2027-03-01 09:00:00 UTC, 2027-03-01T09:00:00Z",
    "2027-07-01T09:00:00+02:00[Europe/Berlin], 2027-07-01T07:00:00Z",
    "2027-07-01 09:00[Europe/Berlin], 2027-07-01T07:00:00Z",
    "2027-03-01 09:00 [Europe/Berlin], 2027-03-01T08:00:00Z",
    "15:00:00 +0200, 2027-01-31T13:00:00Z",
    "09:00:00 +0200, 2027-02-01T07:00:00Z"
  })
  void parsesADueTime(String text, Instant expected) {
    assertEquals(expected.toEpochMilli(), Times.dueTimestamp(text, NOW));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "90s",
        "+",
        "2027-03-01T13:00:00",
        "1969-01-01T00:00:00Z",
        "09:00",
        "2027-03-01 09:00 [Europe/Bonn]",
        "2027-03-01 09:00 IST",
        "+1w1w",
        "+1wx",
        "2027-02-30T09:00:00Z"
      })
  void refusesOtherText(String text) {
    assertThrows(IllegalArgumentException.class, () -> Times.dueTimestamp(text, NOW));
  }
}
