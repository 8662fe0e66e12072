package io.minikafka.broker.jobid;

import static io.minikafka.broker.jobid.IdBroker.bytes;
import static io.minikafka.broker.jobid.IdBroker.target;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.jobid.JobIds.Outcome;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.disk.Disk;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.partition.admin.LogCheck;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.result.Result;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Sends repeated and concurrent IDs to two topics, through crashes, failed appends and reads,
 * disconnects, copies, deletions, repairs and restores. The checks find three faults:
 *
 * <ul>
 *   <li>"lost": an acknowledged job has no record, although no operator has removed it.
 *   <li>"swallowed": a duplicate points to a record that was not sent to this topic with this ID
 *       within the hour.
 *   <li>"twice": a topic has two records that were sent with one ID within an hour.
 * </ul>
 */
final class IdWorld {
  private static final List<String> TOPICS = List.of("wide", "narrow");
  private static final int IDS = 60;

  /** The table counts whole seconds, and waiting for a call moves the clock. */
  private static final long SLACK_MS = 5_000;

  // The negative controls change these.
  Durability durability = Durability.FLUSHED;
  int capacity = 10_000;
  boolean sharesClaims = true;
  boolean trustsMemory;
  boolean copiesGetNewChecks;

  private final Random random;
  private final SimClock clock = new SimClock();
  private final Map<String, Long> counts = new HashMap<>();

  /** A record's value is the index of its job. */
  private final List<Job> jobs = new ArrayList<>();

  private final List<Acknowledged> acknowledged = new ArrayList<>();
  private final List<CompletableFuture<?>> inFlight = new ArrayList<>();
  private final Map<Path, byte[]> backup = new LinkedHashMap<>();
  private final Map<String, Outcome> remembered = new HashMap<>();
  private List<Acknowledged> backedUp = List.of();
  private SimDisk disk;
  private IdBroker broker;
  private int removals;
  private boolean failsReads;

  private static final class Job {
    UUID topic;
    Optional<String> id;
    int partition;
    long sentMs;

    /** After a failed fsync, only a restart shows whether the record exists. */
    boolean isInDoubt;
  }

  private record Acknowledged(UUID topic, int partition, long offset, int job) {}

  IdWorld(long seed) {
    PowerOff.keepOutOfLogs();
    random = new Random(seed * 7919);
    disk = new SimDisk(seed);
  }

  /** Returns how often each kind of event has happened. */
  Map<String, Long> run() {
    try {
      start();
      TOPICS.forEach(this::create);
      for (int life = 0; life < 6; life++) {
        live();
        start();
        checkLogs();
      }
      return counts;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start() throws IOException {
    inFlight.clear();
    failsReads = false;
    broker = new IdBroker(random, disk, clock, capacity);
  }

  private void create(String name) {
    if (name.equals("wide")) {
      broker.create(name, 3);
    } else {
      broker.create(
          name,
          1,
          SettingChange.set("flush.policy", "commit"),
          SettingChange.set("message.timestamp.type", "LogAppendTime"));
    }
  }

  private void live() throws IOException {
    for (int round = 0; round < 5; round++) {
      traffic();
      operate();
    }
    if (random.nextInt(3) == 0) {
      finishSends();
      broker.close();
      backUpOrRestore();
    } else {
      crash();
    }
  }

  private void traffic() {
    for (int steps = 50 + random.nextInt(200); steps > 0 && !disk.isOff(); steps--) {
      int choice = random.nextInt(100);
      inFlight.removeIf(CompletableFuture::isDone);
      if (choice < 12) {
        send(anyTopic());
      } else if (choice < 14 && !inFlight.isEmpty()) {
        inFlight.get(random.nextInt(inFlight.size())).cancel(false);
        count("disconnects");
      } else if (choice < 16) {
        disk.limitFreeBytes(random.nextInt(4) == 0 ? random.nextInt(300) : Long.MAX_VALUE);
      } else if (choice < 18) {
        copy();
      } else {
        broker.step();
      }
    }
    disk.limitFreeBytes(Long.MAX_VALUE);
  }

  private void crash() {
    try {
      switch (random.nextInt(3)) {
        case 0 -> disk.failNextForce("");
        case 1 -> failReads();
        default -> disk.stopBefore(disk.operations() + random.nextInt(40));
      }
      traffic();
    } catch (PowerOff expected) {
      // The crash under test.
    }
    if (random.nextBoolean()) {
      disk.powerLoss();
    } else {
      disk.processKill();
    }
    disk.limitFreeBytes(Long.MAX_VALUE);
    count("crashes");
  }

  /** IDs that the scan after a start cannot read are outside the promise, so it runs first. */
  private void failReads() {
    TOPICS.forEach(name -> send(broker.topic(name)));
    finishSends();
    failsReads = true;
    disk.failReads(".log", 0, Long.MAX_VALUE);
  }

  private void finishSends() {
    List.copyOf(inFlight).forEach(send -> broker.await(send.exceptionally(_ -> null)));
    broker.settle();
  }

  private Topic anyTopic() {
    return broker.topic(TOPICS.get(random.nextInt(TOPICS.size())));
  }

  private Target anyPartition() {
    Topic topic = anyTopic();
    return target(topic, random.nextInt(topic.partitions().size()));
  }

  private void send(Topic topic) {
    int first = jobs.size();
    List<Optional<ByteBuffer>> ids = new ArrayList<>();
    // Neighbouring IDs make concurrent sends overlap.
    int base = (first / 8) % IDS;
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      var job = new Job();
      job.topic = topic.id();
      job.id = Optional.of("id-" + (base + random.nextInt(8))).filter(_ -> random.nextInt(10) > 0);
      job.partition = random.nextInt(topic.partitions().size());
      jobs.add(job);
      ids.add(job.id.map(IdBroker::bytes));
    }
    long startMs = clock.millis();
    int removalsBefore = removals;
    JobIds service = sharesClaims ? broker.ids : broker.newIds(capacity);
    var send =
        service.send(
            topic, ids, broker.loop, (fresh, headers) -> store(topic, first, fresh, headers));
    inFlight.add(send);
    broker.whenDone(
        send,
        outcomes -> {
          assertEquals(ids.size(), outcomes.size());
          for (int i = 0; i < outcomes.size() && !disk.isOff(); i++) {
            onOutcome(topic, first + i, outcomes.get(i), startMs, removals > removalsBefore);
          }
        });
  }

  private CompletableFuture<List<AppendedRecord>> store(
      Topic topic, int first, List<Integer> fresh, IdHeaders headers) {
    List<CompletableFuture<AppendedRecord>> appends = new ArrayList<>();
    for (int index : fresh) {
      Job job = jobs.get(first + index);
      job.sentMs = clock.millis();
      var plain = new RawRecord(job.sentMs, null, bytes("job " + (first + index)), _ -> {});
      RawRecord record = job.id.map(id -> headers.addTo(plain, bytes(id))).orElse(plain);
      Target to = target(topic, job.partition);
      appends.add(
          IdBroker.append(to, record, durability)
              .whenComplete((outcome, _) ->
                  job.isInDoubt =
                      outcome instanceof AppendedRecord.Failed
                          && to.partition().snapshot().isOffline()));
    }
    return CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> appends.stream().map(CompletableFuture::join).toList());
  }

  private void onOutcome(Topic topic, int index, Outcome real, long startMs, boolean raced) {
    Job job = jobs.get(index);
    Outcome outcome = trustsMemory ? fromMemory(job, real) : real;
    if (!(outcome.record() instanceof AppendedRecord.Done done)) {
      count(outcome.toString().contains("Cannot read") ? "failed reads" : "failed appends");
      return;
    }
    count(outcome.isDuplicate() ? "duplicates" : "stored");
    Optional<Integer> found = jobAt(target(topic, done.partition()), done.offset());
    if (found.isEmpty()) {
      // The flush policy none shows a record at once, so only a fault can hide it.
      assertTrue(raced || failsReads, "lost: job " + index + " got " + outcome);
      return;
    }
    Job stored = jobs.get(found.get());
    if (outcome.isDuplicate()) {
      assertTrue(
          stored.topic.equals(job.topic)
              && job.id.isPresent()
              && stored.id.equals(job.id)
              && startMs - stored.sentMs < JobIds.WINDOW_MS,
          "swallowed: job %d by job %d".formatted(index, found.get()));
    } else {
      assertEquals(index, found.get(), "lost: the position has another job");
    }
    acknowledged.add(new Acknowledged(job.topic, done.partition(), done.offset(), found.get()));
  }

  /** For a negative control: a table that is believed without a read. */
  private Outcome fromMemory(Job job, Outcome real) {
    if (job.id.isEmpty() || !(real.record() instanceof AppendedRecord.Done)) {
      return real;
    }
    String key = job.topic + job.id.get() + clock.millis() / JobIds.WINDOW_MS;
    Outcome first = remembered.putIfAbsent(key, real);
    return first == null ? real : new Outcome(first.record(), true);
  }

  private static Optional<Integer> jobAt(Target target, long offset) {
    return RawRecord.read(target, offset, IdWorld::indexOf)
            instanceof Result.Done<Integer>(Integer index)
        ? Optional.of(index)
        : Optional.empty();
  }

  private static int indexOf(RawRecord record) {
    return Integer.parseInt(UTF_8.decode(record.value().duplicate()).toString().substring(4));
  }

  /** A dead letter, a resend or a worker copies a record with its headers. It gets a key here. */
  private void copy() {
    Target from = anyPartition();
    Target to = anyPartition();
    RawRecord.read(
        from,
        random.nextLong(1 + from.partition().highWatermark()),
        record -> {
          var copy = new RawRecord(clock.millis(), bytes("copy"), record.value(), record.headers());
          Optional<String> id = jobs.get(indexOf(record)).id;
          if (copiesGetNewChecks && id.isPresent()) {
            copy = new IdHeaders(to.topic(), clock.millis()).addTo(copy, bytes(id.get()));
          }
          count("copies");
          return IdBroker.append(to, copy, Durability.FLUSHED);
        });
  }

  private void operate() throws IOException {
    switch (random.nextInt(8)) {
      case 0, 1 -> deleteRecords(anyPartition().partition());
      case 2 -> repair();
      case 3 -> recreate(anyTopic().name());
      default -> {
        finishSends();
        checkLogs();
        clock.advance(random.nextLong(MINUTES.toMillis(25)));
      }
    }
  }

  private void deleteRecords(Partition partition) throws IOException {
    long start = random.nextLong(1 + partition.snapshot().durable());
    removals++;
    partition.trimTo(start);
    acknowledged.removeIf(job -> isIn(partition, job) && job.offset < start);
    count("deletions");
  }

  private static boolean isIn(Partition partition, Acknowledged job) {
    return job.topic.equals(partition.id().topicId())
        && job.partition == partition.id().partition();
  }

  private void recreate(String name) {
    UUID deleted = broker.topic(name).id();
    removals++;
    broker.await(broker.topics.delete(name, false));
    create(name);
    acknowledged.removeIf(job -> job.topic.equals(deleted));
    count("deleted topics");
  }

  /** Corrupts the record of an acknowledged job. Sends meet the corruption and its repair. */
  private void repair() throws IOException {
    finishSends();
    if (acknowledged.isEmpty()) {
      return;
    }
    Acknowledged victim = acknowledged.get(random.nextInt(acknowledged.size()));
    Topic topic = broker.topics.topic(victim.topic).orElseThrow();
    removals++;
    for (Path file : disk.filesEnding(".log")) {
      String text = new String(disk.bytes(file), ISO_8859_1);
      int at = text.indexOf("job " + victim.job);
      if (at >= 0) {
        disk.damage(file, at, new byte[] {'x'});
      }
    }
    for (int i = 0; i < 4; i++) {
      send(topic);
    }
    removals++;
    for (String name : TOPICS) {
      for (Partition partition : broker.topic(name).partitions()) {
        repair(partition);
      }
    }
    finishSends();
    acknowledged.removeIf(job -> !exists(job));
  }

  private void repair(Partition partition) throws IOException {
    try (LogCheck check = partition.maintenance().check()) {
      while (!check.isDone()) {
        check.step(1 << 20);
      }
    }
    while (!partition.maintenance().damage().isEmpty()) {
      RepairAction action = random.nextBoolean() ? RepairAction.SKIP : RepairAction.CUT;
      long offset = partition.maintenance().damage().getFirst().from();
      RepairResult result = broker.await(partition.repair(action, offset, false));
      assertTrue(result instanceof RepairResult.Done, result::toString);
      count("repairs");
    }
  }

  /** A restore brings back the files of an earlier stop, so offsets are used a second time. */
  private void backUpOrRestore() throws IOException {
    if (backup.isEmpty()) {
      backedUp = List.copyOf(acknowledged);
      for (Path file : disk.filesEnding("")) {
        backup.put(file, disk.bytes(file));
      }
      return;
    }
    disk = new SimDisk(random.nextLong());
    for (Map.Entry<Path, byte[]> file : backup.entrySet()) {
      disk.createDirectories(file.getKey().getParent());
      disk.open(file.getKey(), Disk.Mode.CREATE).close();
      disk.replace(file.getKey(), file.getValue());
      for (Path parent = file.getKey().getParent(); parent != null; parent = parent.getParent()) {
        disk.forceDirectory(parent);
      }
    }
    backup.clear();
    acknowledged.clear();
    acknowledged.addAll(backedUp);
    count("restores");
  }

  private boolean exists(Acknowledged job) {
    Topic topic = broker.topics.topic(job.topic).orElseThrow();
    return jobAt(target(topic, job.partition), job.offset).equals(Optional.of(job.job));
  }

  private void checkLogs() {
    acknowledged.stream().distinct().forEach(job -> assertTrue(exists(job), "lost: " + job));
    for (String name : TOPICS) {
      Topic topic = broker.topic(name);
      List<Job> stored = new ArrayList<>();
      for (int number = 0; number < topic.partitions().size(); number++) {
        Partition partition = topic.partitions().get(number);
        RawRecord.scanAll(
            target(topic, number),
            partition.snapshot().start(),
            partition.highWatermark(),
            (_, record) -> {
              if (record.key() == null) {
                stored.add(jobs.get(indexOf(record)));
              }
            });
      }
      checkOnce(stored);
    }
  }

  private void checkOnce(List<Job> stored) {
    stored.removeIf(job -> job.id.isEmpty() || job.isInDoubt);
    stored.sort(Comparator.comparingLong(job -> job.sentMs));
    Map<String, Job> latest = new HashMap<>();
    for (Job job : stored) {
      Job before = latest.put(job.id.orElseThrow(), job);
      if (before != null) {
        assertTrue(
            job.sentMs - before.sentMs > JobIds.WINDOW_MS - SLACK_MS,
            () -> "twice: jobs %d and %d".formatted(jobs.indexOf(before), jobs.indexOf(job)));
        count("reused after an hour");
      }
    }
  }

  private void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }
}
