package io.minikafka.log.file;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which logs are unchanged since a clean shutdown, and whether this process may mark its own
 * shutdown as clean. That mark lets the next startup skip the recovery scan. Thread-safe.
 */
public final class CleanShutdown {
  private final Disk disk;
  private final Path data;

  /** Whether the previous shutdown was clean. */
  private final boolean was;

  /** The logs that this process has closed. They may have changed since the previous shutdown. */
  private final Set<PartitionId> closedHere = ConcurrentHashMap.newKeySet();

  /** The logs that were offline at their close, which the next startup must recover. */
  private final Set<PartitionId> closedOffline = ConcurrentHashMap.newKeySet();

  /** Whether the next startup must run recovery. It is never reset. */
  private volatile boolean unclean;

  public CleanShutdown(Disk disk, Path data, boolean was) {
    this.disk = disk;
    this.data = data;
    this.was = was;
  }

  /** Returns whether a log that is about to be opened is unchanged since a clean shutdown. */
  public boolean holdsFor(PartitionId id) {
    return was && !closedHere.contains(id);
  }

  public void closed(PartitionId id, boolean isOffline) {
    if (isOffline) {
      closedOffline.add(id);
    }
    closedHere.add(id);
  }

  /** Call it once the files of these topics are deleted. */
  public void forgetTopics(Set<UUID> topicIds) {
    closedHere.removeIf(id -> topicIds.contains(id.topicId()));
    closedOffline.removeIf(id -> topicIds.contains(id.topicId()));
  }

  public boolean wasClean() {
    return was;
  }

  public void markUnclean() {
    unclean = true;
  }

  /**
   * Returns whether this shutdown may be marked clean. Call after all logs are closed. Blocks.
   *
   * @param known the partitions in the checkpoint
   */
  public boolean mayBeMarked(Collection<PartitionId> known) throws IOException {
    return !unclean && closedOffline.isEmpty() && (was || everyLogWasOpened(known));
  }

  /**
   * Returns whether every log has been recovered since the last, unclean shutdown. If the broker is
   * stopped during recovery, the remaining logs may not match their checkpoint entries.
   */
  private boolean everyLogWasOpened(Collection<PartitionId> known) throws IOException {
    if (!closedHere.containsAll(known)) {
      return false;
    }
    for (String topic : disk.list(data)) {
      Path directory = data.resolve(topic);
      Optional<UUID> id = LogFiles.topicId(topic);
      if (id.isEmpty() || !disk.isDirectory(directory)) {
        continue;
      }
      for (String partition : disk.list(directory)) {
        if (LogFiles.isPartition(partition)
            && !closedHere.contains(
                new PartitionId(id.get(), Integer.parseUnsignedInt(partition)))) {
          return false;
        }
      }
    }
    return true;
  }

  public void warnUnclean(String why) {
    System.getLogger(CleanShutdown.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "Shutdown of {0} is not marked clean ({1}); the next start will run recovery",
            data,
            why);
  }
}
