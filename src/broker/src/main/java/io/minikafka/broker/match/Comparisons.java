package io.minikafka.broker.match;

import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import io.minikafka.broker.match.NoResultException.Reason;
import io.minikafka.broker.match.TimeValue.Kind;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The comparison operators of expressions. They replace CEL's, which would hide matches: there,
 * values of different types are simply unequal, but Protobuf and many JSON writers put 64-bit
 * numbers and times in strings. Here such a string compares by its value, numbers compare exactly,
 * and other mixed types are an error that the search reports. Stateless.
 */
final class Comparisons {
  private static final String TIME_HINT = "; write a time as \"2026-01-31T12:00:00Z\"";
  private static final String TEXT_HINT = "; to compare text, put both sides in bytes()";

  private Comparisons() {}

  static boolean equal(Object a, Object b) {
    if (!hasEquality(a, b)) {
      throw incomparable(a, b);
    }
    return same(a, b);
  }

  private static boolean hasEquality(Object a, Object b) {
    return a == NullValue.NULL_VALUE
        || b == NullValue.NULL_VALUE
        || kind(a).equals(kind(b))
        || converted(a, b) != null;
  }

  /** Whether a list has this element, or a map this key. */
  static boolean in(Object wanted, Object container) {
    return switch (container) {
      // JSON puts numeric keys in strings.
      case Map<?, ?> map ->
          map.containsKey(wanted)
              || (wanted instanceof Number
                  && map.keySet().stream().anyMatch(key -> same(wanted, key)));
      case List<?> list -> contains(list, wanted);
      default ->
          throw new NoResultException(
              Reason.FAILED, "'in' needs a list or an object, not " + kind(container));
    };
  }

  /** As with {@code ||}, a match outweighs an error. A list may mix types. */
  private static boolean contains(List<?> list, Object wanted) {
    NoResultException failure = null;
    boolean comparable = list.isEmpty();
    for (Object element : list) {
      try {
        if (same(wanted, element)) {
          return true;
        }
        comparable = comparable || hasEquality(wanted, element);
      } catch (NoResultException e) {
        failure = e;
      }
    }
    if (failure != null || !comparable) {
      throw failure != null ? failure : incomparable(wanted, list.getFirst());
    }
    return false;
  }

  static boolean less(Object a, Object b, boolean orEqual) {
    Integer sign =
        switch (a) {
          case String x when b instanceof String y -> order(x, y);
          case Boolean x when b instanceof Boolean y -> x.compareTo(y);
          case CelByteString x when b instanceof CelByteString y ->
              Arrays.compareUnsigned(x.toByteArray(), y.toByteArray());
          default -> converted(a, b);
        };
    if (sign == null) {
      throw incomparable(a, b);
    }
    return sign < 0 || (orEqual && sign == 0);
  }

  /** Strings are ordered as text only if neither holds a time or a number. */
  private static int order(String a, String b) {
    TimeValue first = TimeParser.parse(a);
    TimeValue second = TimeParser.parse(b);
    if (first != null && second != null) {
      return compareTimes(first, second);
    }
    if (first != null || second != null) {
      throw new NoResultException(
          Reason.FAILED, "cannot compare a time with other text" + TIME_HINT + TEXT_HINT);
    }
    Number x = Numbers.of(a);
    Number y = Numbers.of(b);
    if (x != null && y != null) {
      return compareNumbers(x, y);
    }
    if (x instanceof BigDecimal || y instanceof BigDecimal) {
      throw new NoResultException(
          Reason.FAILED, "cannot compare a number with other text" + TEXT_HINT);
    }
    return a.compareTo(b);
  }

  private static boolean same(Object a, Object b) {
    if (a instanceof String x && b instanceof String y) {
      return x.equals(y) || sameValue(x, y);
    }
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
    return sign == null ? a.equals(b) : sign == 0;
  }

  /**
   * For strings that differ. "0273" and "273" are different IDs, but "1.10" and "1.1" may be one
   * price or two versions.
   */
  private static boolean sameValue(String a, String b) {
    TimeValue second = TimeParser.parse(b);
    TimeValue first = second == null ? null : TimeParser.parse(a);
    if (first != null && second != null) {
      // Two lines of a log both begin with a time.
      return (first.kind() != Kind.INVALID || second.kind() != Kind.INVALID)
          && compareTimes(first, second) == 0;
    }
    BigDecimal y = a.contains(".") || b.contains(".") ? Numbers.parse(b) : null;
    BigDecimal x = y == null ? null : Numbers.parse(a);
    if (x != null && y != null && x.compareTo(y) == 0) {
      throw new NoResultException(
          Reason.FAILED,
          "\"%.40s\" and \"%.40s\" are the same number but different text; put both sides in decimal() or bytes()"
              .formatted(a, b));
    }
    return false;
  }

  /** Compares as times or numbers if one side is one; null if the other cannot be converted. */
  private static @Nullable Integer converted(Object a, Object b) {
    if (a instanceof Long x && b instanceof Long y) {
      return x.compareTo(y);
    }
    if (a instanceof Instant
        || b instanceof Instant
        || a instanceof Duration
        || b instanceof Duration) {
      TimeValue x = time(a, b);
      TimeValue y = time(b, a);
      return x == null || y == null ? null : compareTimes(x, y);
    }
    if (!(a instanceof Number) && !(b instanceof Number)) {
      return null;
    }
    Number x = Numbers.of(a);
    Number y = Numbers.of(b);
    return x == null || y == null ? null : compareNumbers(x, y);
  }

  /** Positive if either is NaN, which is neither less than nor equal to anything. */
  private static int compareNumbers(Number a, Number b) {
    if (a instanceof BigDecimal x && b instanceof BigDecimal y) {
      return x.compareTo(y);
    }
    // Next to infinity, every finite number is as good as 0.
    double x = a instanceof Double notFinite ? notFinite : 0;
    double y = b instanceof Double notFinite ? notFinite : 0;
    return x < y ? -1 : x == y ? 0 : 1;
  }

  private static @Nullable TimeValue time(Object value, Object other) {
    return TimeValue.of(
        value instanceof Long epochMs && other instanceof Instant
            ? Instant.ofEpochMilli(epochMs)
            : value);
  }

  private static int compareTimes(TimeValue a, TimeValue b) {
    if (!a.isComparableTo(b)) {
      throw new NoResultException(
          Reason.FAILED,
          "cannot compare "
              + a.kind().label
              + " with "
              + b.kind().label
              + "; write both alike, such as \"2026-01-31T12:00:00Z\""
              + TEXT_HINT);
    }
    return a.sinceZero().compareTo(b.sinceZero());
  }

  private static NoResultException incomparable(Object a, Object b) {
    String hint =
        a instanceof Instant || b instanceof Instant ? TIME_HINT + " or in milliseconds" : "";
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
