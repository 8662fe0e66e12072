package io.minikafka.broker.records.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.Names;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.schema.Decoded;
import io.minikafka.broker.schema.RecordDecoder;
import io.minikafka.serde.DeadLetters;
import io.minikafka.serde.Role;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the schema id of a key or value, in its prefix or a header. One thread at a time. */
public final class FieldDecoder {
  private static final List<ByteBuffer> TOPIC_HEADERS = names(DeadLetters.TOPIC_HEADERS);

  private final @Nullable RecordDecoder decoder;
  private final Part key;
  private final Part value;

  private record Part(Role role, String subject, List<ByteBuffer> idHeader) {
    Part(Role role, String topic) {
      this(role, role.subject(topic), names(List.of(role.idHeader())));
    }
  }

  /**
   * @param decoder null to decode nothing
   */
  public FieldDecoder(@Nullable RecordDecoder decoder, String topic) {
    this.decoder = decoder;
    this.key = new Part(Role.KEY, topic);
    this.value = new Part(Role.VALUE, topic);
  }

  private static List<ByteBuffer> names(List<String> names) {
    return names.stream().map(UTF_8::encode).toList();
  }

  /** Null if the key does not seem to name a schema. Moves the header cursor. */
  @Nullable Decoded key(RecordFields record) {
    return decode(record, key, record.keyAt, record.keyLength);
  }

  @Nullable Decoded value(RecordFields record) {
    return decode(record, value, record.valueAt, record.valueLength);
  }

  private @Nullable Decoded decode(RecordFields record, Part part, int at, int length) {
    if (decoder == null || length < 0) {
      return null;
    }
    ByteBuffer id = lastHeader(record, part.idHeader);
    if (id == null && (length == 0 || record.buffer.get(at) != 0)) {
      return null;
    }
    ByteBuffer origin = lastHeader(record, TOPIC_HEADERS);
    String subject =
        origin == null || origin.remaining() > Names.MAX_TOPIC_NAME_LENGTH
            ? part.subject
            : part.role.subject(UTF_8.decode(origin).toString());
    ByteBuffer payload = record.buffer.slice(at, length);
    return decoder.decode(subject, id == null ? payload : id, payload);
  }

  private static @Nullable ByteBuffer lastHeader(RecordFields record, List<ByteBuffer> names) {
    ByteBuffer found = null;
    record.rewindHeaders();
    while (record.nextHeader()) {
      // An iterator would be allocated for each header unless the JIT compiler removes it.
      for (int i = 0; i < names.size(); i++) {
        ByteBuffer name = names.get(i);
        if (name.remaining() == record.nameLength
            && name.equals(record.buffer.slice(record.nameAt, record.nameLength))) {
          found = record.slice(record.headerValueAt, record.headerValueLength);
        }
      }
    }
    return found;
  }
}
