package io.minikafka.disk;

import static io.minikafka.disk.SpoolFile.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolFileTest {
  private static final long RESERVED_BYTES = 1 << 20;

  @TempDir Path directory;
  private final List<DiskFile> opened = new ArrayList<>();
  private final Random random = new Random(1);
  private long volumeBytes = 1L << 40;
  private boolean outOfDescriptors;
  private SpoolFile spool;

  /** An entry, and the bytes that it must return. */
  private final class Checked {
    final Spool.Entry entry = spool.newEntry();
    private final ByteArrayOutputStream expected = new ByteArrayOutputStream();

    Checked append(int count) throws IOException {
      byte[] bytes = new byte[count];
      random.nextBytes(bytes);
      entry.append(ByteBuffer.wrap(bytes));
      expected.writeBytes(bytes);
      return this;
    }

    void readAndClose() throws IOException {
      ByteBuffer read = ByteBuffer.allocate(expected.size());
      while (read.position() < read.capacity()) {
        entry.read(
            read.limit(Math.min(read.capacity(), read.position() + random.nextInt(200_000))));
      }
      assertArrayEquals(expected.toByteArray(), read.array());
      entry.close();
    }
  }

  @BeforeEach
  void createSpool() {
    var local = new LocalDisk();
    Disk disk =
        (Disk)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, args) ->
                    switch (method.getName()) {
                      case "usableBytes" -> volumeBytes - fileBytes();
                      case "open" -> open(local, (Path) args[0], (Disk.Mode) args[1]);
                      default -> method.invoke(local, args);
                    });
    spool = new SpoolFile(disk, directory, RESERVED_BYTES);
  }

  private DiskFile open(Disk disk, Path file, Disk.Mode mode) throws IOException {
    if (outOfDescriptors) {
      throw new IOException("Too many open files");
    }
    opened.add(disk.open(file, mode));
    return opened.getLast();
  }

  private long fileBytes() {
    try {
      return opened.isEmpty() ? 0 : opened.getLast().size();
    } catch (IOException closed) {
      return 0;
    }
  }

  @Test
  void interleavedEntriesShareOneFileWithoutAName() throws IOException {
    Files.createFile(directory.resolve("request.tmp"));
    Checked lasting = new Checked().append(1);
    List<Checked> entries = new ArrayList<>();
    for (int step = 0; step < 500; step++) {
      if (entries.isEmpty() || random.nextInt(8) == 0) {
        entries.add(new Checked());
      } else if (random.nextInt(8) == 0) {
        entries.remove(random.nextInt(entries.size())).readAndClose();
      } else {
        entries.get(random.nextInt(entries.size())).append(random.nextInt(2 * BLOCK_BYTES));
      }
    }
    assertArrayEquals(new String[0], directory.toFile().list());

    for (Checked entry : entries) {
      entry.readAndClose();
    }
    assertEquals(BLOCK_BYTES, fileBytes());
    lasting.readAndClose();
    assertEquals(1, opened.size());
    assertThrows(IOException.class, opened.getFirst()::size, "the file is closed");
  }

  @Test
  void fileTakesAQuarterOfTheSpaceAboveTheReserve() throws IOException {
    volumeBytes = RESERVED_BYTES + 4 * 3 * BLOCK_BYTES;
    Checked entry = new Checked().append(2 * BLOCK_BYTES + 10);

    assertThrows(IOException.class, () -> entry.append(BLOCK_BYTES));

    assertEquals(3 * BLOCK_BYTES, fileBytes());
    entry.readAndClose();
    new Checked().append(3 * BLOCK_BYTES).readAndClose();
  }

  @Test
  void noFileIsCreatedWithinTheReserve() {
    volumeBytes = RESERVED_BYTES;
    assertThrows(IOException.class, () -> new Checked().append(1));
    assertEquals(List.of(), opened);
  }

  @Test
  void worksAgainOnceADescriptorIsFree() throws IOException {
    outOfDescriptors = true;
    var refused = new Checked();
    assertThrows(IOException.class, () -> refused.append(1));
    refused.entry.close();

    outOfDescriptors = false;
    new Checked().append(1).readAndClose();
  }

  @Test
  void changedBytesAreNotReturned() throws IOException {
    Checked entry = new Checked().append(3 * BLOCK_BYTES);
    opened.getFirst().write(ByteBuffer.allocate(4096), BLOCK_BYTES);

    var failure = assertThrows(IOException.class, entry::readAndClose);

    assertTrue(failure.getMessage().contains("corrupt"), failure::getMessage);
    entry.entry.close();
  }
}
