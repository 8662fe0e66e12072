package io.minikafka.broker.match;

import io.minikafka.broker.match.TimeValue.Kind;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes ISO 8601 and its common variants. It runs on every string that a filter compares,
 * which rules out DateTimeFormatter and its exception for each string that is not a time. Used
 * once.
 */
final class TimeParser {
  private static final int NANO_DIGITS = 9;

  /** What Java and Go print after the offset. */
  private static final Pattern ZONE_NAME = Pattern.compile("\\[[\\w/+:-]+]| [A-Z]{3,5}");

  /** Protobuf's form, or that of ISO 8601. */
  private static final Pattern DURATION = Pattern.compile("-?\\d+(\\.\\d+)?s|PT[\\d.HM-]+[HMS]");

  private final String text;
  private int at;
  private boolean hasDateAndTime;

  private TimeParser(String text) {
    this.text = text;
  }

  /** Null for other text. */
  static @Nullable TimeValue parse(String text) {
    if (text.isEmpty() || (text.charAt(0) > '9' && !text.startsWith("PT"))) {
      return null;
    }
    var parser = new TimeParser(text);
    try {
      TimeValue value = parser.read();
      return value != null && parser.at == text.length() ? value : parser.unreadable();
    } catch (DateTimeException _) {
      return parser.unreadable();
    }
  }

  private @Nullable TimeValue unreadable() {
    return hasDateAndTime ? new TimeValue(Kind.INVALID, Duration.ZERO) : null;
  }

  private @Nullable TimeValue read() {
    boolean iso = text.startsWith("PT");
    if ((iso || text.endsWith("s")) && DURATION.matcher(text).matches()) {
      at = text.length();
      return new TimeValue(Kind.DURATION, Duration.parse(iso ? text : "PT" + text));
    }
    return text.startsWith(":", 1) || text.startsWith(":", 2) ? timeOfDay() : dateAndTime();
  }

  private @Nullable TimeValue dateAndTime() {
    int sign = sign();
    int year = number(4, sign == 0 ? 4 : 9);
    int month = skip("-") ? number(2, 2) : -1;
    int day = skip("-") ? number(2, 2) : -1;
    if (year < 0 || month < 0 || day < 0) {
      return null;
    }
    hasDateAndTime = text.startsWith(":", at + 3) && (skip("T") || skip(" ") || skip("t"));
    Duration date = Duration.ofDays(LocalDate.of(sign < 0 ? -year : year, month, day).toEpochDay());
    if (!hasDateAndTime) {
      return new TimeValue(Kind.DATE, date);
    }
    TimeValue clock = timeOfDay();
    if (clock == null) {
      return null;
    }
    Duration local = date.plus(clock.sinceZero());
    if (at == text.length()) {
      return new TimeValue(Kind.LOCAL, local);
    }
    ZoneOffset offset = offset();
    if (at < text.length() && ZONE_NAME.matcher(text).region(at, text.length()).matches()) {
      at = text.length();
    }
    return offset == null
        ? null
        : new TimeValue(Kind.INSTANT, local.minusSeconds(offset.getTotalSeconds()));
  }

  private @Nullable TimeValue timeOfDay() {
    int hour = number(1, 2);
    int minute = skip(":") ? number(2, 2) : -1;
    boolean hasSeconds = skip(":");
    int second = hasSeconds ? number(2, 2) : 0;
    int nanos = hasSeconds && (skip(".") || skip(",")) ? fraction() : 0;
    if (hour < 0 || hour > 23 || minute < 0 || second < 0 || nanos < 0) {
      return null;
    }
    return new TimeValue(
        Kind.TIME_OF_DAY,
        Duration.ofNanos(LocalTime.of(hour, minute, second, nanos).toNanoOfDay()));
  }

  private int fraction() {
    int start = at;
    int nanos = number(1, NANO_DIGITS);
    for (int digits = at - start; digits < NANO_DIGITS; digits++) {
      nanos *= 10;
    }
    return nanos;
  }

  private @Nullable ZoneOffset offset() {
    skip(" ");
    if (skip("Z") || skip("z") || skip("UTC") || skip("GMT")) {
      return ZoneOffset.UTC;
    }
    int sign = sign();
    int hours = number(2, 2);
    int minutes = skip(":") || isAtDigit() ? number(2, 2) : 0;
    return sign == 0 || hours < 0 || minutes < 0
        ? null
        : ZoneOffset.ofHoursMinutes(sign * hours, sign * minutes);
  }

  private int sign() {
    return skip("+") ? 1 : skip("-") ? -1 : 0;
  }

  private boolean skip(String wanted) {
    boolean found = text.startsWith(wanted, at);
    at += found ? wanted.length() : 0;
    return found;
  }

  private boolean isAtDigit() {
    return at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
  }

  /** Negative if there are too few digits. */
  private int number(int minDigits, int maxDigits) {
    int start = at;
    int value = 0;
    while (at - start < maxDigits && isAtDigit()) {
      value = 10 * value + (text.charAt(at++) - '0');
    }
    return at - start < minDigits ? -1 : value;
  }
}
