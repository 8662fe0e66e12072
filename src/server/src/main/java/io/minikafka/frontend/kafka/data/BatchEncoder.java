package io.minikafka.frontend.kafka.data;

import io.minikafka.broker.api.BufferSource;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.fetch.EntryVerifier;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Chain;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.kafkabatch.ControlBatch;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.partition.Partition;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import io.minikafka.record.RecordView;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Turns log entries into Kafka batches, in the one pooled buffer that they are read into. It
 * verifies them first: native records get a new checksum, and Kafka clients never report corruption
 * to the broker. Any thread.
 */
public final class BatchEncoder implements FetchEncoder {
  private static final System.Logger LOG = System.getLogger(BatchEncoder.class.getName());

  private final DataPlane data;
  private final BufferSource buffers;
  private final LongConsumer onLostOffsets;
  private final Set<Partition> checking;

  public BatchEncoder(DataPlane data) {
    this(data, data.pool(), data.observer()::onLostOffsetsSkipped, ConcurrentHashMap.newKeySet());
  }

  private BatchEncoder(
      DataPlane data, BufferSource buffers, LongConsumer onLostOffsets, Set<Partition> checking) {
    this.data = data;
    this.buffers = buffers;
    this.onLostOffsets = onLostOffsets;
    this.checking = checking;
  }

  @Override
  public FetchEncoder forReadAhead(BufferSource spare, Runnable onUncounted) {
    return new BatchEncoder(data, spare, _ -> onUncounted.run(), checking);
  }

  @Override
  public Blob encode(
      Blob entries, Partition partition, long fromOffset, Predicate<BatchMarker> aborted)
      throws IOException {
    int start = BatchWriter.headroom(entries.length());
    try {
      return buffers.copy(
          Chain.of(List.of(Bytes.of(new byte[start]), entries)),
          buffer -> convert(buffer, start, partition, fromOffset, aborted));
    } catch (CorruptEntryException e) {
      recordCorruption(partition, e.offset());
      throw e;
    }
  }

  private int convert(
      ByteBuffer buffer,
      int start,
      Partition partition,
      long fromOffset,
      Predicate<BatchMarker> aborted) {
    LeaderEpochs epochs = data.epochs();
    var out = new BatchWriter(buffer.slice(), offset -> epochs.epochAt(partition.id(), offset));
    var verifier = new EntryVerifier(buffer, partition.hash(), fromOffset);
    int at = start;
    // The usual batches are moved as they are verified, while they are in the processor's cache.
    while (verifier.acceptPlainKafkaBatch(at)) {
      int end = at + BatchMarker.BYTES + Entry.bytes(buffer, at + BatchMarker.BYTES);
      out.moveBatch(Entry.offset(buffer, at), at + KafkaBatch.PREFIX_BYTES, end);
      at = end;
    }
    RecordCursor cursor = new RecordCursor(buffer, at, verifier.verifiedEnd(at));
    long gapEnd = 0;
    BatchMarker header = null;
    BatchMarker lastAborted = null;
    while (cursor.nextTrusted()) {
      if (cursor.type() == RecordCursor.EntryType.BATCH_HEADER) {
        header =
            TransactionFlags.of(buffer, cursor.position()) == TransactionFlags.DATA
                ? BatchMarker.read(buffer, cursor.position())
                : null;
      }
      if (cursor.nextOffset() <= fromOffset) {
        continue;
      }
      gapEnd = 0;
      switch (cursor.type()) {
        case BATCH_HEADER -> out.endBatch();
        case RECORD -> out.append(new RecordView(buffer, cursor.position()));
        case KAFKA_BATCH -> {
          if (header != null && aborted.test(header)) {
            lastAborted = header;
          } else {
            out.moveBatch(
                cursor.offset(), cursor.position() + KafkaBatch.ENTRY_HEADER_BYTES, cursor.end());
          }
        }
        case GAP -> {
          gapEnd = cursor.nextOffset();
          if (cursor.isLostGap()) {
            onLostOffsets.accept(cursor.nextOffset() - Math.max(cursor.offset(), fromOffset));
          }
        }
      }
    }
    if (lastAborted != null && out.endBatch() == 0) {
      // Every client skips a control batch. Reading on instead could outlast the request timeout.
      out.appendBatch(
          ControlBatch.encode(
              lastAborted.baseOffset() + lastAborted.span() - 1,
              lastAborted.producerId(),
              lastAborted.producerEpoch(),
              false,
              lastAborted.appendTime()));
    }
    return out.finish(gapEnd);
  }

  /** A one-byte read makes the log verify the entry and record the range, so it can be repaired. */
  private void recordCorruption(Partition partition, long offset) {
    if (!checking.add(partition)) {
      return;
    }
    data.topics()
        .coldReader()
        .orElse(data.worker())
        .execute(() -> {
          try {
            if (partition.read(offset, 1, true)
                instanceof ReadResult.Entries(Blob intact, long _)) {
              intact.release();
            }
          } catch (IOException e) {
            LOG.log(Level.DEBUG, "Cannot verify a corrupt entry; the next fetch tries again", e);
          } finally {
            checking.remove(partition);
          }
        });
  }
}
