package io.minikafka.text;

import java.time.Duration;
import java.util.Locale;

/** Formats sizes and durations for people. */
public final class Amounts {
  private static final String SIZE_UNITS = "KMGTPE";

  private Amounts() {}

  public static String size(long bytes) {
    double size = (double) bytes;
    int unit = -1;
    // What would be printed as 1024.0 is one of the next unit.
    while (size >= 1023.95 && unit + 1 < SIZE_UNITS.length()) {
      size /= 1024;
      unit++;
    }
    return unit < 0
        ? bytes + " B"
        : String.format(Locale.ROOT, "%.1f %ciB", size, SIZE_UNITS.charAt(unit));
  }

  /** A configured rate. It has a larger unit only if that is exact, so that it can be set again. */
  public static String rate(long bytesPerSecond) {
    String size = size(bytesPerSecond);
    return (Units.bytes(size).orElse(-1) == bytesPerSecond ? size : bytesPerSecond + " B") + "/s";
  }

  /** The two largest units, down to seconds: "1h 5m". */
  public static String duration(Duration time) {
    if (time.toDays() > 0) {
      return time.toDays() + "d " + time.toHoursPart() + "h";
    }
    if (time.toHours() > 0) {
      return time.toHours() + "h " + time.toMinutesPart() + "m";
    }
    return (time.toMinutes() > 0 ? time.toMinutes() + "m " : "") + time.toSecondsPart() + "s";
  }
}
