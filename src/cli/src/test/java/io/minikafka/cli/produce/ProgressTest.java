package io.minikafka.cli.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.Writer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgressTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0   | 0       | 0.2  | 0 records, 0 B in 0.2 s",
        "1   | 5       | 2.5  | 1 record, 5 B in 2.5 s",
        "3   | 16      | 0.3  | 3 records, 16 B in 0.3 s",
        "200 | 2048    | 3600 | 200 records, 2.0 KiB in 3600.0 s",
        "600 | 2048    | 0.5  | 600 records, 2.0 KiB in 0.5 s (1,200 records/s, 4.0 KiB/s)",
        "1   | 2097152 | 1    | 1 record, 2.0 MiB in 1.0 s (1 record/s, 2.0 MiB/s)"
      })
  void aRateIsShownOnlyForEnoughInput(long records, long bytes, double seconds, String summary) {
    var progress = new Progress(new PrintWriter(Writer.nullWriter()), "produced", false);
    assertEquals("produced " + summary, progress.summary(records, bytes, seconds));
  }
}
