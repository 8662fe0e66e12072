package io.minikafka.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the times that users type. */
public final class Times {
  /** Abbreviations such as IST are ambiguous, so only UTC has one. */
  private static final Pattern ZONED =
      Pattern.compile(
          "(?<local>[^\\[]*?\\d) ?(?<offset>Z|UTC|[+-]\\d\\d(?::?\\d\\d)?)? ?(?:\\[(?<region>[^]]+)])?",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern WEEKS = Pattern.compile("(\\d{1,4}) ?(?:weeks?|w) ?(.*)");

  /** A date and time, or only a time of day, and its zone. */
  private record Zoned(String local, ZoneId zone) {
    static Zoned of(String text) {
      Matcher parts = ZONED.matcher(text.strip());
      if (!parts.matches() || (parts.group("offset") == null && parts.group("region") == null)) {
        throw new DateTimeException("the time has no zone");
      }
      String offset = parts.group("offset");
      ZoneId zone =
          ZoneId.of(offset != null ? offset.toUpperCase(Locale.ROOT) : parts.group("region"));
      return new Zoned(parts.group("local").replace(' ', 'T'), zone);
    }

    Instant toInstant() {
      return LocalDateTime.parse(local).atZone(zone).toInstant();
    }

    /** A time of day means its next occurrence. */
    Instant toInstantFrom(Instant now) {
      if (local.contains("-")) {
        return toInstant();
      }
      LocalDateTime today = LocalDate.ofInstant(now, zone).atTime(LocalTime.parse(local));
      boolean hasPassed = today.atZone(zone).toInstant().isBefore(now);
      return today.plusDays(hasPassed ? 1 : 0).atZone(zone).toInstant();
    }
  }

  private Times() {}

  /**
   * Parses RFC 3339, also with a space for the T or before the zone. The zone can also be the +0100
   * of {@code date +%z}, UTC, or a region such as {@code [Europe/Berlin]}.
   *
   * @throws DateTimeException if the text is not such a time
   */
  public static Instant absolute(String text) {
    return Zoned.of(text).toInstant();
  }

  /**
   * Parses the time at which a job is due, and returns it as a record's timestamp. A duration needs
   * its plus sign, because other commands read a plain duration as a time in the past.
   *
   * @throws IllegalArgumentException with a message for the user, if the text is not such a time
   */
  public static long dueTimestamp(String text, Instant now) {
    return readDue(text, now)
        .filter(timestamp -> timestamp >= 0)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not a time; use now, a duration after now (+90s, +30d) or a time with a zone (2027-01-31T12:00:00Z, 2027-01-31 09:00 [Europe/Berlin])"
                    .formatted(text)));
  }

  private static Optional<Long> readDue(String text, Instant now) {
    try {
      if (text.equalsIgnoreCase("now")) {
        return Optional.of(now.toEpochMilli());
      }
      return text.startsWith("+")
          ? delay(text.substring(1)).map(delay -> now.plus(delay).toEpochMilli())
          : Optional.of(Zoned.of(text).toInstantFrom(now).toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  /** A duration that may begin with weeks. */
  private static Optional<Duration> delay(String text) {
    Matcher weeks = WEEKS.matcher(text);
    if (!weeks.matches()) {
      return Units.duration(text);
    }
    String rest = weeks.group(2);
    return (rest.isEmpty() ? Optional.of(Duration.ZERO) : Units.duration(rest))
        .map(more -> more.plusDays(7L * Integer.parseInt(weeks.group(1))));
  }
}
