package io.minikafka.broker.schema;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Converts Avro's logical types of dates and times to and from ISO 8601. */
final class AvroTimes {
  private AvroTimes() {}

  /** Null for other logical types and for values out of range. */
  static @Nullable String format(String logicalType, long value) {
    ChronoUnit unit = unit(logicalType);
    try {
      return switch (logicalType) {
        case "date" -> LocalDate.ofEpochDay(value).toString();
        case "time-millis", "time-micros" ->
            LocalTime.ofNanoOfDay(Duration.of(value, unit).toNanos()).toString();
        case "timestamp-millis", "timestamp-micros", "timestamp-nanos" ->
            Instant.EPOCH.plus(value, unit).toString();
        case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" ->
            LocalDateTime.ofInstant(Instant.EPOCH.plus(value, unit), ZoneOffset.UTC).toString();
        default -> null;
      };
    } catch (DateTimeException | ArithmeticException e) {
      return null;
    }
  }

  /** Empty unless the text is such a time, and the type holds it without rounding. */
  static OptionalLong parse(String logicalType, String text) {
    try {
      Duration sinceZero =
          switch (logicalType.replaceFirst("-(millis|micros|nanos)$", "")) {
            case "date" -> Duration.ofDays(LocalDate.parse(text).toEpochDay());
            case "time" -> Duration.ofNanos(LocalTime.parse(text).toNanoOfDay());
            case "timestamp" -> sinceEpoch(Instant.parse(text));
            case "local-timestamp" ->
                sinceEpoch(LocalDateTime.parse(text).toInstant(ZoneOffset.UTC));
            default -> throw new DateTimeException("not a time");
          };
      Duration unit = unit(logicalType).getDuration();
      long count = sinceZero.dividedBy(unit);
      return unit.multipliedBy(count).equals(sinceZero)
          ? OptionalLong.of(count)
          : OptionalLong.empty();
    } catch (DateTimeException | ArithmeticException e) {
      return OptionalLong.empty();
    }
  }

  private static Duration sinceEpoch(Instant time) {
    return Duration.between(Instant.EPOCH, time);
  }

  private static ChronoUnit unit(String logicalType) {
    return switch (logicalType.substring(logicalType.lastIndexOf('-') + 1)) {
      case "date" -> ChronoUnit.DAYS;
      case "millis" -> ChronoUnit.MILLIS;
      case "micros" -> ChronoUnit.MICROS;
      default -> ChronoUnit.NANOS;
    };
  }
}
