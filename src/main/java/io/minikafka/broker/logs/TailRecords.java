package io.minikafka.broker.logs;

import io.minikafka.broker.logs.TailItem.Field;
import io.minikafka.codec.Bytes;
import io.minikafka.record.RecordView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Copies to the heap only as much of a record as a tail can show. Stateless. */
final class TailRecords {

  private static final int MAX_HEADERS = 100;

  private static final int MAX_HEADERS_BYTES = 1 << 20;

  private TailRecords() {}

  static TailItem.Record copy(RecordView view, OptionalLong appendTime) {
    ByteBuffer encoded = view.encodedHeaders().buffer();
    int headerCount = encoded.hasRemaining() ? encoded.getInt() : 0;
    List<TailItem.Header> headers = new ArrayList<>();
    int bytes = 0;
    while (headers.size() < Math.min(headerCount, MAX_HEADERS) && bytes < MAX_HEADERS_BYTES) {
      Field key = nextField(encoded).orElseThrow();
      Optional<Field> value = nextField(encoded);
      headers.add(new TailItem.Header(key, value));
      bytes += key.prefix().length() + value.map(field -> field.prefix().length()).orElse(0);
    }
    return new TailItem.Record(
        view.offset(),
        view.timestamp(),
        appendTime,
        view.key().map(key -> field(key.buffer())),
        view.value().map(value -> field(value.buffer())),
        headerCount,
        headers);
  }

  private static Optional<Field> nextField(ByteBuffer encoded) {
    int length = encoded.getInt();
    if (length < 0) {
      return Optional.empty();
    }
    ByteBuffer whole = encoded.slice(encoded.position(), length);
    encoded.position(encoded.position() + length);
    return Optional.of(field(whole));
  }

  private static Field field(ByteBuffer whole) {
    byte[] prefix = new byte[Math.min(whole.limit(), Field.MAX_BYTES)];
    whole.get(0, prefix);
    return new Field(Bytes.of(prefix), whole.limit());
  }
}
