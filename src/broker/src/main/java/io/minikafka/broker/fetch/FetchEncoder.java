package io.minikafka.broker.fetch;

import io.minikafka.broker.api.BufferSource;
import io.minikafka.codec.Blob;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.util.function.Predicate;

/** Converts log entries to the record format of one protocol version. Any thread. */
public interface FetchEncoder {
  /** False if entries are sent as they are stored, which allows sendfile. */
  default boolean converts() {
    return true;
  }

  /** Whether this partition's entries need conversion. The default is {@link #converts()}. */
  default boolean converts(Partition partition) {
    return converts();
  }

  /**
   * Converts whole entries and releases them, also on failure. If the result is empty, the fetch
   * reads the following entries. A {@code CorruptEntryException} fails the partition with
   * CORRUPT_MESSAGE.
   *
   * @param fromOffset the requested offset; the first entries may lie before it
   * @param aborted matches the Kafka batches of aborted transactions, which must be left out. It
   *     matches nothing if the batches were already converted to native records.
   */
  Blob encode(Blob entries, Partition partition, long fromOffset, Predicate<BatchMarker> aborted)
      throws IOException;

  /**
   * Returns an encoder for records that may never be sent. It counts no metric. Only an encoder for
   * {@link Fetcher.Api#KAFKA_FETCH} must support this.
   *
   * @param onUncounted runs if this encoder would have counted a metric
   */
  default FetchEncoder forReadAhead(BufferSource buffers, Runnable onUncounted) {
    throw new UnsupportedOperationException();
  }
}
