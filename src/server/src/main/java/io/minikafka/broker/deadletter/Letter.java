package io.minikafka.broker.deadletter;

import io.minikafka.broker.records.RawRecord;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A stored dead letter, with the start of its key and value.
 *
 * @param checksum of the whole key and value; empty if it has neither
 */
public record Letter(
    int partition,
    long offset,
    long timestamp,
    Origin origin,
    String key,
    String value,
    OptionalLong checksum) {
  static Letter of(int partition, long offset, Origin origin, RawRecord record) {
    return new Letter(
        partition,
        offset,
        record.timestamp(),
        origin,
        Origin.preview(record.key()),
        Origin.preview(record.value()),
        checksumOf(record));
  }

  public boolean hasCopy() {
    return checksum.isPresent();
  }

  static OptionalLong checksumOf(RawRecord record) {
    return record.key() == null && record.value() == null
        ? OptionalLong.empty()
        : OptionalLong.of((crc(record.key()) << 32) | crc(record.value()));
  }

  private static long crc(@Nullable ByteBuffer field) {
    var crc = new CRC32C();
    if (field != null) {
      crc.update(field.duplicate());
    }
    return crc.getValue();
  }
}
