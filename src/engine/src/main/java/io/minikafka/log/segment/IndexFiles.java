package io.minikafka.log.segment;

import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.LogFiles;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads and saves the offset and time indexes of one log's segments. The index files are caches:
 * they are never fsynced, are validated on load, and are rebuilt from the segment if any check
 * fails.
 *
 * <p>Methods block. Threads may work on different segments concurrently.
 */
public final class IndexFiles {
  private final Disk disk;
  private final Path directory;
  private final IntSupplier intervalBytes;
  private final Supplier<LogRules> rules;
  private final Supplier<DamageRanges> damage;
  private final BiConsumer<LogSegment, List<DamageRange>> onDamage;
  private final OpenSegments cache;

  /**
   * @param intervalBytes supplies the current index interval
   * @param rules supplies the current rules for validating batch headers
   * @param damage supplies the known corrupt ranges
   * @param onDamage receives the corrupt ranges that a rebuild finds
   */
  public IndexFiles(
      Disk disk,
      Path directory,
      IntSupplier intervalBytes,
      Supplier<LogRules> rules,
      Supplier<DamageRanges> damage,
      BiConsumer<LogSegment, List<DamageRange>> onDamage,
      OpenSegments cache) {
    this.cache = cache;
    this.disk = disk;
    this.directory = directory;
    this.intervalBytes = intervalBytes;
    this.rules = rules;
    this.damage = damage;
    this.onDamage = onDamage;
  }

  /**
   * Loads the indexes, or calls {@link #rebuild} if the files are invalid or the segment has known
   * corruption.
   */
  SegmentIndexes load(SealedSegment segment) throws IOException {
    if (damage.get().in(segment.baseOffset()).isEmpty()) {
      Extent extent = new Extent(segment.baseOffset(), segment.nextOffset(), segment.bytes());
      try (var lease = segment.file().use()) {
        SegmentIndexes loaded =
            read(disk, directory, extent, lease.file(), intervalBytes.getAsInt());
        if (loaded != null) {
          return loaded;
        }
      }
    }
    return rebuild(segment);
  }

  List<DamageRange> damageIn(SealedSegment segment) {
    return damage.get().in(segment.baseOffset());
  }

  /** Counts indexes that were just loaded or rebuilt against the cache limit. */
  void loaded(SealedSegment segment) {
    cache.used(segment);
  }

  /**
   * @param none whether the segment has no valid batch
   */
  boolean isLastBatchDamaged(SealedSegment segment, boolean none) {
    return damage.get().in(segment.baseOffset()).stream()
        .anyMatch(range -> none || range.to() >= segment.nextOffset());
  }

  /** Rebuilds the indexes, and saves them unless the scan found new corruption. */
  SegmentIndexes rebuild(SealedSegment segment) throws IOException {
    IndexRebuild.Result result = walk(segment, segment.nextOffset(), segment.bytes());
    if (result.found().isEmpty()) {
      save(segment, result.indexes());
    }
    return result.indexes();
  }

  /**
   * Scans a segment up to the offset {@code nextOffset} and the position {@code bytes}, and reports
   * new corruption.
   */
  public IndexRebuild.Result walk(LogSegment segment, long nextOffset, int bytes)
      throws IOException {
    IndexRebuild.Result result;
    try (var lease = segment.file().use()) {
      result =
          new IndexRebuild(
                  lease.file(),
                  rules.get(),
                  segment.baseOffset(),
                  nextOffset,
                  bytes,
                  intervalBytes.getAsInt(),
                  damage.get().in(segment.baseOffset()))
              .run();
    }
    if (!result.found().isEmpty()) {
      onDamage.accept(segment, result.found());
    }
    return result;
  }

  /**
   * Writes both index files. A failure is only logged, because a missing or broken file is rebuilt.
   */
  public void save(LogSegment segment, SegmentIndexes indexes) {
    try {
      write(LogFiles.offsetIndex(directory, segment.baseOffset()), indexes.offsets().encode());
      write(LogFiles.timeIndex(directory, segment.baseOffset()), indexes.times().encode());
    } catch (IOException e) {
      System.getLogger(IndexFiles.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "the index of {0} was not saved and will be rebuilt: {1}",
              segment.file().path(),
              e.getMessage());
    }
  }

  /** Deletes the indexes first, so that a killed process leaves none without its segment. */
  void deleteSegment(SealedSegment segment) throws IOException {
    LogFiles.deleteIndexes(disk, directory, segment.baseOffset());
    disk.delete(LogFiles.log(directory, segment.baseOffset()));
  }

  private void write(Path file, ByteBuffer content) throws IOException {
    disk.delete(file);
    try (DiskFile out = disk.open(file, Disk.Mode.CREATE)) {
      out.write(content, 0);
    }
  }

  record Extent(long baseOffset, long nextOffset, int bytes) {}

  /**
   * Reads a segment's index files. Returns null if either is missing or unreadable, has values out
   * of order or outside the segment, or does not match the segment's end.
   *
   * @param log the segment's file
   */
  static @Nullable SegmentIndexes read(
      Disk disk, Path directory, Extent extent, DiskFile log, int intervalBytes)
      throws IOException {
    long base = extent.baseOffset();
    Optional<OffsetIndex> offsets =
        content(disk, LogFiles.offsetIndex(directory, base))
            .flatMap(file -> OffsetIndex.decode(file, base, extent.nextOffset(), extent.bytes()));
    if (offsets.isEmpty()) {
      return null;
    }
    Optional<TimeIndex> times =
        content(disk, LogFiles.timeIndex(directory, base))
            .flatMap(file -> TimeIndex.decode(file, base, extent.nextOffset()));
    if (times.isEmpty()) {
      return null;
    }
    try {
      boolean trusted =
          endsRight(offsets.get(), extent, log, intervalBytes)
              && endsRight(times.get(), offsets.get(), extent, log);
      return trusted ? new SegmentIndexes(offsets.get(), times.get(), intervalBytes) : null;
    } catch (BadEntryException e) {
      return null;
    }
  }

  /**
   * Returns empty if the file is missing or unreadable, since it is only a cache.
   *
   * @throws IOException if the file is not at fault, as when descriptors run out
   */
  private static Optional<ByteBuffer> content(Disk disk, Path file) throws IOException {
    try {
      return AtomicFile.read(disk, file);
    } catch (OpenFileLimitException | ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      System.getLogger(IndexFiles.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "the index {0} cannot be read and will be rebuilt from the log: {1}",
              file,
              e);
      return Optional.empty();
    }
  }

  /**
   * Whether the offset index's last (offset, position) pair matches the segment, and is close
   * enough to the segment's end that no later pair is missing.
   */
  private static boolean endsRight(
      OffsetIndex offsets, Extent extent, DiskFile log, int intervalBytes) throws IOException {
    int last = offsets.count() - 1;
    int from = offsets.positionOrZero(last);
    long expected = last < 0 ? extent.baseOffset() : offsets.offset(last);
    EntryCursor cursor = new EntryCursor(log, extent.bytes(), EntryCursor.CHUNK_BYTES);
    cursor.seek(from, EntryCursor.CHUNK_BYTES);
    boolean first = true;
    while (cursor.read()) {
      if (first ? cursor.offset() != expected : cursor.offset() < expected) {
        return false;
      }
      // A pair may point at a batch header instead of the batch's first record, so allow for the
      // header's size.
      if (cursor.position() - from >= intervalBytes + BatchMarker.BYTES) {
        return false;
      }
      expected = cursor.nextOffset();
      first = false;
      cursor.advance();
    }
    return expected == extent.nextOffset();
  }

  /** Whether the time index ends with the segment's last batch. */
  private static boolean endsRight(
      TimeIndex times, OffsetIndex offsets, Extent extent, DiskFile log) throws IOException {
    int last = times.count() - 1;
    EntryCursor cursor = new EntryCursor(log, extent.bytes(), EntryCursor.CHUNK_BYTES);
    if (last < 0) {
      return onlyGapsUpTo(extent.nextOffset(), extent.baseOffset(), cursor);
    }
    int floor = offsets.floorByOffset(times.offset(last));
    cursor.seek(offsets.positionOrZero(floor), EntryCursor.CHUNK_BYTES);
    while (cursor.read()) {
      if (cursor.isMarker() && cursor.offset() == times.offset(last)) {
        if (cursor.checkMarker() != BatchMarker.Check.GOOD) {
          return false;
        }
        BatchMarker marker = cursor.marker();
        long end = (long) cursor.endPosition() + marker.bytes();
        if (marker.appendTime() != times.appendTime(last)
            || marker.maxTimestamp() > times.maxTimestamp(last)
            || marker.bytes() < 0
            || end > extent.bytes()) {
          return false;
        }
        cursor.seek((int) end, EntryCursor.CHUNK_BYTES);
        return onlyGapsUpTo(extent.nextOffset(), marker.baseOffset() + marker.span(), cursor);
      }
      if (cursor.offset() > times.offset(last)) {
        return false;
      }
      cursor.advance();
    }
    return false;
  }

  /**
   * Whether only consecutive gap entries (offsets without records) lie between the cursor and the
   * segment's end.
   */
  private static boolean onlyGapsUpTo(long nextOffset, long from, EntryCursor cursor)
      throws IOException {
    long expected = from;
    while (cursor.read()) {
      if (!cursor.isGap() || cursor.offset() != expected) {
        return false;
      }
      expected = cursor.nextOffset();
      cursor.advance();
    }
    return expected == nextOffset;
  }
}
