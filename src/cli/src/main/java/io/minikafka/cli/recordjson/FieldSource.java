package io.minikafka.cli.recordjson;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a whole record in order: key, value, the name and value of each header, decoded key
 * and decoded value. One thread.
 */
public interface FieldSource {
  /** Empty for null, and for what was not decoded. */
  Optional<Content> next() throws IOException;

  static FieldSource of(
      Optional<Bytes> key,
      Optional<Bytes> value,
      List<Header> headers,
      Optional<Bytes> decodedKey,
      Optional<Bytes> decodedValue) {
    Deque<Optional<Bytes>> fields = new ArrayDeque<>(List.of(key, value));
    for (Header header : headers) {
      fields.add(Optional.of(Bytes.of(header.key().getBytes(UTF_8))));
      fields.add(header.value());
    }
    fields.addAll(List.of(decodedKey, decodedValue));
    return () -> fields.remove().map(Content.InMemory::new);
  }
}
