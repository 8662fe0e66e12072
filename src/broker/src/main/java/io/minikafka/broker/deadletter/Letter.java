package io.minikafka.broker.deadletter;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.FailedRange;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A stored dead letter, with the start of its key and value.
 *
 * @param checksum of the whole key and value; empty if it has neither
 * @param signed whether this broker wrote it; false for imported letters and those of release 0.5.0
 */
public record Letter(
    int partition,
    long offset,
    long timestamp,
    Origin origin,
    String key,
    String value,
    OptionalLong checksum,
    Optional<RecordId> recordId,
    boolean signed) {
  static Letter of(int partition, long offset, Origin origin, RawRecord record, PageUse use) {
    return new Letter(
        partition,
        offset,
        record.timestamp(),
        origin,
        use.previews() ? Origin.preview(record.key()) : "",
        use.previews() ? Origin.preview(record.value()) : "",
        checksumOf(record),
        RecordId.of(record),
        use.signingKey().filter(key -> LetterSignature.isValid(key, record)).isPresent());
  }

  /** Its own position. Anyone who may write to the topic can set the timestamp and the count. */
  FailedRange range(long nowMs) {
    int attempts = Math.clamp(origin.deliveries(), 0, DeliveredRange.FINISHED - 1);
    long atMs = Math.max(0, Math.min(timestamp, nowMs));
    return new FailedRange(offset, offset + 1, origin.failure(), atMs, attempts);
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
