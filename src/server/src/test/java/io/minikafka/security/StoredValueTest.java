package io.minikafka.security;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredValueTest {
  @Test
  void otherUsersCannotReadPasswordHashes(@TempDir Path folder) throws IOException {
    Path file = folder.resolve(StoredValue.PREFIX + "users");
    AtomicFile.replace(new LocalDisk(), file, ByteBuffer.allocate(1));
    assertFalse(Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ));
  }
}
