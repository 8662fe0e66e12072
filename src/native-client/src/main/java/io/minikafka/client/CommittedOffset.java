package io.minikafka.client;

import java.nio.charset.StandardCharsets;

/**
 * A group's position in a partition, like Kafka's {@code OffsetAndMetadata}.
 *
 * @param offset the next offset to read; 0 or more
 * @param epoch the log epoch of the preceding record, or 0 if unknown. The consumer fills in the
 *     epoch when it commits its current position. The log epoch rises at every broker start and log
 *     truncation
 * @param metadata free text of at most 65,536 bytes of UTF-8; the broker's default limit is 4,096
 */
public record CommittedOffset(long offset, int epoch, String metadata) {
  private static final int MAX_METADATA_BYTES = 1 << 16;

  /**
   * Validates the offset and metadata.
   *
   * @throws IllegalArgumentException if the offset is negative or the metadata is too long
   */
  public CommittedOffset {
    Bounds.within("committed offset", offset, 0, Long.MAX_VALUE);
    if (metadata.length() > MAX_METADATA_BYTES / 3) {
      int bytes = metadata.getBytes(StandardCharsets.UTF_8).length;
      Bounds.within("commit metadata bytes", bytes, 0, MAX_METADATA_BYTES);
    }
  }

  /** Creates an offset without an epoch or metadata. */
  public static CommittedOffset of(long offset) {
    return new CommittedOffset(offset, 0, "");
  }
}
