package io.minikafka.broker.schedule.cron;

import io.minikafka.result.Echo;
import java.time.DayOfWeek;
import java.time.Month;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The five fields of a cron expression, in their order. */
enum CronField {
  MINUTE(0, 59),
  HOUR(0, 23),
  DAY_OF_MONTH(1, 31),
  MONTH(1, 12, Month.values()),
  /** Sunday is both 0 and 7. */
  DAY_OF_WEEK(0, 7, DayOfWeek.values());

  private static final Pattern ITEM =
      Pattern.compile("(?:\\*|(?<from>\\w+)(?:-(?<to>\\w+))?)(?:/(?<step>\\d{1,9}))?");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private final int min;
  private final int max;

  /** The names of the values from 1 on. */
  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<String> names;

  CronField(int min, int max, Enum<?>... named) {
    this.min = min;
    this.max = max;
    this.names = Stream.of(named).map(one -> one.name().toLowerCase(Locale.ROOT)).toList();
  }

  /**
   * Returns a bit for each value that the field matches. Sunday is bit 7.
   *
   * @param text in lower case
   * @throws IllegalArgumentException with a message for the user
   */
  long parse(String text) {
    long bits = 0;
    for (String item : text.split(",", -1)) {
      bits |= parseItem(item);
    }
    return this == DAY_OF_WEEK ? bits | (bits & 1) << 7 : bits;
  }

  private long parseItem(String text) {
    Matcher item = ITEM.matcher(text);
    if (!item.matches()) {
      throw invalid(text, "is not a value, a range such as 1-5, or a step such as */15");
    }
    String first = item.group("from");
    String last = item.group("to");
    String stride = item.group("step");
    // An open range ends on Saturday, or "1/2" would include Sunday.
    int end = this == DAY_OF_WEEK ? 6 : max;
    int from = first == null ? min : value(first);
    int to = last != null ? value(last) : first == null || stride != null ? end : from;
    if (this == DAY_OF_WEEK && from == 7 && to != 7) {
      from = 0;
    } else if (this == DAY_OF_WEEK && from > 0 && to == 0) {
      to = 7;
    }
    if (from > to) {
      throw invalid(text, "runs backwards; list two ranges, such as 22-23,0-5");
    }
    int step = stride == null ? 1 : Integer.parseInt(stride);
    if (step < 1 || step > end - min + 1) {
      throw invalid(text, "must have a step from 1 to " + (end - min + 1));
    }
    long bits = 0;
    for (int value = from; value <= to; value += step) {
      bits |= 1L << value;
    }
    return bits;
  }

  private int value(String text) {
    for (int i = 0; i < names.size(); i++) {
      if (text.length() >= 3 && names.get(i).startsWith(text)) {
        return i + 1;
      }
    }
    int value = NUMBER.matcher(text).matches() ? Integer.parseInt(text) : -1;
    if (value < min || value > max) {
      String orName = names.isEmpty() ? "" : ", or a name such as " + names.get(0).substring(0, 3);
      throw invalid(text, "must be %d to %d%s".formatted(min, max, orName));
    }
    return value;
  }

  private IllegalArgumentException invalid(String text, String problem) {
    String field = name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return new IllegalArgumentException("the %s '%s' %s".formatted(field, Echo.of(text), problem));
  }
}
