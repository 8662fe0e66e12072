package io.minikafka.broker.records.search;

import io.minikafka.broker.match.Expression;
import io.minikafka.broker.match.FieldPattern;
import io.minikafka.broker.records.scan.Visibility;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A search, as {@code RecordServiceSearchRequest} describes it. Its numbers are valid.
 *
 * @param ranges empty for all partitions
 */
public record Search(
    String topic,
    List<Range> ranges,
    OptionalLong fromOffset,
    OptionalLong lastOffsets,
    Conditions conditions,
    Order order,
    boolean follow,
    Visibility visibility,
    Limits limits,
    Display display,
    List<Expression> columns) {

  /** The heap for the filter and the columns; 0 without any. */
  long expressionBytes() {
    long bytes = conditions.filter.isPresent() ? conditions.filter.get().heapBytes() : 0;
    for (Expression column : columns) {
      bytes += column.heapBytes();
    }
    return bytes;
  }

  /** Whether it returns every match, and not a page, a tail or one record. */
  public boolean isExport() {
    boolean oneRecord =
        ranges.size() == 1
            && ranges.getFirst().to.orElse(-1) == ranges.getFirst().from.orElse(0) + 1;
    return !follow
        && !oneRecord
        && limits.records == Long.MAX_VALUE
        && limits.nanos == Long.MAX_VALUE;
  }

  /** Offsets {@code [from, to)} of a partition. */
  public record Range(int partition, OptionalLong from, OptionalLong to) {}

  /** A record must meet all of them. Times are {@code [fromMs, toMs)}. */
  public record Conditions(
      OptionalLong fromMs,
      OptionalLong toMs,
      Optional<FieldPattern> key,
      Optional<FieldPattern> value,
      List<HeaderCondition> headers,
      Optional<FieldPattern> anywhere,
      Optional<Expression> filter) {
    /** Which conditions there are, without their texts: those quote the records that match. */
    public String kinds() {
      return Stream.of(
              fromMs.isPresent() || toMs.isPresent() ? "time" : "",
              key.isPresent() ? "key" : "",
              value.isPresent() ? "value" : "",
              headers.isEmpty() ? "" : "header",
              anywhere.isPresent() ? "anywhere" : "",
              filter.isPresent() ? "filter" : "")
          .filter(kind -> !kind.isEmpty())
          .collect(Collectors.joining(","));
    }
  }

  public record HeaderCondition(String name, Optional<FieldPattern> value) {}

  public enum Order {
    ANY,
    OLDEST_FIRST,
    NEWEST_FIRST
  }

  /** {@code Long.MAX_VALUE} means no limit. */
  public record Limits(long records, long scannedBytes, long nanos, int payloadBytes) {}
}
