package io.minikafka.frontend.kafka.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.xerial.snappy.Snappy;

/** Builds record batches, including ones that the Java client would not send. */
final class Batches {
  /** A base for timestamps, recent enough for Kafka's default retention. */
  static final long T0 = System.currentTimeMillis() - 600_000;

  static final int LENGTH = 8;
  static final int CRC = 17;
  static final int ATTRIBUTES = 21;
  static final int LAST_OFFSET_DELTA = 23;
  static final int MAX_TIMESTAMP = 35;
  static final int RECORD_COUNT = 57;
  static final int HEADER_BYTES = 61;

  private Batches() {}

  static MemoryRecords of(String... values) {
    return of(CompressionType.NONE, records(values));
  }

  static MemoryRecords of(CompressionType codec, SimpleRecord... records) {
    return MemoryRecords.withRecords(Compression.of(codec).build(), records);
  }

  /** One record for each timestamp, given relative to {@link #T0}. */
  static MemoryRecords at(CompressionType codec, long... times) {
    return of(
        codec,
        LongStream.of(times)
            .mapToObj(t -> new SimpleRecord(T0 + t, bytes("t" + t)))
            .toArray(SimpleRecord[]::new));
  }

  static MemoryRecords idempotent(long producerId, int epoch, int sequence, String... values) {
    return MemoryRecords.withIdempotentRecords(
        Compression.NONE, producerId, (short) epoch, sequence, records(values));
  }

  static SimpleRecord keyed(String key, String value) {
    return new SimpleRecord(T0, bytes(key), bytes(value));
  }

  /** Changes the bytes of a batch, then corrects its length and CRC. */
  static MemoryRecords edited(MemoryRecords batch, UnaryOperator<ByteBuffer> edit) {
    ByteBuffer bytes = edit.apply(batch.buffer());
    var crc = new CRC32C();
    crc.update(bytes.duplicate().position(ATTRIBUTES));
    bytes.putInt(LENGTH, bytes.limit() - 12).putInt(CRC, (int) crc.getValue());
    return MemoryRecords.readableRecords(bytes);
  }

  /** One raw snappy block, as librdkafka sends it. The Java client uses xerial framing. */
  static MemoryRecords rawSnappy(MemoryRecords plain) throws IOException {
    byte[] body = new byte[plain.sizeInBytes() - HEADER_BYTES];
    plain.buffer().get(HEADER_BYTES, body);
    byte[] block = Snappy.compress(body);
    return edited(
        plain,
        b ->
            ByteBuffer.allocate(HEADER_BYTES + block.length)
                .put(b.limit(HEADER_BYTES))
                .put(block)
                .putShort(ATTRIBUTES, CompressionType.SNAPPY.id)
                .flip());
  }

  static byte[] bytes(String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }

  private static SimpleRecord[] records(String... values) {
    return Stream.of(values).map(v -> keyed(null, v)).toArray(SimpleRecord[]::new);
  }
}
