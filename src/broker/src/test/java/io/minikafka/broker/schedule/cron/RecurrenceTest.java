package io.minikafka.broker.schedule.cron;

import static io.minikafka.topic.Fixtures.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.result.Result;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecurrenceTest {
  /** What each expression means, without a parser. */
  private static final Map<String, Predicate<LocalDateTime>> MEANINGS =
      Map.of(
          "* * * * *", _ -> true,
          "0 * * * *", t -> t.getMinute() == 0,
          "*/20 0-23 * * sun", t -> t.getMinute() % 20 == 0 && t.getDayOfWeek() == DayOfWeek.SUNDAY,
          "0 0 * * *", t -> t.getMinute() == 0 && t.getHour() == 0,
          "30 23,0 * * *", t -> t.getMinute() == 30 && t.getHour() % 23 == 0,
          "45 1 * * *", t -> t.getMinute() == 45 && t.getHour() == 1,
          "15 2 * * *", t -> t.getMinute() == 15 && t.getHour() == 2,
          "*/10 1-3 * * *", t -> t.getMinute() % 10 == 0 && t.getHour() >= 1 && t.getHour() <= 3,
          "0 */2 * * *", t -> t.getMinute() == 0 && t.getHour() % 2 == 0);

  /** Lord Howe shifts by half an hour, and the gaps of Havana and Santiago begin at midnight. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Europe/Berlin",
        "America/New_York",
        "Australia/Lord_Howe",
        "America/Havana",
        "America/Santiago",
        "Pacific/Chatham"
      })
  void bothDaysOfDaylightSavingMatchAReference(String name) {
    ZoneId zone = ZoneId.of(name);
    Instant change = Instant.parse("2024-01-01T00:00:00Z");
    for (int day = 0; day < 2; day++) {
      change = zone.getRules().nextTransition(change).getInstant();
      Instant from = change.minus(Duration.ofHours(26));
      Instant to = change.plus(Duration.ofHours(26));
      MEANINGS.forEach((expression, meaning) -> {
        Recurrence recurrence = done(Recurrence.parse(expression, Optional.of(name)));
        boolean allHours = expression.matches("\\S+ (\\*|0-23) .*");
        var runs = reference(meaning, allHours, zone, from);
        for (long ms = from.toEpochMilli(); ms < to.toEpochMilli(); ms += 300_000) {
          for (long time : new long[] {ms - 1, ms}) {
            assertEquals(
                runs.higher(time),
                recurrence.afterMs(time),
                () -> expression + " after " + Instant.ofEpochMilli(time));
          }
        }
      });
    }
  }

  /** Watches a wall clock minute by minute, for ten days. */
  private static NavigableSet<Long> reference(
      Predicate<LocalDateTime> meaning, boolean allHours, ZoneId zone, Instant from) {
    NavigableSet<Long> runs = new TreeSet<>();
    LocalDateTime latest = LocalDateTime.ofInstant(from, zone).minusMinutes(1);
    for (int minute = 0; minute < 10 * 24 * 60; minute++) {
      Instant now = from.plusSeconds(60L * minute);
      LocalDateTime local = LocalDateTime.ofInstant(now, zone);
      boolean passedAMatch = false;
      while (latest.isBefore(local)) {
        latest = latest.plusMinutes(1);
        passedAMatch |= meaning.test(latest);
      }
      if (allHours ? meaning.test(local) : passedAMatch) {
        runs.add(now.toEpochMilli());
      }
    }
    return runs;
  }

  /** The runs that follow Friday, 1 January 2027, 00:00 UTC. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @hourly               | 2027-01-01T01:00 2027-01-01T02:00
          @DAILY                | 2027-01-02T00:00 2027-01-03T00:00
          @weekly               | 2027-01-03T00:00 2027-01-10T00:00
          @monthly              | 2027-02-01T00:00 2027-03-01T00:00
          @yearly               | 2028-01-01T00:00 2029-01-01T00:00
          5/25 * * * *          | 2027-01-01T00:05 2027-01-01T00:30 2027-01-01T00:55 2027-01-01T01:05
          */60 */24 * * *       | 2027-01-02T00:00 2027-01-03T00:00
          07,10-30/20 09 * * *  | 2027-01-01T09:07 2027-01-01T09:10 2027-01-01T09:30 2027-01-02T09:07
          0 6 * * MON-fri       | 2027-01-01T06:00 2027-01-04T06:00
          0 6 ? * 7             | 2027-01-03T06:00 2027-01-10T06:00
          0 6 * * sat-sun       | 2027-01-02T06:00 2027-01-03T06:00 2027-01-09T06:00
          0 6 * * sun-mon       | 2027-01-03T06:00 2027-01-04T06:00 2027-01-10T06:00
          0 6 * * 6-0           | 2027-01-02T06:00 2027-01-03T06:00 2027-01-09T06:00
          0 6 * * 0-0           | 2027-01-03T06:00 2027-01-10T06:00
          0 6 * * 1/2           | 2027-01-01T06:00 2027-01-04T06:00
          0 6 5 * monday        | 2027-01-04T06:00 2027-01-05T06:00 2027-01-11T06:00
          0 6 */2 * mon         | 2027-01-11T06:00 2027-01-25T06:00
          0 0 31 * *            | 2027-01-31T00:00 2027-03-31T00:00
          0 0 29 feb *          | 2028-02-29T00:00 2032-02-29T00:00
          0 0 30 2 mon          | 2027-02-01T00:00 2027-02-08T00:00
          0 0 1 March,nov-dec ? | 2027-03-01T00:00 2027-11-01T00:00 2027-12-01T00:00
          """)
  void acceptsWhatUsersOfCronWrite(String expression, String runs) {
    Recurrence recurrence = done(Recurrence.parse(" " + expression + "\n", Optional.empty()));
    long timeMs = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    for (String run : runs.split(" ", -1)) {
      timeMs = recurrence.afterMs(timeMs);
      assertEquals(Instant.parse(run + ":00Z"), Instant.ofEpochMilli(timeMs));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                   | five fields
          * * * *              | five fields
          0 0 6 * * *          | seconds, years and zones
          @reboot              | the only names are
          @every 5m            | the only names are
          60 * * * *           | the minute '60' must be 0 to 59
          0 24 * * *           | the hour '24' must be 0 to 23
          0 0 0 * *            | the day of month '0' must be 1 to 31
          0 0 L * *            | the day of month 'l' must be
          0 0 * ju *           | or a name such as jan
          0 0 * * 8            | the day of week '8' must be 0 to 7
          0 0 * * 1#2          | is not a value
          1,,2 * * * *         | is not a value
          */0 * * * *          | a step from 1 to 60
          */90 * * * *         | a step from 1 to 60
          99999999999 * * * *  | must be 0 to 59
          0 22-5 * * *         | runs backwards
          0 0 30,31 feb *      | never matches
          0 0 31 4,6 */2       | never matches
          """)
  void refusesTheRestWithTheReason(String expression, String reason) {
    assertRefused(reason, Recurrence.parse(expression, Optional.empty()));
  }

  @Test
  void refusesABadZoneAndALongExpression() {
    Stream.of("", "Berlin", "europe/berlin", "+25:00")
        .forEach(zone -> assertRefused("zone '", Recurrence.parse("@daily", Optional.of(zone))));
    assertRefused("256", Recurrence.parse("1,".repeat(200) + "1 * * * *", Optional.empty()));
  }

  private static void assertRefused(String reason, Result<Recurrence> result) {
    String message = assertInstanceOf(Result.Refused.class, result).refusal().message();
    assertTrue(message.contains(reason), message);
  }
}
