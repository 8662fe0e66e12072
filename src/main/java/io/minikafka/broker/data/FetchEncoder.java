package io.minikafka.broker.data;

import io.minikafka.codec.Blob;
import io.minikafka.partition.Partition;
import java.io.IOException;

/** Converts log entries to the record format of one protocol version. Any thread. */
public interface FetchEncoder {
  /** Sends entries as they are stored, which allows sendfile. */
  FetchEncoder STORED = (entries, partition, fromOffset) -> entries;

  /**
   * Converts whole entries and releases them, also on failure. If the result is empty, the fetch
   * continues after them. A {@code CorruptEntryException} fails the partition with CORRUPT_MESSAGE.
   *
   * @param fromOffset the requested offset; the first entries may lie before it
   */
  Blob encode(Blob entries, Partition partition, long fromOffset) throws IOException;
}
