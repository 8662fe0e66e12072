package io.minikafka.bookkeeper.peer;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;

/**
 * The file from which ZooKeeper reads its key at each connection. A broker keeps it in the
 * temporary directory, which other programs clean. One thread at a time.
 */
final class KeyStoreFile {
  private static final System.Logger LOG = System.getLogger(KeyStoreFile.class.getName());

  private final Path path;
  private byte[] content = new byte[0];
  private boolean failing;

  KeyStoreFile(Path path) {
    this.path = path;
  }

  /** Replaces the file atomically, with one that only its owner can read. */
  void write(byte[] bytes) throws IOException {
    Files.createDirectories(
        path.getParent(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path next = Files.createTempFile(path.getParent(), "next", ".p12");
    try {
      Files.write(next, bytes);
      Files.move(next, path, ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(next);
    }
    content = bytes;
  }

  /** Writes the file again if it is missing or has changed. */
  void restore() {
    try {
      if (!isIntact()) {
        write(content);
        LOG.log(Level.INFO, "Restored " + path + ", which another program had deleted or changed");
      }
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.log(Level.WARNING, "Cannot restore " + path + ", which ZooKeeper needs: " + e);
      }
      failing = true;
    }
  }

  private boolean isIntact() throws IOException {
    return Files.isRegularFile(path)
        && Files.size(path) == content.length
        && Arrays.equals(Files.readAllBytes(path), content);
  }
}
