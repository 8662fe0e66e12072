package io.minikafka.client;

import io.minikafka.TopicPartition;

/**
 * The log was truncated below this consumer's position. Records that the consumer already returned
 * are gone, and new records may have their offsets. Records below {@link #validTo} are unchanged.
 * Unless the application seeks, the next poll continues at {@code validTo}.
 */
public final class LogTruncatedException extends FetchException {
  private static final long serialVersionUID = 1;
  private final long validTo;

  LogTruncatedException(TopicPartition partition, long position, long epoch, long validTo) {
    super(
        partition,
        "the log was truncated at offset %d (end of epoch %d), below the position %d"
            .formatted(validTo, epoch, position),
        null);
    this.validTo = validTo;
  }

  /** Returns the offset below which the log still matches what was read. */
  public long validTo() {
    return validTo;
  }
}
