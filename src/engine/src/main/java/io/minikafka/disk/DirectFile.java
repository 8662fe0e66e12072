package io.minikafka.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A read-only file opened with O_DIRECT. Callers need not align their reads. Thread-safe. */
final class DirectFile implements DiskFile {
  private static final int READ_BYTES = 256 << 10;

  private final Path path;
  private final int blockBytes;
  private final FileChannel channel;

  DirectFile(Path path) throws IOException {
    long block = Files.getFileStore(path).getBlockSize();
    if (Long.bitCount(block) != 1 || block > READ_BYTES) {
      throw new IOException("unsupported block size " + block);
    }
    this.path = path;
    this.blockBytes = (int) block;
    // Java SE has no option for direct I/O. The module jdk.unsupported exports this one.
    var direct = com.sun.nio.file.ExtendedOpenOption.DIRECT;
    this.channel = FileChannel.open(path, StandardOpenOption.READ, direct);
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int total = 0;
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer aligned = arena.allocate(READ_BYTES, blockBytes).asByteBuffer();
      while (target.hasRemaining()) {
        int skip = (int) ((position + total) % blockBytes);
        int wanted = Math.min(target.remaining(), READ_BYTES - skip);
        aligned.clear().limit(Math.ceilDiv(skip + wanted, blockBytes) * blockBytes);
        int read = Math.min(wanted, channel.read(aligned, position + total - skip) - skip);
        if (read <= 0) {
          break;
        }
        target.put(aligned.slice(skip, read));
        total += read;
      }
    }
    return total;
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void write(ByteBuffer source, long position) {
    throw new NonWritableChannelException();
  }

  @Override
  public void truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public void force() {
    throw new NonWritableChannelException();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
