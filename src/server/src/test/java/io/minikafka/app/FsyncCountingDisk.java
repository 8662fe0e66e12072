package io.minikafka.app;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Records the fsyncs that would each wait for a write of a busy cluster on a bucket. They are slow,
 * so that other work arrives meanwhile. The shared rounds of appends are not included.
 */
final class FsyncCountingDisk extends ForwardingDisk {
  final List<Path> fsyncs = new CopyOnWriteArrayList<>();

  FsyncCountingDisk(Disk disk) {
    super(disk);
  }

  private void count(Path path) {
    fsyncs.add(path.getFileName());
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(25));
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    count(directory);
    super.forceDirectory(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    count(directory);
    super.createDirectories(directory);
  }

  @Override
  public DiskFile open(Path path, Mode mode) throws IOException {
    return new ForwardingFile(super.open(path, mode)) {
      @Override
      public void force() throws IOException {
        count(path);
        super.force();
      }
    };
  }
}
