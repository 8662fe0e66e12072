package io.minikafka.broker.records.scan;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.fetch.EntryVerifier;
import io.minikafka.broker.records.scan.Skipped.Reason;
import io.minikafka.bucket.BucketException;
import io.minikafka.codec.Blob;
import io.minikafka.kafkabatch.InvalidBatchException;
import io.minikafka.kafkabatch.KafkaRecords;
import io.minikafka.kafkabatch.OutputBuffer;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.partition.CommittedRead;
import io.minikafka.partition.DownloadPendingException;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.Partition;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.RecordCursor;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Visits the records of one read from a log, after verifying their checksums. The bytes stay off
 * the heap. Offsets that cannot be read are reported and passed over. Blocks; one thread at a time.
 */
public final class LogScanner {
  /** The log returns the first entry whatever its size, so this reads one record or Kafka batch. */
  public static final int ONE_ENTRY_BYTES = 2;

  /** The same, but the log first verifies the entry, and records any corruption. */
  private static final int VERIFIED_ENTRY_BYTES = 1;

  private final RecordFields fields = new RecordFields();
  private final Visibility visibility;
  private final StepTimer timer;
  private long position;
  private long readEnd;
  private long firstEntryOffset;
  private long bytes;
  private long records;

  /** Once set, only cached parts are read: each request would wait for its whole deadline. */
  private @Nullable BucketException bucketFailure;

  public interface Visitor {
    /** Returns whether to go on. If it throws, the scan stops before this record. */
    boolean visit(RecordFields record);

    void skipped(Skipped range);

    /**
     * @param from can be before the start of the scan
     * @param unused the gap was appended, after a loss or by an import
     */
    default void gap(long from, long to, boolean unused) {}
  }

  public LogScanner(Visibility visibility) {
    this(visibility, StepTimer.unlimited());
  }

  public LogScanner(Visibility visibility, StepTimer timer) {
    this.visibility = visibility;
    this.timer = timer;
  }

  /** The offset at which the last scan stopped, also if it threw. */
  public long position() {
    return position;
  }

  /** The offset after the entries that are being visited. */
  long readEnd() {
    return readEnd;
  }

  /** Where the last scan's first entry begins. It is before the scan's start in a Kafka batch. */
  public long firstEntryOffset() {
    return firstEntryOffset;
  }

  /** The refusal for a range that was skipped as unreadable. */
  Refusal refusal(Skipped range) {
    return bucketFailure == null
        ? range.storageFailure()
        : Refusal.of(BrokerError.BUCKET_UNAVAILABLE, range.message());
  }

  public long bytes() {
    return bytes;
  }

  public long records() {
    return records;
  }

  /** Advances by at least one offset, and at most to {@code to}, which must have been visible. */
  public void scan(Target target, long from, long to, int maxBytes, Visitor visitor) {
    position = from;
    firstEntryOffset = from;
    timer.start();
    try {
      try {
        readUnlessDown(target, to, maxBytes, visitor);
      } catch (CorruptEntryException | InvalidBatchException _) {
        if (position == from) {
          readUnlessDown(target, to, VERIFIED_ENTRY_BYTES, visitor);
        }
      }
    } catch (CorruptEntryException | InvalidBatchException e) {
      long end = Math.clamp(readEnd, position + 1, to);
      skip(target, end, Reason.CORRUPT, "are corrupt: " + e.getMessage(), visitor);
    } catch (BucketException e) {
      // The local records after these can still be searched.
      long end = Math.clamp(target.partition().maintenance().remoteEnd(), position + 1, to);
      skip(target, end, Reason.UNREADABLE, "cannot be read: " + e.getMessage(), visitor);
    } catch (IOException e) {
      String cause = target.partition().closeReason().map(Refusal::message).orElse(e.getMessage());
      skip(target, to, Reason.UNREADABLE, "cannot be read: " + cause, visitor);
    }
    position = Math.min(position, to);
  }

  /** The first offset with at least this timestamp; −1 if there is none. */
  public long offsetForTime(Target target, long timestamp) throws IOException {
    return unlessDown(() -> target.partition().offsetForTime(timestamp)).offset();
  }

  private void readUnlessDown(Target target, long to, int maxBytes, Visitor visitor)
      throws IOException {
    unlessDown(() -> {
      read(target, to, maxBytes, visitor);
      return true;
    });
  }

  private <T> T unlessDown(NonBlockingReader.Read<T> read) throws IOException {
    BucketException failure = bucketFailure;
    try {
      return failure == null || failure.isMissing()
          ? read.call()
          : NonBlockingReader.cachedOnly(read);
    } catch (DownloadPendingException e) {
      throw failure == null ? e : failure;
    } catch (BucketException e) {
      bucketFailure = e;
      throw e;
    }
  }

  private void skip(Target target, long end, Reason reason, String detail, Visitor visitor) {
    visitor.skipped(new Skipped(target, position, end, reason, detail));
    position = end;
  }

  private void read(Target target, long to, int maxBytes, Visitor visitor) throws IOException {
    Partition partition = target.partition();
    long stableEnd = partition.lastStableOffset();
    CommittedRead stable =
        position < stableEnd
            ? partition.readCommitted(position, maxBytes, true, true).orElseThrow()
            : null;
    if (stable != null
        && visibility.pending()
        && stable.result() instanceof ReadResult.Damaged damaged
        && position < damaged.from()) {
      // These records are intact, but the outcome of their transaction may be in the corruption.
      stable = null;
    }
    switch (stable == null ? partition.read(position, maxBytes, true) : stable.result()) {
      case ReadResult.Entries(Blob blob, long next) when blob.length() == 0 -> {
        // Compaction has left nothing up to the limit of the read.
        position = next > position ? next : stable == null ? to : stableEnd;
      }
      case ReadResult.Entries(Blob blob, long next) -> {
        readEnd = next;
        try (OutputBuffer stored = new OutputBuffer(blob.length());
            OutputBuffer spill = new OutputBuffer(0)) {
          blob.copyTo(stored.buffer());
          walk(target, stored.buffer().flip(), stable, spill, to, visitor);
        } finally {
          blob.release();
        }
      }
      case ReadResult.Damaged(long from, long end) -> {
        String detail =
            position < from ? "are corrupt, or their transaction's outcome is" : "are corrupt";
        skip(target, Math.min(end, to), Reason.CORRUPT, detail, visitor);
      }
      case ReadResult.OutOfRange(long start, long _) when position < start ->
          skip(target, Math.min(start, to), Reason.DELETED, "have been deleted", visitor);
      case ReadResult.OutOfRange _ ->
          skip(target, to, Reason.LOST, "were truncated by a repair", visitor);
      case ReadResult.Offline(String reason) -> throw new IOException(reason);
    }
  }

  private void walk(
      Target target,
      ByteBuffer in,
      @Nullable CommittedRead stable,
      OutputBuffer spill,
      long to,
      Visitor visitor)
      throws IOException {
    RecordCursor cursor = new RecordCursor(in, 0, in.limit());
    EntryVerifier verifier = new EntryVerifier(in, target.partition().hash(), position);
    int headerAt = -1;
    boolean more = true;
    while (more && position < to && verifier.next(cursor)) {
      bytes += cursor.end() - cursor.position();
      if (cursor.offset() >= to) {
        position = to;
      } else if (cursor.type() == RecordCursor.EntryType.BATCH_HEADER) {
        headerAt = cursor.position();
        fields.appendTime = in.getLong(headerAt + BatchMarker.APPEND_TIME);
      } else if (cursor.nextOffset() > position) {
        more =
            switch (cursor.type()) {
              case RECORD -> {
                fields.setNative(in, cursor.position());
                yield visit(visitor);
              }
              case KAFKA_BATCH -> walkBatch(in, headerAt, cursor, stable, spill, to, visitor);
              case GAP, BATCH_HEADER ->
                  passGap(target, cursor, isAppended(in, headerAt, cursor), to, visitor);
            };
      }
    }
    if (more) {
      position = Math.max(position, readEnd);
    }
  }

  private static boolean isAppended(ByteBuffer in, int headerAt, RecordCursor gap) {
    return headerAt >= 0
        && gap.position() == headerAt + BatchMarker.BYTES
        && (BatchMarker.read(in, headerAt).flags() & BatchMarker.FLAG_IMPORTED) != 0;
  }

  private boolean passGap(
      Target target, RecordCursor gap, boolean unused, long to, Visitor visitor) {
    position = Math.max(position, gap.offset());
    if (!gap.isLostGap()) {
      visitor.gap(gap.offset(), gap.nextOffset(), unused);
      position = gap.nextOffset();
      return true;
    }
    skip(target, Math.min(gap.nextOffset(), to), Reason.LOST, "were removed by a repair", visitor);
    return false;
  }

  private boolean walkBatch(
      ByteBuffer in,
      int headerAt,
      RecordCursor batch,
      @Nullable CommittedRead stable,
      OutputBuffer spill,
      long to,
      Visitor visitor)
      throws IOException {
    if (headerAt < 0) {
      throw new CorruptEntryException(position, "the batch header is missing");
    }
    firstEntryOffset = Math.min(firstEntryOffset, batch.offset());
    int flags = TransactionFlags.of(in, headerAt);
    TransactionOutcome outcome =
        flags == 0 ? TransactionOutcome.NONE : outcome(BatchMarker.read(in, headerAt), stable);
    if (!TransactionFlags.isControl(flags)
        && (outcome != TransactionOutcome.ABORTED || visibility.aborted())) {
      try (KafkaRecords kafka = KafkaRecords.ofEntry(in, batch.position())) {
        while (kafka.next() && kafka.offset() < to) {
          if (kafka.offset() >= position) {
            fields.setKafka(kafka, outcome, spill);
            if (!visit(visitor)) {
              return false;
            }
          }
        }
      }
      if (position < batch.nextOffset()) {
        visitor.gap(position, batch.nextOffset(), false);
      }
    }
    position = batch.nextOffset();
    return true;
  }

  private static TransactionOutcome outcome(BatchMarker header, @Nullable CommittedRead stable) {
    if (stable == null) {
      return TransactionOutcome.PENDING;
    }
    return stable.aborted().test(header)
        ? TransactionOutcome.ABORTED
        : TransactionOutcome.COMMITTED;
  }

  private boolean visit(Visitor visitor) {
    timer.beforeRecord();
    boolean more = visitor.visit(fields) && !timer.isOverAfter(fields);
    position = fields.offset + 1;
    records++;
    return more;
  }
}
