package io.minikafka.log.remote.offload;

import io.minikafka.disk.Disk;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Finds the {@code remote} files of a data directory, whether their logs are open or not. */
public final class RemoteManifests {
  private RemoteManifests() {}

  /** Refuses a directory that needs a bucket. */
  public static void requireNone(Disk disk, Path data) throws IOException {
    List<Path> files = ofTopics(disk, data);
    if (!files.isEmpty()) {
      throw new BucketRequiredException(files.getFirst());
    }
  }

  /**
   * The segments that any file lists. Directories that were set aside count, because a lost catalog
   * sets every topic aside.
   *
   * @throws IOException if a file is unreadable
   */
  public static void forEachSegment(Disk disk, Path data, Consumer<RemoteSegment> action)
      throws IOException {
    List<Path> files = ofTopics(disk, data);
    Path setAside = LogFiles.setAside(data);
    for (String name : list(disk, setAside)) {
      addOfTopic(disk, setAside.resolve(name), files);
    }

    for (Path file : files) {
      RemoteManifest.read(disk, file).segments().forEach(action);
    }
  }

  private static List<Path> ofTopics(Disk disk, Path data) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String name : disk.list(data)) {
      if (LogFiles.topicId(name).isPresent()) {
        addOfTopic(disk, data.resolve(name), files);
      }
    }
    return files;
  }

  private static void addOfTopic(Disk disk, Path topic, List<Path> files) throws IOException {
    for (String name : list(disk, topic)) {
      Path file = LogFiles.remote(topic.resolve(name));
      if (LogFiles.isPartition(name) && disk.exists(file)) {
        files.add(file);
      }
    }
  }

  private static List<String> list(Disk disk, Path directory) throws IOException {
    try {
      return disk.list(directory);
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }
}
