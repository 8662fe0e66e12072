package io.minikafka.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;

/** Parses the times that users type. */
public final class Times {
  private Times() {}

  /**
   * Parses RFC 3339, also with a space for the T or with the +0100 of {@code date +%z}.
   *
   * @throws DateTimeException if the text is not such a time
   */
  public static Instant absolute(String text) {
    String strict = text.strip().replace(' ', 'T').replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
    return OffsetDateTime.parse(strict).toInstant();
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
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "'%s' is not a time; use a duration after now (+90s, +30d) or RFC 3339 with a zone (2027-01-31T12:00:00Z)"
                        .formatted(text)));
  }

  private static Optional<Long> readDue(String text, Instant now) {
    try {
      return text.startsWith("+")
          ? Units.duration(text.substring(1)).map(delay -> now.plus(delay).toEpochMilli())
          : Optional.of(absolute(text).toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }
}
