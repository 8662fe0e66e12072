package io.minikafka.cli.importer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * The batches of one partition's fetch response that a {@code read_committed} consumer would read.
 *
 * @param batches of magic 2, each with at least one record
 * @param next the offset after the last batch, also if that was left out
 * @param unchanged the bytes of all batches if none was left out or rewritten; otherwise empty
 */
record Fetched(List<RecordBatch> batches, long next, MemoryRecords unchanged) {
  static Fetched nothing(long next) {
    return new Fetched(List.of(), next, MemoryRecords.EMPTY);
  }

  /**
   * @param offset the offset that was fetched
   * @param first records below it are left out; at most {@code offset}
   */
  static Fetched of(FetchResponseData.PartitionData data, long offset, long first)
      throws IOException {
    var aborts = new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    aborts.addAll(Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
    Set<Long> aborting = new HashSet<>();
    List<RecordBatch> batches = new ArrayList<>();
    long next = offset;
    boolean changed = false;
    try {
      var records = (MemoryRecords) FetchResponse.recordsOrFail(data);
      for (RecordBatch batch : records.batches()) {
        while (!aborts.isEmpty() && aborts.element().firstOffset() <= batch.lastOffset()) {
          aborting.add(aborts.remove().producerId());
        }
        boolean dropped =
            batch.isControlBatch()
                || (batch.isTransactional() && aborting.contains(batch.producerId()))
                || Objects.equals(batch.countOrNull(), 0)
                || batch.lastOffset() < first;
        if (dropped || batch.magic() < RecordBatch.MAGIC_VALUE_V2 || batch.baseOffset() < first) {
          // The target checks the others.
          batch.ensureValid();
          changed = true;
          if (isAbort(batch)) {
            aborting.remove(batch.producerId());
          } else if (!dropped) {
            rewrite(batch, first).batches().forEach(batches::add);
          }
        } else {
          batches.add(batch);
        }
        next = Math.max(next, batch.nextOffset());
      }
      return new Fetched(
          batches, next, changed ? MemoryRecords.EMPTY : records.slice(0, records.validBytes()));
    } catch (KafkaException e) {
      throw new IOException("corrupt batch at offset %d: %s".formatted(next, e.getMessage()), e);
    }
  }

  private static boolean isAbort(RecordBatch batch) {
    return batch.isControlBatch()
        && batch.iterator().hasNext()
        && ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.ABORT;
  }

  /** Converts the message formats from before Kafka 0.11, or cuts off the start of a batch. */
  private static MemoryRecords rewrite(RecordBatch batch, long first) {
    boolean appendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
    MemoryRecordsBuilder builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(batch.sizeInBytes() + 64),
            RecordBatch.MAGIC_VALUE_V2,
            Compression.of(batch.compressionType()).build(),
            appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
            Math.max(first, batch.baseOffset()),
            appendTime ? batch.maxTimestamp() : RecordBatch.NO_TIMESTAMP);
    for (Record record : batch) {
      if (record.offset() >= first) {
        builder.append(record);
      }
    }
    return builder.build();
  }

  /** The bytes of some of the batches. */
  MemoryRecords encode(List<RecordBatch> some) {
    if (some.size() == batches.size() && unchanged.sizeInBytes() > 0) {
      return unchanged;
    }
    ByteBuffer out = ByteBuffer.allocate(some.stream().mapToInt(RecordBatch::sizeInBytes).sum());
    some.forEach(batch -> batch.writeTo(out));
    return MemoryRecords.readableRecords(out.flip());
  }
}
