package io.minikafka.broker.share;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.fetch.Fetcher;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.codec.Blob;

/** The form in which a {@link ShareTake} reads its records. Used by one thread at a time. */
public sealed interface ShareFormat permits ShareFormat.KafkaBatches, NativeRecords {
  Fetcher.Limits limits(long offsets, Isolation isolation);

  /** How many bytes to read for the acquired offsets. */
  int maxBytes(ShareRead read, boolean hasKafkaBatches);

  /** Returns an encoder that also tells {@code read} which offsets have records. */
  FetchEncoder encoderFor(ShareRead read);

  /** For Kafka clients, which pick their acquired records out of whole batches. */
  record KafkaBatches(FetchEncoder encoder, ShareFetch.Request request, int partitions)
      implements ShareFormat {
    // The maximum overhead in a response, per partition and per acquired range.
    private static final long PARTITION_BYTES = 160;
    private static final long RANGE_BYTES = 20;

    @Override
    public Fetcher.Limits limits(long offsets, Isolation isolation) {
      long overhead = PARTITION_BYTES * (1 + partitions) + RANGE_BYTES * offsets;
      return new Fetcher.Limits(
          0, 0, request.maxBytes(), overhead, Fetcher.Api.KAFKA_SHARE_FETCH, false, isolation);
    }

    @Override
    public int maxBytes(ShareRead read, boolean hasKafkaBatches) {
      return read.maxBytes(hasKafkaBatches || request.wholeBatch());
    }

    @Override
    public FetchEncoder encoderFor(ShareRead read) {
      return (entries, partition, fromOffset, aborted) -> {
        int storedBytes = entries.length();
        Blob records = encoder.encode(entries, partition, fromOffset, aborted);
        if (records.length() > 0) {
          read.scan((BufferPool.Loan) records, storedBytes, request.wholeBatch());
        }
        return records;
      };
    }
  }
}
