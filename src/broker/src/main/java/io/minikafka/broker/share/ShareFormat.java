package io.minikafka.broker.share;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.fetch.Fetcher;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.codec.Blob;

/** The form in which a {@link ShareFetch} reads its records. Used by one thread at a time. */
sealed interface ShareFormat permits ShareFormat.KafkaBatches, NativeRecords {
  Fetcher.Limits limits(int maxBytes, long overheadBytes, Isolation isolation);

  /** How many bytes to read for the acquired offsets. */
  int maxBytes(ShareRead read, boolean wholeBatches);

  /** Returns an encoder that also tells {@code read} which offsets have records. */
  FetchEncoder encoderFor(ShareRead read);

  /** For Kafka clients, which pick their acquired records out of whole batches. */
  record KafkaBatches(FetchEncoder encoder) implements ShareFormat {
    @Override
    public Fetcher.Limits limits(int maxBytes, long overheadBytes, Isolation isolation) {
      return new Fetcher.Limits(
          0, 0, maxBytes, overheadBytes, Fetcher.Api.KAFKA_SHARE_FETCH, false, isolation);
    }

    @Override
    public int maxBytes(ShareRead read, boolean wholeBatches) {
      return read.maxBytes(wholeBatches);
    }

    @Override
    public FetchEncoder encoderFor(ShareRead read) {
      return (entries, partition, fromOffset, aborted) -> {
        int storedBytes = entries.length();
        Blob records = encoder.encode(entries, partition, fromOffset, aborted);
        if (records.length() > 0) {
          read.scan((BufferPool.Loan) records, storedBytes);
        }
        return records;
      };
    }
  }
}
