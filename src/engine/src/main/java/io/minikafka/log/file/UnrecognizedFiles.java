package io.minikafka.log.file;

import io.minikafka.EngineObserver;
import io.minikafka.disk.Disk;
import io.minikafka.permissions.SystemFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Handles files and directories in a data directory that are orphaned or that no broker created.
 * Those that would obstruct the broker move to {@code set-aside/}, and the others stay. Each is
 * reported once. None is deleted, and none prevents startup.
 *
 * <p>Thread-safe.
 */
public final class UnrecognizedFiles {
  private final Disk disk;
  private final Path data;
  private final EngineObserver observer;
  private final Set<Path> told = ConcurrentHashMap.newKeySet();

  public UnrecognizedFiles(Disk disk, Path data, EngineObserver observer) {
    this.disk = disk;
    this.data = data;
    this.observer = observer;
  }

  /** Reports a file without moving it, unless the operating system has put it there. */
  public void leave(Path stranger, String what) {
    if (!SystemFiles.contains(String.valueOf(stranger.getFileName()))) {
      tell(stranger, what + "; left alone");
    }
  }

  /** Reports that one of the broker's own files is unreadable, and what happens instead. */
  public void reportUnreadable(Path file, String instead) {
    tell(file, "is corrupt or has an unknown format; " + instead);
  }

  /** Moves a file to {@code set-aside/}. A failure is only reported. */
  public void setAside(Path stranger, String what) {
    try {
      move(stranger, what);
    } catch (IOException e) {
      tell(stranger, "%s; left alone, moving it failed: %s".formatted(what, e.getMessage()));
    }
  }

  /**
   * Durably moves a file to {@code set-aside/}.
   *
   * @throws IOException if the file may still be in place, or may reappear after a crash
   */
  public void move(Path stranger, String what) throws IOException {
    Path target = unused(stranger);
    Disk.createDirectoriesIn(disk, data, LogFiles.setAside(data));
    disk.rename(stranger, target);
    disk.forceDirectory(LogFiles.setAside(data));
    disk.forceDirectory(stranger.resolveSibling("").normalize());
    tell(stranger, "%s; moved to %s".formatted(what, target));
  }

  /**
   * Checks the data directory for unrecognized files.
   *
   * @param topics the existing topics; directories of other topics are set aside
   */
  public void lookThrough(Set<UUID> topics) {
    for (String name : names(data)) {
      Path path = data.resolve(name);
      Optional<UUID> topic = LogFiles.topicId(name);
      if (topic.isPresent() && !topics.contains(topic.get())) {
        setAside(path, "belongs to no topic");
      } else if (topic.isPresent()) {
        lookThroughTopic(path);
      } else if (!LogFiles.belongsInData(name)) {
        leave(path, "is not a recognized broker file");
      }
    }
  }

  private void lookThroughTopic(Path topic) {
    names(topic).stream()
        .filter(name -> !LogFiles.isPartition(name))
        .forEach(name -> leave(topic.resolve(name), "is not a partition directory"));
  }

  private List<String> names(Path directory) {
    try {
      return disk.list(directory);
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      tell(directory, "cannot be listed: " + e.getMessage());
      return List.of();
    }
  }

  /** Returns an unused target, named after the file's relative path and numbered if necessary. */
  private Path unused(Path stranger) throws IOException {
    String separator = data.getFileSystem().getSeparator();
    String name = data.relativize(stranger).toString().replace(separator, "_");
    Path target = LogFiles.setAside(data).resolve(name);
    for (int ordinal = 1; disk.exists(target); ordinal++) {
      target = LogFiles.setAside(data).resolve(name + "." + ordinal);
    }
    return target;
  }

  private void tell(Path stranger, String what) {
    if (told.add(stranger)) {
      observer.onStranger(stranger.toString(), what);
    }
  }
}
