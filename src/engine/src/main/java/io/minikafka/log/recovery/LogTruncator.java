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
 * Carries out a verdict on the files of one log. Each step leaves a state that the next recovery
 * understands: later segments go before earlier ones, names before bytes, copies before either.
 *
 * <p>One thread.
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
   * Cuts the torn tail.
   *
   * @param closing what the last batch that stays lacks then
   * @return the bytes truncated, apart from padding
   */
  long cut(List<SegmentReport> segments, Verdict.Cut cut, Optional<ClosingGap> closing)
      throws IOException {
    long bytes = 0;
    for (int i = Math.max(cut.ordinal(), 0); i < segments.size(); i++) {
      SegmentReport segment = segments.get(i);
      int from = i == cut.ordinal() ? cut.position() : 0;
      if (from < segment.bytes() && !isPadding(segment, from)) {
        bytes += segment.bytes() - from;
        // In a cluster, a torn tail is verified as written, so it cannot be corrupt records.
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

  /** Puts the front of a segment in its place, with a gap at its end. */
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

  /** Ends what retention began: segments below the log start, oldest first. */
  void removeExpired(List<Long> baseOffsets) throws IOException {
    for (long base : baseOffsets) {
      removeSegment(base);
    }
  }

  /**
   * Makes what is kept durable: it may have been written just before a crash of the process. What
   * is not known to be durable is written again before it is forced: if a force of the process that
   * was killed had failed, its pages may count as clean although the disk does not hold them, and
   * to force them again would do nothing and report success.
   *
   * @param durable all below it was forced
   * @return the segments of which bytes were written again
   */
  List<SegmentReport> force(List<SegmentReport> kept, long durable) throws IOException {
    if (!mode.mayTearWrites()) {
      // What a takeover finds is durable, so only the changes of this recovery need an fsync.
      if (!disk.omitsOrderingFsyncs()) {
        Disk.forceNames(disk, directory);
      }
      return List.of();
    }
    List<SegmentReport> rewritten = new ArrayList<>();
    for (SegmentReport segment : kept) {
      // What was not read lies below the durable offset and was forced long ago.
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
    return rewritten;
  }

  /** Offline, this partition does not keep the others from starting and making room. */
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
