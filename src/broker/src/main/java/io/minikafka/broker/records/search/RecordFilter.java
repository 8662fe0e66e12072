package io.minikafka.broker.records.search;

import io.minikafka.broker.match.FieldMatcher;
import io.minikafka.broker.match.FieldPattern;
import io.minikafka.broker.match.NoResultException;
import io.minikafka.broker.match.RecordSource;
import io.minikafka.broker.match.TimeLimit;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.schema.Decoded;
import io.minikafka.broker.schema.RecordDecoder;
import io.minikafka.text.DisplayFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tests records against the conditions of a search, cheapest first, and counts those for which it
 * cannot tell. One thread at a time.
 */
final class RecordFilter {
  private final long fromMs;
  private final long lastMs;
  private final Display display;
  private final TimeLimit limit;
  private final List<Predicate<ShownRecord>> conditions = new ArrayList<>();
  private final Map<NoResultException.Reason, Unevaluated> unevaluated =
      new EnumMap<>(NoResultException.Reason.class);
  private long undecoded;
  private String decodeError = "";

  // Whether a pattern has seen the stored bytes of the current record instead of decoded ones.
  private boolean undecodedKey;
  private boolean undecodedValue;

  RecordFilter(Search.Conditions wanted, Display display, TimeLimit limit) {
    this.fromMs = wanted.fromMs().orElse(Long.MIN_VALUE);
    this.lastMs = wanted.toMs().isPresent() ? wanted.toMs().getAsLong() - 1 : Long.MAX_VALUE;
    this.display = display;
    this.limit = limit;
    wanted.headers().forEach(header -> conditions.add(hasHeader(header)));
    wanted.key().map(this::inKey).ifPresent(conditions::add);
    wanted.value().map(this::inValue).ifPresent(conditions::add);
    wanted
        .anywhere()
        .map(pattern -> inHeaders(pattern).or(inKey(pattern)).or(inValue(pattern)))
        .ifPresent(conditions::add);
    if (wanted.filter().isPresent()) {
      Predicate<RecordSource> filter = wanted.filter().get().asFilter(limit);
      conditions.add(filter::test);
    }
  }

  long undecoded() {
    return undecoded;
  }

  String decodeError() {
    return decodeError;
  }

  List<Unevaluated> unevaluated() {
    return List.copyOf(unevaluated.values());
  }

  /**
   * @param count false if the search has tested this record before
   */
  boolean matches(ShownRecord record, boolean count) {
    if (record.timestampMs() < fromMs || record.timestampMs() > lastMs) {
      return false;
    }
    limit.reset();
    undecodedKey = false;
    undecodedValue = false;
    boolean matches = true;
    try {
      for (int i = 0; matches && i < conditions.size(); i++) {
        matches = conditions.get(i).test(record);
      }
    } catch (NoResultException e) {
      matches = false;
      if (count) {
        unevaluated.compute(
            e.reason(),
            (reason, earlier) ->
                earlier == null
                    ? new Unevaluated(reason, 1, record.partition(), record.offset(), e.detail())
                    : earlier.plusOne());
      }
    }
    if (count) {
      undecoded += (undecodedKey ? 1 : 0) + (undecodedValue ? 1 : 0);
    }
    return matches;
  }

  private Predicate<ShownRecord> hasHeader(Search.HeaderCondition header) {
    FieldMatcher name = FieldMatcher.exactly(header.name());
    FieldMatcher value =
        header.value().map(pattern -> pattern.matcher(DisplayFormat.AUTO, limit)).orElse(null);
    return record -> {
      RecordFields in = record.fields;
      in.rewindHeaders();
      while (in.nextHeader()) {
        if (name.matches(in.buffer, in.nameAt, in.nameLength)
            && (value == null || inHeaderValue(in, value))) {
          return true;
        }
      }
      return false;
    };
  }

  private Predicate<ShownRecord> inHeaders(FieldPattern pattern) {
    FieldMatcher matcher = pattern.matcher(DisplayFormat.AUTO, limit);
    return record -> {
      RecordFields in = record.fields;
      in.rewindHeaders();
      while (in.nextHeader()) {
        if (matcher.matches(in.buffer, in.nameAt, in.nameLength) || inHeaderValue(in, matcher)) {
          return true;
        }
      }
      return false;
    };
  }

  private static boolean inHeaderValue(RecordFields in, FieldMatcher matcher) {
    return in.headerValueLength >= 0
        && matcher.matches(in.buffer, in.headerValueAt, in.headerValueLength);
  }

  private Predicate<ShownRecord> inKey(FieldPattern pattern) {
    FieldMatcher matcher = pattern.matcher(display.key(), limit);
    return record -> {
      Decoded decoded = pattern instanceof FieldPattern.Data ? null : record.decodedKey();
      undecodedKey |= noteFailure(decoded);
      RecordFields in = record.fields;
      return inField(matcher, decoded, in.buffer, in.keyAt, in.keyLength);
    };
  }

  private Predicate<ShownRecord> inValue(FieldPattern pattern) {
    FieldMatcher matcher = pattern.matcher(display.value(), limit);
    return record -> {
      Decoded decoded = pattern instanceof FieldPattern.Data ? null : record.decodedValue();
      undecodedValue |= noteFailure(decoded);
      RecordFields in = record.fields;
      return inField(matcher, decoded, in.buffer, in.valueAt, in.valueLength);
    };
  }

  private boolean noteFailure(@Nullable Decoded decoded) {
    if (decoded instanceof Decoded.Failed failed && !failed.equals(RecordDecoder.NO_SCHEMA_ID)) {
      decodeError = failed.reason();
      return true;
    }
    return false;
  }

  private static boolean inField(
      FieldMatcher matcher, @Nullable Decoded decoded, ByteBuffer in, int at, int length) {
    if (decoded instanceof Decoded.Json json) {
      ByteBuffer text = json.json().buffer();
      int quote = text.get(0) == '"' ? 1 : 0;
      return matcher.matches(text, quote, text.limit() - 2 * quote);
    }
    return length >= 0 && matcher.matches(in, at, length);
  }
}
