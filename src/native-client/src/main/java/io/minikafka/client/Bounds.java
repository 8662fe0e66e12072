package io.minikafka.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Range checks whose errors name the setting, its value and its range. */
final class Bounds {
  private Bounds() {}

  /** Converts a timeout to nanoseconds, clamped between 0 and {@code Long.MAX_VALUE}. */
  static long nanos(Duration wait) {
    return Math.max(0, TimeUnit.NANOSECONDS.convert(wait));
  }

  static int within(String setting, int value, int least, int most) {
    return (int) within(setting, (long) value, least, most);
  }

  static long within(String setting, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          "%s %d must be between %d and %d".formatted(setting, value, least, most));
    }
    return value;
  }

  static long notNegative(String name, long value) {
    if (value < 0) {
      throw new IllegalArgumentException("%s %d is negative".formatted(name, value));
    }
    return value;
  }
}
