package io.minikafka.cluster.disk;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The local copy of a file, created on first use. All handles share one descriptor, which eviction
 * closes as soon as no read is in flight: an idle handle does not keep disk space. Any thread.
 */
final class CacheFile {
  private static final System.Logger LOG = System.getLogger(CacheFile.class.getName());
  private static final int MAX_NAME_CHARS = 40;
  private static final Pattern UNSAFE = Pattern.compile("[^\\w.-]");

  private final Disk disk;
  private final Path directory;
  private final FileNode owner;
  private final String name;
  private final long number;

  // Guarded by this.
  private @Nullable DiskFile open;
  private int pins;
  private boolean created;
  private boolean discarded;

  CacheFile(Disk disk, Path directory, FileNode owner, long number) {
    this.disk = disk;
    this.directory = directory;
    this.owner = owner;
    this.name = owner.name;
    this.number = number;
  }

  /** Keeps the bytes readable until {@link #unpin}. Returns null if they were discarded. */
  synchronized @Nullable DiskFile pin() throws IOException {
    if (discarded) {
      return null;
    }
    if (open == null) {
      open = disk.open(path(), created ? Disk.Mode.WRITE : Disk.Mode.CREATE);
      created = true;
    }
    pins++;
    return open;
  }

  void unpin() {
    synchronized (this) {
      pins--;
    }
    closeIfIdle();
  }

  void closeIfIdle() {
    DiskFile idle;
    synchronized (this) {
      idle = open;
      if (idle == null || pins > 0 || (owner.handles > 0 && !discarded)) {
        return;
      }
      open = null;
    }
    try {
      idle.close();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot close the cache file {0}: {1}", path(), e.getMessage());
    }
  }

  /** Deletes the file. Freeing its blocks can take long, so the caller must not hold the tree. */
  void discard() {
    boolean exists;
    synchronized (this) {
      discarded = true;
      exists = created;
    }
    try {
      if (exists) {
        disk.delete(path());
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot delete the cache file {0}: {1}", path(), e.getMessage());
    }
    closeIfIdle();
  }

  /** Begins like the file's own name, from which the local disk derives its permissions. */
  private Path path() {
    String start = name.substring(0, Math.min(name.length(), MAX_NAME_CHARS));
    return directory.resolve(UNSAFE.matcher(start).replaceAll("_") + "." + number);
  }
}
