package io.minikafka.sim;

import static io.minikafka.kafkabatch.TransactionalBatches.committed;

import io.minikafka.EngineObserver;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.Dependencies;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.coordinator.TestCoordinators;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.StoreSettings;
import io.minikafka.sim.TransactionClient.Attempt;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.TopicListener;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The real coordinator and logs on a simulated disk, with kills, power failures, compaction and a
 * network that delays, repeats and drops messages. Everything follows from the seed.
 */
final class TransactionWorld {
  static final int TIMEOUT_MS = 20_000;
  private static final List<String> TOPICS = List.of("flushed", "unflushed", "compacted");

  final Random random;
  final SimDisk disk;
  Coordinator coordinator;
  List<Partition> partitions;
  boolean admitsBeforeFsync;

  private final long seed;
  private final Stack stack;
  private final SimClock clock = new SimClock();
  private final Process process;
  private final List<TransactionClient> clients;
  private final List<Runnable> network = new ArrayList<>();
  private final List<Runnable> delayed = new ArrayList<>();
  private long ids;

  /** How much a run exercised. */
  record Coverage(long committed, long aborted, long compactedRecords) {}

  TransactionWorld(long seed, Stack stack, boolean delaysOldProtocol) {
    PowerOff.keepOutOfLogs();
    this.seed = seed;
    this.stack = stack;
    random = new Random(seed);
    disk = new SimDisk(seed);
    process = new Process(disk, Path.of("/data"), clock, EngineObserver.NONE, random);
    clients =
        List.of(
            new TransactionClient(this, "a", true, true),
            new TransactionClient(this, "b", true, true),
            new TransactionClient(this, "c", false, delaysOldProtocol));
  }

  /** As a cluster on a bucket does. */
  TransactionWorld admittingBeforeFsync() {
    admitsBeforeFsync = true;
    return this;
  }

  long newProducerId() {
    return ++ids;
  }

  void transmit(Runnable message) {
    if (!disk.isOff() && random.nextInt(30) > 0) {
      (random.nextInt(20) == 0 ? delayed : network).add(message);
    }
  }

  Coverage run() {
    try {
      start();
      for (int life = 0; life < 8; life++) {
        live();
      }
      crash();
      start();
      for (int ms = 0; ms < TIMEOUT_MS + 5_000; ms += 250) {
        clock.advance(250);
        process.settle();
      }
      return verify();
    } catch (IOException e) {
      throw new UncheckedIOException("seed " + seed, e);
    }
  }

  private void crash() {
    process.end();
    if (random.nextBoolean()) {
      disk.powerLoss();
    } else {
      disk.processKill();
    }
  }

  private void start() throws IOException {
    var stores = stack.open(process);
    var defaults =
        new StoreSettings(
            2048, Long.MAX_VALUE, 256, -1, -1, FlushPolicy.COMMIT, 1000, Cleanup.DEFAULT, false);
    Topics topics =
        new Topics(
            stores,
            new PartitionSettings(defaults, 1 << 20),
            process.dependencies(),
            () -> new UUID(7, ++ids),
            new Topics.StartOptions(3, false, Long.MAX_VALUE, Integer.MAX_VALUE),
            new TopicListener() {});
    await(topics.start());
    if (partitions == null) {
      await(topics.create("flushed", 1, List.of(), false));
      // With odd seeds every topic is flushed, so open transactions continue after a crash.
      await(
          topics.create(
              "unflushed",
              1,
              List.of(SettingChange.set("flush.policy", seed % 2 == 0 ? "none" : "commit")),
              false));
      await(
          topics.create(
              "compacted", 1, List.of(SettingChange.set("cleanup.policy", "compact")), false));
    }
    partitions =
        TOPICS.stream()
            .map(name -> topics.topic(name).orElseThrow().partitions().getFirst())
            .toList();
    coordinator =
        new Coordinator(
            TestCoordinators.settings(5_000),
            new Dependencies(
                clock,
                clock,
                clock,
                process.worker,
                new GroupTopics(topics, List.of()),
                EngineObserver.NONE));
    await(coordinator.start());
  }

  private <T> T await(CompletableFuture<T> future) {
    for (int ms = 0; ms < 100 && !future.isDone(); ms++) {
      clock.advance(1);
      process.settle();
    }
    if (disk.isOff()) {
      throw new PowerOff("while waiting");
    }
    return future.resultNow();
  }

  private void live() throws IOException {
    crash();
    disk.stopBefore(disk.operations() + random.nextInt(2_500));
    try {
      start();
      for (int steps = random.nextInt(4_000); steps > 0 && !disk.isOff(); steps--) {
        step();
      }
    } catch (PowerOff expected) {
      // The crash under test.
    }
  }

  private void step() throws IOException {
    TransactionClient client = clients.get(random.nextInt(clients.size()));
    int choice = random.nextInt(1000);
    if (choice < 1) {
      client.restart();
    } else if (choice < 4) {
      read(random.nextInt(TOPICS.size()));
    } else if (choice < 20) {
      deliver(delayed);
    } else if (choice < 60) {
      clock.advance(random.nextInt(random.nextInt(100) == 0 ? 2 * TIMEOUT_MS : 200));
    } else if (choice < 140) {
      client.send();
    } else if (choice < 550) {
      deliver(network);
    } else {
      process.step();
    }
  }

  private void deliver(List<Runnable> messages) {
    if (!messages.isEmpty()) {
      messages.remove(random.nextInt(messages.size())).run();
    }
  }

  private List<Attempt> attempts() {
    return clients.stream().flatMap(client -> client.attempts.stream()).toList();
  }

  /** Checks what must hold at any moment. */
  private List<String> read(int topic) throws IOException {
    List<String> records = committed(partitions.get(topic));
    Set<String> distinct = new HashSet<>();
    records.forEach(record -> check(distinct.add(record), "duplicate", record));
    for (Attempt attempt : attempts()) {
      if (!Collections.disjoint(distinct, attempt.records)) {
        check(attempt.commitSent, "aborted read", attempt.records);
        attempt.committed = true;
      }
    }
    return records;
  }

  /** Checks what must hold once every transaction has timed out. */
  private Coverage verify() throws IOException {
    partitions.forEach(one ->
        check(
            one.lastStableOffset() == one.snapshot().end(),
            "hanging transaction",
            one.transactions().open()));
    List<String> flushed = read(0);
    List<String> unflushed = read(1);
    List<String> compacted = read(2);
    List<Attempt> committed = attempts().stream().filter(one -> one.committed).toList();
    for (Attempt attempt : committed) {
      long found =
          Stream.concat(flushed.stream(), unflushed.stream())
              .filter(attempt.records::contains)
              .count();
      check(found > 0, "lost write", attempt.records);
      check(found == 2L * attempt.records.size(), "partial commit", attempt.records);
    }
    for (TransactionClient client : clients) {
      Optional<String> last = last(flushed, client);
      check(last.equals(last(compacted, client)), "wrong value after compaction", last);
      Optional<String> offset =
          await(coordinator.describe(client.id))
              .flatMap(group -> group.commits().stream().findFirst())
              .flatMap(one -> one.commit())
              .map(one -> one.metadata());
      check(last.equals(offset), "wrong consumer offset", offset + " instead of " + last);
    }
    return new Coverage(
        committed.size(), attempts().size() - committed.size(), flushed.size() - compacted.size());
  }

  private static Optional<String> last(List<String> records, TransactionClient client) {
    return records.reversed().stream().filter(one -> one.startsWith(client.id + "=")).findFirst();
  }

  private void check(boolean holds, String violation, Object detail) {
    if (!holds) {
      throw new Violation("%s: %s (-Dseed=%d)".formatted(violation, detail, seed));
    }
  }
}
