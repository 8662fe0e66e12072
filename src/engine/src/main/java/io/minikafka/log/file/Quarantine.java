package io.minikafka.log.file;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.Utf8Paths;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps what recovery cuts off and repairs give up, for whoever wants to look at it later: one file
 * for each piece, byte for byte. Bounded in total; beyond that, or without room on the disk, a copy
 * of a torn tail holds only the front of its piece, and that is said, and a repair is not done. The
 * broker never reads a copy, and deletes one only to erase a deleted topic.
 *
 * <p>Any thread; one copy at a time.
 */
public final class Quarantine {
  private final Disk disk;
  private final Path data;
  private final EngineObserver observer;
  private final long mostBytes;

  /**
   * @param mostBytes bound of all copies together
   */
  public Quarantine(Disk disk, Path data, EngineObserver observer, long mostBytes) {
    this.disk = disk;
    this.data = data;
    this.observer = observer;
    this.mostBytes = mostBytes;
  }

  /** Copies the end of a segment; durable when this returns. */
  public synchronized void copy(PartitionId id, long base, DiskFile segment, int from, int to)
      throws IOException {
    Disk.createDirectoriesIn(disk, data, LogFiles.quarantine(data));
    int bytes = (int) Math.min(to - from, Math.max(0, mostBytes - usedBytes()));
    if (bytes < to - from) {
      observer.onStranger(
          LogFiles.quarantine(data).toString(),
          "is full (%d bytes): the torn tail of %s has %d bytes in segment %d; only %d are saved"
              .formatted(mostBytes, id, to - from, base, bytes));
    }
    if (bytes == 0) {
      return;
    }
    Path copy = unused(id, base, from);
    try (DiskFile out = disk.open(copy, Disk.Mode.CREATE)) {
      segment.copyTo(out, from, from + bytes, 0);
      out.force();
    } catch (DiskFullException e) {
      // Room for it may never come, and nothing in it was promised to anyone.
      disk.delete(copy);
      observer.onStranger(
          copy.toString(),
          "was not written, the disk is full: truncating the torn tail without a copy");
    }
    disk.forceDirectory(LogFiles.quarantine(data));
  }

  /** Bytes of which copies can still be made. */
  public synchronized long roomBytes() throws IOException {
    return disk.exists(LogFiles.quarantine(data))
        ? Math.max(0, mostBytes - usedBytes())
        : mostBytes;
  }

  /**
   * Copies a piece of a segment, all of it; durable when this returns.
   *
   * @return the copy
   * @throws DiskFullException if there is no room for it; then nothing of it is left
   */
  public synchronized Path keep(PartitionId id, long base, DiskFile segment, int from, int to)
      throws IOException {
    Disk.createDirectoriesIn(disk, data, LogFiles.quarantine(data));
    disk.forceDirectory(data);
    if (to - from > mostBytes - usedBytes()) {
      throw new DiskFullException(
          "%s is limited to %d bytes and cannot take %d more"
              .formatted(LogFiles.quarantine(data), mostBytes, to - from));
    }
    Path copy = unused(id, base, from);
    boolean whole = false;
    try (DiskFile out = disk.open(copy, Disk.Mode.CREATE)) {
      segment.copyTo(out, from, to, 0);
      out.force();
      whole = true;
    } finally {
      if (!whole) {
        disk.delete(copy);
      }
    }
    disk.forceDirectory(LogFiles.quarantine(data));
    return copy;
  }

  /** Takes a copy back of what was not given up after all. */
  public void forget(Path copy) throws IOException {
    disk.delete(copy);
  }

  /** Deletes the copies of the topics that have no directory on the disk of the logs. */
  public synchronized void deleteOfDeletedTopics(Disk logs) throws IOException {
    Path directory = LogFiles.quarantine(data);
    if (disk.isDirectory(directory)) {
      for (Path copy : disk.entries(directory)) {
        Optional<UUID> topic =
            LogFiles.topicId(Utf8Paths.name(copy).replaceFirst("(-\\p{Nd}+){4}\\.cut$", ""));
        if (topic.isPresent() && !logs.exists(LogFiles.topic(data, topic.get()))) {
          disk.delete(copy);
        }
      }
    }
  }

  private Path unused(PartitionId id, long base, int position) throws IOException {
    int ordinal = 0;
    while (disk.exists(LogFiles.quarantined(data, id, base, position, ordinal))) {
      ordinal++;
    }
    return LogFiles.quarantined(data, id, base, position, ordinal);
  }

  private long usedBytes() throws IOException {
    long bytes = 0;
    for (Path copy : disk.entries(LogFiles.quarantine(data))) {
      try {
        bytes += disk.size(copy);
      } catch (NoSuchFileException e) {
        // An operator is clearing up.
        bytes += 0;
      }
    }
    return bytes;
  }
}
