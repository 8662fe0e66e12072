package io.minikafka.cli.produce;

import io.minikafka.cli.option.TimeConverter;
import io.minikafka.text.Units;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converts {@code --at} to a timestamp. A duration needs its plus sign, because other commands read
 * a plain duration as a time in the past.
 */
final class DueTimeConverter implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    return read(text)
        .filter(timestamp -> timestamp >= 0)
        .orElseThrow(
            () ->
                new TypeConversionException(
                    "'%s' is not a time; use a duration after now (+90s, +30d) or RFC 3339 with a zone (2027-01-31T12:00:00Z)"
                        .formatted(text)));
  }

  private static Optional<Long> read(String text) {
    try {
      return text.startsWith("+")
          ? Units.duration(text.substring(1)).map(delay -> Instant.now().plus(delay).toEpochMilli())
          : Optional.of(TimeConverter.parseAbsolute(text).toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }
}
