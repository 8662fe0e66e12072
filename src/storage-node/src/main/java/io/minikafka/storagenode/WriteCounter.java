package io.minikafka.storagenode;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.zip.CRC32C;

/**
 * The file that shows whether the data directory went back in time. Any thread.
 *
 * <p>A node raises the counter here and then in ZooKeeper: at each start, and once a second while
 * it receives entries. So a lower value here means an old disk, and one that is higher by more than
 * 1 means that ZooKeeper has lost changes.
 *
 * <p>The file also has the change time of the identity file, which no copy of a file preserves.
 * That reveals a copy of any age, unless it was made below the file system.
 *
 * <p>It is overwritten in place within one sector, which also works on a full disk.
 *
 * <pre>i64 counter, i64 change time in seconds, u32 crc32c; all big-endian</pre>
 */
final class WriteCounter {
  private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;
  private static final long UNKNOWN = 0;

  private final NodeDirectory directory;
  private long value;
  private long identityChangedS = UNKNOWN;

  /** A missing or corrupt file counts as 0, the oldest value. */
  WriteCounter(NodeDirectory directory) throws IOException {
    this.directory = directory;
    if (Files.exists(directory.counter()) && Files.size(directory.counter()) == BYTES) {
      ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(directory.counter()));
      if (stored.getInt(BYTES - Integer.BYTES) == checksum(stored)) {
        value = stored.getLong();
        identityChangedS = stored.getLong();
      }
    }
  }

  synchronized long value() {
    return value;
  }

  /** Whether the directory is a copy whose content has not been checked yet. */
  synchronized boolean isCopy() throws IOException {
    return identityChangedS != UNKNOWN && identityChangedS != directory.identityChangedS();
  }

  /** Stores and returns a value above both the stored one and {@code floor}. */
  synchronized long raise(long floor) throws IOException {
    value = Math.max(value, floor) + 1;
    if (identityChangedS == UNKNOWN) {
      identityChangedS = directory.identityChangedS();
    }
    store();
    return value;
  }

  /** Call when the node has all its data. */
  synchronized void markChecked() throws IOException {
    if (isCopy()) {
      identityChangedS = directory.identityChangedS();
      store();
    }
  }

  /** Tests the disk without needing space. Fails if the directory has been emptied. */
  synchronized void rewrite() throws IOException {
    var _ = directory.identityChangedS();
    store();
  }

  private void store() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(value).putLong(identityChangedS);
    bytes.putInt(checksum(bytes)).flip();
    try (FileChannel file = FileChannel.open(directory.counter(), CREATE, WRITE)) {
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      file.truncate(BYTES).force(false);
    }
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, BYTES - Integer.BYTES));
    return (int) crc.getValue();
  }
}
