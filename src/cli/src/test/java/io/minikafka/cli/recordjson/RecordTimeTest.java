package io.minikafka.cli.recordjson;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordTimeTest {
  @ParameterizedTest
  @ValueSource(longs = {0, -1, 1_000, 60_000, 60_100, Long.MIN_VALUE, Long.MAX_VALUE})
  void printsAsInstantDoesAndReadsItBack(long epochMs) {
    Instant time = Instant.ofEpochMilli(epochMs);
    assertEquals(time.toString(), RecordTime.format(epochMs));
    assertEquals(time, RecordTime.parse(time.toString()));
  }

  @Test
  void agreesWithInstantAtEveryMagnitude() {
    var random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      printsAsInstantDoesAndReadsItBack(random.nextLong() >> random.nextInt(32));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-01-31 12:00:00.000Z", "2026-01-31T13:00:00+0100"})
  void readsOtherFormsOfTheSameLength(String text) {
    assertEquals(Instant.parse("2026-01-31T12:00:00Z"), RecordTime.parse(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-02-29T12:00:00.000Z",
        "2026-01-31T24:00:00.000Z",
        "2026-01-31T23:59:60.000Z",
        "2026-01-31T12:00:00.00xZ",
        "2026-01-31T12:00:00.0000"
      })
  void rejectsAnInvalidTime(String text) {
    assertThrows(DateTimeException.class, () -> RecordTime.parse(text));
  }
}
