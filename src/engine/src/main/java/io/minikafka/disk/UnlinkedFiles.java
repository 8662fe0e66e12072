package io.minikafka.disk;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;

/** Temporary files without a name, which cannot outlast the process. */
final class UnlinkedFiles {
  private static final System.Logger LOG = System.getLogger(UnlinkedFiles.class.getName());

  private UnlinkedFiles() {}

  /**
   * A crash in this method can leave an empty file at {@code path}, which the next call removes.
   * Calls with the same path must not overlap.
   */
  static DiskFile create(Disk disk, Path path) throws IOException {
    disk.delete(path);
    DiskFile file = disk.open(path, Disk.Mode.CREATE);
    try {
      disk.delete(path);
    } catch (IOException e) {
      close(file);
      throw e;
    }
    return file;
  }

  static void close(DiskFile file) {
    try {
      file.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot close a temporary file", e);
    }
  }
}
