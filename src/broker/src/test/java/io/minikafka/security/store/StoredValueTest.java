package io.minikafka.security.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.codec.Codecs;
import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.LocalDisk;
import io.minikafka.partition.FakeStores;
import io.minikafka.result.Result;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredValueTest {
  @Test
  void waitingChangesKeepFewCopiesOfALargeValue() {
    Queue<Runnable> worker = new ArrayDeque<>();
    var stored =
        new StoredValue<>(
            new FakeStores().meta(),
            worker::add,
            "lines",
            Codecs.list(Codecs.STR),
            Collections.nCopies(500, "x".repeat(1000)));
    List<String> added = IntStream.range(0, 100).mapToObj(String::valueOf).toList();
    var copies = new AtomicInteger();
    var peak = new AtomicInteger();
    for (String line : added) {
      var _ =
          stored
              .update(old -> {
                peak.accumulateAndGet(copies.incrementAndGet(), Math::max);
                return Result.done(Stream.concat(old.stream(), Stream.of(line)).toList());
              })
              .thenRun(copies::decrementAndGet);
    }

    while (!worker.isEmpty()) {
      worker.remove().run();
    }

    assertEquals(added, stored.get().stream().skip(500).toList());
    assertEquals(0, copies.get());
    assertTrue(peak.get() > 1 && peak.get() < 20, "copies: " + peak);
  }

  @Test
  void otherUsersCannotReadPasswordHashes(@TempDir Path folder) throws IOException {
    Path file = folder.resolve(StoredValue.PREFIX + "users");
    AtomicFile.replace(new LocalDisk(), file, ByteBuffer.allocate(1));
    assertFalse(Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ));
  }
}
