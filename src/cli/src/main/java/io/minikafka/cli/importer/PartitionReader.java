package io.minikafka.cli.importer;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/** Reads the offsets {@code [from, to)} of one partition, either by batch or by record. */
final class PartitionReader implements AutoCloseable {
  /** With their pauses, about ten seconds. */
  private static final int MAX_EMPTY_FETCHES = 40;

  private static final int FIRST_FETCH_BYTES = 16 << 10;
  private static final int MAX_FETCH_BYTES = 2 << 20;

  private final Cluster cluster;
  private final TopicPartition partition;
  private final IsolationLevel isolation;
  private final long from;
  private final long to;
  private final Deque<RecordBatch> batches = new ArrayDeque<>();
  private final BufferSupplier buffers = BufferSupplier.create();
  private long position;
  private int fetchBytes = FIRST_FETCH_BYTES;
  private @Nullable CloseableIterator<Record> records;
  private boolean logAppendTime;

  PartitionReader(
      Cluster cluster, TopicPartition partition, IsolationLevel isolation, long from, long to) {
    this.cluster = cluster;
    this.partition = partition;
    this.isolation = isolation;
    this.from = from;
    this.to = to;
    this.position = from;
  }

  /**
   * Pauses, or gives up after too many in a row. Skipping the offsets instead could lose records
   * that a busy broker is merely slow to serve.
   */
  static void onEmptyFetch(Cluster cluster, TopicPartition partition, long offset, int inARow)
      throws IOException {
    if (inARow >= MAX_EMPTY_FETCHES) {
      throw new IOException(
          ("the %s returns nothing for %s from offset %d; if compaction emptied the end of the log,"
                  + " produce one more record to it; if the offset is in remote storage, check that")
              .formatted(cluster.name(), partition, offset));
    }
    Sides.pause();
  }

  /** Null at the end. */
  @Nullable RecordBatch nextBatch() throws IOException {
    for (int empty = 0; batches.isEmpty() && position < to; ) {
      var data =
          cluster
              .fetch(
                  cluster.leader(partition).node(),
                  Map.of(partition, position),
                  fetchBytes,
                  isolation)
              .get(partition);
      if (data == null) {
        continue; // Throttled.
      }
      cluster.check(Errors.forCode(data.errorCode()), "cannot read " + partition, null);
      Fetched fetched = Fetched.of(data, position, 0);
      empty = fetched.next() > position ? 0 : empty + 1;
      if (empty > 0) {
        onEmptyFetch(cluster, partition, position, empty);
      }
      batches.addAll(fetched.batches());
      position = fetched.next();
      fetchBytes = Math.min(4 * fetchBytes, MAX_FETCH_BYTES);
    }
    return batches.isEmpty() || batches.element().baseOffset() >= to ? null : batches.remove();
  }

  /** Null at the end. */
  @Nullable Record next() throws IOException {
    try {
      while (true) {
        while (records != null && records.hasNext()) {
          Record record = records.next();
          if (record.offset() >= from) {
            return record.offset() < to ? record : null;
          }
        }
        close();
        RecordBatch batch = nextBatch();
        if (batch == null) {
          return null;
        }
        batch.ensureValid();
        logAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        records = batch.streamingIterator(buffers);
      }
    } catch (KafkaException e) {
      throw new IOException(
          "%s is corrupt on the %s: %s".formatted(partition, cluster.name(), e.getMessage()), e);
    }
  }

  /** Of the record that {@link #next} returned last. */
  boolean isLogAppendTime() {
    return logAppendTime;
  }

  @Override
  public void close() {
    if (records != null) {
      records.close();
      records = null;
    }
  }
}
