package io.minikafka.log.remote;

import io.minikafka.disk.DiskFile;
import io.minikafka.disk.FileSlice;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An open file of the cache. It stays readable after its eviction, until every reference is closed.
 * Any thread.
 */
public final class CachedPart implements AutoCloseable {
  private final ObjectRange range;
  private final DiskFile file;
  private final long start;
  private final AtomicInteger references = new AtomicInteger(1);

  CachedPart(ObjectRange range, DiskFile file, long start) {
    this.range = range;
    this.file = file;
    this.start = start;
  }

  public ObjectRange range() {
    return range;
  }

  /** Adds a reference. The caller must already hold one. */
  public CachedPart retain() {
    references.incrementAndGet();
    return this;
  }

  /** Reads until the buffer is full or the part ends, and returns the number of bytes. */
  public int read(ByteBuffer target, int position) throws IOException {
    int wanted = Math.min(target.remaining(), range.bytes() - position);
    if (file.read(target.slice(target.position(), wanted), start + position) < wanted) {
      throw new IOException("the cache file %s was truncated".formatted(file));
    }
    target.position(target.position() + wanted);
    return wanted;
  }

  /** A range to send, with a reference of its own. */
  public FileSlice slice(int position, int length, Runnable onRelease) {
    references.incrementAndGet();
    return new FileSlice(
        file,
        start + position,
        length,
        () -> {
          close();
          onRelease.run();
        });
  }

  @Override
  public void close() {
    if (references.decrementAndGet() == 0) {
      try {
        file.close();
      } catch (IOException e) {
        System.getLogger(CachedPart.class.getName()).log(Level.DEBUG, "Cannot close " + file, e);
      }
    }
  }
}
