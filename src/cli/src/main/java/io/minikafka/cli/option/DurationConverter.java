package io.minikafka.cli.option;

import io.minikafka.text.Units;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a length of time: {@code 90s}, {@code 1h30m}, {@code PT1H}; a number alone is seconds.
 * Finer than a millisecond is rounded down.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
  @Override
  public Duration convert(String text) {
    return Units.duration(text.matches("\\d{1,9}(\\.\\d+)?") ? text + "s" : text)
        .orElseThrow(() ->
            new TypeConversionException(
                "'%s' is not a duration; use seconds (10, 2.5), units (500ms, 90s,".formatted(text)
                    + " 1h30m, 7d) or ISO 8601 (PT1H)"));
  }

  public static String inWords(Duration duration) {
    return duration.toMillis() % 1000 == 0
        ? duration.toSeconds() + " s"
        : duration.toMillis() + " ms";
  }
}
