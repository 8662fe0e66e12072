package io.minikafka.cluster;

import static io.minikafka.cluster.SimBroker.DATA;

import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A leader's seeded life: it changes segments, fsyncs and takes snapshots, and goes on changing
 * files between the steps of its background work. A model records every state of the directory.
 */
final class LeaderScript {
  private static final int SNAPSHOTS = 4;
  private static final int CHANGES_PER_SNAPSHOT = 16;

  private interface Change {
    void apply() throws IOException;
  }

  final SimBroker broker;
  private final Disk disk;
  private final Random random;
  private final int maxWriteBytes;
  private final List<Map<String, ByteBuffer>> states = new ArrayList<>();
  private int durableState;
  private int segments;
  private boolean inBackground;

  LeaderScript(SimBroker broker, long seed, int maxWriteBytes) throws IOException {
    this.broker = broker;
    this.disk = broker.replica.takeOver();
    this.random = new Random(seed);
    this.maxWriteBytes = maxWriteBytes;
    states.add(Map.of());
  }

  /** Runs to the end, or until the leader fails. The observer sees its calls to storage. */
  void run(MemoryStorage.Observer observer) {
    broker.observe.accept(step -> {
      observer.on(step);
      changeIfInBackground();
    });
    try {
      for (int round = 0; round < SNAPSHOTS; round++) {
        for (int i = 0; i < CHANGES_PER_SNAPSHOT; i++) {
          change(random.nextInt(3) == 0);
        }
        broker.clock.advance(SimBroker.SNAPSHOT_INTERVAL_MS);
        inBackground = true;
        broker.advance(0);
        inBackground = false;
        broker.advance(1_000);
      }
      disk.forceDirectory(DATA);
      durableState = states.size() - 1;
    } catch (IOException e) {
      // A deposed leader's threads run on until its process ends.
      broker.snapshot();
    }
  }

  /** Fsyncs one more change, unless the leader was deposed. */
  void tryWrite() {
    try {
      record(
          state -> state.put("last", ByteBuffer.allocate(0)),
          () -> SimBroker.put(disk, DATA.resolve("last"), ByteBuffer.allocate(0)));
      durableState = states.size() - 1;
    } catch (IOException deposed) {
      // The caller checks why the broker has ended.
    }
  }

  /** Checks that a directory is one of the states since the last fsync. */
  void assertRecoverable(Map<String, ByteBuffer> found) {
    int state = states.lastIndexOf(found);
    if (state < 0) {
      throw new AssertionError("a state that never existed: " + found.keySet());
    }
    if (state < durableState) {
      throw new AssertionError("lost: state %d was fsynced, not %d".formatted(durableState, state));
    }
  }

  /** Whether it ran to the end, with everything fsynced. */
  boolean hasFinished() {
    return durableState == states.size() - 1 && broker.fatal.isEmpty();
  }

  private void changeIfInBackground() {
    if (inBackground && random.nextInt(4) == 0) {
      inBackground = false;
      try {
        change(false);
      } catch (IOException e) {
        return;
      }
      inBackground = true;
    }
  }

  private void change(boolean fsync) throws IOException {
    List<String> names = List.copyOf(states.getLast().keySet());
    int choice = names.size() < 2 ? 0 : random.nextInt(12);
    String any = names.isEmpty() ? "" : names.get(random.nextInt(names.size()));
    switch (choice) {
      case 0, 1, 2 -> {
        String name = "%020d.log".formatted(segments++);
        record(
            state -> state.put(name, ByteBuffer.allocate(0)),
            () -> disk.open(DATA.resolve(name), Disk.Mode.CREATE).close());
        write(name, 0, fsync);
      }
      case 3, 4 -> record(state -> state.remove(any), () -> disk.delete(DATA.resolve(any)));
      case 5 ->
          record(
              state -> state.put(any, state.remove(names.getFirst())),
              () -> disk.rename(DATA.resolve(names.getFirst()), DATA.resolve(any)));
      case 6 -> truncate(random.nextBoolean() ? any : names.getLast());
      case 7 -> write(any, random.nextInt(length(any) + 1), fsync);
      case 8 -> write(names.getLast(), random.nextInt(length(names.getLast()) + 1), fsync);
      default -> write(names.getLast(), length(names.getLast()), fsync);
    }
  }

  private void truncate(String name) throws IOException {
    int length = random.nextInt(length(name) + 1);
    try (DiskFile file = disk.open(DATA.resolve(name), Disk.Mode.WRITE)) {
      record(state -> state.put(name, resized(name, length)), () -> file.truncate(length));
    }
  }

  private void write(String name, int position, boolean fsync) throws IOException {
    ByteBuffer data = SimBroker.bytes(random.nextLong(), 1 + random.nextInt(maxWriteBytes));
    ByteBuffer after = resized(name, Math.max(length(name), position + data.limit()));
    after.put(position, data, 0, data.limit());
    try (DiskFile file = disk.open(DATA.resolve(name), Disk.Mode.WRITE)) {
      record(state -> state.put(name, after), () -> file.write(data, position));
      if (fsync) {
        file.force();
        durableState = states.size() - 1;
      }
    }
  }

  /** The model comes first, because the change can reach storage before it returns. */
  private void record(Consumer<Map<String, ByteBuffer>> onModel, Change onDisk) throws IOException {
    Map<String, ByteBuffer> next = new TreeMap<>(states.getLast());
    onModel.accept(next);
    states.add(next);
    try {
      onDisk.apply();
    } catch (IOException e) {
      if (!broker.fatal.isEmpty()) {
        throw e;
      }
      // An archive could not be downloaded, which must change nothing.
      onDisk.apply();
    }
  }

  private int length(String name) {
    return states.getLast().get(name).limit();
  }

  private ByteBuffer resized(String name, int length) {
    return ByteBuffer.wrap(Arrays.copyOf(states.getLast().get(name).array(), length));
  }
}
