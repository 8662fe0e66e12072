package io.minikafka.log.backup;

import io.minikafka.disk.Disk;
import io.minikafka.log.state.LogContext;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A directory of hard links. A running broker only appends to, replaces or deletes files, so a link
 * and a length keep their content without a file descriptor. It works on a full disk too.
 */
record HardLinks(LogContext context, Path directory) {
  /** Replaces what an earlier snapshot has left. */
  static HardLinks create(LogContext context, Path directory) throws IOException {
    Disk.deleteTree(context.disk(), directory);
    context.reserve().runMakingRoom(() -> context.createDirectories(directory, "a backup's links"));
    return new HardLinks(context, directory);
  }

  /** Partitions share one directory, because creating a directory costs an fsync. */
  static Path pathOf(Path directory, String path) {
    return directory.resolve(path.replace('/', '_'));
  }

  /** Empty if there is no such file. */
  Optional<Path> add(Path file) throws IOException {
    Disk disk = context.disk();
    Path link = pathOf(directory, context.data().relativize(file).toString());
    while (disk.isRegularFile(file)) {
      try {
        context.reserve().runMakingRoom(() -> disk.link(file, link));
        return Optional.of(link);
      } catch (NoSuchFileException e) {
        // link(2) also fails this way while the source is being replaced by a rename.
        if (!disk.isDirectory(directory)) {
          throw e;
        }
      }
    }
    return Optional.empty();
  }
}
