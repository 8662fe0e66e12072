package io.minikafka.cluster.disk;

import io.minikafka.cluster.format.Archive;
import io.minikafka.cluster.format.Operation;
import io.minikafka.cluster.format.Operation.Truncate;
import io.minikafka.cluster.format.Operation.Write;
import io.minikafka.cluster.ledger.CorruptEntryException;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.log.Lifecycle;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of all files, in the local cache or in archives. Any thread.
 *
 * <p>The cache is never fsynced. If it runs out of space or descriptors, the call fails and changes
 * nothing. Any other cache error ends the replica, because the cache may then differ from the log.
 */
public final class FileStore {
  private static final long MAX_HEADROOM_BYTES = 1 << 30;

  private final Disk local;
  private final Path directory;
  private final long maxCachedBytes;
  private final long maxEvictableFiles;
  private final long headroomBytes;
  private final Lifecycle lifecycle;
  private final LostBytes lost = new LostBytes();
  private final ArchiveLedgerReader archives;
  private final FileTree tree = new FileTree(this::newCacheFile);
  private final AtomicLong cacheFiles = new AtomicLong();

  /** While positive, an archive read that fails for lack of storage nodes ends the replica. */
  final AtomicInteger recoveries = new AtomicInteger();

  /**
   * @param directory an empty directory of {@code local}
   * @param maxEvictableFiles a limit for the heap, of which a cached file takes more
   * @param readMemoryBytes for recently read archive entries
   */
  public FileStore(
      Disk local,
      Path directory,
      long maxCachedBytes,
      long maxEvictableFiles,
      Ledgers ledgers,
      long readMemoryBytes,
      Lifecycle lifecycle)
      throws IOException {
    this.local = local;
    this.directory = directory;
    this.maxCachedBytes = maxCachedBytes;
    this.maxEvictableFiles = maxEvictableFiles;
    this.headroomBytes = Math.min(local.totalBytes(directory) / 4, MAX_HEADROOM_BYTES);
    this.lifecycle = lifecycle;
    this.archives = new ArchiveLedgerReader(ledgers, lost, readMemoryBytes);
  }

  Disk localDisk() {
    return local;
  }

  FileTree tree() {
    return tree;
  }

  public LostBytes lostBytes() {
    return lost;
  }

  boolean hasEnded() {
    return lifecycle.hasEnded();
  }

  public FileUsage usage() {
    return tree.usage();
  }

  /** Evicts the oldest archived files until the cache fits its limits and its volume. */
  public void evict() throws IOException {
    long excess =
        Math.max(
            usage().cachedBytes() - maxCachedBytes, headroomBytes - local.usableBytes(directory));
    while (excess > 0 || tree.evictableFiles() > maxEvictableFiles) {
      FileNode file = tree.oldestEvictable();
      if (file == null) {
        return;
      }
      synchronized (file) {
        excess -= tree.evict(file);
      }
      tree.sweep();
    }
  }

  /** Whether the cache is too large, or its volume too full, even if everything is evicted. */
  public boolean needsArchiving() throws IOException {
    return usage().unarchivedBytes() > maxCachedBytes || roomBytes() < headroomBytes;
  }

  /** What the cache can still take; unlimited while archiving has time to make more space. */
  public long usableBytes() throws IOException {
    long room = roomBytes();
    return room < headroomBytes ? room : Long.MAX_VALUE;
  }

  long volumeBytes() throws IOException {
    return local.totalBytes(directory);
  }

  private long roomBytes() throws IOException {
    FileUsage usage = usage();
    long evictable = usage.cachedBytes() - usage.unarchivedBytes();
    return Math.min(local.usableBytes(directory), Long.MAX_VALUE - evictable) + evictable;
  }

  public void close() {
    archives.close();
  }

  /** The paths of the directories that have an entry with this name. */
  public List<String> directoriesWith(String name) {
    List<String> found = new ArrayList<>();
    synchronized (tree) {
      tree.names()
          .forEachDirectory((path, entries) -> {
            if (Collections.binarySearch(entries.names, name) >= 0) {
              found.add(path);
            }
          });
    }
    return found;
  }

  /** The first bytes of a file; none if there is no such file. */
  public ByteBuffer peek(String name, int maxBytes) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(maxBytes);
    FileNode file;
    synchronized (tree) {
      if (!(tree.find(name) instanceof FileNode found)) {
        return bytes.flip();
      }
      file = found;
      tree.opened(file);
    }
    try {
      read(file, bytes, 0);
      return bytes.flip();
    } finally {
      close(file);
    }
  }

  /** Reads like {@link DiskFile#read}, and only intact bytes. The caller keeps the file open. */
  int read(FileNode file, ByteBuffer target, long position) throws IOException {
    return read(file, target, position, false);
  }

  /**
   * Like {@link #read}, but where no copy is intact it returns corrupt bytes, as a local disk
   * would. The log's checksums then identify the offsets. An index has none, and is rebuilt if it
   * fails.
   */
  int readOrSalvage(FileNode file, ByteBuffer target, long position) throws IOException {
    return read(file, target, position, true);
  }

  private int read(FileNode file, ByteBuffer target, long position, boolean salvage)
      throws IOException {
    while (true) {
      long changes = file.changes;
      int bytes = Math.clamp(file.length - position, 0, target.remaining());
      if (bytes == 0
          || tryRead(file, target.slice(target.position(), bytes), position, changes, salvage)) {
        target.position(target.position() + bytes);
        return bytes;
      }
      lifecycle.check();
    }
  }

  /** Returns false if the file was truncated, evicted, downloaded or moved meanwhile. */
  private boolean tryRead(
      FileNode file, ByteBuffer target, long position, long changes, boolean salvage)
      throws IOException {
    CacheFile cached = file.cached;
    DiskFile in = cached == null ? null : pin(cached);
    if (cached == null || in == null) {
      return tryReadArchive(file, target, position, salvage);
    }
    try {
      in.read(target, position);
    } catch (IOException e) {
      throw cacheFailed(e);
    } finally {
      cached.unpin();
    }
    if (target.hasRemaining()) {
      synchronized (file) {
        if (file.changes == changes) {
          throw cacheFailed(new IOException(in + " is shorter than what was written to it"));
        }
      }
    }
    return !target.hasRemaining();
  }

  private boolean tryReadArchive(FileNode file, ByteBuffer target, long position, boolean salvage)
      throws IOException {
    Archive archive = file.archive;
    if (archive == null) {
      return false;
    }
    try {
      archives.read(archive, position, target, salvage && !ArchivedFiles.isIndex(file.name));
      return true;
    } catch (IOException e) {
      if (!archive.equals(file.archive)) {
        return false;
      }
      String what = "cannot read %s from ledger %d".formatted(file.name, archive.ledger());
      throw recoveries.get() > 0 && !(e instanceof CorruptEntryException)
          ? lifecycle.fail(what + " during recovery", e)
          : new IOException(what + ": " + e.getMessage(), e);
    }
  }

  /** Changes the cache and then the tree. The caller keeps the file open. */
  void write(FileNode file, Write write) throws IOException {
    synchronized (file) {
      CacheFile cached = download(file);
      DiskFile out = Objects.requireNonNull(pin(cached));
      try {
        out.write(write.bytes().duplicate(), write.position());
      } catch (IOException e) {
        throw undo(file, write, out, e);
      } finally {
        cached.unpin();
      }
      tree.written(file, write);
    }
  }

  private IOException undo(FileNode file, Write write, DiskFile out, IOException cause) {
    if (!(cause instanceof DiskFullException) || write.position() < file.length) {
      return cacheFailed(cause);
    }
    try {
      out.truncate(file.length);
      return cause;
    } catch (IOException e) {
      return cacheFailed(e);
    }
  }

  void truncate(FileNode file, Truncate truncate) throws IOException {
    synchronized (file) {
      if (truncate.length() > file.length) {
        throw new IllegalArgumentException(
            "%s is shorter than %d bytes".formatted(file.name, truncate.length()));
      }
      if (truncate.length() == file.length) {
        return;
      }
      CacheFile cached = download(file);
      CRC32C remaining = verify(file, truncate.length());
      DiskFile out = Objects.requireNonNull(pin(cached));
      try {
        out.truncate(truncate.length());
      } catch (IOException e) {
        throw cacheFailed(e);
      } finally {
        cached.unpin();
      }
      tree.truncated(file, truncate, remaining);
    }
  }

  /**
   * Ends the replica if a cached file differs from what was written. The caller keeps it open.
   *
   * @return the checksum of its first {@code prefixBytes}; null if it cannot be verified
   */
  @Nullable CRC32C verify(FileNode file, long prefixBytes) throws IOException {
    synchronized (file) {
      CRC32C written = file.checksum;
      if (written == null || file.cached == null) {
        return null;
      }
      CRC32C whole = new CRC32C();
      CRC32C prefix = new CRC32C();
      ByteBuffer block = newBlock(file);
      for (long at = 0; at < file.length; at += block.limit()) {
        read(file, block.clear(), at);
        whole.update(block.flip());
        prefix.update(block.slice(0, Math.clamp(prefixBytes - at, 0, block.limit())));
      }
      if (whole.getValue() != written.getValue()) {
        throw cacheCorrupt(file);
      }
      return prefix;
    }
  }

  private static ByteBuffer newBlock(FileNode file) {
    return ByteBuffer.allocate(Math.clamp(file.length, 1, Operation.MAX_WRITE_BYTES));
  }

  /** Ends what {@link FileTree#opened} began. */
  void close(FileNode file) {
    tree.closed(file);
    CacheFile cached = file.cached;
    if (cached != null) {
      cached.closeIfIdle();
    }
    tree.sweep();
  }

  /** Like {@link CacheFile#pin}, but a missing cache file is not mistaken for a missing file. */
  @Nullable DiskFile pin(CacheFile cached) throws IOException {
    try {
      return cached.pin();
    } catch (DiskFullException | OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      throw cacheFailed(e);
    }
  }

  IOException cacheFailed(IOException cause) {
    return lifecycle.fail("the cache in " + directory + " failed", cause);
  }

  IOException cacheCorrupt(FileNode file) {
    return cacheFailed(new IOException(file.name + " differs from what was written"));
  }

  /** Brings an evicted file back into the cache. The caller holds the file's monitor. */
  private CacheFile download(FileNode file) throws IOException {
    CacheFile cached = file.cached;
    if (cached != null) {
      return cached;
    }
    CacheFile copy = newCacheFile(file);
    DiskFile out = Objects.requireNonNull(pin(copy));
    try {
      ByteBuffer block = newBlock(file);
      for (long at = 0; at < file.length; at += block.limit()) {
        readOrSalvage(file, block.clear(), at);
        out.write(block.flip(), at);
      }
      if (lost.isIncomplete(file)) {
        // The difference from what was written is not a fault of the cache.
        synchronized (tree) {
          file.checksum = null;
        }
        lost.addSalvaged(file.id);
      }
      tree.downloaded(file, copy);
      return copy;
    } catch (IOException e) {
      copy.discard();
      throw e;
    } finally {
      copy.unpin();
    }
  }

  private CacheFile newCacheFile(FileNode file) {
    return new CacheFile(local, directory, file, cacheFiles.incrementAndGet());
  }
}
