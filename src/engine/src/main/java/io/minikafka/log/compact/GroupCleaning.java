package io.minikafka.log.compact;

import io.minikafka.disk.DiskFile;
import io.minikafka.kafkabatch.BatchFilter;
import io.minikafka.kafkabatch.KafkaRecords;
import io.minikafka.kafkabatch.OutputBuffer;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.SegmentSwap;
import io.minikafka.log.segment.EntryCursor;
import io.minikafka.log.segment.GapEntry;
import io.minikafka.log.segment.ScanItem;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentIndexes;
import io.minikafka.log.segment.Window;
import io.minikafka.log.state.OpenLog;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges a group of adjacent segments into one, without the records that compaction removes. A
 * batch that loses all its records is removed, unless the producer state still needs its header.
 * Each run of removed batches is replaced by one gap entry, a placeholder for offsets without
 * records. Gaps that a repair wrote stay unchanged. Segments are merged only up to {@code
 * segment.bytes}.
 *
 * <p>The new segment's last entry must extend to the next segment's base offset, so that readers
 * advance to that segment. If compaction removes the final records of the last batch, a gap entry
 * inside that batch covers their offsets.
 *
 * <p>Each instance is used once, by one thread. It writes nothing if the group is a single segment
 * that needs no change.
 */
public final class GroupCleaning implements SegmentPass.Visitor {
  /** The header flags of a batch that has lost records. */
  private static final int COMPACTED = BatchMarker.FLAG_COMPACTED | BatchMarker.FLAG_HOLES_BOUND;

  private final OpenLog log;
  private final Window window;
  private final CompactionFilter filter;
  private final TransactionCleaning transactions;
  private final List<SealedSegment> group;
  private final SegmentSwap swap;
  private final CompactedSegment out;
  private final long nextOffset;

  // The segment being read, and the state of the output.
  private @Nullable SealedSegment segment;
  private long gapFrom;
  private long gapTo;
  private long removedRecords;
  private @Nullable DiskFile file;

  // State of the current batch.
  private final BitSet kept = new BitSet();
  private boolean isKafkaBatch;
  private int keptBytes;
  private int keptCount;
  private int removedCount;
  private long keptHash;
  private long keptMaxTimestamp;
  private long keptNext;
  private final ByteBuffer gapBytes =
      ByteBuffer.allocate(GapEntry.BYTES).order(ByteOrder.LITTLE_ENDIAN);

  public sealed interface Result {
    /** There was nothing to remove or merge. */
    record Unchanged() implements Result {}

    /** A segment is corrupt, and no segment was changed. */
    record Damaged(List<DamageRange> ranges) implements Result {}

    /** The new segment is written but not fsynced. Its file is still open. */
    record Written(DiskFile file, int bytes, SegmentIndexes indexes, long removedRecords)
        implements Result {}
  }

  GroupCleaning(
      OpenLog log,
      CompactionBuffers buffers,
      CompactionFilter filter,
      TransactionCleaning transactions,
      List<SealedSegment> group,
      SegmentSwap swap) {
    this.log = log;
    this.window = buffers.in();
    this.filter = filter;
    this.transactions = transactions;
    this.group = group;
    this.swap = swap;
    this.nextOffset = group.getLast().nextOffset();
    this.out =
        new CompactedSegment(
            log.disk(),
            log.directory(),
            group.getFirst().baseOffset(),
            log.settings().indexIntervalBytes(),
            buffers.out());
  }

  /**
   * Cleans the group. A failure deletes the output file; if that fails too, recovery deletes it.
   */
  Result run() throws IOException {
    boolean written = false;
    try {
      List<DamageRange> damage = walk();
      if (!damage.isEmpty()) {
        return new Result.Damaged(damage);
      }
      flushGap();
      DiskFile made = file;
      if (made == null) {
        return new Result.Unchanged();
      }
      out.flush();
      out.indexes().finishTimes();
      written = true;
      return new Result.Written(made, out.position(), out.indexes(), removedRecords);
    } finally {
      DiskFile made = file;
      if (made != null && !written) {
        made.close();
        swap.abort();
      }
    }
  }

  private List<DamageRange> walk() throws IOException {
    for (SealedSegment next : group) {
      segment = next;
      if (group.size() > 1) {
        change();
      }
      List<DamageRange> damage = SegmentPass.run(window, log, next, this);
      if (!damage.isEmpty()) {
        return damage;
      }
    }
    return List.of();
  }

  /**
   * Creates the output file when the output first differs from the source. Does not yet write a
   * pending gap entry, because more removed batches may extend the gap.
   */
  private void change() throws IOException {
    SealedSegment from = segment;
    if (file != null || from == null) {
      return;
    }
    DiskFile made = swap.create();
    file = made;
    try (var lease = from.file().use()) {
      out.open(made, lease.file());
    }
  }

  @Override
  public void gap(ScanItem.Gap gap) throws IOException {
    if (gap.lost()) {
      flushGap();
      out.lostGap(gap.offset(), gap.span());
      return;
    }
    if (gapTo > gapFrom || gap.bytes() != GapEntry.BYTES) {
      change();
    }
    addGap(gap.offset(), gap.span());
  }

  private void addGap(long offset, int span) {
    gapFrom = gapTo == gapFrom ? offset : gapFrom;
    gapTo = offset + span;
  }

  private void flushGap() throws IOException {
    if (gapTo > gapFrom) {
      out.gap(gapFrom, Math.toIntExact(gapTo - gapFrom));
      gapFrom = gapTo;
    }
  }

  @Override
  public boolean batch(BatchMarker marker, int position, int bytes) throws IOException {
    int from = position + BatchMarker.BYTES;
    int to = position + bytes;
    choose(marker, from, to);
    boolean retained = keptCount > 0 || log.producers().needs(marker);
    if (retained) {
      transactions.onRetained(marker);
    }
    if (removedCount == 0 && retained) {
      flushGap();
      out.marker(marker);
      copy(from, to, false);
      return true;
    }
    change();
    removedRecords += removedCount;
    if (!retained) {
      addGap(marker.baseOffset(), marker.span());
      return true;
    }
    flushGap();
    if (isKafkaBatch && keptCount > 0) {
      rewriteKafkaBatch(marker, from);
      return true;
    }
    long end = marker.baseOffset() + marker.span();
    // At least one entry must follow a batch header, even if all records were removed.
    boolean closes = keptNext < end && (end == nextOffset || keptCount == 0);
    if (closes) {
      GapEntry.write(gapBytes, 0, keptNext, (int) (end - keptNext));
      keptHash = EntriesHash.add(keptHash, gapBytes.getLong(Entry.LENGTH));
      keptBytes += GapEntry.BYTES;
    }
    out.marker(compacted(marker));
    copy(from, to, true);
    if (closes) {
      out.gap(keptNext, (int) (end - keptNext));
    }
    return true;
  }

  /** Decides which entries of a batch stay. */
  private void choose(BatchMarker marker, int from, int to) throws IOException {
    kept.clear();
    isKafkaBatch = false;
    keptBytes = 0;
    keptCount = 0;
    removedCount = 0;
    keptHash = EntriesHash.start(marker.span());
    keptMaxTimestamp = Long.MIN_VALUE;
    keptNext = marker.baseOffset();
    if (TransactionFlags.isControl(marker.flags())) {
      keptCount = transactions.needs(marker) || !filter.isRemovable(marker.baseOffset()) ? 1 : 0;
      return;
    }
    EntryCursor cursor = new EntryCursor(window, from, to);
    for (int ordinal = 0; cursor.nextVerified(); ordinal++) {
      if (cursor.isKafkaBatch()) {
        chooseKafkaRecords(cursor, transactions.isAborted(marker));
        return;
      }
      if (!cursor.isRecord()) {
        continue;
      }
      if (filter.keeps(new RecordView(cursor.buffer(), cursor.index()))) {
        kept.set(ordinal);
        keptCount++;
        keptBytes += cursor.bytes();
        keptHash =
            EntriesHash.add(keptHash, COMPACTED, cursor.offset() - keptNext, cursor.lengthAndCrc());
        keptMaxTimestamp = Math.max(keptMaxTimestamp, cursor.timestamp());
        keptNext = cursor.nextOffset();
      } else {
        removedCount++;
      }
    }
  }

  /**
   * Decides which records of a Kafka batch stay. They all share one log entry, so here {@link
   * #kept} has a bit per record, not per entry.
   */
  private void chooseKafkaRecords(EntryCursor cursor, boolean aborted) throws IOException {
    isKafkaBatch = true;
    try (KafkaRecords records = KafkaRecords.ofEntry(cursor.buffer(), cursor.index())) {
      for (int index = 0; !aborted && records.next(); index++) {
        kept.set(index, filter.keeps(records));
      }
      keptCount = kept.cardinality();
      removedCount = records.count() - keptCount;
    }
  }

  /**
   * Rewrites a Kafka batch with only the kept records. The batch still covers its original offsets,
   * so it needs no gap entry at its end.
   */
  private void rewriteKafkaBatch(BatchMarker marker, int position) throws IOException {
    int at = window.index(position, marker.bytes());
    try (OutputBuffer entry = new OutputBuffer(marker.bytes())) {
      BatchFilter.retain(window.buffer(), at, kept, entry);
      keptBytes = entry.size();
      keptMaxTimestamp = Entry.timestamp(entry.buffer(), 0);
      keptHash = EntriesHash.add(keptHash, entry.buffer().getLong(Entry.LENGTH));
      out.marker(compacted(marker));
      out.entry(entry.buffer(), 0, entry.size(), marker.baseOffset());
    }
  }

  private void copy(int from, int to, boolean onlyKept) throws IOException {
    EntryCursor cursor = new EntryCursor(window, from, to);
    for (int ordinal = 0; cursor.nextVerified(); ordinal++) {
      if (!onlyKept || kept.get(ordinal)) {
        out.entry(cursor.buffer(), cursor.index(), cursor.bytes(), cursor.offset());
      }
    }
  }

  private BatchMarker compacted(BatchMarker whole) {
    return new BatchMarker(
        whole.offset(),
        keptMaxTimestamp,
        (whole.flags() & ~BatchMarker.FLAG_IMPORTED) | COMPACTED,
        whole.producerEpoch(),
        whole.baseSequence(),
        whole.producerId(),
        keptBytes,
        whole.span(),
        EntriesHash.finish(keptHash),
        whole.logEpoch(),
        whole.baseOffset(),
        whole.appendTime(),
        whole.durableOffset(),
        whole.partitionHash());
  }
}
