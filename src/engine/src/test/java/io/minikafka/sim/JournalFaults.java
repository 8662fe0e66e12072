package io.minikafka.sim;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.log.file.JournalManifest;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.Reserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Disks that each break one rule of the journal, for negative controls. */
public final class JournalFaults {
  private JournalFaults() {}

  /** Acknowledges rounds that are only in the page cache. */
  public static Disk withoutFsync(Disk below) {
    return new ForwardingDisk(below) {
      @Override
      public DiskFile open(Path path, Mode mode) throws IOException {
        DiskFile opened = super.open(path, mode);
        if (!path.endsWith("journal.0") && !path.endsWith("journal.1")) {
          return opened;
        }
        return new ForwardingFile(opened) {
          @Override
          public void force() {}
        };
      }
    };
  }

  /** Replays entries into segments that were rewritten since. */
  public static Disk withoutFences(Disk below) {
    return changingManifest(
        below, m -> new JournalManifest(m.salt(), m.firstSequence(), m.firstFile(), List.of()));
  }

  /** Drops frames whose segments are not fsynced when a file is freed for reuse. */
  public static Disk trimmingTooMuch(Disk below) {
    return changingManifest(below, m -> m.firstSequence() == 1 ? m : m.trimmedTo(Long.MAX_VALUE));
  }

  private static Disk changingManifest(Disk below, UnaryOperator<JournalManifest> change) {
    return new ForwardingDisk(below) {
      @Override
      public DiskLock lock(Path file) throws IOException {
        Path data = file.resolveSibling("");
        Optional<JournalManifest> found = JournalManifest.load(disk, data);
        if (found.isPresent()) {
          change.apply(found.get()).save(disk, data, new Reserve(disk, LogFiles.reserve(data)));
        }
        return super.lock(file);
      }
    };
  }
}
