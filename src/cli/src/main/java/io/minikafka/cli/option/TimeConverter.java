package io.minikafka.cli.option;

import io.minikafka.text.Times;
import io.minikafka.text.Units;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a time of RFC 3339, which has a zone, or how long ago it was. */
public final class TimeConverter implements ITypeConverter<Instant> {
  /** For help and errors. */
  public static final String ACCEPTED =
      "use RFC 3339 with a zone (2026-01-31T12:00:00Z, 2026-01-31T13:00:00+01:00) or a"
          + " duration before now (90s, 1h30m, 7d, PT1H)";

  @Override
  public Instant convert(String text) {
    return read(text)
        .orElseThrow(
            () -> new TypeConversionException("'%s' is not a time; %s".formatted(text, ACCEPTED)));
  }

  /** Empty if it is no time. What lies before 1970 is 1970: no record is older. */
  public static Optional<Instant> read(String text) {
    try {
      Optional<Duration> ago = Units.duration(text.startsWith("-") ? text.substring(1) : text);
      Instant time = ago.isPresent() ? Instant.now().minus(ago.get()) : Times.absolute(text);
      return Optional.of(time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time)
          .filter(start -> start.isBefore(Instant.ofEpochMilli(Long.MAX_VALUE)));
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }
}
