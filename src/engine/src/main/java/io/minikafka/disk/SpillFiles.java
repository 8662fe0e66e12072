package io.minikafka.disk;

import io.minikafka.codec.Blob;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Temporary files for responses that do not fit in memory. Each is unlinked before it is written
 * and is never fsynced, so it usually lives only in the page cache and cannot outlast the process.
 * Any thread that may block.
 */
public final class SpillFiles {
  private static final System.Logger LOG = System.getLogger(SpillFiles.class.getName());

  /** Their descriptors are among those that the broker reserves for itself. */
  static final int MAX_FILES = 64;

  /** The last free space is left to the logs. */
  private static final long MIN_FREE_BYTES = 64 << 20;

  /** Larger writes get page cache in units of up to 2 MiB, which a stalled socket pins whole. */
  private static final int WRITE_BYTES = 64 << 10;

  private final Disk disk;
  private final Path directory;
  private final Semaphore files = new Semaphore(MAX_FILES);

  public SpillFiles(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /**
   * Copies the remaining bytes to a file, which is closed when the result is released. Empty if the
   * disk is nearly full or fails, or if too many files are open.
   */
  public Optional<Blob> write(ByteBuffer content) {
    if (!files.tryAcquire()) {
      return Optional.empty();
    }
    try {
      if (disk.usableBytes(directory) - content.remaining() >= MIN_FREE_BYTES) {
        return Optional.of(writeUnlinked(content));
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot write a response to a temporary file", e);
    }
    files.release();
    return Optional.empty();
  }

  private FileSlice writeUnlinked(ByteBuffer content) throws IOException {
    DiskFile file = createUnlinked();
    try {
      for (int at = 0; at < content.remaining(); at += WRITE_BYTES) {
        int bytes = Math.min(WRITE_BYTES, content.remaining() - at);
        file.write(content.slice(content.position() + at, bytes), at);
      }
    } catch (IOException e) {
      UnlinkedFiles.close(file);
      throw e;
    }
    return new FileSlice(
        file,
        0,
        content.remaining(),
        () -> {
          UnlinkedFiles.close(file);
          files.release();
        });
  }

  private synchronized DiskFile createUnlinked() throws IOException {
    return UnlinkedFiles.create(disk, directory.resolve("response.tmp"));
  }
}
