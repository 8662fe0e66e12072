package io.minikafka.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** A file of the local file system. The network layer sends it by its channel. */
public final class LocalFile implements DiskFile {
  private final Path path;
  private final FileChannel channel;

  /** The inode of a writable file, if known. */
  private final @Nullable Object fileKey;

  LocalFile(Path path, FileChannel channel, boolean writable) {
    this.path = path;
    this.channel = channel;
    this.fileKey = writable ? fileKeyIfKnown(path) : null;
  }

  private static @Nullable Object fileKeyIfKnown(Path path) {
    try {
      return fileKey(path);
    } catch (IOException e) {
      // The file is open and usable; only isReplacedAt needs the key.
      return null;
    }
  }

  private static @Nullable Object fileKey(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  @Override
  public boolean isReplacedAt(Path current) throws IOException {
    return fileKey != null && !fileKey.equals(fileKey(current));
  }

  /** For sendfile only. The channel's position is unused, and callers must not close it. */
  public FileChannel channel() {
    return channel;
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    try {
      while (source.hasRemaining()) {
        position += channel.write(source, position);
      }
    } catch (IOException e) {
      throw Errno.classify(path, e);
    }
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int total = 0;
    while (target.hasRemaining()) {
      int read = channel.read(target, position + total);
      if (read <= 0) {
        break;
      }
      total += read;
    }
    return total;
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void truncate(long size) throws IOException {
    if (size > channel.size()) {
      throw new IllegalArgumentException("%s is shorter than %d bytes".formatted(path, size));
    }
    channel.truncate(size);
  }

  @Override
  public void force() throws IOException {
    try {
      channel.force(false);
    } catch (IOException e) {
      throw Errno.classify(path, e);
    }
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
