package io.minikafka.cluster.snapshot;

import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.record.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Local copies of the log ledgers that this leader has written, which save {@link LogMerger} a
 * request for each entry. A copy that grows too large or cannot be written is dropped. Any thread.
 */
public final class LogSpool {
  private static final System.Logger LOG = System.getLogger(LogSpool.class.getName());

  /** An entry's length and checksum. */
  private static final int HEADER_BYTES = 8;

  interface Sink {
    void accept(byte[] entry) throws IOException;
  }

  private final Disk disk;
  private final Path directory;
  private final long maxBytes;

  // Guarded by this.
  private final Map<Long, DiskFile> copies = new HashMap<>();
  private long openLedger = -1;
  private long position;

  /**
   * @param directory is deleted at the next start
   * @param maxBytes of one ledger
   */
  public LogSpool(Disk disk, Path directory, long maxBytes) {
    this.disk = disk;
    this.directory = directory;
    this.maxBytes = maxBytes;
  }

  public synchronized void append(byte[] entry, long ledger) {
    try {
      if (ledger != openLedger) {
        openLedger = ledger;
        position = 0;
        copies.put(ledger, disk.open(path(ledger), Disk.Mode.CREATE));
      }
      DiskFile copy = copies.get(ledger);
      if (copy == null || position + entry.length > maxBytes) {
        drop(ledger);
        return;
      }
      copy.write(
          ByteBuffer.allocate(HEADER_BYTES).putInt(entry.length).putInt(checksum(entry)).flip(),
          position);
      copy.write(ByteBuffer.wrap(entry), position + HEADER_BYTES);
      position += HEADER_BYTES + entry.length;
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot copy an entry of the log", e);
      drop(ledger);
    }
  }

  /** Passes on the entries of a closed ledger. Returns false if it has no copy. */
  boolean read(long ledger, Sink sink) throws IOException {
    DiskFile copy;
    synchronized (this) {
      copy = copies.get(ledger);
    }
    if (copy == null) {
      return false;
    }
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    for (long at = 0; copy.read(header.clear(), at) == HEADER_BYTES; ) {
      byte[] entry = new byte[Math.clamp(header.getInt(0), 0, Ledgers.MAX_ENTRY_BYTES)];
      copy.read(ByteBuffer.wrap(entry), at + HEADER_BYTES);
      if (checksum(entry) != header.getInt(Integer.BYTES)) {
        throw new IOException(path(ledger) + " differs from what was written");
      }
      sink.accept(entry);
      at += HEADER_BYTES + entry.length;
    }
    return true;
  }

  /** Deletes the copies of all other ledgers. */
  public synchronized void retain(List<Long> ledgers) {
    copies.keySet().stream().filter(id -> !ledgers.contains(id)).toList().forEach(this::drop);
  }

  private void drop(long ledger) {
    try (DiskFile copy = copies.remove(ledger)) {
      if (copy != null) {
        disk.delete(path(ledger));
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "Cannot delete {0}: {1}", path(ledger), e.getMessage());
    }
  }

  private static int checksum(byte[] entry) {
    return Crc32c.of(ByteBuffer.wrap(entry), 0, entry.length);
  }

  private Path path(long ledger) {
    return directory.resolve("ledger-" + ledger);
  }
}
