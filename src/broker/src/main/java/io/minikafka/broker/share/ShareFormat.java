package io.minikafka.broker.share;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.fetch.EntryVerifier;
import io.minikafka.broker.fetch.ExpandedRecords;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.fetch.FetchedRecords;
import io.minikafka.broker.fetch.Fetcher;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.Partition;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.RecordCursor;
import io.minikafka.record.RecordView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/** The form in which a {@link ShareFetch} reads its records. Used by one thread at a time. */
sealed interface ShareFormat {
  Fetcher.Limits limits(int maxBytes, long overheadBytes, Isolation isolation);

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

  /**
   * One native record, which a read of one byte returns whole. The fetcher takes it out of a Kafka
   * batch on a worker thread, keeps it outside the heap, and charges the quota only for the record.
   */
  final class OneRecord implements ShareFormat {
    /**
     * How many gaps (offsets without records) one fetch reads past. Each batch of an aborted
     * transaction is a gap, and a fetch for each would cost an fsync.
     */
    private static final int MAX_GAPS = 1_000;

    private final DataPlane data;
    private final Consumer<RecordView> onRecord;
    private int gaps;

    OneRecord(DataPlane data, Consumer<RecordView> onRecord) {
      this.data = data;
      this.onRecord = onRecord;
    }

    @Override
    public Fetcher.Limits limits(int maxBytes, long overheadBytes, Isolation isolation) {
      return new Fetcher.Limits(
          0, 0, maxBytes, overheadBytes, Fetcher.Api.ONE_RECORD, true, isolation);
    }

    @Override
    public FetchEncoder encoderFor(ShareRead read) {
      return (entries, partition, fromOffset, _) -> encode(entries, partition, fromOffset, read);
    }

    private Blob encode(Blob entries, Partition partition, long fromOffset, ShareRead read)
        throws IOException {
      Blob copy =
          entries instanceof ExpandedRecords
              ? entries
              : data.pool().copy(entries, ByteBuffer::limit);
      boolean deliver = false;
      try {
        ByteBuffer in = FetchedRecords.content(copy).order(ByteOrder.LITTLE_ENDIAN);
        if (!scan(in, partition, fromOffset, read)) {
          return Bytes.EMPTY;
        }
        deliver = !read.delivered().isEmpty();
        // Any result that is not empty ends the read. A later record must not count against the
        // quota, because it is not sent.
        return deliver ? copy : data.pool().take(1);
      } finally {
        if (!deliver) {
          copy.release();
        }
      }
    }

    /** Verifies the entries, and returns false if the read should continue after them. */
    private boolean scan(ByteBuffer in, Partition partition, long fromOffset, ShareRead read) {
      var verifier = new EntryVerifier(in, partition.hash(), fromOffset);
      var cursor = new RecordCursor(in, 0, in.limit());
      while (verifier.next(cursor)) {
        if (cursor.nextOffset() <= fromOffset) {
          continue;
        }
        switch (cursor.type()) {
          case BATCH_HEADER -> {}
          case GAP -> {
            if (cursor.isLostGap()) {
              data.observer()
                  .onLostOffsetsSkipped(
                      cursor.nextOffset() - Math.max(cursor.offset(), fromOffset));
            }
            read.onAbsent(cursor.nextOffset());
            gaps++;
          }
          case RECORD -> {
            if (cursor.offset() == read.first) {
              onRecord.accept(new RecordView(in, cursor.position()));
              read.onRecord(cursor.end());
            } else {
              read.onAbsent(cursor.offset());
            }
            return true;
          }
          // The fetcher converts every batch that is intact.
          case KAFKA_BATCH -> throw new CorruptEntryException(cursor.offset(), "invalid batch");
        }
      }
      return gaps >= MAX_GAPS;
    }
  }
}
