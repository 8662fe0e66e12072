package io.minikafka.frontend.grpc.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.FieldFormat;
import io.minikafka.admin.v1.HeaderMatch;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceReadRequest;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.SearchRange;
import io.minikafka.broker.match.Expression;
import io.minikafka.broker.match.FieldPattern;
import io.minikafka.broker.records.scan.Visibility;
import io.minikafka.broker.records.search.Display;
import io.minikafka.broker.records.search.Search;
import io.minikafka.codec.Bytes;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import io.minikafka.result.Result;
import io.minikafka.text.DisplayFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Validates a search or read request and converts it, collecting all errors. Used once. */
public final class SearchRequests {
  private static final int DEFAULT_PAYLOAD_BYTES = 4 << 10;
  private static final int MAX_PAYLOAD_BYTES = 64 << 10;
  private static final int MAX_PATTERN_BYTES = 4 << 10;
  private static final int MAX_HEADERS = 10;
  private static final int MAX_COLUMNS = 10;
  private static final int MAX_COLUMN_BYTES = 512;

  private final List<FieldError> errors = new ArrayList<>();

  private SearchRequests() {}

  public static Result<Search> parse(RecordServiceSearchRequest request) {
    SearchRequests parser = new SearchRequests();
    return parser.unlessInvalid(parser.search(request));
  }

  public static Result<Display> parse(RecordServiceReadRequest request) {
    SearchRequests parser = new SearchRequests();
    return parser.unlessInvalid(
        parser.display(
            request.getKeyFormat(), request.getValueFormat(), request.getSkipDecoding()));
  }

  private <T> Result<T> unlessInvalid(T parsed) {
    return errors.isEmpty() ? Result.done(parsed) : Result.refused(Refusal.invalid(errors));
  }

  private Search search(RecordServiceSearchRequest request) {
    return new Search(
        request.getTopic(),
        ranges(request.getRangesList()),
        number("from_offset", request.hasFromOffset(), request.getFromOffset()),
        number("last_offsets", request.hasLastOffsets(), request.getLastOffsets()),
        new Search.Conditions(
            time("from_time", request.hasFromTime(), request.getFromTime()),
            time("to_time", request.hasToTime(), request.getToTime()),
            pattern("key", request.hasKey(), request.getKey()),
            pattern("value", request.hasValue(), request.getValue()),
            headers(request.getHeadersList()),
            pattern("anywhere", request.hasAnywhere(), request.getAnywhere()),
            filter(request.getFilter())),
        order(request),
        request.getFollow(),
        new Visibility(request.getIncludeAborted(), request.getIncludePending()),
        limits(request),
        display(request.getKeyFormat(), request.getValueFormat(), request.getSkipDecoding()),
        columns(request.getColumnsList()));
  }

  private Display display(FieldFormat key, FieldFormat value, boolean skipDecoding) {
    return new Display(format("key_format", key), format("value_format", value), !skipDecoding);
  }

  private DisplayFormat format(String field, FieldFormat format) {
    return format != FieldFormat.FIELD_FORMAT_UNSPECIFIED
            && check(format != FieldFormat.UNRECOGNIZED, field, "is not a known format")
        ? DisplayFormat.valueOf(format.name().replace("FIELD_FORMAT_", ""))
        : DisplayFormat.AUTO;
  }

  private Optional<Expression> filter(String text) {
    return !text.isBlank() && checkSize("filter", text.getBytes(UTF_8).length, MAX_PATTERN_BYTES)
        ? collect(Expression.compile("filter", "the filter", text))
        : Optional.empty();
  }

  private List<Expression> columns(List<String> texts) {
    check(texts.size() <= MAX_COLUMNS, "columns", "must not have more than " + MAX_COLUMNS);
    return texts.stream()
        .limit(MAX_COLUMNS)
        .filter(text -> checkSize("columns", text.getBytes(UTF_8).length, MAX_COLUMN_BYTES))
        .flatMap(
            text -> collect(Expression.compile("columns", "column '" + text + "'", text)).stream())
        .toList();
  }

  private boolean checkSize(String field, int bytes, int maxBytes) {
    return check(bytes <= maxBytes, field, "exceeds " + maxBytes + " bytes");
  }

  private boolean check(boolean valid, String field, String requirement) {
    if (!valid) {
      errors.add(new FieldError(field, field + " " + requirement));
    }
    return valid;
  }

  private OptionalLong number(String field, boolean present, long value) {
    check(value >= 0, field, "is " + value + ", must be 0 or more");
    return present ? OptionalLong.of(value) : OptionalLong.empty();
  }

  private OptionalLong time(String field, boolean present, Timestamp time) {
    return present && check(Timestamps.isValid(time), field, "must be within the years 1 to 9999")
        ? OptionalLong.of(Timestamps.toMillis(time))
        : OptionalLong.empty();
  }

  private List<Search.Range> ranges(List<SearchRange> ranges) {
    check(
        ranges.stream().mapToInt(SearchRange::getPartition).distinct().count() == ranges.size(),
        "ranges",
        "must not name a partition twice");
    return ranges.stream()
        .map(range ->
            new Search.Range(
                range.getPartition(),
                number("ranges.from_offset", range.hasFromOffset(), range.getFromOffset()),
                number("ranges.to_offset", range.hasToOffset(), range.getToOffset())))
        .toList();
  }

  private List<Search.HeaderCondition> headers(List<HeaderMatch> headers) {
    check(headers.size() <= MAX_HEADERS, "headers", "must not have more than " + MAX_HEADERS);
    return headers.stream()
        .limit(MAX_HEADERS)
        .map(header ->
            new Search.HeaderCondition(
                header.getKey(), pattern("headers.value", header.hasValue(), header.getValue())))
        .toList();
  }

  private Optional<FieldPattern> pattern(String field, boolean present, Match match) {
    int bytes = match.getTextBytes().size() + match.getData().size() + match.getRegexBytes().size();
    if (!present || !checkSize(field, bytes, MAX_PATTERN_BYTES)) {
      return Optional.empty();
    }
    boolean whole = match.getWhole();
    return collect(
        switch (match.getPatternCase()) {
          case TEXT ->
              Result.done(new FieldPattern.Text(match.getText(), whole, match.getIgnoreCase()));
          case DATA ->
              Result.done(new FieldPattern.Data(Bytes.of(match.getData().toByteArray()), whole));
          case REGEX ->
              FieldPattern.Regex.compile(field, match.getRegex(), whole, match.getIgnoreCase())
                  .map(regex -> regex);
          case PATTERN_NOT_SET ->
              Result.refused(Refusal.invalid(field, field + " needs text, data or regex"));
        });
  }

  private <T> Optional<T> collect(Result<T> result) {
    return switch (result) {
      case Result.Done<T>(T valid) -> Optional.of(valid);
      case Result.Refused<T>(Refusal refusal) -> {
        errors.addAll(refusal.fields());
        yield Optional.empty();
      }
    };
  }

  private Search.Order order(RecordServiceSearchRequest request) {
    check(
        !request.getFollow() || request.getOrderValue() == 0,
        "order",
        "cannot be combined with follow");
    return switch (request.getOrder()) {
      case SEARCH_ORDER_UNSPECIFIED -> Search.Order.ANY;
      case SEARCH_ORDER_OLDEST_FIRST -> Search.Order.OLDEST_FIRST;
      case SEARCH_ORDER_NEWEST_FIRST -> Search.Order.NEWEST_FIRST;
      case UNRECOGNIZED -> {
        check(false, "order", "is " + request.getOrderValue() + ", must be 0 to 2");
        yield Search.Order.ANY;
      }
    };
  }

  private Search.Limits limits(RecordServiceSearchRequest request) {
    int payloadBytes = request.getMaxPayloadBytes();
    check(
        payloadBytes >= 0 && payloadBytes <= MAX_PAYLOAD_BYTES,
        "max_payload_bytes",
        "is %d, must be 0 to %d".formatted(payloadBytes, MAX_PAYLOAD_BYTES));
    var duration = request.getMaxDuration();
    long ms =
        check(
                Durations.isValid(duration) && !Durations.isNegative(duration),
                "max_duration",
                "must be 0 or more")
            ? Durations.toMillis(duration)
            : 0;
    return new Search.Limits(
        limit("max_records", request.getMaxRecords()),
        limit("max_scanned_bytes", request.getMaxScannedBytes()),
        ms == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(ms),
        payloadBytes == 0 ? DEFAULT_PAYLOAD_BYTES : payloadBytes);
  }

  private long limit(String field, long value) {
    return number(field, value != 0, value).orElse(Long.MAX_VALUE);
  }
}
