package io.minikafka.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectFileTest {
  @TempDir Path dir;

  @Test
  void unalignedReadsReturnTheFilesBytes() throws Exception {
    Random random = new Random(1);
    byte[] bytes = new byte[700_001];
    random.nextBytes(bytes);
    try (DiskFile file = new LocalDisk().openUncached(Files.write(dir.resolve("f"), bytes))) {
      for (int i = 0; i < 50; i++) {
        int from = random.nextInt(bytes.length);
        ByteBuffer target = ByteBuffer.allocate(random.nextInt(bytes.length));
        int expected = Math.min(target.capacity(), bytes.length - from);
        assertEquals(expected, file.read(target, from));
        assertEquals(ByteBuffer.wrap(bytes, from, expected), target.flip());
      }
      assertEquals(0, file.read(ByteBuffer.allocate(1), bytes.length + 10_000L));
    }
  }

  @Test
  void readsDoNotFillThePageCache() throws Exception {
    assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(dir).type()), "needs O_DIRECT");
    Path path = dir.resolve("f");
    try (var sparse = new RandomAccessFile(path.toFile(), "rw");
        DiskFile file = new LocalDisk().openUncached(path)) {
      sparse.setLength(1 << 16);
      var pages = sparse.getChannel().map(FileChannel.MapMode.READ_ONLY, 0, 1 << 16);
      assertEquals(1 << 16, file.read(ByteBuffer.allocate(1 << 16), 0));
      assertFalse(pages.isLoaded());

      sparse.readFully(new byte[1 << 16]);
      assertTrue(pages.isLoaded(), "control: an ordinary read fills it");
    }
  }
}
