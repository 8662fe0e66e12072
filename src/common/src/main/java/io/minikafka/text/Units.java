package io.minikafka.text;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations and sizes that have units, in any letter case, and formats them exactly. */
public final class Units {
  private static final String NUMBER = "(\\d{1,18}(?:\\.\\d{1,9})?) ?";
  private static final Pattern DURATION =
      Pattern.compile(
          ("(?:#(?:d|days?) ?)?(?:#(?:h|hours?) ?)?(?:#(?:m|mins?|minutes?) ?)?"
                  + "(?:#(?:s|secs?|seconds?) ?)?(?:#ms)?")
              .replace("#", NUMBER));
  private static final long[] UNIT_MS = {86_400_000, 3_600_000, 60_000, 1_000, 1};
  private static final String[] UNIT_NAMES = {"d", "h", "m", "s", "ms"};
  private static final Pattern MONTHS = Pattern.compile(NUMBER + "M");
  private static final Pattern SIZE = Pattern.compile(NUMBER + "(?:b|([kmgtpe])(b|ib?))");

  private static final Pattern GROUPED = Pattern.compile("[-+]?[1-9]\\d{0,2}(?:,\\d{3}){1,6}");

  private Units() {}

  /**
   * Turns {@code 5,011} into {@code 5011}, and leaves any other text unchanged. A number with a
   * unit may not be grouped, because {@code 1,500 GiB} could mean one and a half.
   */
  public static String ungroup(String text) {
    return GROUPED.matcher(text).matches() ? text.replace(",", "") : text;
  }

  /**
   * Parses a positive number of bytes per second: {@code 1,000}, {@code 10MiB}, {@code 1.5 MiB/s}.
   */
  public static OptionalLong rate(String text) {
    String size = ungroup(text.strip().replaceFirst("/s$", ""));
    long rate = size.matches("\\d{1,18}") ? Long.parseLong(size) : bytes(size).orElse(0);
    return rate > 0 ? OptionalLong.of(rate) : OptionalLong.empty();
  }

  /**
   * Parses {@code 90s}, {@code 1h30m}, {@code 7 days} or {@code PT1H}, rounded down to
   * milliseconds.
   *
   * @return empty for a bare number, a negative duration or anything else; also for {@code 6M},
   *     because reading months as minutes would make retention delete data
   */
  public static Optional<Duration> duration(String text) {
    String lower = text.strip().toLowerCase(Locale.ROOT);
    try {
      if (lower.startsWith("p")) {
        return Optional.of(Duration.ofMillis(Duration.parse(lower).toMillis()))
            .filter(duration -> !duration.isNegative());
      }
      Matcher parts = DURATION.matcher(lower);
      if (lower.isEmpty() || !parts.matches() || MONTHS.matcher(text.strip()).matches()) {
        return Optional.empty();
      }
      long ms = 0;
      for (int unit = 0; unit < UNIT_MS.length; unit++) {
        String number = parts.group(unit + 1);
        ms = Math.addExact(ms, number == null ? 0 : multiply(number, UNIT_MS[unit]));
      }
      return Optional.of(Duration.ofMillis(ms));
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  /**
   * Parses {@code 64MiB} or {@code 64Mi} (powers of 1,024) and {@code 64MB} (powers of 1,000).
   *
   * @return empty for a bare number or anything else; also for {@code 64M}, which the JVM and
   *     Kubernetes read differently
   */
  public static OptionalLong bytes(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      return OptionalLong.empty();
    }
    int power = size.group(2) == null ? 0 : 1 + "kmgtpe".indexOf(size.group(2));
    long base = "b".equals(size.group(3)) ? 1000 : 1024;
    try {
      return OptionalLong.of(multiply(size.group(1), Math.powExact(base, power)));
    } catch (ArithmeticException e) {
      return OptionalLong.empty();
    }
  }

  /**
   * Converts a value with a unit to a plain number if the setting's name ends in {@code ms} or
   * {@code bytes}. Any other value is only stripped, and left to the setting's own validation.
   */
  public static String normalize(String name, String value) {
    if (name.endsWith(".ms") || name.endsWith("-ms")) {
      return duration(value).map(time -> Long.toString(time.toMillis())).orElse(value.strip());
    }
    OptionalLong bytes = name.endsWith("bytes") ? bytes(value) : OptionalLong.empty();
    return bytes.isPresent() ? Long.toString(bytes.getAsLong()) : value.strip();
  }

  /** A topic config's value in the largest unit that is exact, so that it can be set again. */
  public static String format(String name, String value) {
    boolean isTime = name.endsWith(".ms");
    boolean hasUnit = isTime || name.endsWith(".bytes");
    if (value.equals(Long.toString(Long.MAX_VALUE)) || (hasUnit && value.equals("-1"))) {
      return "unlimited";
    }
    if (!hasUnit || !value.matches("[1-9]\\d{0,17}")) {
      return value;
    }
    long number = Long.parseLong(value);
    if (!isTime) {
      int power = Long.numberOfTrailingZeros(number) / 10;
      return power == 0
          ? value
          : "%s%ciB".formatted(number >> (10 * power), " KMGTP".charAt(power));
    }
    int unit = 0;
    while (number % UNIT_MS[unit] != 0) {
      unit++;
    }
    return (number / UNIT_MS[unit]) + UNIT_NAMES[unit];
  }

  private static long multiply(String number, long unit) {
    return new BigDecimal(number)
        .multiply(BigDecimal.valueOf(unit))
        .toBigInteger()
        .longValueExact();
  }
}
