package io.minikafka.broker.share;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.fetch.PartitionData;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareRequest.Adjustment;
import io.minikafka.kafkabatch.BatchSpan;
import io.minikafka.result.BrokerError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Matches the offsets that a share fetch acquired in one partition with the batches that were read
 * for them. Any difference becomes an adjustment, which tells the coordinator, for example, which
 * offsets have no record or were not sent. Used by one thread at a time.
 */
public final class ShareRead {
  /**
   * The average bytes per offset and the largest batch size in the previous read. A read is limited
   * in bytes, so these sizes are used to predict how many bytes the acquired offsets need.
   */
  record Sizes(double bytesPerOffset, int batchBytes) {
    static final Sizes UNKNOWN = new Sizes(0, 256 << 10);

    /** A read of native records can end anywhere, so it needs only a small margin. */
    Sizes withoutBatches() {
      return equals(UNKNOWN) ? this : new Sizes(bytesPerOffset, Math.min(batchBytes, 8 << 10));
    }

    /** Estimates the bytes to read, allowing 25% extra and a partly acquired batch at each end. */
    int bytesFor(long offsets) {
      return (int) (1.25 * bytesPerOffset * (double) offsets + 2.0 * batchBytes + 4096);
    }
  }

  private final ShareWatches.Watch watch;
  private final PartitionId partition;
  private final List<DeliveredRange> acquired;
  final long first;
  final long end;

  /** The batches that have records for the group. */
  private final List<BatchSpan> batches = new ArrayList<>();

  /**
   * The offset up to which the log was read. Between {@link #first} and this offset, only the
   * offsets in {@link #batches} can have records.
   */
  private long coveredEnd;

  /** Whether the worker also wants the rest of the first batch, if its offsets end inside it. */
  private boolean wholeBatch;

  ShareRead(ShareWatches.Watch watch, PartitionId partition, List<DeliveredRange> acquired) {
    this.watch = watch;
    this.partition = partition;
    this.acquired = acquired;
    this.first = acquired.getFirst().first();
    this.end = acquired.getLast().end();
    this.coveredEnd = first;
  }

  int maxBytes(boolean wholeBatches) {
    Sizes sizes = watch.sizes.getOrDefault(partition, Sizes.UNKNOWN);
    return (wholeBatches ? sizes : sizes.withoutBatches()).bytesFor(end - first);
  }

  void onMiss(int downloads, long nowNanos) {
    watch.onMiss(partition, downloads, nowNanos);
  }

  /**
   * Notes the Kafka batches of a read, and removes the batches that lie beyond the acquired
   * offsets.
   */
  void scan(BufferPool.Loan records, int storedBytes, boolean wholeBatch) {
    this.wholeBatch = wholeBatch;
    List<BatchSpan> all = BatchSpan.of(records.buffer().limit(records.length()));
    batches.clear();
    int keptBytes = 0;
    for (BatchSpan batch : all) {
      if (batch.first() >= end) {
        coveredEnd = batch.first();
        break;
      }
      if (batch.hasRecords()) {
        batches.add(batch);
      }
      coveredEnd = batch.end();
      keptBytes += batch.bytes();
    }
    // Keep at least one batch, because an empty result would make the fetcher continue reading.
    records.cutTo(Math.max(keptBytes, all.getFirst().bytes()));
    watch.sizes.put(
        partition,
        new Sizes(
            (double) storedBytes / (double) (all.getLast().end() - all.getFirst().first()),
            all.stream().mapToInt(BatchSpan::bytes).max().orElseThrow()));
  }

  /** Forgets the records of an earlier read, whose result the fetcher has dropped. */
  void restart() {
    batches.clear();
  }

  /** Notes that the log was read up to offset {@code next}. */
  void cover(long next) {
    coveredEnd = next;
  }

  /** Notes the next native record, and returns whether the fetch has acquired it. */
  boolean onRecord(long offset) {
    boolean continues = !batches.isEmpty() && batches.getLast().end() == offset;
    batches.add(
        new BatchSpan(continues ? batches.removeLast().first() : offset, offset + 1, 0, true));
    coveredEnd = offset + 1;
    for (DeliveredRange range : acquired) {
      if (offset < range.end()) {
        return offset >= range.first();
      }
    }
    return false;
  }

  /** Records the result. The fetcher may have dropped the batches that {@link #scan} saw. */
  void complete(PartitionData read) {
    if (read.records().length() == 0) {
      batches.clear();
      coveredEnd = read.error() == BrokerError.NONE ? read.to() : first;
    }
  }

  /** The acquired offsets that lie in batches with records. */
  List<DeliveredRange> delivered() {
    List<DeliveredRange> delivered = new ArrayList<>();
    int next = 0;
    for (DeliveredRange range : acquired) {
      while (next < batches.size() && batches.get(next).end() <= range.first()) {
        next++;
      }
      for (int i = next; i < batches.size() && batches.get(i).first() < range.end(); i++) {
        long from = Math.max(range.first(), batches.get(i).first());
        long to = Math.min(range.end(), batches.get(i).end());
        append(delivered, new DeliveredRange(from, to, range.count()));
      }
    }
    return delivered;
  }

  /**
   * Appends a range, merging it with the last range if they are adjacent and have equal delivery
   * counts.
   */
  static void append(List<DeliveredRange> ranges, DeliveredRange next) {
    boolean continues =
        !ranges.isEmpty()
            && ranges.getLast().end() == next.first()
            && ranges.getLast().count() == next.count();
    long from = continues ? ranges.removeLast().first() : next.first();
    ranges.add(new DeliveredRange(from, next.end(), next.count()));
  }

  /** Returns the adjustment that gives all acquired offsets back to the coordinator. */
  Adjustment nothingSent() {
    List<OffsetRange> unsent =
        acquired.stream().map(range -> new OffsetRange(range.first(), range.end())).toList();
    return new Adjustment(List.of(), unsent, Optional.empty());
  }

  /** Whether the read got past the first acquired offset. */
  boolean madeProgress() {
    return coveredEnd > first;
  }

  /**
   * Returns the adjustment for the coordinator, or empty if exactly the acquired offsets are sent.
   */
  Optional<Adjustment> adjustment() {
    List<OffsetRange> absent = new ArrayList<>();
    long from = first;
    for (BatchSpan batch : batches) {
      if (batch.first() > from) {
        absent.add(new OffsetRange(from, batch.first()));
      }
      from = Math.max(from, batch.end());
    }
    if (coveredEnd > from) {
      absent.add(new OffsetRange(from, coveredEnd));
    }
    List<OffsetRange> unsent =
        acquired.stream()
            .filter(range -> range.end() > coveredEnd)
            .map(range -> new OffsetRange(Math.max(range.first(), coveredEnd), range.end()))
            .toList();
    Optional<OffsetRange> rest =
        batches.stream()
            .findFirst()
            .filter(batch -> wholeBatch && batch.end() > end && acquired.getLast().count() == 1)
            .map(batch -> new OffsetRange(end, batch.end()));
    return absent.isEmpty() && unsent.isEmpty() && rest.isEmpty()
        ? Optional.empty()
        : Optional.of(new Adjustment(absent, unsent, rest));
  }
}
