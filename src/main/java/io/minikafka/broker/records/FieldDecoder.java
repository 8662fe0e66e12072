package io.minikafka.broker.records;

import io.minikafka.broker.match.FieldMatcher;
import io.minikafka.broker.schema.Decoded;
import io.minikafka.broker.schema.RecordDecoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Finds the schema id of a key or value, in its prefix or a header. One thread at a time. */
final class FieldDecoder {
  private static final FieldMatcher KEY_ID = FieldMatcher.exactly("__key_schema_id");
  private static final FieldMatcher VALUE_ID = FieldMatcher.exactly("__value_schema_id");

  private final @Nullable RecordDecoder decoder;

  /**
   * @param decoder null to decode nothing
   */
  FieldDecoder(@Nullable RecordDecoder decoder) {
    this.decoder = decoder;
  }

  /** Null if the key does not seem to name a schema. Moves the header cursor. */
  @Nullable Decoded key(RecordFields record) {
    return decode(record, KEY_ID, record.keyAt, record.keyLength);
  }

  @Nullable Decoded value(RecordFields record) {
    return decode(record, VALUE_ID, record.valueAt, record.valueLength);
  }

  private @Nullable Decoded decode(RecordFields record, FieldMatcher header, int at, int length) {
    if (decoder == null || length < 0) {
      return null;
    }
    ByteBuffer id = null;
    record.rewindHeaders();
    while (record.nextHeader()) {
      if (header.matches(record.buffer, record.nameAt, record.nameLength)) {
        id = record.slice(record.headerValueAt, record.headerValueLength);
      }
    }
    if (id == null && (length == 0 || record.buffer.get(at) != 0)) {
      return null;
    }
    ByteBuffer payload = record.buffer.slice(at, length);
    return decoder.decode(id == null ? payload : id, payload);
  }
}
