package io.minikafka.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Replaces a small file atomically: after a crash it holds either the old or the new content. The
 * steps are: write {@code <name>.tmp}, fsync it, rename it over the file, and fsync the directory.
 * One writer at a time.
 */
public final class AtomicFile {
  /** Far above the size of any such file, and below the maximum size of an array. */
  static final int MAX_BYTES = 1 << 30;

  private AtomicFile() {}

  /**
   * The content is durable when this returns. After an exception, either content may survive.
   *
   * @throws FsyncFailedException if the new content is visible but may be lost in a power failure;
   *     a retry cannot make it durable
   */
  public static void replace(Disk disk, Path file, ByteBuffer content) throws IOException {
    replaceName(disk, file, content);
    Disk.forceNames(disk, file.toAbsolutePath().resolveSibling("").normalize());
  }

  /**
   * Like {@link #replace}, without the directory's fsync. After an exception nothing has changed.
   */
  public static void replaceName(Disk disk, Path file, ByteBuffer content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    disk.delete(temporary);
    try (DiskFile out = disk.open(temporary, Disk.Mode.CREATE)) {
      out.write(content, 0);
      if (!disk.omitsOrderingFsyncs()) {
        out.force();
      }
    }
    disk.rename(temporary, file);
  }

  /**
   * The whole content, or empty if the file does not exist.
   *
   * @throws IOException also if the file is too large to have been written by this class
   */
  public static Optional<ByteBuffer> read(Disk disk, Path file) throws IOException {
    try (DiskFile in = disk.open(file, Disk.Mode.READ)) {
      long bytes = in.size();
      if (bytes > MAX_BYTES) {
        throw new IOException("%s has %d bytes; the limit is %d".formatted(file, bytes, MAX_BYTES));
      }
      ByteBuffer content = ByteBuffer.allocate((int) bytes);
      in.read(content, 0);
      return Optional.of(content.flip());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
