package io.minikafka.broker.jobs;

import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import io.minikafka.record.RecordView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A copy of everything in a job's record except the value.
 *
 * @param truncated whether the key or a header was omitted because of {@link #MAX_BYTES}
 * @param valueBytes -1 for a null value
 */
public record JobHead(
    long timestamp, Optional<Bytes> key, List<Header> headers, boolean truncated, int valueBytes) {
  /** The most bytes of the key and headers that are copied to the heap. */
  public static final int MAX_BYTES = 8 << 10;

  static JobHead of(RecordView record) {
    Optional<Bytes> key = record.key().filter(bytes -> bytes.length() <= MAX_BYTES);
    boolean truncated = record.keyBytes() > MAX_BYTES;
    int freeBytes = MAX_BYTES - key.map(Bytes::length).orElse(0);
    // RecordView.headers would build all of them, and a record can have a million.
    ByteBuffer in = record.encodedHeaders().buffer();
    List<Header> headers = new ArrayList<>();
    for (int left = in.hasRemaining() ? in.getInt() : 0; left > 0; left--) {
      Bytes name = field(in).orElse(Bytes.EMPTY);
      Optional<Bytes> value = field(in);
      int bytes = 1 + name.length() + value.map(Bytes::length).orElse(0);
      if (bytes > freeBytes) {
        truncated = true;
      } else {
        freeBytes -= bytes;
        headers.add(
            new Header(
                new String(name.toArray(), StandardCharsets.UTF_8), value.map(JobHead::copy)));
      }
    }
    return new JobHead(
        record.timestamp(),
        key.map(JobHead::copy),
        headers,
        truncated,
        record.value().map(Bytes::length).orElse(-1));
  }

  private static Optional<Bytes> field(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0) {
      return Optional.empty();
    }
    Bytes field = Bytes.of(in.slice(in.position(), length));
    in.position(in.position() + length);
    return Optional.of(field);
  }

  private static Bytes copy(Bytes bytes) {
    return Bytes.of(bytes.toArray());
  }
}
