package io.minikafka.log.backup;

import io.minikafka.directory.Backup;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
    /** Empty if it has no such file. Sharing the string saves a third of the heap for a file. */
    Optional<String> storedPath(String path);

    /** Whether {@link #hasVersion} holds, or would if the file were not due for another upload. */
    boolean canKeep(String path, Object version);

    /** Precedes {@link #hasVersion} for a file in a cluster's archive. */
    void onArchived(String path, long bytes, Object version, String archive);

    boolean hasVersion(String path, long bytes, Object version);

    boolean hasContent(String path, ByteBuffer content);
  }

  /**
   * One file. Without a link or content, the baseline has it. The link of a lost file is missing.
   *
   * @param path as in an archive
   * @param version if present and equal for two files of one path, one is a prefix of the other
   * @param links the directory of its link
   * @param origin present for a linked file of a partition
   */
  public record File(
      String path,
      long bytes,
      @Nullable Object version,
      @Nullable Path links,
      @Nullable ByteBuffer content,
      @Nullable FileOrigin origin) {
    public boolean isUnchanged() {
      return links == null && content == null;
    }

    Path link() {
      return HardLinks.pathOf(Objects.requireNonNull(links), path);
    }
  }

  /** Fills the buffer from a file that is not {@link File#isUnchanged unchanged}. */
  public void read(File file, ByteBuffer target, long position) throws IOException {
    if (file.content != null) {
      target.put(file.content.slice((int) position, target.remaining()));
      return;
    }
    try (DiskFile in = disk.open(file.link(), Disk.Mode.READ)) {
      in.read(target, position);
    }
    if (target.hasRemaining()) {
      throw new EOFException("%s is shorter than %d bytes".formatted(file.path, file.bytes));
    }
  }

  /** Frees the space of a file that the log has deleted since the snapshot. */
  public void release(File file) throws IOException {
    if (file.links != null) {
      disk.delete(file.link());
    }
  }

  @Override
  public void close() throws IOException {
    Disk.deleteTree(disk, links);
  }
}
