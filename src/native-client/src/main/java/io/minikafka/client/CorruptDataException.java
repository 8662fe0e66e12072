package io.minikafka.client;

import io.minikafka.TopicPartition;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Fetched data is invalid: a checksum does not match, an entry is incomplete, or offsets are
 * missing or overlap. The message says what was expected and what was found.
 *
 * <p>The next {@code poll} fetches the offset again and has the broker verify it. If the stored
 * data is corrupt, that poll throws {@link DamagedRangeException}, which says where to continue. If
 * only the transfer was corrupt, it returns the records.
 */
public final class CorruptDataException extends FetchException {
  private static final long serialVersionUID = 1;
  static final long UNKNOWN = -1;
  private final long offset;
  private final long batchEnd;

  CorruptDataException(
      TopicPartition partition, long offset, String message, @Nullable Throwable cause) {
    this(partition, offset, UNKNOWN, message, cause);
  }

  CorruptDataException(
      TopicPartition partition,
      long offset,
      long batchEnd,
      String message,
      @Nullable Throwable cause) {
    super(partition, message, cause);
    this.offset = offset;
    this.batchEnd = batchEnd;
  }

  /** Returns the first invalid offset. The records before it were delivered. */
  public long offset() {
    return offset;
  }

  /**
   * Returns the offset after the invalid batch. Seeking there skips {@link #offset} and the rest of
   * that batch. The result is empty if the batch header is missing or also invalid.
   */
  public OptionalLong goOnAt() {
    return batchEnd == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(batchEnd);
  }
}
