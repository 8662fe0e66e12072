package io.minikafka.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A disk that passes everything on; a test's own one overrides what it watches or breaks. */
public abstract class ForwardingDisk implements Disk {
  protected final Disk disk;

  protected ForwardingDisk(Disk disk) {
    this.disk = disk;
  }

  @Override
  public DiskFile open(Path file, Mode mode) throws IOException {
    return disk.open(file, mode);
  }

  /** Goes through {@link #open}, so that a subclass sees every file. */
  @Override
  public DiskFile openUncached(Path file) throws IOException {
    return open(file, Mode.READ);
  }

  @Override
  public List<Path> entries(Path directory) throws IOException {
    return disk.entries(directory);
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    disk.createDirectory(directory);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return disk.isDirectory(path);
  }

  @Override
  public boolean isRegularFile(Path path) throws IOException {
    return disk.isRegularFile(path);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public long size(Path file) throws IOException {
    return disk.size(file);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    disk.createDirectories(directory);
  }

  @Override
  public void link(Path file, Path link) throws IOException {
    disk.link(file, link);
  }

  @Override
  public void restrictAccess(Path directory, Predicate<String> isOwn) throws IOException {
    disk.restrictAccess(directory, isOwn);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void delete(Path path) throws IOException {
    disk.delete(path);
  }

  @Override
  public void startWriteBack(Path file, long bytes) {
    disk.startWriteBack(file, bytes);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    disk.forceDirectory(directory);
  }

  @Override
  public long totalBytes(Path directory) throws IOException {
    return disk.totalBytes(directory);
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return disk.usableBytes(directory);
  }

  @Override
  public DiskLock lock(Path file) throws IOException {
    return disk.lock(file);
  }

  @Override
  public Optional<Replication> replication() {
    return disk.replication();
  }

  /** A file that passes everything on. */
  public abstract static class ForwardingFile implements DiskFile {
    protected final DiskFile file;

    protected ForwardingFile(DiskFile file) {
      this.file = file;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      file.write(source, position);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
    }

    @Override
    public boolean isLocal() {
      return file.isLocal();
    }

    @Override
    public boolean isReplacedAt(Path path) throws IOException {
      return file.isReplacedAt(path);
    }

    @Override
    public FileSlice slice(long position, int length, Runnable lease) throws IOException {
      FileSlice slice = file.slice(position, length, lease);
      // Reads must still pass through this wrapper, unless the file substitutes another one.
      return slice.file().equals(file) ? new FileSlice(this, position, length, lease) : slice;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void force() throws IOException {
      file.force();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
