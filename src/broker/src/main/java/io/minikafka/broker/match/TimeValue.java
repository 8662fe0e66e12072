package io.minikafka.broker.match;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A date, time or duration in a comparison.
 *
 * @param sinceZero since 1970, or since midnight for a time of day
 */
record TimeValue(Kind kind, Duration sinceZero) {
  enum Kind {
    INSTANT("a time"),
    LOCAL("a time without a zone"),
    DATE("a date"),
    TIME_OF_DAY("a time of day"),
    DURATION("a duration"),
    /** Begins like a date and time, but is not one. */
    INVALID("an invalid time");

    final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  static @Nullable TimeValue of(Object value) {
    return switch (value) {
      case String text -> TimeParser.parse(text);
      case Instant time ->
          new TimeValue(Kind.INSTANT, Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
      case Duration duration -> new TimeValue(Kind.DURATION, duration);
      default -> null;
    };
  }

  /** A date stands for its midnight, in UTC if the other side has a zone. */
  boolean isComparableTo(TimeValue other) {
    return switch (kind) {
      case INSTANT, LOCAL -> other.kind == kind || other.kind == Kind.DATE;
      case DATE -> other.kind == kind || other.kind == Kind.INSTANT || other.kind == Kind.LOCAL;
      case TIME_OF_DAY, DURATION -> other.kind == kind;
      case INVALID -> false;
    };
  }
}
