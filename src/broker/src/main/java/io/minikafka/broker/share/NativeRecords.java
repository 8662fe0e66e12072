package io.minikafka.broker.share;

import io.minikafka.PartitionId;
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
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.RecordCursor;
import io.minikafka.record.RecordView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;

/**
 * Reads exactly the acquired records of one topic, as native entries outside the heap. The fetcher
 * takes them out of Kafka batches on a worker thread, and charges the quota only for them.
 */
public final class NativeRecords implements ShareFormat {
  /** The limit of one read. Its first record may be larger. */
  private static final int MAX_BYTES = 1 << 20;

  /**
   * The first record is always whole. A limit of 1 would make the log verify it too, which needs a
   * worker thread.
   */
  private static final int ONE_RECORD_BYTES = 2;

  /**
   * How many gaps (offsets without records) one fetch reads past. Each batch of an aborted
   * transaction is a gap, and a fetch for each would cost an fsync.
   */
  private static final int MAX_GAPS = 1_000;

  /** The sizes in each topic's last read. A request is too short to keep them. */
  private static final Map<UUID, ShareRead.Sizes> SIZES =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final DataPlane data;
  private final UUID topic;
  private final ShareRead.Sizes sizes;
  private final BiConsumer<PartitionId, List<RecordView>> onRecords;

  /** As many of the wanted records as will probably fit. Giving back others costs an fsync. */
  public final int maxRecords;

  private int gaps;

  public NativeRecords(
      DataPlane data, UUID topic, int wanted, BiConsumer<PartitionId, List<RecordView>> onRecords) {
    this.data = data;
    this.topic = topic;
    this.sizes = SIZES.getOrDefault(topic, new ShareRead.Sizes(0, MAX_BYTES));
    this.onRecords = onRecords;
    double fitting = Math.min(MAX_BYTES, data.pool().room()) / sizes.bytesPerOffset();
    this.maxRecords = Math.clamp((long) fitting, 1, wanted);
  }

  @Override
  public Fetcher.Limits limits(long offsets, Isolation isolation) {
    return maxRecords == 1
        ? new Fetcher.Limits(0, 0, ONE_RECORD_BYTES, 0, Fetcher.Api.ONE_RECORD, true, isolation)
        : new Fetcher.Limits(0, 0, MAX_BYTES, 0, Fetcher.Api.NATIVE, true, isolation);
  }

  @Override
  public int maxBytes(ShareRead read, boolean hasKafkaBatches) {
    return sizes.bytesFor(read.end - read.first);
  }

  @Override
  public FetchEncoder encoderFor(ShareRead read) {
    return (entries, partition, fromOffset, _) -> encode(entries, partition, fromOffset, read);
  }

  private Blob encode(Blob entries, Partition partition, long fromOffset, ShareRead read)
      throws IOException {
    Blob copy =
        entries instanceof ExpandedRecords ? entries : data.pool().copy(entries, ByteBuffer::limit);
    List<RecordView> acquired = new ArrayList<>();
    boolean deliver = false;
    try {
      ByteBuffer in = FetchedRecords.content(copy).order(ByteOrder.LITTLE_ENDIAN);
      int end = new EntryVerifier(in, partition.hash(), fromOffset).verifiedEnd(0);
      if (!scan(in.limit(end), fromOffset, read, acquired)) {
        return Bytes.EMPTY;
      }
      if (acquired.isEmpty()) {
        // Any result that is not empty ends the read. Other records must not count against the
        // quota, because they are not sent.
        return data.pool().take(1);
      }
      keepOnly(acquired, copy);
      onRecords.accept(partition.id(), acquired);
      deliver = true;
      return copy;
    } finally {
      if (!deliver) {
        copy.release();
      }
    }
  }

  /** Collects the acquired records, and returns false if the read should continue. */
  private boolean scan(ByteBuffer in, long fromOffset, ShareRead read, List<RecordView> acquired) {
    var cursor = new RecordCursor(in, 0, in.limit());
    boolean found = false;
    read.restart();
    while (cursor.next()) {
      if (cursor.nextOffset() <= fromOffset) {
        continue;
      }
      switch (cursor.type()) {
        case BATCH_HEADER -> {}
        case GAP -> {
          if (cursor.isLostGap()) {
            data.observer()
                .onLostOffsetsSkipped(cursor.nextOffset() - Math.max(cursor.offset(), fromOffset));
          }
          read.cover(cursor.nextOffset());
          gaps++;
        }
        case RECORD -> {
          found = true;
          if (cursor.offset() >= read.end) {
            read.cover(cursor.offset());
          } else if (read.onRecord(cursor.offset())) {
            acquired.add(new RecordView(in, cursor.position()));
          }
          if (cursor.nextOffset() >= read.end) {
            return true;
          }
        }
        // The fetcher converts every batch that is intact.
        case KAFKA_BATCH -> {
          if (!found) {
            throw new CorruptEntryException(cursor.offset(), "invalid batch");
          }
          return true;
        }
      }
    }
    return found || gaps >= MAX_GAPS;
  }

  /** Moves the records to the start of their blob, and truncates it. */
  private void keepOnly(List<RecordView> records, Blob blob) {
    ByteBuffer all = records.getFirst().buffer();
    int end = 0;
    int largest = 0;
    for (int i = 0; i < records.size(); i++) {
      int bytes = records.get(i).bytes();
      all.put(end, all, records.get(i).at(), bytes);
      records.set(i, new RecordView(all, end));
      end += bytes;
      largest = Math.max(largest, bytes);
    }
    if (blob instanceof ExpandedRecords expanded) {
      expanded.out().truncate(end);
    } else {
      ((BufferPool.Loan) blob).cutTo(end);
    }
    // Each record may have a batch header of its own.
    SIZES.put(
        topic, new ShareRead.Sizes((double) end / records.size() + BatchMarker.BYTES, largest));
  }
}
