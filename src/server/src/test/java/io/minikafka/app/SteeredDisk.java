package io.minikafka.app;

import io.minikafka.disk.DiskFile;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.disk.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The real disk, with the test's hand on opening, forcing and locking. */
final class SteeredDisk extends ForwardingDisk {
  /** Called before it happens; may wait, or fail. */
  @FunctionalInterface
  interface Hand {
    void on(Path file) throws IOException;
  }

  volatile Hand beforeOpen = file -> {};
  volatile Hand beforeForce = file -> {};
  volatile Hand beforeWrite = file -> {};
  volatile Hand beforeRead = file -> {};

  final AtomicLong readBytes = new AtomicLong();

  record Volume(long totalBytes, long usableBytes) {}

  /** Reported instead of the real volume. */
  volatile Optional<Volume> volume = Optional.empty();

  SteeredDisk() {
    super(new LocalDisk());
  }

  @Override
  public long totalBytes(Path directory) throws IOException {
    return volume.isPresent() ? volume.get().totalBytes : super.totalBytes(directory);
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return volume.isPresent() ? volume.get().usableBytes : super.usableBytes(directory);
  }

  @Override
  public DiskFile open(Path file, Mode mode) throws IOException {
    beforeOpen.on(file);
    return new SteeredFile(file, disk.open(file, mode));
  }

  private final class SteeredFile extends ForwardingFile {
    private final Path path;

    SteeredFile(Path path, DiskFile file) {
      super(file);
      this.path = path;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      beforeRead.on(path);
      int bytes = file.read(target, position);
      readBytes.addAndGet(Math.max(0, bytes));
      return bytes;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      beforeWrite.on(path);
      file.write(source, position);
    }

    @Override
    public void force() throws IOException {
      beforeForce.on(path);
      file.force();
    }
  }
}
