package io.minikafka.broker.logs;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.record.Header;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A record that an operator wants appended.
 *
 * @param key empty for null
 * @param value empty for null
 * @param timestamp ms; empty for now
 */
public record NewRecord(
    Optional<byte[]> key, Optional<byte[]> value, List<Header> headers, OptionalLong timestamp) {
  RawRecord raw(long nowMs) {
    return new RawRecord(
        timestamp.orElse(nowMs),
        key.map(ByteBuffer::wrap).orElse(null),
        value.map(ByteBuffer::wrap).orElse(null),
        RawRecord.Headers.of(headers));
  }
}
