package io.minikafka.log.remote;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.LogFiles;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Keeps parts and footers on the local disk, one file each, and evicts the least recently used.
 * Nothing is fsynced, because the cache is emptied at startup.
 *
 * <p>A download never waits for space and never evicts a protected part, so the cache can exceed
 * its capacity by the downloads in flight. {@link Prefetcher} limits the protected bytes.
 *
 * <p>Any thread. No lock is held during I/O.
 */
public final class PartCache {
  private static final System.Logger LOG = System.getLogger(PartCache.class.getName());

  /** About 1 MiB of heap. */
  private static final int MAX_FILES = 4096;

  /** The cache keeps this many parts even on a full disk, so that cold reads still progress. */
  private static final int MIN_PARTS = 4;

  private static final int COPY_BYTES = 64 << 10;

  /** The bytes of a range begin at {@code start} in the file with this number. */
  private record Entry(long number, long start) {}

  private interface Content {
    void writeTo(DiskFile file) throws IOException;
  }

  private final Bucket bucket;
  private final Disk disk;
  private final Path data;
  private final Path directory;
  private final RemoteStore.Limits limits;
  private final Predicate<ObjectRange> isProtected;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<ObjectRange, CompletableFuture<Optional<BucketException>>> downloads =
      new ConcurrentHashMap<>();

  // Written under this. The bytes include files that are being written.
  private final Map<ObjectRange, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private volatile long bytes;
  private volatile long capacity;

  PartCache(
      Bucket bucket,
      Disk disk,
      Path data,
      RemoteStore.Limits limits,
      Predicate<ObjectRange> isProtected)
      throws IOException {
    this.bucket = bucket;
    this.disk = disk;
    this.data = data;
    this.directory = LogFiles.bucketCache(data);
    this.limits = limits;
    this.isProtected = isProtected;
    Disk.deleteTree(disk, directory);
    capacity = capacityWith(disk.usableBytes(data));
  }

  public long bytes() {
    return bytes;
  }

  /** The limit, or less while the volume is nearly full. */
  public long capacity() {
    return capacity;
  }

  private long capacityWith(long freeBytes) {
    long available = Math.min(freeBytes, limits.cacheBytes() + limits.keepFreeBytes()) + bytes;
    long least = (long) MIN_PARTS * limits.partBytes();
    return Math.min(limits.cacheBytes(), Math.max(least, available - limits.keepFreeBytes()));
  }

  /** Whether the range is cached. Counts as a use. Never blocks. */
  public synchronized boolean touch(ObjectRange range) {
    return entries.get(range) != null;
  }

  /** Opens a range if it is cached. Does not contact the bucket. */
  public @Nullable CachedPart openCached(ObjectRange range) throws IOException {
    Entry entry;
    synchronized (this) {
      entry = entries.get(range);
    }
    if (entry == null) {
      return null;
    }
    try {
      return new CachedPart(range, disk.open(path(entry), Disk.Mode.READ), entry.start);
    } catch (NoSuchFileException e) {
      // Evicted just now, or an operator has deleted the cache.
      synchronized (this) {
        bytes -= entries.remove(range, entry) ? range.bytes() : 0;
      }
      return null;
    }
  }

  /** Opens a range. If necessary it downloads it, or waits for the thread that does. */
  public CachedPart open(UUID segment, ObjectRange range) throws IOException {
    while (true) {
      CachedPart cached = openCached(range);
      if (cached != null) {
        return cached;
      }
      var mine = new CompletableFuture<Optional<BucketException>>();
      var running = downloads.putIfAbsent(range, mine);
      if (running != null) {
        Optional<BucketException> failure = running.join();
        if (failure.isPresent()) {
          throw failure.get();
        }
        continue;
      }
      Optional<BucketException> failure = Optional.empty();
      try {
        if (!touch(range)) {
          return download(RemoteSegment.key(segment, range.part()), range);
        }
      } catch (BucketException e) {
        failure = Optional.of(e);
        throw e;
      } finally {
        downloads.remove(range);
        mine.complete(failure);
      }
    }
  }

  private CachedPart download(String key, ObjectRange range) throws BucketException {
    try {
      return store(
          range,
          file -> {
            boolean intact = get(key, range, file);
            if (!intact && !get(key, range, file)) {
              // The checksums of its records will tell which of them are affected.
              LOG.log(Level.WARNING, "Checksum mismatch in {0}/{1}", bucket, key);
            }
          });
    } catch (BucketException e) {
      throw e;
    } catch (IOException e) {
      throw new BucketException(
          BucketException.Kind.UNAVAILABLE,
          "cannot store a download in %s: %s".formatted(directory, e.getMessage()),
          e);
    }
  }

  /** Returns whether the checksum matches. */
  private boolean get(String key, ObjectRange range, DiskFile file) throws IOException {
    CRC32C crc = new CRC32C();
    int received =
        bucket.get(
            key,
            range.position(),
            range.bytes(),
            (block, position) -> {
              crc.update(block.duplicate());
              file.write(block, position);
            });
    if (received < range.bytes()) {
      throw new BucketException(
          BucketException.Kind.MISSING,
          "%s/%s lacks %d bytes at its end".formatted(bucket, key, range.bytes() - received));
    }
    return (int) crc.getValue() == range.crc();
  }

  /**
   * Adds an uploaded range that is also in a local file, by a hard link.
   *
   * @return false if the file could not be linked
   */
  public boolean link(ObjectRange range, Path file, long start) {
    Entry entry = new Entry(numbers.incrementAndGet(), start);
    try {
      reserve(range);
      try {
        disk.link(file, path(entry));
      } catch (IOException e) {
        abandon(range, entry);
        throw e;
      }
      publish(range, entry);
      return true;
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot link an uploaded part into the cache", e);
      return false;
    }
  }

  /** Adds a copy of an uploaded range, unless the volume is nearly full. */
  public void copy(ObjectRange range, Bucket.Source source, long start) {
    try {
      if (disk.usableBytes(data) - range.bytes() >= limits.keepFreeBytes()) {
        store(range, file -> copy(source, start, range.bytes(), file)).close();
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot copy an uploaded part into the cache", e);
    }
  }

  private static void copy(Bucket.Source source, long start, int length, DiskFile file)
      throws IOException {
    ByteBuffer block = ByteBuffer.allocate(Math.min(length, COPY_BYTES));
    for (int at = 0; at < length; at += block.limit()) {
      block.clear().limit(Math.min(block.capacity(), length - at));
      if (source.read(block, start + at) < block.limit()) {
        throw new IOException("the source ends early");
      }
      file.write(block.flip(), at);
    }
  }

  private CachedPart store(ObjectRange range, Content content) throws IOException {
    Entry entry = new Entry(numbers.incrementAndGet(), 0);
    reserve(range);
    CachedPart part = null;
    try {
      DiskFile file = disk.open(path(entry), Disk.Mode.CREATE);
      part = new CachedPart(range, file, 0);
      content.writeTo(file);
    } catch (IOException | RuntimeException | Error e) {
      if (part != null) {
        part.close();
      }
      abandon(range, entry);
      throw e;
    }
    publish(range, entry);
    return part;
  }

  /** Counts the range and evicts others for it. Either publish or abandon must follow. */
  private void reserve(ObjectRange range) throws IOException {
    if (!disk.isDirectory(directory)) {
      Disk.createDirectoriesIn(disk, data, directory);
    }
    long freeBytes = disk.usableBytes(data);
    List<Entry> evicted;
    synchronized (this) {
      capacity = capacityWith(freeBytes);
      bytes += range.bytes();
      evicted = evictTo(capacity, isProtected);
    }
    evicted.forEach(this::delete);
  }

  private void publish(ObjectRange range, Entry entry) {
    boolean duplicate;
    synchronized (this) {
      duplicate = entries.putIfAbsent(range, entry) != null;
    }
    if (duplicate) {
      abandon(range, entry);
    }
  }

  private void abandon(ObjectRange range, Entry entry) {
    synchronized (this) {
      bytes -= range.bytes();
    }
    delete(entry);
  }

  /** Evicts a range, so that the next read gets the bucket's bytes. */
  public void discard(ObjectRange range) {
    Entry entry;
    synchronized (this) {
      entry = entries.remove(range);
    }
    if (entry != null) {
      abandon(range, entry);
    }
  }

  /**
   * Frees disk space for an append. Protected parts go last, and only if that can be enough:
   * otherwise producers that retry on a full disk would stop all cold reads.
   *
   * @return whether anything was deleted
   */
  boolean release(long wantedBytes) {
    List<Entry> evicted;
    synchronized (this) {
      long target = bytes - wantedBytes;
      // A part more than necessary, so that the following appends need not evict.
      evicted = evictTo(target - limits.partBytes(), isProtected);
      if (target >= 0) {
        evicted.addAll(evictTo(target, _ -> false));
      }
    }
    evicted.forEach(this::delete);
    return !evicted.isEmpty();
  }

  void clear() {
    evictTo(-1, _ -> false).forEach(this::delete);
  }

  private synchronized List<Entry> evictTo(long targetBytes, Predicate<ObjectRange> keep) {
    List<Entry> evicted = new ArrayList<>();
    Iterator<Map.Entry<ObjectRange, Entry>> eldest = entries.entrySet().iterator();
    while ((bytes > targetBytes || entries.size() >= MAX_FILES) && eldest.hasNext()) {
      Map.Entry<ObjectRange, Entry> next = eldest.next();
      if (!keep.test(next.getKey())) {
        bytes -= next.getKey().bytes();
        evicted.add(next.getValue());
        eldest.remove();
      }
    }
    return evicted;
  }

  private void delete(Entry entry) {
    try {
      disk.delete(path(entry));
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot delete {0}: {1}", path(entry), e.getMessage());
    }
  }

  private Path path(Entry entry) {
    return directory.resolve(Long.toString(entry.number));
  }
}
