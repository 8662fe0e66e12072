package io.minikafka.broker.topics;

import io.minikafka.broker.fetch.EntryVerifier;
import io.minikafka.codec.Blob;
import io.minikafka.kafkabatch.KafkaRecords;
import io.minikafka.kafkabatch.OutputBuffer;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.partition.CommittedRead;
import io.minikafka.partition.Partition;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Counts the committed records of small partitions. A log stores no count, and its offsets also
 * cover transaction markers and removed records, so this reads the log. Blocks; one thread.
 */
final class RecordCounter {
  /** For all partitions of a request together. A page repeats its request every five seconds. */
  private static final long MAX_BYTES = 16 << 20;

  private static final int READ_BYTES = 256 << 10;

  private long bytesLeft = MAX_BYTES;

  /** Empty if the partition is too large, is partly in the bucket, or cannot be read. */
  OptionalLong count(Partition partition, long before) {
    long from = partition.snapshot().start();
    long to = Math.min(before, partition.lastStableOffset());
    LogStats stats = partition.maintenance().stats().orElse(null);
    if (stats == null || partition.snapshot().isOffline()) {
      return OptionalLong.empty();
    }
    if (from >= to) {
      return OptionalLong.of(0);
    }
    if (stats.remoteBytes() > 0 || stats.bytes() > bytesLeft) {
      return OptionalLong.empty();
    }
    bytesLeft -= stats.bytes();
    try {
      return read(partition, from, to);
    } catch (IOException | CorruptEntryException _) {
      return OptionalLong.empty();
    }
  }

  private static OptionalLong read(Partition partition, long from, long to) throws IOException {
    long records = 0;
    for (long offset = from; offset < to; ) {
      CommittedRead read = partition.readCommitted(offset, READ_BYTES, true, true).orElseThrow();
      if (!(read.result() instanceof ReadResult.Entries(Blob blob, long next))) {
        return OptionalLong.empty();
      }
      try (var copy = new OutputBuffer(blob.length())) {
        blob.copyTo(copy.buffer());
        records += inEntries(copy.buffer().flip(), partition.hash(), read.aborted(), offset, to);
      } finally {
        blob.release();
      }
      // A read does not advance if compaction has left nothing after the offset.
      offset = next > offset ? next : to;
    }
    return OptionalLong.of(records);
  }

  private static long inEntries(
      ByteBuffer in, long partitionHash, Predicate<BatchMarker> aborted, long from, long to)
      throws IOException {
    var cursor = new RecordCursor(in, 0, in.limit());
    var verifier = new EntryVerifier(in, partitionHash, from);
    boolean visible = true;
    long records = 0;
    while (verifier.next(cursor) && cursor.offset() < to) {
      switch (cursor.type()) {
        case BATCH_HEADER -> {
          int flags = TransactionFlags.of(in, cursor.position());
          visible =
              flags == 0
                  || !(TransactionFlags.isControl(flags)
                      || aborted.test(BatchMarker.read(in, cursor.position())));
        }
        case RECORD -> records += cursor.offset() >= from ? 1 : 0;
        case KAFKA_BATCH -> records += visible ? inKafkaBatch(in, cursor, from, to) : 0;
        case GAP -> {}
      }
    }
    return records;
  }

  /** Decompresses only a batch that an end of the range divides. */
  private static long inKafkaBatch(ByteBuffer in, RecordCursor entry, long from, long to)
      throws IOException {
    try (KafkaRecords batch = KafkaRecords.ofEntry(in, entry.position())) {
      if (entry.offset() >= from && entry.nextOffset() <= to) {
        return batch.count();
      }
      long records = 0;
      while (batch.next() && batch.offset() < to) {
        records += batch.offset() >= from ? 1 : 0;
      }
      return records;
    }
  }
}
