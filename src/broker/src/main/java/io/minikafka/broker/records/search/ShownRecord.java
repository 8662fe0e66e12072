package io.minikafka.broker.records.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.match.NoResultException;
import io.minikafka.broker.match.NoResultException.Reason;
import io.minikafka.broker.match.RecordSource;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.schema.Decoded;
import io.minikafka.broker.schema.RecordDecoder;
import io.minikafka.codec.Bytes;
import io.minikafka.text.DisplayFormat;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The current record of a scan, as its display formats show it. It decodes the key and the value at
 * most once for all conditions and columns. One thread at a time.
 */
public final class ShownRecord implements RecordSource {
  final Display display;
  private final FieldDecoder decoder;
  RecordFields fields = new RecordFields();
  private int partition;
  private @Nullable Decoded key;
  private @Nullable Decoded value;

  public ShownRecord(Display display, FieldDecoder decoder) {
    this.display = display;
    this.decoder = decoder;
  }

  /** Returns itself, so that a scan allocates nothing per record. */
  ShownRecord moveTo(int partition, RecordFields fields) {
    this.partition = partition;
    this.fields = fields;
    dropDecoded();
    return this;
  }

  /**
   * Call it at the end of a step: decoded fields can be large, and a waiting call has no share for
   * them.
   */
  void dropDecoded() {
    key = null;
    value = null;
  }

  /** Null if the stored bytes are shown. Moves the header cursor. */
  @Nullable Decoded decodedKey() {
    if (key == null) {
      key =
          display.key() == DisplayFormat.AUTO
              ? decoder.key(fields)
              : scalar(display.key(), fields.keyAt, fields.keyLength);
    }
    return key;
  }

  @Nullable Decoded decodedValue() {
    if (value == null) {
      value =
          display.value() == DisplayFormat.AUTO
              ? decoder.value(fields)
              : scalar(display.value(), fields.valueAt, fields.valueLength);
    }
    return value;
  }

  private @Nullable Decoded scalar(DisplayFormat format, int at, int length) {
    if (!format.isScalar() || length < 0) {
      return null;
    }
    return format
        .decode(fields.buffer.slice(at, length))
        .<Decoded>map(json -> new Decoded.Json("", Bytes.of(json.getBytes(UTF_8))))
        .orElseGet(() -> new Decoded.Failed(format.mismatch(length)));
  }

  @Override
  public @Nullable Payload key() {
    return payload("key", display.key(), decodedKey(), fields.keyAt, fields.keyLength);
  }

  @Override
  public @Nullable Payload value() {
    return payload("value", display.value(), decodedValue(), fields.valueAt, fields.valueLength);
  }

  private @Nullable Payload payload(
      String name, DisplayFormat format, @Nullable Decoded decoded, int at, int length) {
    if (decoded instanceof Decoded.Json json) {
      return new Payload(json.json().buffer(), DisplayFormat.JSON);
    }
    if (decoded instanceof Decoded.Failed failed && !failed.equals(RecordDecoder.NO_SCHEMA_ID)) {
      throw new NoResultException(
          format.isScalar() ? Reason.WRONG_FORMAT : Reason.UNDECODED,
          name + ": " + failed.reason());
    }
    return length < 0 ? null : new Payload(fields.buffer.slice(at, length), format);
  }

  @Override
  public void forEachHeader(BiConsumer<ByteBuffer, @Nullable ByteBuffer> action) {
    fields.rewindHeaders();
    while (fields.nextHeader()) {
      action.accept(
          fields.buffer.slice(fields.nameAt, fields.nameLength),
          fields.slice(fields.headerValueAt, fields.headerValueLength));
    }
  }

  @Override
  public int partition() {
    return partition;
  }

  @Override
  public long offset() {
    return fields.offset;
  }

  @Override
  public long timestampMs() {
    return fields.timestamp;
  }
}
