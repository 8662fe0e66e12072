package io.minikafka.broker.match;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import io.minikafka.broker.match.NoResultException.Reason;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The comparison operators of expressions. They replace CEL's, which would hide matches: there,
 * values of different types are simply unequal, but Protobuf and many JSON writers put 64-bit
 * numbers in strings. Here such a string compares as a number, numbers compare exactly, and other
 * mixed types are an error that the search reports. Stateless.
 */
final class Comparisons {
  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,1000}");
  private static final Pattern NUMBER =
      Pattern.compile("-?\\d{1,1000}(\\.\\d{1,1000})?([eE][+-]?\\d{1,3})?");

  private Comparisons() {}

  static boolean equal(Object a, Object b) {
    if (a != NullValue.NULL_VALUE
        && b != NullValue.NULL_VALUE
        && !kind(a).equals(kind(b))
        && converted(a, b) == null) {
      throw incomparable(a, b);
    }
    return same(a, b);
  }

  /** Whether a list has this element, or a map this key. */
  static boolean in(Object wanted, Object container) {
    return switch (container) {
      case Map<?, ?> map -> map.containsKey(wanted);
      case List<?> list -> list.stream().anyMatch(element -> same(wanted, element));
      default ->
          throw new NoResultException(
              Reason.FAILED, "'in' needs a list or an object, not " + kind(container));
    };
  }

  static boolean less(Object a, Object b, boolean orEqual) {
    Integer sign =
        switch (a) {
          case String x when b instanceof String y ->
              INTEGER.matcher(x).matches() && INTEGER.matcher(y).matches()
                  ? new BigDecimal(x).compareTo(new BigDecimal(y))
                  : x.compareTo(y);
          case Boolean x when b instanceof Boolean y -> x.compareTo(y);
          case Duration x when b instanceof Duration y -> x.compareTo(y);
          case CelByteString x when b instanceof CelByteString y ->
              Arrays.compareUnsigned(x.toByteArray(), y.toByteArray());
          default -> converted(a, b);
        };
    if (sign == null) {
      throw incomparable(a, b);
    }
    return !isNaN(a) && !isNaN(b) && (sign < 0 || (orEqual && sign == 0));
  }

  private static boolean same(Object a, Object b) {
    if (a instanceof List<?> x && b instanceof List<?> y) {
      Iterator<?> others = y.iterator();
      return x.size() == y.size() && x.stream().allMatch(it -> same(it, others.next()));
    }
    if (a instanceof Map<?, ?> x && b instanceof Map<?, ?> y) {
      return x.size() == y.size()
          && x.entrySet().stream()
              .allMatch(
                  it -> y.containsKey(it.getKey()) && same(it.getValue(), y.get(it.getKey())));
    }
    Integer sign = converted(a, b);
    return sign == null ? a.equals(b) : sign == 0 && !isNaN(a);
  }

  /** Compares as times or numbers if one side is one; null if the other cannot be converted. */
  private static @Nullable Integer converted(Object a, Object b) {
    if (a instanceof Long x && b instanceof Long y) {
      return x.compareTo(y);
    }
    if (a instanceof Instant || b instanceof Instant) {
      Instant x = time(a);
      Instant y = time(b);
      return x == null || y == null ? null : x.compareTo(y);
    }
    if (!(a instanceof Number) && !(b instanceof Number)) {
      return null;
    }
    Number x = number(a);
    Number y = number(b);
    if (x instanceof BigDecimal left && y instanceof BigDecimal right) {
      return left.compareTo(right);
    }
    return x == null || y == null ? null : Double.compare(x.doubleValue(), y.doubleValue());
  }

  /** A BigDecimal unless it is infinite or NaN. */
  private static @Nullable Number number(Object value) {
    return switch (value) {
      case Double real when !Double.isFinite(real) -> real;
      case Number number -> new BigDecimal(number.toString());
      case String text -> parseNumber(text);
      default -> null;
    };
  }

  static @Nullable BigDecimal parseNumber(String text) {
    return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
  }

  private static @Nullable Instant time(Object value) {
    try {
      return switch (value) {
        case Instant time -> time;
        case Long epochMs -> Instant.ofEpochMilli(epochMs);
        case String text -> OffsetDateTime.parse(text).toInstant();
        default -> null;
      };
    } catch (DateTimeParseException _) {
      return null;
    }
  }

  private static boolean isNaN(Object value) {
    return value instanceof Double real && real.isNaN();
  }

  private static NoResultException incomparable(Object a, Object b) {
    String hint =
        a instanceof Instant || b instanceof Instant
            ? "; write a time as \"2026-01-31T12:00:00Z\" or in milliseconds"
            : "";
    return new NoResultException(
        Reason.FAILED, "cannot compare " + kind(a) + " with " + kind(b) + hint);
  }

  /** The type of a value, for people. */
  static String kind(Object value) {
    return switch (value) {
      case NullValue _ -> "null";
      case Boolean _ -> "a boolean";
      case Number _ -> "a number";
      case String _ -> "a string";
      case CelByteString _ -> "bytes";
      case Instant _ -> "a time";
      case Duration _ -> "a duration";
      case List<?> _ -> "a list";
      case Map<?, ?> _ -> "an object";
      default -> "a type";
    };
  }
}
