package io.minikafka.cluster.disk;

import io.minikafka.cluster.format.Archive;
import io.minikafka.cluster.format.Operation;
import io.minikafka.log.file.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file's first {@link #length} bytes, kept readable until {@link #close} even if it is deleted.
 * Writers are not held up, so bytes that they overwrite or truncate may be read in either state.
 * One thread.
 */
public final class FileCopy implements AutoCloseable {
  /** Receives consecutive parts of the file. It must copy what it keeps. */
  public interface Sink {
    void accept(long position, ByteBuffer bytes) throws IOException;
  }

  private final FileStore store;
  private final FileNode file;
  private final long length;
  private final long changes;
  private final @Nullable CRC32C written;
  private final long checksum;
  private boolean closed;

  /** The caller holds the tree's monitor. */
  FileCopy(FileStore store, FileNode file) {
    this.written = file.checksum;
    this.store = store;
    this.file = file;
    this.length = file.length;
    this.changes = file.changes;
    this.checksum = written == null ? 0 : written.getValue();
    file.copies++;
  }

  public long fileId() {
    return file.id;
  }

  public long length() {
    return length;
  }

  /** Whether the file has lost its last name. The deletion is then in the shared log's queue. */
  public boolean isDeleted() {
    synchronized (store.tree()) {
      return file.links == 0;
    }
  }

  /** A backup's link has another name, with the same suffix. */
  boolean isSegment() {
    return file.name.endsWith(LogFiles.LOG);
  }

  /**
   * Reads exactly {@link #length} bytes, with zeros for any that were truncated meanwhile. Every
   * change that they reflect is in the shared log's queue when this returns.
   *
   * <p>The copy will replace the log that holds these bytes. If the cache has corrupted them, the
   * replica ends instead, and another broker takes over from the intact log.
   */
  public void readInto(Sink sink) throws IOException {
    ByteBuffer block = ByteBuffer.allocate((int) Math.min(length, Operation.MAX_WRITE_BYTES));
    CRC32C read = new CRC32C();
    store.tree().opened(file);
    try {
      for (long at = 0; at < length; at += block.limit()) {
        block.clear().limit((int) Math.min(block.capacity(), length - at));
        Arrays.fill(block.array(), store.read(file, block, at), block.limit(), (byte) 0);
        read.update(block.array(), 0, block.limit());
        sink.accept(at, block.rewind());
      }
    } finally {
      store.close(file);
    }
    // The monitor waits for a write that has reached the cache but not yet the tree.
    synchronized (file) {
      if (written != null && written.equals(file.checksum) && read.getValue() != checksum) {
        throw store.cacheCorrupt(file);
      }
    }
  }

  /** Logs that a closed ledger holds this copy, unless the file has changed since it began. */
  public void setArchive(Archive archive) {
    synchronized (file) {
      if (file.changes == changes) {
        store.tree().archived(file, new Operation.SetArchive(file.id, length, archive));
      }
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      store.tree().copyEnded(file);
      store.tree().sweep();
    }
  }
}
