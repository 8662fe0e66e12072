package io.minikafka.broker.records.scan;

import io.minikafka.codec.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A record or a gap in the tail of a partition. */
public sealed interface TailItem {
  /**
   * A record.
   *
   * @param timestamp as the producer set it, ms
   * @param appendTime by the broker's clock, ms; empty for the records of a batch that was begun in
   *     its middle
   * @param key empty for null
   * @param value empty for null
   * @param headers the first of the {@code headerCount} headers
   */
  record Record(
      long offset,
      long timestamp,
      OptionalLong appendTime,
      Optional<Field> key,
      Optional<Field> value,
      int headerCount,
      List<Header> headers)
      implements TailItem {}

  /** A header of a record; its value is empty for null. */
  record Header(Field key, Optional<Field> value) {}

  /** A key or value of {@code length} bytes, truncated to at most {@link #MAX_BYTES}. */
  record Field(Bytes prefix, int length) {
    public static final int MAX_BYTES = 64 << 10;
  }

  /**
   * Offsets {@code from} … {@code to} − 1 have no records.
   *
   * @param lost whether a repair skipped corruption there
   * @param unused whether a loss or an import left them; if neither is set, compaction did
   */
  record Gap(long from, long to, boolean lost, boolean unused) implements TailItem {}
}
