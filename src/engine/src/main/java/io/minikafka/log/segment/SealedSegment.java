package io.minikafka.log.segment;

import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.remote.RemoteSegment;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A segment that grows no more. Descriptor and indexes are there on demand and may be dropped when
 * others are used more; the indexes once they are saved, the descriptor once the file is fsynced.
 *
 * <p>Any thread. {@link #indexes} may block.
 */
public sealed class SealedSegment extends LogSegment permits OffloadedSegment {
  /** See {@link #lastAppendTime}: the segment is damaged. */
  public static final long TIME_NOT_KNOWN = Long.MAX_VALUE;

  /** See {@link #lastAppendTime}: compaction has left no batch in it. */
  public static final long NO_BATCH = Long.MIN_VALUE;

  private static final long NOT_ASKED = Long.MIN_VALUE + 1;

  private final long nextOffset;
  private final int bytes;
  final IndexFiles indexFiles;

  /** In memory or not; published by being written. */
  private volatile @Nullable SegmentIndexes indexes;

  /** Kept beyond the indexes; retention asks again and again. */
  private volatile long lastAppendTime = NOT_ASKED;

  /** Bytes and length were forced since it was sealed. */
  private volatile boolean forced;

  /** The index files were written since it was sealed, or writing them was given up. */
  private volatile boolean saved;

  /** Written only under this: no index file may be written any more. */
  private volatile boolean deleted;

  /**
   * @param indexes kept in memory until {@link #saveIndexes}; null to load them on demand
   * @param forced whether the file is already durable
   */
  public SealedSegment(
      OffsetRange range,
      int bytes,
      SegmentFile file,
      HotBlocks hotBlocks,
      IndexFiles indexFiles,
      @Nullable SegmentIndexes indexes,
      boolean forced) {
    super(range.from(), file, hotBlocks);
    this.nextOffset = range.to();
    this.bytes = bytes;
    this.indexFiles = indexFiles;
    this.indexes = indexes;
    this.forced = forced;
    this.saved = indexes == null;
  }

  /** Base offset of the segment behind it. */
  public long nextOffset() {
    return nextOffset;
  }

  public int bytes() {
    return bytes;
  }

  /** Where its bytes are in the bucket; null for a local segment. */
  public @Nullable RemoteSegment remote() {
    return null;
  }

  /** Makes the next reads of a remote segment use the bucket's bytes. May block. */
  public void discardCachedParts() throws IOException {}

  /** When its first batch was appended, ms; {@link #NO_BATCH} if it has none. May block. */
  public long firstAppendTime() throws IOException {
    return indexes().firstAppendTime();
  }

  @Override
  public SegmentIndexes indexes() throws IOException {
    SegmentIndexes present = indexes;
    if (present == null) {
      synchronized (this) {
        present = indexes;
        if (present == null) {
          // Fails if the segment was given up: the files of that name are not its own any more.
          present = indexFiles.load(this);
          indexes = present;
          indexFiles.loaded(this);
        }
      }
    }
    return present;
  }

  /**
   * When its last batch was appended, ms; {@link #TIME_NOT_KNOWN} if that is damaged, so that
   * nothing is given up on a guess; {@link #NO_BATCH}. May block.
   */
  public long lastAppendTime() throws IOException {
    long known = lastAppendTime;
    if (known == NOT_ASKED) {
      known = indexes().lastAppendTime();
      if (indexFiles.isLastBatchDamaged(this, known == NO_BATCH)) {
        known = TIME_NOT_KNOWN;
      }
      lastAppendTime = known;
    }
    return known;
  }

  /** See {@link OffsetIndex#nearbyPosition}; −1 also if the lookup needs the disk. */
  public int approximatePosition(long offset) {
    SegmentIndexes present = indexes;
    return present == null || !file.isOpenAndLocal()
        ? -1
        : present.offsets().nearbyPosition(offset);
  }

  /** Throws away what is believed to be in it and walks the log instead; blocks. */
  public synchronized void rebuildIndexes() throws IOException {
    indexes = indexFiles.rebuild(this);
    indexFiles.loaded(this);
  }

  /** Writes the index files after sealing; a failure costs only a rebuild later. Blocks. */
  public synchronized void saveIndexes() {
    SegmentIndexes present = indexes;
    if (present != null && !deleted) {
      indexFiles.save(this, present);
    }
    saved = true;
  }

  public boolean isForced() {
    return forced;
  }

  public void forced() {
    forced = true;
  }

  /** Whether the indexes can be had again if they are dropped. */
  boolean mayBeDropped() {
    return saved && !deleted;
  }

  public int memoryBytes() {
    SegmentIndexes present = indexes;
    return present == null ? 0 : present.memoryBytes();
  }

  /**
   * Makes the indexes in memory sparser, and returns their new size. The files stay as they are.
   */
  int shrinkIndexesTo(int maxBytes) {
    SegmentIndexes present = indexes;
    if (present != null) {
      present.shrinkTo(maxBytes);
    }
    return memoryBytes();
  }

  /** Lets go of descriptor and indexes until they are needed again. */
  void drop() {
    if (mayBeDropped()) {
      indexes = null;
      if (forced) {
        file.letGo();
      }
    }
  }

  /**
   * Another takes its place and its name: it gets no new reader, and touches no file any more. Who
   * still reads keeps the bytes. Waits for a walk that is under way.
   */
  public synchronized void giveUp() {
    deleted = true;
    file.retire();
  }

  /** Removes the files. Who still reads keeps the bytes; blocks. */
  public synchronized void delete() throws IOException {
    deleted = true;
    file.retire();
    indexFiles.deleteSegment(this);
  }
}
