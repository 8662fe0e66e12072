package io.minikafka.broker.schedule.cron;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A cron expression, with a bit for each value that a field matches.
 *
 * <p>An expression that matches all 24 hours follows real time, so "0 * * * *" runs every 60
 * minutes on the days of daylight saving too. Any other follows the local clock: "30 2 * * *" runs
 * at 3:00 if the clock skips from 2:00 to 3:00, and only at the first 2:30 if it repeats that hour.
 *
 * @param eitherDay whether a day needs to match only one of the two day fields. As in Vixie cron,
 *     that is so unless one of them begins with an asterisk.
 */
record Cron(long minutes, long hours, long days, long months, long weekdays, boolean eitherDay) {
  private static final long ALL_HOURS = (1 << 24) - 1;

  /**
   * @throws IllegalArgumentException with a message for the user
   */
  static Cron parse(String expression) {
    String[] fields = expand(expression.strip().toLowerCase(Locale.ROOT)).split("\\s+", -1);
    if (fields.length != 5) {
      throw new IllegalArgumentException(
          "it must have five fields: minute, hour, day of month, month and day of week"
              + (fields.length > 5 ? "; seconds, years and zones are not among them" : ""));
    }
    String days = fields[2].equals("?") ? "*" : fields[2];
    String weekdays = fields[4].equals("?") ? "*" : fields[4];
    var cron =
        new Cron(
            CronField.MINUTE.parse(fields[0]),
            CronField.HOUR.parse(fields[1]),
            CronField.DAY_OF_MONTH.parse(days),
            CronField.MONTH.parse(fields[3]),
            CronField.DAY_OF_WEEK.parse(weekdays),
            !days.startsWith("*") && !weekdays.startsWith("*"));
    if (!cron.matchesSomeDay()) {
      throw new IllegalArgumentException("it never matches, because its months lack that day");
    }
    return cron;
  }

  private static String expand(String text) {
    return switch (text) {
      case "@yearly", "@annually" -> "0 0 1 1 *";
      case "@monthly" -> "0 0 1 * *";
      case "@weekly" -> "0 0 * * 0";
      case "@daily", "@midnight" -> "0 0 * * *";
      case "@hourly" -> "0 * * * *";
      case String other when other.startsWith("@") ->
          throw new IllegalArgumentException(
              "the only names are @hourly, @daily, @weekly, @monthly and @yearly");
      default -> text;
    };
  }

  /** Each date falls on each day of the week in some year. */
  private boolean matchesSomeDay() {
    int firstDay = Long.numberOfTrailingZeros(days);
    return eitherDay
        || Stream.of(Month.values())
            .anyMatch(month -> has(months, month.getValue()) && firstDay <= month.maxLength());
  }

  /** The first occurrence after a time. */
  Instant after(Instant time, ZoneId zone) {
    return hours == ALL_HOURS ? inRealTime(time, zone) : onLocalClock(time, zone);
  }

  /** Searches each period of a constant offset in turn. */
  private Instant inRealTime(Instant time, ZoneId zone) {
    Instant from = time.plusNanos(1);
    while (true) {
      ZoneOffset offset = zone.getRules().getOffset(from);
      Instant run =
          localAfter(LocalDateTime.ofInstant(from, offset).minusNanos(1)).toInstant(offset);
      ZoneOffsetTransition change = zone.getRules().nextTransition(from);
      if (change == null || run.isBefore(change.getInstant())) {
        return run;
      }
      from = change.getInstant();
    }
  }

  /** While the clock repeats an hour, the later local times of that hour have already run. */
  private Instant onLocalClock(Instant time, ZoneId zone) {
    LocalDateTime local = LocalDateTime.ofInstant(time, zone);
    while (true) {
      local = localAfter(local);
      ZoneOffsetTransition change = zone.getRules().getTransition(local);
      Instant run =
          change != null && change.isGap() ? change.getInstant() : local.atZone(zone).toInstant();
      if (run.isAfter(time)) {
        return run;
      }
    }
  }

  private LocalDateTime localAfter(LocalDateTime time) {
    LocalDateTime next = time.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
    while (true) {
      if (!matches(next.toLocalDate())) {
        next = next.toLocalDate().plusDays(1).atStartOfDay();
      } else if (!has(hours, next.getHour())) {
        next = next.withMinute(0).plusHours(1);
      } else if (!has(minutes, next.getMinute())) {
        next = next.plusMinutes(1);
      } else {
        return next;
      }
    }
  }

  private boolean matches(LocalDate date) {
    boolean day = has(days, date.getDayOfMonth());
    boolean weekday = has(weekdays, date.getDayOfWeek().getValue());
    return has(months, date.getMonthValue()) && (eitherDay ? day || weekday : day && weekday);
  }

  private static boolean has(long bits, int value) {
    return (bits >> value & 1) != 0;
  }
}
