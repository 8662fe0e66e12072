package io.minikafka.disk;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Spool} in one unlinked file, which exists only while an entry has bytes. Each entry
 * takes the lowest free blocks as it grows, so any number of entries needs one descriptor.
 *
 * <p>The file is never fsynced. The kernel therefore reports no failed write-back, and a block
 * could return the bytes of its previous entry. Each entry has a checksum for that reason.
 *
 * <p>It takes at most {@link #MAX_BYTES}, and a quarter of the free space above the volume's
 * reserve.
 */
public final class SpoolFile implements Spool {
  private static final System.Logger LOG = System.getLogger(SpoolFile.class.getName());

  static final int BLOCK_BYTES = 64 << 10;

  /** An absolute limit too, because a pod's size limit does not show in the volume's free space. */
  static final long MAX_BYTES = 1 << 30;

  private final Disk disk;
  private final Path directory;
  private final long reservedBytes;
  private final BitSet used = new BitSet();
  private @Nullable DiskFile file;

  /**
   * @param reservedBytes free space that the file never uses. It takes at most a quarter of the
   *     rest, so that the logs can grow meanwhile.
   */
  public SpoolFile(Disk disk, Path directory, long reservedBytes) {
    this.disk = disk;
    this.directory = directory;
    this.reservedBytes = reservedBytes;
  }

  @Override
  public Entry newEntry() {
    return new Blocks();
  }

  private int allocate() throws IOException {
    int block = used.nextClearBit(0);
    long spareBytes = disk.usableBytes(directory) + position(used.length()) - reservedBytes;
    long limitBytes = Math.clamp(spareBytes / 4, 0, MAX_BYTES);
    if (position(block + 1) > limitBytes) {
      throw new IOException(
          "the file may use only %d MiB of %s".formatted(limitBytes >> 20, directory));
    }
    if (file == null) {
      file = UnlinkedFiles.create(disk, directory.resolve("request.tmp"));
    }
    used.set(block);
    return block;
  }

  private void free(List<Integer> blocks) {
    int length = used.length();
    blocks.forEach(used::clear);
    blocks.clear();
    if (file == null || used.length() == length) {
      return;
    }
    if (used.isEmpty()) {
      UnlinkedFiles.close(file);
      file = null;
      return;
    }
    try {
      file.truncate(Math.min(file.size(), position(used.length())));
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot shrink the temporary file", e);
    }
  }

  private static long position(int block) {
    return (long) block * BLOCK_BYTES;
  }

  private final class Blocks implements Entry {
    private final List<Integer> blocks = new ArrayList<>();
    private final CRC32C appendedChecksum = new CRC32C();
    private final CRC32C readChecksum = new CRC32C();
    private int appendedBytes;
    private int readBytes;

    @Override
    public void append(ByteBuffer bytes) throws IOException {
      ByteBuffer rest = bytes.slice();
      while (rest.hasRemaining()) {
        int offset = appendedBytes + rest.position();
        if (offset / BLOCK_BYTES == blocks.size()) {
          blocks.add(allocate());
        }
        Objects.requireNonNull(file).write(takeWithinBlock(rest, offset), filePosition(offset));
      }
      appendedBytes += bytes.remaining();
      appendedChecksum.update(bytes);
    }

    @Override
    public void read(ByteBuffer into) throws IOException {
      while (into.hasRemaining()) {
        ByteBuffer part = takeWithinBlock(into, readBytes);
        if (Objects.requireNonNull(file).read(part, filePosition(readBytes)) < part.limit()) {
          throw new IOException("the temporary file in %s is too short".formatted(directory));
        }
        readChecksum.update(part.rewind());
        readBytes += part.limit();
      }
      if (readBytes == appendedBytes && readChecksum.getValue() != appendedChecksum.getValue()) {
        throw new IOException("the temporary file in %s is corrupt".formatted(directory));
      }
    }

    /** Consumes as much of the buffer as lies in the same block as this offset of the entry. */
    private static ByteBuffer takeWithinBlock(ByteBuffer buffer, int offset) {
      int bytes = Math.min(buffer.remaining(), BLOCK_BYTES - offset % BLOCK_BYTES);
      ByteBuffer part = buffer.slice(buffer.position(), bytes);
      buffer.position(buffer.position() + bytes);
      return part;
    }

    private long filePosition(int offset) {
      return position(blocks.get(offset / BLOCK_BYTES)) + offset % BLOCK_BYTES;
    }

    @Override
    public void close() {
      free(blocks);
    }
  }
}
