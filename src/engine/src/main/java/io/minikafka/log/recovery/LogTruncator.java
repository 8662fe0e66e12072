package io.minikafka.log.recovery;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.Quarantine;
import io.minikafka.log.file.StorageMode;
import io.minikafka.log.segment.ClosingGap;
import io.minikafka.log.segment.Padding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies a {@link Verdict} to a log's files. It first copies the torn tail to the quarantine
 * directory, then deletes whole segments, newest first, and finally truncates the last remaining
 * one. In this order, the next recovery can continue after a crash at any step.
 *
 * <p>Not thread-safe.
 */
final class LogTruncator {
  private final Disk disk;
  private final StorageMode mode;
  private final PartitionId id;
  private final Path directory;
  private final Quarantine quarantine;

  LogTruncator(Disk disk, StorageMode mode, PartitionId id, Path directory, Quarantine quarantine) {
    this.disk = disk;
    this.mode = mode;
    this.id = id;
    this.directory = directory;
    this.quarantine = quarantine;
  }

  /**
   * Truncates the torn tail.
   *
   * @param closing a gap entry (offsets without records) to append. It is present if compaction
   *     removed the final records of the last remaining batch. Without the gap, consumers would
   *     stop short of the log end.
   * @return the bytes truncated, apart from zero padding
   */
  long cut(List<SegmentReport> segments, Verdict.Cut cut, Optional<ClosingGap> closing)
      throws IOException {
    long bytes = 0;
    for (int i = Math.max(cut.ordinal(), 0); i < segments.size(); i++) {
      SegmentReport segment = segments.get(i);
      int from = i == cut.ordinal() ? cut.position() : 0;
      if (from < segment.bytes() && !isPadding(segment, from)) {
        bytes += segment.bytes() - from;
        // A cluster needs no copy. It has verified that the tail matches what was written, so
        // the tail cannot hold corrupt records.
        if (mode.mayTearWrites()) {
          try (DiskFile file = open(segment, Disk.Mode.READ)) {
            quarantine.copy(id, segment.baseOffset(), file, from, segment.bytes());
          }
        }
      }
    }
    for (int i = segments.size() - 1; i > cut.ordinal(); i--) {
      removeSegment(segments.get(i).baseOffset());
    }
    Disk.forceNames(disk, directory);
    if (closing.isPresent()) {
      replace(segments.get(cut.ordinal()), cut.position(), closing.get());
    } else if (cut.ordinal() >= 0 && cut.position() < segments.get(cut.ordinal()).bytes()) {
      try (DiskFile file = open(segments.get(cut.ordinal()), Disk.Mode.WRITE)) {
        file.truncate(cut.position());
        file.force();
      }
    }
    return bytes;
  }

  private boolean isPadding(SegmentReport segment, int from) throws IOException {
    try (DiskFile file = open(segment, Disk.Mode.READ)) {
      return Padding.startsAt(file, from, segment.bytes());
    }
  }

  /** Atomically replaces a segment with its first {@code to} bytes and a closing gap. */
  private void replace(SegmentReport segment, int to, ClosingGap closing) throws IOException {
    Path cleaned = LogFiles.cleaned(directory, segment.baseOffset());
    disk.delete(cleaned);
    try (DiskFile in = open(segment, Disk.Mode.READ);
        DiskFile out = disk.open(cleaned, Disk.Mode.CREATE)) {
      in.copyTo(out, 0, to, 0);
      closing.write(out);
      out.force();
    } catch (DiskFullException e) {
      throw noRoom(e);
    }
    disk.rename(cleaned, LogFiles.log(directory, segment.baseOffset()));
    Disk.forceNames(disk, directory);
  }

  /** Finishes interrupted retention or offloading by deleting these segments, oldest first. */
  void removeExpired(List<Long> baseOffsets) throws IOException {
    for (long base : baseOffsets) {
      removeSegment(base);
    }
  }

  /**
   * Fsyncs the kept data, which may be only in the page cache after a process crash. Bytes not
   * known to be durable are rewritten first. If an fsync failed in the previous process, the kernel
   * may have marked unwritten pages as clean, and another fsync would skip them and report success.
   *
   * @param durable the offset below which everything was fsynced
   * @return the segments in which bytes were rewritten
   */
  List<SegmentReport> force(List<SegmentReport> kept, long durable) throws IOException {
    if (!mode.mayTearWrites()) {
      // In a cluster, all data found at startup is durable, so only the changes of this recovery
      // need an fsync.
      if (!disk.omitsOrderingFsyncs()) {
        Disk.forceNames(disk, directory);
      }
      return List.of();
    }
    List<SegmentReport> rewritten = new ArrayList<>();
    for (SegmentReport segment : kept) {
      // A segment that was not scanned is below the durable offset, so it is already fsynced.
      if (segment.scanned()) {
        int from = segment.durableBytes(durable);
        try (DiskFile file = open(segment, Disk.Mode.WRITE)) {
          file.copyTo(file, from, segment.bytes(), from);
          file.force();
        } catch (DiskFullException e) {
          throw noRoom(e);
        }
        if (from < segment.bytes()) {
          rewritten.add(segment);
        }
      }
    }
    Disk.forceNames(disk, directory);
    Disk.forceNames(disk, directory.resolveSibling("").normalize());
    return List.copyOf(rewritten);
  }

  /**
   * Wraps a full-disk error. A plain IOException takes only this partition offline, so the others
   * can start and free space.
   */
  private static IOException noRoom(DiskFullException cause) {
    return new IOException("no disk space to rewrite the log tail: " + cause.getMessage(), cause);
  }

  private void removeSegment(long base) throws IOException {
    LogFiles.deleteIndexes(disk, directory, base);
    disk.delete(LogFiles.log(directory, base));
  }

  private DiskFile open(SegmentReport segment, Disk.Mode mode) throws IOException {
    return disk.open(LogFiles.log(directory, segment.baseOffset()), mode);
  }
}
