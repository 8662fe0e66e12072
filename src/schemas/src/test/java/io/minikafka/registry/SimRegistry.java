package io.minikafka.registry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogDirectory;
import io.minikafka.partition.Partition;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.topic.Fixtures;
import io.minikafka.topic.TopicListener;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A registry on the real log and a simulated disk. Everything runs on the test's thread. */
final class SimRegistry {
  static final Path DATA = Path.of("/data");

  final SimClock clock = new SimClock();
  SimDisk disk;
  long heapBytes = 1 << 20;
  Executor writer = Runnable::run;
  BuiltInRegistry registry;
  Topics topics;

  /** Waiting moves the clock. */
  private final Timers timers =
      new Timers() {
        @Override
        public long nanoTime() {
          return clock.nanoTime();
        }

        @Override
        public Timer after(long delayNanos, Runnable work) {
          clock.setWall(clock.millis() + TimeUnit.NANOSECONDS.toMillis(delayNanos));
          work.run();
          return () -> {};
        }
      };

  SimRegistry(SimDisk disk) throws IOException {
    this.disk = disk;
    clock.setWall(IdAllocator.EPOCH_MS + TimeUnit.DAYS.toMillis(365));
    start();
  }

  void start() throws IOException {
    clock.forgetTimers();
    Executor here = Runnable::run;
    LogDirectory logs =
        LogDirectory.open(
            DATA,
            new DirectorySettingsBuilder()
                .reservedDiskBytes(16 << 10)
                .retentionCheckIntervalMs(1000)
                .build(),
            new LogDirectory.Dependencies(
                disk, clock, clock, here, here, EngineObserver.NONE, _ -> {}));
    topics =
        new Topics(
            logs,
            Fixtures.DEFAULTS,
            new Partition.Dependencies(clock, clock, here, EngineObserver.NONE),
            () -> new UUID(7, clock.millis()),
            Fixtures.START,
            new TopicListener() {});
    topics.start().join();
    logs.restoreState().clearRestoredFlag();
    registry =
        new BuiltInRegistry(
            new BuiltInRegistry.Limits(() -> heapBytes, 1 << 20, 4096, 200_000, logs::claimSpace),
            new BuiltInRegistry.Dependencies(
                topics, clock, timers, here, here, task -> writer.execute(task)),
            logs.restoreState().wasEverRestored());
  }

  void cutPower() throws IOException {
    disk.powerLoss();
    start();
  }

  Partition log() {
    return topics.partition(new TopicPartition(BuiltInRegistry.TOPIC, 0)).orElseThrow();
  }

  /** Overwrites the first byte of this text in the log. */
  void corrupt(String text) throws IOException {
    Path file = disk.filesEnding(".log").getFirst();
    disk.damage(file, new String(disk.bytes(file), ISO_8859_1).indexOf(text), new byte[] {'#'});
  }

  /** Schemas with different labels are different, and compatible. */
  static Schema schema(Object label) {
    return new Schema(
        SchemaType.AVRO, "{\"type\":\"string\",\"label\":\"" + label + "\"}", List.of());
  }

  int register(String subject, Schema schema) {
    return write(writes -> writes.register(subject, schema, false)).stored().id();
  }

  int importAs(int id, String subject, Schema schema) {
    return write(writes -> {
      writes.setMode(subject, Mode.IMPORT, true);
      return writes.register(subject, schema, false, id, 0, "").stored().id();
    });
  }

  void purge(String subject) {
    write(writes -> writes.deleteSubject(subject, false));
    write(writes -> writes.deleteSubject(subject, true));
  }

  Schema byId(int id) {
    return value(registry.read(SubjectAccess.ALL, reads -> reads.byId(id, ""))).schema();
  }

  <T> T write(Function<RegistryWrites, T> call) {
    return value(registry.write(SubjectAccess.ALL, 0, call));
  }

  static <T> T value(CompletableFuture<T> done) {
    if (done.isCompletedExceptionally() && done.exceptionNow() instanceof RuntimeException e) {
      throw e;
    }
    return done.resultNow();
  }
}
