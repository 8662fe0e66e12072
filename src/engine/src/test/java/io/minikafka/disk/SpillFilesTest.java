package io.minikafka.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.codec.Blob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpillFilesTest {
  @TempDir Path directory;

  private static ByteBuffer content(int value) {
    return ByteBuffer.wrap(new byte[] {(byte) value});
  }

  @Test
  void filesAreSeparateLimitedAndLeaveNoName() throws IOException {
    Files.createFile(directory.resolve("response.tmp"));
    var files = new SpillFiles(new LocalDisk(), directory);
    List<Blob> open = new ArrayList<>();
    for (int i = 0; i < SpillFiles.MAX_FILES; i++) {
      open.add(files.write(content(i)).orElseThrow());
    }
    assertArrayEquals(new String[0], directory.toFile().list());
    assertTrue(files.write(content(0)).isEmpty());

    for (int i = 0; i < open.size(); i++) {
      ByteBuffer read = ByteBuffer.allocate(1);
      open.get(i).copyTo(read);
      assertEquals(content(i), read.flip());
      open.get(i).release();
    }
    files.write(content(0)).orElseThrow().release();
  }

  @Test
  void failuresDoNotUseUpTheLimit() throws IOException {
    Path later = directory.resolve("later");
    var files = new SpillFiles(new LocalDisk(), later);
    for (int i = 0; i < SpillFiles.MAX_FILES; i++) {
      assertTrue(files.write(content(i)).isEmpty());
    }
    Files.createDirectory(later);
    files.write(content(0)).orElseThrow().release();
  }
}
