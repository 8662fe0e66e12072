package io.minikafka.broker.schedule;

import io.minikafka.EngineObserver;
import io.minikafka.audit.Audit;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.schedule.admin.ScheduleAdministration;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogDirectory;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.PartitionStores;
import io.minikafka.partition.StoreSettings;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.sim.SimExecutor;
import io.minikafka.topic.TopicListener;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** One process with the real logs and schedules. Its tasks run when the test says so. */
final class SimulatedBroker {
  /** Defaults that would lose jobs, unless a schedule replaces them. */
  private static final PartitionSettings DEFAULTS =
      new PartitionSettings(
          new StoreSettings(1024, Long.MAX_VALUE, 256, 1, 1, FlushPolicy.NONE, 1000), 1 << 20);

  final Topics topics;
  final Schedules schedules;
  ScheduleAdministration admin;

  private final Random random;
  private final SimClock clock;
  private final LogDirectory logs;
  private final List<SimExecutor> executors;
  private final SimExecutor searches;
  private final int windowJobs;

  /** They run outside of futures, which would swallow a failed check. */
  private final Queue<Runnable> callbacks = new ArrayDeque<>();

  SimulatedBroker(
      Random random,
      SimDisk disk,
      SimClock clock,
      LongSupplier dueClock,
      int windowJobs,
      UnaryOperator<PartitionStores> stores)
      throws IOException {
    this.random = random;
    this.clock = clock;
    var worker = new SimExecutor(random.nextLong());
    var forcer = new SimExecutor(random.nextLong());
    var thread = new SimExecutor(random.nextLong());
    searches = new SimExecutor(random.nextLong());
    this.windowJobs = windowJobs;
    executors = List.of(worker, forcer, thread, searches);
    logs =
        LogDirectory.open(
            Path.of("/data"),
            new DirectorySettingsBuilder()
                .forcers(2)
                .retentionCheckIntervalMs(500)
                .checkpointIntervalMs(500)
                .descriptorLimit(Integer.MAX_VALUE)
                .compactionMemoryBytes(1_000)
                .journalBytes(16 << 10)
                .paddingBytes(128)
                .build(),
            new LogDirectory.Dependencies(
                disk, clock, clock, worker, forcer, EngineObserver.NONE, _ -> disk.turnOff()));
    logs.meta().raiseToLatestFormat();
    topics =
        new Topics(
            stores.apply(logs),
            DEFAULTS,
            new Partition.Dependencies(clock, clock, worker, EngineObserver.NONE),
            () -> new UUID(7, random.nextLong()),
            new Topics.StartOptions(3, false, Long.MAX_VALUE, Integer.MAX_VALUE),
            new TopicListener() {});
    await(topics.start());
    // The memory sometimes shrinks, as a loan does.
    schedules =
        new Schedules(
            topics,
            () -> (windowJobs + (random.nextInt(20) == 0 ? 0L : 2L)) * Window.JOB_BYTES,
            new Schedules.Dependencies(clock, dueClock, clock, thread));
    administer(schedules);
  }

  /** For a negative control: the operator's calls no longer see or wait for the real delivery. */
  void administerAnotherDelivery() {
    var idle = new Schedules.Dependencies(clock, clock::millis, new SimClock(), searches);
    var other = new Schedules(topics, () -> 0, idle);
    other.start();
    administer(other);
  }

  /** A listing's window is about as small as that of the delivery. */
  private void administer(Schedules delivery) {
    LongSupplier memory = () -> 4L * (1 + windowJobs) * Window.JOB_BYTES;
    var records =
        new RecordAccess(
            topics,
            new RecordAccess.Dependencies(
                searches, clock, clock, memory, Optional.empty(), Audit.OFF));
    admin =
        new ScheduleAdministration(
            topics,
            delivery,
            records,
            new ScheduleAdministration.Dependencies(searches, clock, Audit.OFF));
  }

  /** The callback runs directly after the task that completes the call. */
  <T> void whenDone(CompletableFuture<T> call, Consumer<T> callback) {
    var _ = call.thenAccept(result -> callbacks.add(() -> callback.accept(result)));
  }

  /** Runs one task; false if there is none. */
  boolean step() {
    if (!callbacks.isEmpty()) {
      callbacks.remove().run();
      return true;
    }
    int first = random.nextInt(executors.size());
    for (int i = 0; i < executors.size(); i++) {
      if (executors.get((first + i) % executors.size()).runOne()) {
        return true;
      }
    }
    return false;
  }

  void settle() {
    for (int i = 0; step(); i++) {
      if (i > 1_000_000) {
        throw new AssertionError("the broker never becomes idle");
      }
    }
  }

  /** Lets timers run, but leaves the wall clock where it is. */
  <T> T await(CompletableFuture<T> future) {
    settle();
    for (int ms = 0; ms < 100 && !future.isDone(); ms++) {
      long wallMs = clock.millis();
      clock.advance(1);
      clock.setWall(wallMs);
      settle();
    }
    return future.resultNow();
  }

  void close() throws IOException {
    await(topics.close());
    logs.close();
  }
}
