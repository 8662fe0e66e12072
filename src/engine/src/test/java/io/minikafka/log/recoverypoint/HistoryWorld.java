package io.minikafka.log.recoverypoint;

import static io.minikafka.log.recoverypoint.BackupRig.DAY;
import static io.minikafka.log.recoverypoint.BackupRig.HOUR;
import static io.minikafka.log.recoverypoint.BackupRig.MINUTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.Timers;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.disk.Disk;
import io.minikafka.log.LogBench;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.backup.LogSummary;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.Retention;
import io.minikafka.partition.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * A broker whose users delete data, whose clock jumps, whose volume loses files, and whose requests
 * fail.
 */
final class HistoryWorld {
  private static final int SEGMENT_BYTES = 1000;

  /** The history keeps the points before the last ten events of a kind. */
  private static final int MAX_CLOCK_JUMPS = 5;

  /** What is broken on purpose. */
  enum Bug {
    NONE,
    /** A snapshot reports no problems, and is not compared with the previous point. */
    DAMAGE_UNREPORTED,
    /** The collector spares only the remote segments of the live logs. */
    SEGMENTS_NOT_INDEXED,
    /** Points age by the wall clock. */
    AGES_BY_WALL_CLOCK,
    /** DeleteRecords looks like retention. */
    DELETION_UNNOTICED,
    /** The history applies a shorter retention than the topic has. */
    EXPIRES_EARLY
  }

  private record Written(String value, long wallMs) {}

  /** A topic at one instant. */
  private record Content(int start, List<Written> records, StoreSettings settings) {}

  private record Taken(long elapsedMs, Map<String, Content> topics) {}

  /** The point before a mistake must keep all records of a topic for a week. */
  private record Promise(long pointMs, String topic, long untilMs) {}

  private final Random random;
  private final Bug bug;
  private final BackupRig rig;
  private final Map<String, List<Written>> written = new TreeMap<>();

  /** The log start of each damaged topic, from before the damage. */
  private final Map<String, Long> damaged = new HashMap<>();

  private final Map<Long, Taken> snapshots = new HashMap<>();
  private final List<Promise> promises = new ArrayList<>();
  private boolean faults;
  private long elapsedMs;

  /** How often each kind of event happened. */
  final Map<String, Integer> counts = new TreeMap<>();

  HistoryWorld(long seed, Bug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    this.rig = new BackupRig(seed, new MemoryBucket().pageSize(20));
    Random faulty = new Random(seed);
    rig.bucket.hook((_, _) ->
        faults && faulty.nextInt(40) == 0
            ? List.of(Fault.values()).get(faulty.nextInt(Fault.values().length))
            : Fault.NONE);
    rig.onSnapshot = this::onSnapshot;
    if (bug == Bug.AGES_BY_WALL_CLOCK) {
      rig.timers =
          real ->
              new Timers() {
                @Override
                public long nanoTime() {
                  return rig.bench.millis * 1_000_000;
                }

                @Override
                public Timers.Timer after(long delayNanos, Runnable work) {
                  return real.after(delayNanos, work);
                }
              };
    }
  }

  void run(int steps) throws IOException {
    rig.start();
    for (int i = 1; i <= steps; i++) {
      step();
      faults = true;
      try {
        pass(1 + random.nextLong(random.nextInt(4) == 0 ? 16 * HOUR : 10 * MINUTE));
      } catch (IOException e) {
        count("failed round");
      }
      faults = false;
      if (random.nextInt(10) == 0) {
        rig.bucket.deliverLate();
      }
      if (i % 50 == 0) {
        check();
      }
    }
  }

  private void pass(long ms) throws IOException {
    elapsedMs += ms;
    rig.pass(ms);
  }

  private void step() throws IOException {
    while (written.size() < 3) {
      String name = "topic-" + count("topic");
      written.put(name, new ArrayList<>());
      int kind = random.nextInt(4);
      rig.configure(
          name,
          LogBench.retention(
              SEGMENT_BYTES,
              kind == 0 ? 3000 : -1,
              kind == 1 ? random.nextLong(HOUR, 2 * DAY) : -1));
    }
    String topic = List.copyOf(written.keySet()).get(random.nextInt(written.size()));
    int action = random.nextInt(100);
    if (action < (damaged.containsKey(topic) ? 30 : 2)) {
      deleteTopic(topic);
    } else if (damaged.containsKey(topic)) {
      count("left damaged");
    } else if (action < 5) {
      deleteRecords(topic);
    } else if (action < 7) {
      lowerRetention(topic);
    } else if (action < 9 && counts.getOrDefault("clock jump", 0) < MAX_CLOCK_JUMPS) {
      moveClock(topic);
    } else if (action < 12) {
      damage(topic);
    } else if (action < 15) {
      count("crash");
      rig.disk.powerLoss();
      rig.start();
    } else {
      append(topic);
    }
  }

  private void append(String topic) throws IOException {
    for (int i = random.nextInt(4); i >= 0; i--) {
      String value = Long.toHexString(random.nextLong()).repeat(1 + random.nextInt(20));
      rig.append(topic, value);
      written.get(topic).add(new Written(value, rig.bench.millis));
    }
  }

  /** Stores a point, as the broker does before a deletion. */
  private HistoryEntry capture() throws IOException {
    rig.bench.millis++;
    rig.rounds.capture();
    return rig.status().history().latest();
  }

  private void beforeMistake(String kind, String topic) throws IOException {
    count(kind);
    promises.add(new Promise(capture().timeMs(), topic, elapsedMs + 7 * DAY));
  }

  private void deleteTopic(String topic) throws IOException {
    beforeMistake("deleted topic", topic);
    rig.delete(topic);
    written.remove(topic);
    damaged.remove(topic);
  }

  private void deleteRecords(String topic) throws IOException {
    append(topic);
    beforeMistake("deleted records", topic);
    PartitionStore store = rig.stores.get(topic);
    store.trimTo(1 + random.nextLong(store.snapshot().start(), store.snapshot().end()));
    capture();
  }

  private void lowerRetention(String topic) throws IOException {
    if (rig.topics.get(topic).retentionMs() != MINUTE) {
      beforeMistake("lowered retention", topic);
      rig.configure(topic, LogBench.retention(SEGMENT_BYTES, -1, MINUTE));
    }
  }

  private void moveClock(String topic) throws IOException {
    beforeMistake("clock jump", topic);
    boolean forward = random.nextBoolean() || bug == Bug.AGES_BY_WALL_CLOCK;
    rig.bench.millis += random.nextLong(10 * DAY, 400 * DAY) * (forward ? 1 : -1);
  }

  private void damage(String topic) throws IOException {
    append(topic);
    capture();
    damaged.put(topic, rig.stores.get(topic).snapshot().start());
    rig.disk.powerLoss();
    Path directory = BackupRig.directory(topic);
    List<String> names = rig.disk.list(directory);
    Path file = directory.resolve(names.get(random.nextInt(names.size())));
    byte[] content = rig.disk.bytes(file);
    if (content.length == 0 || random.nextBoolean()) {
      count("removed file");
      Disk.deleteTree(rig.disk, random.nextInt(3) == 0 ? directory : file);
    } else {
      count("corrupt file");
      int at = random.nextInt(Math.min(content.length, SEGMENT_BYTES));
      content[at] ^= 0x10;
      rig.disk.replace(file, random.nextBoolean() ? content : Arrays.copyOf(content, at));
    }
    if (random.nextInt(3) == 0) {
      count("lost checkpoint");
      rig.destroyCheckpoints();
    }
    rig.start();
  }

  private IncrementalSnapshot onSnapshot(IncrementalSnapshot snapshot) {
    Map<String, Content> topics = new TreeMap<>();
    written.forEach((topic, records) -> {
      StoreSettings settings = rig.topics.get(topic);
      long start = rig.stores.get(topic).snapshot().start();
      if (!settings.removesRecords()) {
        start = Math.min(start, damaged.getOrDefault(topic, start));
      }
      topics.put(topic, new Content((int) start, List.copyOf(records), settings));
    });
    snapshots.put(snapshot.manifest().createdMs(), new Taken(elapsedMs, topics));
    return new IncrementalSnapshot(
        snapshot.disk(),
        snapshot.links(),
        snapshot.manifest(),
        snapshot.files(),
        bug == Bug.DAMAGE_UNREPORTED ? List.of() : snapshot.problems(),
        snapshot.logs().stream().map(this::withBug).toList());
  }

  private LogSummary withBug(LogSummary log) {
    LogSummary.SinceOpen since = log.sinceOpen();
    Retention retention = log.retention();
    return new LogSummary(
        log.id(),
        log.topic(),
        bug == Bug.EXPIRES_EARLY
            ? new Retention(Math.min(retention.ms(), HOUR), retention.bytes(), false)
            : retention,
        log.start(),
        log.durable(),
        log.end(),
        log.lastAppendMs(),
        bug == Bug.SEGMENTS_NOT_INDEXED ? List.of() : log.remote(),
        switch (bug) {
          case DAMAGE_UNREPORTED ->
              new LogSummary.SinceOpen(
                  Long.MAX_VALUE,
                  0,
                  since.requestedStart(),
                  since.retentionLoweredMs(),
                  since.offline());
          case DELETION_UNNOTICED ->
              new LogSummary.SinceOpen(
                  since.openOffset(), since.assumedStart(), 0, Long.MIN_VALUE, since.offline());
          default -> since;
        });
  }

  private void check() throws IOException {
    PointHistory history = rig.points().history();
    assertTrue(history.newestSound().isPresent(), "no sound point is left");
    for (Promise promise : promises) {
      if (elapsedMs < promise.untilMs) {
        assertTrue(isKept(history, promise), "a mistake cannot be undone: " + promise);
      }
    }
    for (HistoryEntry entry : history.entries()) {
      assertFalse(entry.lacksObjects(), "a point lacks objects");
      try {
        checkRestore(entry);
      } catch (BucketRestore.IncompletePointException e) {
        assertFalse(entry.isSound(), "a sound point does not restore: " + e.getMessage());
        count("refused restore");
      }
    }
  }

  private boolean isKept(PointHistory history, Promise promise) throws IOException {
    Optional<HistoryEntry> entry =
        history.at(promise.pointMs).filter(found -> found.timeMs() == promise.pointMs);
    return entry.isPresent()
        && rig.points()
            .index(entry.get())
            .partition(BackupRig.id(promise.topic))
            .filter(kept -> kept.keptFrom() == kept.start())
            .isPresent();
  }

  private void checkRestore(HistoryEntry entry) throws IOException {
    Taken taken = snapshots.get(entry.timeMs());
    PointIndex index = rig.points().index(entry);
    BackupRig restored = rig.restore(entry, taken.topics.keySet());
    assertEquals(taken.topics.size(), index.topics().size());
    for (PointIndex.Topic topic : index.topics()) {
      Content content = taken.topics.get(topic.name());
      PointIndex.Partition claimed = topic.partitions().getFirst();
      String wrong = "a point restores other records: " + topic.name();
      assertEquals(content.start, claimed.start(), wrong);
      assertEquals(content.records.size(), claimed.end(), wrong);
      assertEquals(claimed.end(), restored.stores.get(topic.name()).snapshot().end(), wrong);
      assertEquals("", restored.stores.get(topic.name()).snapshot().offline(), wrong);
      assertEquals(
          content.records.stream().skip(claimed.keptFrom()).map(Written::value).toList(),
          restored.read(topic.name()),
          wrong);
      if (claimed.keptFrom() > claimed.start()) {
        count(claimed.isExpired() ? "expired partition" : "expired segment");
        long ageMs =
            entry.timeMs()
                + elapsedMs
                - taken.elapsedMs
                - content.records.get((int) claimed.keptFrom() - 1).wallMs;
        long retentionMs = content.settings.retentionMs();
        assertTrue(
            content.settings.retentionBytes() >= 0 || (retentionMs >= 0 && ageMs > retentionMs),
            "a record expired early");
      }
    }
    count("restore");
  }

  private int count(String event) {
    return counts.merge(event, 1, Integer::sum);
  }
}
