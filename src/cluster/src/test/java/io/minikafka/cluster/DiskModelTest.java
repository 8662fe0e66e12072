package io.minikafka.cluster;

import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.LocalDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random calls, valid or not, have the same results on the local disk and on a replicated one. A
 * standby, and a new broker that starts from any snapshot, end up with the same files.
 */
@Extended
class DiskModelTest {
  private static final List<String> DIRECTORIES = List.of("", "a/", "a/", "a/", "a/ü/", "b/");
  private static final List<String> NAMES =
      List.of(
          "a",
          "ü",
          "b",
          "00000000000000000000.log",
          "00000000000000000000.index",
          "00000000000000000001.log",
          "00000000000000000002.log");

  private record Side(Disk disk, Path root, List<DiskFile> handles) {}

  private interface Call {
    Object on(Side side) throws IOException;
  }

  private interface Action {
    void on(Side side) throws IOException;
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("seeds", 12));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void behavesLikeTheLocalDisk(long seed, @TempDir Path temporary) throws IOException {
    Random random = new Random(seed);
    MemoryStorage storage = new MemoryStorage();
    SimBroker leader = new SimBroker(storage);
    SimBroker standby = new SimBroker(storage);
    Side local = new Side(new LocalDisk(), temporary, new ArrayList<>());
    Side replicated = new Side(leader.replica.takeOver(), DATA, new ArrayList<>());
    for (int step = 0; step < 1500; step++) {
      Call call = anyCall(random, local.handles.size());
      assertEquals(outcome(call, local), outcome(call, replicated), "step " + step);
      if (step % 60 == 59) {
        replicated.disk.forceDirectory(DATA);
        leader.advance(SimBroker.SNAPSHOT_INTERVAL_MS);
        standby.catchUp();
        leader.advance(1_000);
        assertEquals(contents(local.disk, temporary), SimBroker.afterCrash(storage));
      }
    }
    assertEquals(contents(local.disk, temporary), contents(replicated.disk, DATA));
    for (Side side : List.of(local, replicated)) {
      for (DiskFile handle : side.handles) {
        handle.close();
      }
    }
    long cacheFileBytes = leader.local.usedBytes();
    assertEquals(cacheFileBytes, leader.replica.status().cachedBytes());
    assertEquals(1, leader.local.openFiles(), "only the lock stays open");
    leader.replica.close();
    assertEquals(contents(local.disk, temporary), contents(standby.replica.takeOver(), DATA));
    assertEquals(leader.replica.status().storedBytes(), standby.replica.status().storedBytes());
    assertEquals(leader.replica.status().files(), standby.replica.status().files());
    assertEquals(List.of(), leader.fatal);
  }

  private static Object outcome(Call call, Side side) {
    try {
      return call.on(side);
    } catch (IOException e) {
      return "failed";
    } catch (IllegalArgumentException | NonWritableChannelException e) {
      return "misused";
    }
  }

  private static Call anyCall(Random random, int handles) {
    String path = anyPath(random);
    String other = anyPath(random);
    int choice = random.nextInt(handles == 0 ? 12 : 26);
    return switch (choice) {
      case 0, 1, 2, 3, 4, 5 -> {
        Disk.Mode mode = List.of(Disk.Mode.READ, Disk.Mode.WRITE, Disk.Mode.CREATE).get(choice / 2);
        yield s -> s.handles.add(s.disk.open(s.root.resolve(path), mode));
      }
      case 6 -> act(s -> s.disk.createDirectory(s.root.resolve(path).getParent()));
      case 7 -> act(s -> s.disk.rename(s.root.resolve(path), s.root.resolve(other)));
      case 8 -> act(s -> s.disk.link(s.root.resolve(path), s.root.resolve(other)));
      case 9 ->
          act(s ->
              s.disk.delete(
                  s.root.resolve(
                      s.disk.isDirectory(s.root.resolve(path).getParent()) ? path : "none")));
      case 10 -> s -> s.disk.list(s.root.resolve(path).getParent());
      case 11 -> s -> s.disk.isRegularFile(s.root.resolve(path)) + " " + size(s, path);
      default -> anyCallOnHandle(random, random.nextInt(handles), handles);
    };
  }

  private static long size(Side side, String name) throws IOException {
    Path path = side.root.resolve(name);
    return side.disk.isDirectory(path) ? -1 : side.disk.size(path);
  }

  private static Call anyCallOnHandle(Random random, int index, int handles) {
    int length = 1 + random.nextInt(random.nextInt(20) == 0 ? 300_000 : 3_000);
    ByteBuffer data = bytes(random.nextLong(), length);
    int position = random.nextInt(6_000);
    return switch (handles > 6 ? 0 : random.nextInt(10)) {
      case 0 -> act(s -> s.handles.remove(index).close());
      case 1, 2, 3, 4 ->
          act(s -> s.handles.get(index).write(data.duplicate(), s.handles.get(index).size()));
      case 5 -> act(s -> s.handles.get(index).write(data.duplicate(), position));
      case 6 -> act(s -> s.handles.get(index).truncate(position));
      default ->
          s -> {
            ByteBuffer target = ByteBuffer.allocate(length);
            return List.of(s.handles.get(index).read(target, position), target.flip());
          };
    };
  }

  private static Call act(Action action) {
    return side -> {
      action.on(side);
      return "done";
    };
  }

  private static String anyPath(Random random) {
    return DIRECTORIES.get(random.nextInt(DIRECTORIES.size()))
        + NAMES.get(random.nextInt(NAMES.size()));
  }
}
