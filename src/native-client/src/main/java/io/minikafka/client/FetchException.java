package io.minikafka.client;

import io.minikafka.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A consumer cannot read one partition at its position. Other partitions are unaffected. The
 * position does not advance, but truncation or corruption can move it back. To get past the
 * problem, seek in the partition or unassign it.
 */
public abstract sealed class FetchException extends MinikafkaException
    permits CorruptDataException,
        DamagedRangeException,
        LogTruncatedException,
        OffsetOutOfRangeException {
  private static final long serialVersionUID = 1;
  private final TopicPartition partition;

  FetchException(TopicPartition partition, String message, @Nullable Throwable cause) {
    super(partition + ": " + message, cause);
    this.partition = partition;
  }

  /** Returns the partition that cannot be read. */
  public final TopicPartition partition() {
    return partition;
  }
}
