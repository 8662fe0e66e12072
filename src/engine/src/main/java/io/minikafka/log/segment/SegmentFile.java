package io.minikafka.log.segment;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.FileSlice;
import io.minikafka.log.file.LogFiles;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A reference-counted handle to a segment's file. Each reference is called a lease.
 *
 * <p>The first lease opens the file. After {@link #closeWhenIdle}, the file closes when the last
 * lease ends, and a later lease reopens it. {@link #retire} also forbids new leases, and is called
 * before the file is unlinked. Existing leases keep the bytes of in-flight responses readable.
 *
 * <p>Thread-safe. {@link #lease} blocks if it has to open the file.
 */
public final class SegmentFile {
  private static final long NO_HEADER = -1;

  private final Disk disk;

  // The path is computed on demand: storing it would triple a sealed segment's heap size.
  private final Path directory;
  private final long baseOffset;

  private final Pins pins;

  /** The position and CRC of the last batch header that this process appended, in one word. */
  private volatile long newestHeader = NO_HEADER;

  // Guarded by this.
  private @Nullable DiskFile open;
  private int leases;
  private boolean keep = true;
  private boolean retired;
  private @Nullable OffloadedSegment offloaded;

  /**
   * @param open the file, if already open; this object takes ownership
   */
  public SegmentFile(
      Disk disk, Path directory, long baseOffset, Pins pins, @Nullable DiskFile open) {
    this.disk = disk;
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.pins = pins;
    this.open = open;
  }

  /** Redirects reads to the bucket. Called before the first lease. */
  synchronized void readFrom(OffloadedSegment segment) {
    offloaded = segment;
  }

  /**
   * Returns the file's path. For a remote segment, this is the path that a local file would have.
   */
  public Path path() {
    return LogFiles.log(directory, baseOffset);
  }

  /**
   * Keeps the file open until {@link #unlease}.
   *
   * @throws SegmentRetiredException if the segment was retired
   */
  public synchronized DiskFile lease() throws IOException {
    if (retired) {
      throw new SegmentRetiredException(path());
    }
    DiskFile file = open;
    if (file == null) {
      file = offloaded == null ? disk.open(path(), Disk.Mode.READ) : offloaded.openFile();
      open = file;
      // Close a remote file when idle. While open, it prevents the deletion of its locally cached
      // bytes and of its objects in the bucket.
      keep = offloaded == null;
    }
    leases++;
    return file;
  }

  /** A lease for try-with-resources. */
  public Lease use() throws IOException {
    return new Lease(this, lease());
  }

  public record Lease(SegmentFile owner, DiskFile file) implements AutoCloseable {
    @Override
    public void close() {
      owner.unlease();
    }
  }

  public void unlease() {
    DiskFile idle;
    synchronized (this) {
      leases--;
      idle = takeIfIdle();
    }
    close(idle);
  }

  /**
   * Transfers a lease to a new slice, a file range to send to a client. Releasing the slice ends
   * the lease.
   *
   * @param file the result of {@link #lease}
   */
  public FileSlice slice(DiskFile file, int position, int bytes) throws IOException {
    FileSlice slice =
        file.slice(
            position,
            bytes,
            () -> {
              pins.remove(bytes);
              unlease();
            });
    pins.add(bytes);
    return slice;
  }

  void onAppended(int position, int headerCrc) {
    newestHeader = (long) position << 32 | Integer.toUnsignedLong(headerCrc);
  }

  /**
   * Whether the file at this path was replaced by a file that lacks the newest appended batch. A
   * changed inode number is not proof, because some file systems renumber inodes. The method
   * therefore also reads that batch's header. Blocks.
   */
  public boolean isReplaced() throws IOException {
    long newest = newestHeader;
    DiskFile file;
    synchronized (this) {
      file = open;
    }
    if (newest == NO_HEADER || (file != null && !file.isReplacedAt(path()))) {
      return false;
    }
    ByteBuffer header = ByteBuffer.allocate(BatchMarker.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    try (DiskFile current = disk.open(path(), Disk.Mode.READ)) {
      return current.read(header, newest >>> 32) < BatchMarker.BYTES
          || Entry.crc(header, 0) != (int) newest;
    }
  }

  synchronized boolean isOpenAndLocal() {
    return open != null && open.isLocal();
  }

  /** Closes the file as soon as it has no leases. */
  void closeWhenIdle() {
    DiskFile idle;
    synchronized (this) {
      keep = false;
      idle = takeIfIdle();
    }
    close(idle);
  }

  /** Forbids new leases, and closes the file when the last one ends. */
  public void retire() {
    synchronized (this) {
      retired = true;
    }
    closeWhenIdle();
  }

  private @Nullable DiskFile takeIfIdle() {
    if (leases > 0 || keep) {
      return null;
    }
    DiskFile idle = open;
    open = null;
    return idle;
  }

  private static void close(@Nullable DiskFile idle) {
    if (idle == null) {
      return;
    }
    try {
      idle.close();
    } catch (IOException e) {
      // Everything that had to be durable was fsynced, so a failed close loses nothing.
      System.getLogger(SegmentFile.class.getName())
          .log(System.Logger.Level.WARNING, "Cannot close {0}: {1}", idle, e.getMessage());
    }
  }
}
