package io.minikafka.broker.jobid;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.EngineObserver;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogDirectory;
import io.minikafka.partition.Durability;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.StoreSettings;
import io.minikafka.result.Result;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.sim.SimExecutor;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicListener;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One process with the real logs and job IDs. Its tasks run when the test says so. */
final class IdBroker {
  private static final long RARELY_MS = 600_000;
  private static final PartitionSettings DEFAULTS =
      new PartitionSettings(
          new StoreSettings(1 << 20, Long.MAX_VALUE, 256, -1, -1, FlushPolicy.NONE, RARELY_MS),
          1 << 20);

  final Topics topics;
  final SimExecutor reader;
  final SimExecutor loop;
  JobIds ids;

  private final Random random;
  private final SimClock clock;
  private final LogDirectory logs;
  private final List<SimExecutor> executors;

  /** They run outside of futures, which would swallow a failed check. */
  private final Queue<Runnable> callbacks = new ArrayDeque<>();

  IdBroker(Random random, SimDisk disk, SimClock clock, int capacity) throws IOException {
    this.random = random;
    this.clock = clock;
    clock.forgetTimers();
    var worker = new SimExecutor(random.nextLong());
    var forcer = new SimExecutor(random.nextLong());
    reader = new SimExecutor(random.nextLong());
    loop = new SimExecutor(random.nextLong());
    executors = List.of(worker, forcer, reader, loop);
    logs =
        LogDirectory.open(
            Path.of("/data"),
            new DirectorySettingsBuilder()
                .forcers(2)
                .retentionCheckIntervalMs(RARELY_MS)
                .checkpointIntervalMs(RARELY_MS)
                .descriptorLimit(Integer.MAX_VALUE)
                .journalBytes(16 << 10)
                .paddingBytes(128)
                .build(),
            new LogDirectory.Dependencies(
                disk, clock, clock, worker, forcer, EngineObserver.NONE, _ -> disk.turnOff()));
    logs.meta().raiseToLatestFormat();
    topics =
        new Topics(
            logs,
            DEFAULTS,
            new Partition.Dependencies(clock, clock, worker, EngineObserver.NONE),
            () -> new UUID(7, random.nextLong()),
            new Topics.StartOptions(3, false, Long.MAX_VALUE, Integer.MAX_VALUE),
            new TopicListener() {});
    await(topics.start());
    ids = newIds(capacity);
  }

  /** The service as it is after a start. */
  JobIds newIds(int capacity) {
    var secret = new UUID(random.nextLong(), random.nextLong());
    return new JobIds(
        topics,
        (long) capacity * Hints.ENTRY_BYTES,
        new JobIds.Dependencies(clock, clock, reader, secret));
  }

  Topic create(String name, int partitions, SettingChange... configs) {
    var result = await(topics.create(name, partitions, List.of(configs), false));
    if (result instanceof Result.Refused<?> refused) {
      throw new AssertionError(refused);
    }
    return topic(name);
  }

  Topic topic(String name) {
    return topics.topic(name).orElseThrow();
  }

  static Target target(Topic topic, int partition) {
    return new Target(topic, topic.partitions().get(partition));
  }

  static CompletableFuture<AppendedRecord> append(Target to, RawRecord record, Durability wanted) {
    RecordAppender appender = RecordAppender.forBroker(to);
    return appender
        .add(record)
        .map(why ->
            CompletableFuture.<AppendedRecord>completedFuture(
                new AppendedRecord.Failed(to.number(), why)))
        .orElseGet(() -> appender.append(wanted).thenApply(List::getFirst));
  }

  static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }

  /** The callback runs directly after the task that completes the call. */
  <T> void whenDone(CompletableFuture<T> call, Consumer<T> callback) {
    var _ =
        call.whenComplete((_, _) -> {
          if (!call.isCancelled()) {
            callbacks.add(() -> callback.accept(call.join()));
          }
        });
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

  <T> T await(CompletableFuture<T> future) {
    settle();
    for (int ms = 0; ms < 100 && !future.isDone(); ms++) {
      clock.advance(1);
      settle();
    }
    if (!future.isDone()) {
      throw new AssertionError("stuck: the call never ends");
    }
    return future.join();
  }

  void close() throws IOException {
    await(topics.close());
    logs.close();
  }
}
