package io.minikafka.log.backup;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.partition.Backup;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The local files of a data directory at one instant. It preserves only those that differ from a
 * {@link Baseline}, and holds their disk space until they are released. Reads are thread-safe.
 *
 * @param links the directory of the hard links
 * @param files sorted by path
 */
public record IncrementalSnapshot(
    Disk disk,
    Path links,
    Backup.Manifest manifest,
    List<File> files,
    List<Backup.Problem> problems,
    List<LogSummary> logs)
    implements Closeable {

  /** What the caller already has. Called with a log's segments lock held; must not block. */
  public interface Baseline {
    boolean hasVersion(String path, long bytes, Object version);

    boolean hasContent(String path, ByteBuffer content);
  }

  /**
   * One file. Without a link or content, the baseline has it.
   *
   * @param path as in an archive
   * @param version if present and equal for two files of one path, one is a prefix of the other
   * @param offline present if the file belongs to an offline partition
   */
  public record File(
      String path,
      long bytes,
      @Nullable Object version,
      @Nullable Path link,
      @Nullable ByteBuffer content,
      Backup.@Nullable Problem offline) {
    public boolean isUnchanged() {
      return link == null && content == null;
    }
  }

  /** Fills the buffer from a file that is not {@link File#isUnchanged unchanged}. */
  public void read(File file, ByteBuffer target, long position) throws IOException {
    if (file.content != null) {
      target.put(file.content.slice((int) position, target.remaining()));
      return;
    }
    try (DiskFile in = disk.open(Objects.requireNonNull(file.link), Disk.Mode.READ)) {
      in.read(target, position);
    }
    if (target.hasRemaining()) {
      throw new EOFException("%s is shorter than %d bytes".formatted(file.path, file.bytes));
    }
  }

  /** Frees the space of a file that the log has deleted since the snapshot. */
  public void release(File file) throws IOException {
    if (file.link != null) {
      disk.delete(file.link);
    }
  }

  @Override
  public void close() throws IOException {
    Disk.deleteTree(disk, links);
  }
}
