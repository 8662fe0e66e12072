package io.minikafka.log.read;

import io.minikafka.TopicIds;
import io.minikafka.bucket.BucketException;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Chain;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.BadEntryException;
import io.minikafka.log.segment.LogSegment;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.Part;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.TimeIndex;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.DownloadPendingException;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Entry;
import io.minikafka.record.PartitionHash;
import io.minikafka.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Serves reads from a snapshot of the log's state, without locking the log. It picks segments by
 * base offset, and {@link RangeFinder} finds the bytes in each. Thread-safe.
 *
 * <p>A segment consists of <em>entries</em>: batch headers, native records, whole Kafka batches,
 * and gaps (offsets without records). A <em>view</em> is the portion of a segment that readers may
 * see. A remote segment is stored in the bucket as objects called <em>parts</em>.
 */
public final class LogReader {
  /** Limits the segments in one response, so that tiny segments cannot pin too many descriptors. */
  private static final int MAX_PARTS = 64;

  /** A read is retried if it meets a missing file, a wrong index or corruption. */
  private static final int ATTEMPTS = 4;

  /**
   * A client that suspects corruption fetches with this size limit. The broker then verifies the
   * one entry that it returns.
   */
  private static final int DOUBT_BYTES = 1;

  private final OpenLog log;

  public LogReader(OpenLog log) {
    this.log = log;
  }

  /** See {@link io.minikafka.partition.PartitionStore#read}. */
  public ReadResult read(long offset, int maxBytes, boolean atLeastOne, long limitOffset)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return log.withCurrentState(state ->
            read(state, new Answer(state, offset, maxBytes, true), atLeastOne, limitOffset));
      } catch (SuspectSegmentException | BadEntryException e) {
        if (e instanceof SuspectSegmentException suspect) {
          if (suspect.inEntry) {
            log.damage().verifySegment(suspect.view, offset);
          } else {
            log.damage().rebuildIndexes(suspect.view);
          }
        }
        if (attempt == ATTEMPTS) {
          throw new IOException(
              "offset %d of %s: %s".formatted(offset, log.id(), e.getMessage()), e);
        }
      } catch (NoSuchFileException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** See {@link io.minikafka.partition.PartitionStore#readHere}. */
  public Optional<ReadResult> readHere(
      long offset, int maxBytes, boolean atLeastOne, long limitOffset) throws IOException {
    try {
      LogState state = log.state();
      Answer answer = new Answer(state, offset, maxBytes, false);
      return Optional.of(read(state, answer, atLeastOne, limitOffset));
    } catch (SuspectSegmentException | BadEntryException | NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** A segment disagrees with its index, or may be corrupt. */
  private static final class SuspectSegmentException extends IOException {
    private static final long serialVersionUID = 1;
    final transient LogState.View view;

    /** Whether checksums must be verified, because a scan of headers would miss the problem. */
    final boolean inEntry;

    SuspectSegmentException(LogState.View view, BadEntryException cause) {
      super(cause.getMessage(), cause);
      this.view = view;
      this.inEntry = false;
    }

    SuspectSegmentException(LogState.View view, RangeFinder.Range range) {
      super("position %d: corrupt entry".formatted(range.position()));
      this.view = view;
      this.inEntry = true;
    }
  }

  private ReadResult read(LogState state, Answer answer, boolean atLeastOne, long limitOffset)
      throws IOException {
    long offset = answer.next;
    if (!state.readable()) {
      return new ReadResult.Offline(state.offline());
    }
    long limit = Math.min(limitOffset, state.end());
    if (offset < state.start() || offset > limit) {
      return new ReadResult.OutOfRange(state.start(), limit);
    }
    if (offset == limit) {
      return new ReadResult.Entries(Bytes.EMPTY, offset);
    }
    Optional<DamageRange> damaged = state.damage().at(offset);
    if (damaged.isPresent()) {
      return new ReadResult.Damaged(damaged.get().from(), damaged.get().to());
    }
    try {
      answer.fill(atLeastOne, limit);
    } catch (NoSuchFileException
        | SuspectSegmentException
        | BadEntryException
        | DownloadPendingException
        | BucketException e) {
      if (answer.isEmpty()) {
        throw e;
      }
      // Return the entries found so far. The next read starts at the failure.
    } catch (IOException | RuntimeException | Error e) {
      answer.release();
      throw e;
    }
    Optional<DamageRange> reached =
        answer.isEmpty() && answer.next > offset
            ? state.damage().at(answer.next)
            : Optional.empty();
    if (reached.isPresent()) {
      // Report the corruption. After an empty response, the consumer would retry the same offset
      // forever.
      return new ReadResult.Damaged(reached.get().from(), reached.get().to());
    }
    // An empty result never advances the consumer's offset, even if the read skipped offsets that
    // compaction removed from the end of a remote part.
    return answer.isEmpty() ? new ReadResult.Entries(Bytes.EMPTY, offset) : answer.result();
  }

  /** Collects the slices of one response, one for each local segment or remote part. */
  private final class Answer {
    private final LogState state;
    private final boolean mayBlock;
    private final List<Blob> parts = new ArrayList<>(1);
    private long next;
    private int remainingBytes;

    /**
     * @param mayBlock whether slow I/O is allowed. If false, a read that must verify a whole batch
     *     throws {@link SuspectSegmentException} instead.
     */
    Answer(LogState state, long offset, int maxBytes, boolean mayBlock) {
      this.state = state;
      this.mayBlock = mayBlock;
      this.next = offset;
      this.remainingBytes = maxBytes;
    }

    void fill(boolean atLeastOne, long limit) throws IOException {
      for (int i = state.ordinalOf(next); i < state.viewCount() && next < limit; i++) {
        LogState.View view = state.view(i);
        boolean reachedEnd =
            view.segment() instanceof OffloadedSegment remote
                ? addRemote(i, remote, atLeastOne, limit)
                : add(view, view, atLeastOne && parts.isEmpty(), limit);
        if (!reachedEnd || !mayContinue()) {
          return;
        }
      }
    }

    private boolean mayContinue() {
      return parts.size() < MAX_PARTS && remainingBytes > 0 && state.damage().at(next).isEmpty();
    }

    /**
     * Reads a remote segment one part at a time, so that a lookup never crosses into an uncached
     * part.
     *
     * @return whether the read reached the end of the segment
     */
    private boolean addRemote(int ordinal, OffloadedSegment remote, boolean atLeastOne, long limit)
        throws IOException {
      if (!mayBlock) {
        throw new NoSuchFileException(remote.file().path().toString(), null, "in the bucket");
      }
      LogSegment following =
          ordinal + 1 < state.viewCount() ? state.view(ordinal + 1).segment() : null;
      do {
        Part part = remote.partAt(next);
        LogState.View upToPart = new LogState.View(remote, part.nextOffset(), part.end());
        add(state.view(ordinal), upToPart, atLeastOne && parts.isEmpty(), limit);
        if (next < part.nextOffset()) {
          return false;
        }
        remote.finished(part, following);
      } while (next < Math.min(limit, remote.nextOffset()) && mayContinue());
      return next == remote.nextOffset();
    }

    /**
     * Adds a slice of {@code view} to the response.
     *
     * @param view either {@code whole}, or a prefix of it that ends between batches
     * @return whether the read reached the end of the view
     */
    private boolean add(LogState.View whole, LogState.View view, boolean atLeastOne, long limit)
        throws IOException {
      LogSegment segment = view.segment();
      log.segments().used(segment);
      DiskFile file = segment.file().lease();
      boolean kept = false;
      try {
        if (!mayBlock && !file.isLocal()) {
          throw new NoSuchFileException(file.toString(), null, "evicted from the cache");
        }
        RangeFinder.Range range =
            new RangeFinder(view, state.damage(), file)
                .find(
                    next,
                    remainingBytes,
                    atLeastOne,
                    limitIn(view, view.bytes() < whole.bytes(), limit));
        if (!isSure(view, file, range, atLeastOne)) {
          throw new SuspectSegmentException(whole, range);
        }
        if (range.bytes() == 0) {
          next = range.nextOffset();
          return false;
        }
        parts.add(segment.file().slice(file, range.position(), range.bytes()));
        kept = true;
        // Update the estimate of what the page cache holds. A remote segment never counts as
        // cached, but reading it displaces other bytes.
        segment
            .hotBlocks()
            .touch(segment instanceof OffloadedSegment ? 0 : range.position(), range.bytes());
        next = range.nextOffset();
        remainingBytes -= range.bytes();
        return next == view.nextOffset();
      } catch (BadEntryException e) {
        throw new SuspectSegmentException(whole, e);
      } finally {
        if (!kept) {
          segment.file().unlease();
        }
      }
    }

    /**
     * Whether the first entry can be trusted. The broker verifies it if the client suspects
     * corruption, or if the client would be unable to detect a wrong offset.
     */
    private boolean isSure(
        LogState.View view, DiskFile file, RangeFinder.Range range, boolean atLeastOne)
        throws IOException {
      boolean doubted = atLeastOne && remainingBytes <= DOUBT_BYTES && range.bytes() > 0;
      if (doubted && !isIntact(file, range)) {
        return false;
      }
      return switch (range.first()) {
        case AS_ASKED -> true;
        case COMPACTED -> !doubted || isBatchGood(view);
        case UNSURE -> isBatchGood(view);
      };
    }

    /** Verifies the checksums in a range, which holds one entry and possibly its batch header. */
    private boolean isIntact(DiskFile file, RangeFinder.Range range) throws IOException {
      ByteBuffer in = ByteBuffer.allocate(range.bytes()).order(ByteOrder.LITTLE_ENDIAN);
      RecordCursor cursor = new RecordCursor(in, 0, file.read(in, range.position()));
      while (cursor.next()) {
        if (!Entry.checksumHolds(in, cursor.position())) {
          return false;
        }
      }
      return cursor.position() == range.bytes()
          && (!BatchMarker.isMarker(in, 0)
              || in.getLong(BatchMarker.PARTITION_HASH)
                  == PartitionHash.of(TopicIds.original(log.id())));
    }

    private boolean isBatchGood(LogState.View view) throws IOException {
      if (!mayBlock) {
        return false;
      }
      TimeIndex times = view.segment().indexes().times();
      try (TimeScan scan = new TimeScan(log, state, view, times, times.floorByOffset(next))) {
        return scan.isGoodAt(next);
      }
    }

    /** Returns the earliest of the requested limit, the next corrupt range and the view's end. */
    private RangeFinder.Limit limitIn(LogState.View view, boolean isPrefix, long limit) {
      Optional<DamageRange> damage = state.damage().next(next);
      if (damage.isPresent()
          && damage.get().from() <= Math.min(limit, view.nextOffset())
          && damage.get().segmentBase() == view.segment().baseOffset()) {
        return new RangeFinder.Limit(damage.get().from(), damage.get().fromPosition(), true);
      }
      return limit >= view.nextOffset()
          ? new RangeFinder.Limit(view.nextOffset(), view.bytes(), isPrefix)
          : new RangeFinder.Limit(limit, view.segment().positionOfNewest(limit), false);
    }

    boolean isEmpty() {
      return parts.isEmpty();
    }

    void release() {
      parts.forEach(Blob::release);
    }

    ReadResult result() {
      Blob blob = parts.size() == 1 ? parts.getFirst() : Chain.of(parts);
      return new ReadResult.Entries(blob, next);
    }
  }

  /** See {@link io.minikafka.partition.PartitionStore#readMayBlock}. */
  public boolean mayBlock(long offset, int maxBytes) {
    LogState state = log.state();
    if (!state.readable() || offset < state.start() || offset >= state.end()) {
      return false;
    }
    int first = state.ordinalOf(offset);
    if (first < 0 || state.damage().at(offset).isPresent()) {
      // The read fails without I/O: the offset is corrupt, or the first segment is missing.
      return false;
    }
    if (maxBytes <= DOUBT_BYTES) {
      return true;
    }
    long remaining = maxBytes;
    long next = offset;
    for (int i = first; i < state.viewCount() && remaining > 0; i++) {
      LogState.View view = state.view(i);
      int position = approximatePosition(view.segment(), next);
      if (position < 0) {
        return true;
      }
      int bytes = (int) Math.min(remaining, view.bytes() - position);
      if (!view.segment().hotBlocks().isHot(position, bytes)) {
        return true;
      }
      remaining -= bytes;
      next = view.nextOffset();
    }
    return false;
  }

  /** Returns −1 if the lookup would need disk I/O. */
  private static int approximatePosition(LogSegment segment, long offset) {
    return switch (segment) {
      case ActiveSegment active -> active.indexes().offsets().nearbyPosition(offset);
      case SealedSegment sealed -> sealed.approximatePosition(offset);
    };
  }
}
