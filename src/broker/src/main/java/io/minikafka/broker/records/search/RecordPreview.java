package io.minikafka.broker.records.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.match.ColumnText;
import io.minikafka.broker.match.JsonReader;
import io.minikafka.broker.match.NoResultException;
import io.minikafka.broker.match.RecordSource;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.records.scan.TransactionOutcome;
import io.minikafka.broker.schema.Decoded;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Utf8;
import io.minikafka.text.DisplayFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The beginning of each field of a record, copied to the heap.
 *
 * @param headers the first of {@code headerCount}
 */
public record RecordPreview(
    int partition,
    long offset,
    long timestamp,
    TransactionOutcome transaction,
    Optional<Field> key,
    Optional<Field> value,
    int headerCount,
    List<HeaderPreview> headers,
    List<Column> columns) {

  /** Stands for the objects around the bytes of a record or header. */
  private static final int OVERHEAD_BYTES = 100;

  /** The objects of a preview that waits for its turn, beyond those in {@link #heapBytes}. */
  static final int HELD_BYTES = 400;

  /** The whole heap for the preview of a small record. */
  static final int TYPICAL_BYTES = 1 << 10;

  private static final int MAX_HEADERS = 100;

  /** The first bytes of something that has {@code length} in all. */
  public record Prefix(Bytes bytes, int length) {
    private static Prefix copy(ByteBuffer in, int at, int length, int maxBytes) {
      byte[] bytes = new byte[Math.min(length, maxBytes)];
      in.get(at, bytes);
      return new Prefix(Bytes.of(bytes), length);
    }

    public boolean isTruncated() {
      return bytes.length() < length;
    }
  }

  /** A key or value. {@code schema} belongs to {@code json}; the strings may be empty. */
  public record Field(Prefix stored, Optional<Prefix> json, String schema, String decodeError) {
    private int heapBytes() {
      return stored.bytes.length() + (json.isPresent() ? json.get().bytes.length() : 0);
    }
  }

  public record HeaderPreview(Prefix name, Optional<Field> value) {
    private int heapBytes() {
      return OVERHEAD_BYTES + name.bytes.length() + value.map(Field::heapBytes).orElse(0);
    }
  }

  /** The result of a column's expression. Without text and error, the record lacks the field. */
  public record Column(Optional<Prefix> text, boolean json, String error) {
    private static Column of(
        ShownRecord record, Function<RecordSource, ColumnText> expression, int maxBytes) {
      try {
        ColumnText result = expression.apply(record);
        ByteBuffer text = ByteBuffer.wrap(result.text().getBytes(UTF_8));
        Prefix prefix = Prefix.copy(text, 0, text.limit(), maxBytes);
        return new Column(Optional.of(prefix), result.json() && !prefix.isTruncated(), "");
      } catch (NoResultException e) {
        boolean missing = e.reason() == NoResultException.Reason.MISSING_FIELD;
        return new Column(Optional.empty(), false, missing ? "" : e.detail());
      }
    }

    private int heapBytes() {
      return OVERHEAD_BYTES + error.length() + (text.isPresent() ? text.get().bytes.length() : 0);
    }
  }

  /** About the most that {@link #heapBytes} can be. */
  static int maxHeapBytes(int maxBytes, int columns) {
    return (columns == 0 ? 5 : 6) * maxBytes + (MAX_HEADERS + 1 + columns) * OVERHEAD_BYTES;
  }

  /**
   * @param maxBytes for the key, the value, the JSON of each, all headers together, and all columns
   *     together
   */
  static RecordPreview copy(
      ShownRecord record, List<Function<RecordSource, ColumnText>> columns, int maxBytes) {
    RecordFields in = record.fields;
    Decoded decodedKey =
        orMismatch(record.decodedKey(), record.display.key(), in.slice(in.keyAt, in.keyLength));
    Decoded decodedValue =
        orMismatch(
            record.decodedValue(), record.display.value(), in.slice(in.valueAt, in.valueLength));
    Optional<Field> key = field(in, in.keyAt, in.keyLength, decodedKey, maxBytes);
    Optional<Field> value = field(in, in.valueAt, in.valueLength, decodedValue, maxBytes);
    List<HeaderPreview> headers = new ArrayList<>();
    in.rewindHeaders();
    for (int left = maxBytes; left > 0 && headers.size() < MAX_HEADERS && in.nextHeader(); ) {
      Prefix name = Prefix.copy(in.buffer, in.nameAt, in.nameLength, left);
      left -= name.bytes.length();
      headers.add(
          new HeaderPreview(name, field(in, in.headerValueAt, in.headerValueLength, null, left)));
      left -= Math.max(in.headerValueLength, 0);
    }
    return new RecordPreview(
        record.partition(),
        in.offset,
        in.timestamp,
        in.transaction,
        key,
        value,
        in.headerCount,
        headers,
        columns.stream()
            .map(column -> Column.of(record, column, maxBytes / columns.size()))
            .toList());
  }

  /** Text and JSON need no decoding, so they are validated only for results. */
  private static @Nullable Decoded orMismatch(
      @Nullable Decoded decoded, DisplayFormat format, @Nullable ByteBuffer stored) {
    boolean fits =
        stored == null
            || switch (format) {
              case TEXT -> Utf8.isWellFormed(stored, 0, stored.limit());
              case JSON -> JsonReader.isJson(stored);
              default -> true;
            };
    return fits
        ? decoded
        : new Decoded.Failed(
            format == DisplayFormat.JSON ? "it is not JSON" : "it is not UTF-8 text");
  }

  private static Optional<Field> field(
      RecordFields in, int at, int length, @Nullable Decoded decoded, int maxBytes) {
    if (length < 0) {
      return Optional.empty();
    }
    Prefix stored = Prefix.copy(in.buffer, at, length, maxBytes);
    return Optional.of(
        switch (decoded) {
          case null -> new Field(stored, Optional.empty(), "", "");
          case Decoded.Failed(String reason) -> new Field(stored, Optional.empty(), "", reason);
          case Decoded.Json(String schema, Bytes json) -> {
            Prefix text = Prefix.copy(json.buffer(), 0, json.length(), maxBytes);
            yield new Field(stored, Optional.of(text), schema, "");
          }
        });
  }

  public int heapBytes() {
    return OVERHEAD_BYTES
        + key.map(Field::heapBytes).orElse(0)
        + value.map(Field::heapBytes).orElse(0)
        + headers.stream().mapToInt(HeaderPreview::heapBytes).sum()
        + columns.stream().mapToInt(Column::heapBytes).sum();
  }
}
