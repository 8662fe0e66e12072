package io.minikafka.broker.match;

import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the exact value of a number. A double stands for the decimal that it is printed as. */
final class Numbers {
  static final Pattern SYNTAX =
      Pattern.compile(
          "[+-]?(?:\\d{1,1000}+(?:\\.\\d{1,1000}+)?|\\.\\d{1,1000}+)(?:[eE][+-]?\\d{1,9})?");

  /** Numbers get an exponent only beyond this many digits. */
  private static final int MAX_PLAIN_SCALE = 100;

  private Numbers() {}

  /** A BigDecimal unless it is infinite or NaN. Null if the value holds no number. */
  static @Nullable Number of(Object value) {
    return switch (value) {
      case BigDecimal exact -> exact;
      case Long whole -> BigDecimal.valueOf(whole);
      case Double real -> Double.isFinite(real) ? BigDecimal.valueOf(real) : real;
      case Number unsigned -> new BigDecimal(unsigned.toString());
      case String text ->
          switch (text) {
            // Avro and Protobuf show these as strings.
            case "NaN", "Infinity", "-Infinity" -> Double.valueOf(text);
            default -> parse(text);
          };
      default -> null;
    };
  }

  static @Nullable BigDecimal parse(String text) {
    return !text.isEmpty() && text.charAt(0) <= '9' && SYNTAX.matcher(text).matches()
        ? new BigDecimal(text)
        : null;
  }

  static boolean isExactly(BigDecimal exact, double real) {
    return Double.isFinite(real) && exact.compareTo(BigDecimal.valueOf(real)) == 0;
  }

  /** Equal numbers get the same text. */
  static String canonical(BigDecimal number) {
    BigDecimal shortest = number.stripTrailingZeros();
    return Math.abs(shortest.scale()) <= MAX_PLAIN_SCALE
        ? shortest.toPlainString()
        : shortest.toString();
  }
}
