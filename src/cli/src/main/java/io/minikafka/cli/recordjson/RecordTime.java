package io.minikafka.cli.recordjson;

import io.minikafka.text.Times;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Converts a record's timestamp to text and back. The usual form avoids {@code DateTimeFormatter},
 * which would cost about as much as the rest of the record.
 */
public final class RecordTime {
  private static final String USUAL_FORM = "0000-00-00T00:00:00.000Z";

  private RecordTime() {}

  /** Returns the same text as {@link Instant#toString}. */
  public static String format(long epochMs) {
    Instant time = Instant.ofEpochMilli(epochMs);
    // LocalDateTime omits the seconds of a whole minute.
    return epochMs % 60_000 == 0
        ? time.toString()
        : LocalDateTime.ofEpochSecond(time.getEpochSecond(), time.getNano(), ZoneOffset.UTC) + "Z";
  }

  /**
   * Accepts the same times as {@link Times#absolute}.
   *
   * @throws DateTimeException if the text is not such a time
   */
  public static Instant parse(String text) {
    if (!hasUsualForm(text)) {
      return Times.absolute(text);
    }
    return LocalDateTime.of(
            number(text, 0, 4),
            number(text, 5, 7),
            number(text, 8, 10),
            number(text, 11, 13),
            number(text, 14, 16),
            number(text, 17, 19),
            number(text, 20, 23) * 1_000_000)
        .toInstant(ZoneOffset.UTC);
  }

  private static boolean hasUsualForm(String text) {
    if (text.length() != USUAL_FORM.length()) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (USUAL_FORM.charAt(i) != (c >= '0' && c <= '9' ? '0' : c)) {
        return false;
      }
    }
    return true;
  }

  private static int number(String text, int from, int to) {
    int number = 0;
    for (int i = from; i < to; i++) {
      number = 10 * number + (text.charAt(i) - '0');
    }
    return number;
  }
}
