package io.minikafka.log.recovery;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.Utf8Paths;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.CheckpointFile;
import io.minikafka.log.file.DamageFile;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.segment.LogRules;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.Window;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Renames files whose names have non-ASCII digits. An old broker (up to version 0.7.0) wrote the
 * offsets in file names with its locale's digits, such as Arabic-Indic, and then overlooked those
 * files after a restart. The renaming runs before the journal's replay, which would otherwise treat
 * such a segment as deleted.
 *
 * <ol>
 *   <li>Look for conflicts: two files for the same offsets. A partition with a conflict is not
 *       touched, and stays offline.
 *   <li>Correct the checkpoint and the stored list of corrupt ranges, which may both treat the
 *       overlooked files as missing.
 *   <li>Rename the files, and fsync their directory.
 * </ol>
 *
 * <p>Step 2 is repeatable, and is durable before step 3 begins. After a crash, the next startup can
 * therefore finish a partial renaming. Blocks, and runs on one thread.
 *
 * <p>A restore from an archive or a recovery point also writes ASCII digits.
 */
public final class LocalizedFiles {
  private final Disk disk;
  private final Path data;

  /**
   * @param checkpoint the checkpoint to use instead of the loaded one
   * @param offline the partitions that must not be opened, with the reason
   */
  public record Result(CheckpointFile.Loaded checkpoint, Map<PartitionId, String> offline) {}

  public LocalizedFiles(Disk disk, Path data) {
    this.disk = disk;
    this.data = data;
  }

  public Result renameAll(CheckpointFile file, CheckpointFile.Loaded loaded) throws IOException {
    List<PartitionId> partitions = affectedPartitions();
    Map<PartitionId, String> offline = new HashMap<>();
    Map<PartitionId, CheckpointEntry> entries = new HashMap<>(loaded.entries());
    boolean outdated = false;
    for (PartitionId id : partitions) {
      try {
        Map.Entry<Long, Path> last = segments(id).lastEntry();
        if (last != null && isLocalized(last.getValue())) {
          SegmentScan scan = scan(id, last);
          if (scan.nextOffset() > loaded.entry(id).map(CheckpointEntry::end).orElse(0L)) {
            // The segment has batches after the checkpoint's log end, so the old broker overlooked
            // them. The old broker never recovered the overlooked segments, so they may end in a
            // torn write even after a clean shutdown.
            outdated = true;
            entries.computeIfPresent(id, (_, entry) -> withOverlookedBatches(entry, scan));
          }
        }
      } catch (IOException e) {
        offline.put(id, reason(e));
      }
    }
    CheckpointFile.Loaded checkpoint = loaded;
    if (outdated) {
      file.write(entries.values(), /* clean= */ false);
      checkpoint = new CheckpointFile.Loaded(entries, false, loaded.newest(), loaded.problems());
    }
    partitions.removeAll(offline.keySet());
    for (PartitionId id : partitions) {
      try {
        rename(LogFiles.partition(data, id));
      } catch (IOException e) {
        offline.put(id, reason(e));
      }
    }
    return new Result(checkpoint, offline);
  }

  /**
   * Returns a partition's segment files by base offset, whichever digits their names use. Changes
   * nothing.
   *
   * @throws IOException if two names differ only in their digits' locale, or if segments named in
   *     different locales overlap
   */
  public NavigableMap<Long, Path> segments(PartitionId id) throws IOException {
    Map<String, Path> files = new HashMap<>();
    NavigableMap<Long, Path> segments = new TreeMap<>();
    List<String> conflicts = new ArrayList<>();
    for (Path file : disk.entries(LogFiles.partition(data, id))) {
      String name = LogFiles.withAsciiDigits(Utf8Paths.name(file));
      Path other = files.put(name, file);
      if (other != null) {
        conflicts.add(pair(other, file));
      } else if (disk.isRegularFile(file)) {
        LogFiles.baseOffset(name, LogFiles.LOG).ifPresent(base -> segments.put(base, file));
      }
    }
    for (Map.Entry<Long, Path> segment : segments.entrySet()) {
      Map.Entry<Long, Path> next = segments.higherEntry(segment.getKey());
      if (next != null
          && zeroDigit(segment.getValue()) != zeroDigit(next.getValue())
          && scan(id, segment).nextOffset() > next.getKey()) {
        conflicts.add(pair(segment.getValue(), next.getValue()));
      }
    }
    if (!conflicts.isEmpty()) {
      throw new IOException(
          "%s has two files for the same offsets: %s; nothing was changed. Stop the broker, and move the unwanted segments and their indexes out of the data directory"
              .formatted(LogFiles.partition(data, id), String.join(", ", conflicts)));
    }
    return segments;
  }

  /** Whether a partition has a file named with non-ASCII digits. */
  public boolean existIn(PartitionId id) {
    return entriesOrNone(LogFiles.partition(data, id)).stream()
        .anyMatch(LocalizedFiles::isLocalized);
  }

  private List<PartitionId> affectedPartitions() {
    List<PartitionId> found = new ArrayList<>();
    for (Path topic : entriesOrNone(data)) {
      Optional<UUID> topicId = LogFiles.topicId(Utf8Paths.name(topic));
      if (topicId.isPresent()) {
        entriesOrNone(topic).stream()
            .map(Utf8Paths::name)
            .filter(LogFiles::isPartition)
            .map(name -> new PartitionId(topicId.get(), Integer.parseInt(name)))
            .filter(this::existIn)
            .forEach(found::add);
      }
    }
    return found;
  }

  private List<Path> entriesOrNone(Path directory) {
    try {
      return disk.entries(directory);
    } catch (IOException e) {
      // Recovery reports the unreadable directory. The other partitions must still open.
      return List.of();
    }
  }

  /**
   * Corrects the offset at which the current log epoch begins. The epoch is a counter in batch
   * headers that rises at each restart. The old broker overlooked the last batches, and began the
   * epoch at an offset before them. Recovery would reject those batches for their older epoch, so
   * the epoch must begin at the real log end.
   */
  private static CheckpointEntry withOverlookedBatches(CheckpointEntry entry, SegmentScan last) {
    if (last.lastEpoch() >= entry.logEpoch()) {
      return entry;
    }
    return new CheckpointEntry(
        entry.id(),
        entry.logEpoch(),
        entry.start(),
        entry.durable(),
        /* openOffset= */ last.nextOffset(),
        /* end= */ last.nextOffset(),
        entry.endPosition(),
        entry.lastMarkerCrc());
  }

  private void rename(Path directory) throws IOException {
    // The old broker listed the overlooked segments as missing. Clear that list, or recovery would
    // treat a torn write as corruption.
    if (DamageFile.load(disk, directory).filter(DamageRanges::endRefused).isPresent()) {
      DamageFile.save(disk, directory, DamageRanges.NONE);
    }
    for (Path file : disk.entries(directory)) {
      if (isLocalized(file)) {
        disk.rename(file, directory.resolve(LogFiles.withAsciiDigits(Utf8Paths.name(file))));
      }
    }
    if (!disk.omitsOrderingFsyncs()) {
      Disk.forceNames(disk, directory);
    }
    System.getLogger(LocalizedFiles.class.getName())
        .log(System.Logger.Level.INFO, "Renamed the files in {0} to ASCII digits", directory);
  }

  private SegmentScan scan(PartitionId id, Map.Entry<Long, Path> segment) throws IOException {
    try (Window window = new Window();
        DiskFile file = disk.open(segment.getValue(), Disk.Mode.READ)) {
      window.open(file, (int) Math.min(file.size(), Integer.MAX_VALUE));
      return new SegmentScan(window, LogRules.of(id, 0, 0), segment.getKey(), Long.MAX_VALUE).run();
    }
  }

  private static boolean isLocalized(Path file) {
    String name = Utf8Paths.name(file);
    return !LogFiles.withAsciiDigits(name).equals(name);
  }

  /**
   * Returns the digit zero of the file name's locale. Every name begins with a zero, because
   * offsets have at most 19 digits and are padded to 20.
   */
  private static char zeroDigit(Path segment) {
    return Utf8Paths.name(segment).charAt(0);
  }

  private static String pair(Path one, Path other) {
    return Utf8Paths.name(one) + " and " + Utf8Paths.name(other);
  }

  private static String reason(IOException e) {
    return "cannot rename its files to ASCII digits: " + e.getMessage();
  }
}
