package io.minikafka.cluster;

import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.HandTimers;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.FileSlice;
import io.minikafka.disk.LocalDisk;
import io.minikafka.suite.Racing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writers, confirmations, snapshots, eviction and a standby, each on real threads. */
@Timeout(120)
@Racing
class ReplicaRacesTest {
  private static final int WRITERS = 3;
  private static final int SNAPSHOTS = Integer.getInteger("snapshots", 30);

  private final MemoryStorage storage = new MemoryStorage();
  private final HandTimers timers = new HandTimers();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<String> fatal = new CopyOnWriteArrayList<>();
  private final AtomicInteger snapshots = new AtomicInteger();
  private final AtomicBoolean done = new AtomicBoolean();

  private interface Step {
    void run() throws IOException;
  }

  @Test
  void everyBrokerEndsWithWhatTheWritersWrote(@TempDir Path temporary) throws Exception {
    MemoryStorage.Client client = storage.connect();
    client.observe(step -> snapshots.addAndGet(step.equals("after list") ? 1 : 0));
    Path data = temporary.resolve("leader");
    try (Replica leader = open(data, client);
        Replica standby = open(temporary.resolve("standby"), storage.connect())) {
      Disk disk = leader.takeOver();
      client.holdAppends();
      Future<?> confirmations = repeat(client::releaseOne);
      // The standby must see every root record, however fast this clock runs.
      Future<?> clock =
          repeat(() -> {
            while (!standby.catchUp()) {
              Thread.onSpinWait();
            }
            timers.advanceMs(250);
          });
      List<Future<Map<String, ByteBuffer>>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int seed = i;
        writers.add(threads.submit(() -> write(disk, data.resolve("p" + seed), seed)));
      }
      for (var writer : writers) {
        writer.get();
      }
      done.set(true);
      clock.get();
      confirmations.get();
      client.releaseAppends();
      leader.close();
      Map<String, ByteBuffer> restarted = SimBroker.afterCrash(storage);
      Disk next = standby.takeOver();
      assertEquals(restarted, contents(next, temporary.resolve("standby")));
      for (int i = 0; i < WRITERS; i++) {
        assertEquals(writers.get(i).get(), contents(next, temporary.resolve("standby/p" + i)));
      }
      assertEquals(List.of(), fatal);
    } finally {
      done.set(true);
      threads.shutdown();
    }
  }

  private Replica open(Path data, MemoryStorage.Client client) throws IOException {
    return LedgerReplica.open(
        new ReplicaSettings(data, 0, 1 << 30, 1, 1 << 30, 1L << 40, 1 << 20),
        new Replica.Dependencies(
            client, client, new LocalDisk(), () -> Instant.EPOCH, timers, threads, fatal::add));
  }

  private Future<?> repeat(Step step) {
    return threads.submit(() -> {
      while (!done.get()) {
        step.run();
        LockSupport.parkNanos(100_000);
      }
      return null;
    });
  }

  private Map<String, ByteBuffer> write(Disk disk, Path directory, long seed) throws IOException {
    Random random = new Random(seed);
    TreeMap<String, ByteBuffer> model = new TreeMap<>();
    disk.createDirectories(directory);
    for (int step = 0; snapshots.get() < SNAPSHOTS; step++) {
      if (step % 8 == 0) {
        model.put("%020d.log".formatted(step), ByteBuffer.allocate(0));
        disk.open(directory.resolve(model.lastKey()), Disk.Mode.CREATE).close();
      }
      if (model.size() > 12) {
        disk.delete(directory.resolve(model.pollFirstEntry().getKey()));
      }
      String name = List.copyOf(model.keySet()).get(random.nextInt(model.size()));
      try (DiskFile file = disk.open(directory.resolve(name), Disk.Mode.WRITE)) {
        model.put(name, changeOrRead(file, model.get(name), random));
      }
    }
    return model;
  }

  private static ByteBuffer changeOrRead(DiskFile file, ByteBuffer content, Random random)
      throws IOException {
    int length = content.limit();
    int choice = random.nextInt(10);
    if (choice < 5) {
      ByteBuffer read = ByteBuffer.allocate(length);
      FileSlice slice = file.slice(0, length, () -> {});
      slice.copyTo(read);
      slice.release();
      assertEquals(content, read.flip());
      return content;
    }
    int position = choice < 7 ? random.nextInt(length + 1) : length;
    if (choice == 5) {
      file.truncate(position);
      return resized(content, position);
    }
    ByteBuffer data = bytes(random.nextLong(), 1 + random.nextInt(5_000));
    file.write(data.duplicate(), position);
    if (choice == 9) {
      file.force();
    }
    return resized(content, Math.max(length, position + data.limit()))
        .put(position, data, 0, data.limit());
  }

  private static ByteBuffer resized(ByteBuffer content, int length) {
    byte[] bytes = new byte[content.limit()];
    content.get(0, bytes);
    return ByteBuffer.wrap(Arrays.copyOf(bytes, length));
  }
}
