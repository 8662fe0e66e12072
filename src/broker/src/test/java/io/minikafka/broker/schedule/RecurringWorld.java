package io.minikafka.broker.schedule;

import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.SettingChange.set;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.JobTable.Violation;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.caller.Caller;
import io.minikafka.kafkabatch.TransactionalBatches;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStores;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.Result;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicPrecondition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Three replicas register recurring jobs at each of their starts, also just before and after a due
 * time. Meanwhile jobs are cancelled, also in transactions, an operator runs jobs and pauses the
 * schedule, and other jobs overflow a tiny window. An odd seed has kills, power failures and a full
 * disk, and half of the seeds step the clock.
 */
final class RecurringWorld {
  /** The due clock runs this much faster than the timers, so that a minute has only 8 rounds. */
  private static final int SPEED = 30;

  private static final int REPLICAS = 3;

  // A negative control changes one of these.
  UnaryOperator<PartitionStores> stores = UnaryOperator.identity();
  boolean registersBlindly;

  private final Random random;
  private final SimDisk disk;
  private final SimClock clock = new SimClock();
  private final long startMs = clock.millis();
  private final boolean hasFailures;
  private final boolean stepsClock;
  private final int windowJobs;
  private final FaultyStores faulty = new FaultyStores((_, _, _, _) -> {});
  private final List<Job> jobs = IntStream.rangeClosed(1, 6).mapToObj(Job::new).toList();
  private final Map<String, Long> counts = new HashMap<>();
  private SimulatedBroker broker;
  private Partition log;
  private long consumed;
  private long latestMs = startMs;
  private long producerIds;
  private Transaction transaction;

  private enum State {
    REGISTERED,
    CANCELLED,
    UNKNOWN
  }

  private static final class Job {
    final String id;
    final Recurrence recurrence;
    State state = State.CANCELLED;

    /** The latest time when its state was acknowledged, or when it ran. */
    long sinceMs;

    long lastDueMs;
    int registrations;
    boolean isCancelling;

    Job(int minutes) {
      id = "every-" + minutes;
      recurrence = done(Recurrence.parse("*/%d * * * *".formatted(minutes), Optional.empty()));
    }

    RawRecord dueAt(long dueMs) {
      return new RawRecord(dueMs, bytes(id), bytes("v"), recurrence.addTo(_ -> {}));
    }

    JobSelection selection() {
      return new JobSelection.Keys(List.of(bytes(id)));
    }
  }

  /** It cancels one job. */
  private static final class Transaction {
    long producerId;
    Job job;
    boolean mayEnd;
  }

  RecurringWorld(long seed) {
    PowerOff.keepOutOfLogs();
    random = new Random(seed * 7919);
    disk = new SimDisk(seed);
    hasFailures = seed % 2 == 1;
    stepsClock = seed % 4 >= 2;
    windowJobs = 1 + random.nextInt(random.nextBoolean() ? 6 : 60);
    faulty.maxReadBytes = 200 << random.nextInt(4);
  }

  /** Returns how often each kind of event has happened. */
  Map<String, Long> run() {
    try {
      start();
      create();
      for (int life = 0; life < 4; life++) {
        live();
        clock.forgetTimers();
        advance(random.nextInt(random.nextInt(3) == 0 ? 20_000 : 1_000));
        start();
        startReplicas();
        catchUp();
      }
      return counts;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long nowMs() {
    return startMs + (clock.millis() - startMs) * SPEED;
  }

  private void advance(long ms) {
    clock.advance(ms);
    latestMs = Math.max(latestMs, nowMs());
  }

  private void start() throws IOException {
    broker =
        new SimulatedBroker(
            random, disk, clock, this::nowMs, windowJobs, real -> stores.apply(faulty.wrap(real)));
    broker.topics.topic("later").ifPresent(topic -> log = topic.partitions().getFirst());
    if (transaction != null) {
      broker.await(log.transactions().complete(transaction.producerId, (short) 0, false));
      transaction = null;
    }
    broker.schedules.start();
    for (Job job : jobs) {
      job.registrations = 0;
      job.isCancelling = false;
    }
  }

  private void create() {
    var target = List.of(set("retention.ms", "-1"), set("retention.bytes", "-1"));
    done(broker.await(broker.topics.create("jobs", 1, target, false)));
    var configs =
        List.of(
            set("schedule.target.topic", "jobs"),
            set("retention.bytes", "-1"),
            set("min.cleanable.dirty.ratio", "0"),
            set("delete.retention.ms", "0"));
    done(broker.await(broker.topics.create("later", 1, configs, false)));
    log = topic("later").partitions().getFirst();
    broker.schedules.onChanged(topic("later"));
  }

  private Topic topic(String name) {
    return broker.topics.topic(name).orElseThrow();
  }

  private void live() throws IOException {
    if (hasFailures) {
      disk.stopBefore(disk.operations() + random.nextInt(3_000));
    }
    try {
      for (int steps = 1_000 + random.nextInt(4_000); steps > 0 && !disk.isOff(); steps--) {
        step();
        consume();
      }
    } catch (PowerOff expected) {
      // The crash under test.
    }
    if (!hasFailures) {
      catchUp();
      broker.await(broker.schedules.stop());
      broker.close();
    } else if (random.nextBoolean()) {
      disk.powerLoss();
    } else {
      disk.processKill();
    }
    disk.limitFreeBytes(Long.MAX_VALUE);
  }

  private void step() {
    int choice = random.nextInt(1000);
    Job job = jobs.get(random.nextInt(jobs.size()));
    if (choice < 15) {
      long dueMs = nowMs() + SPEED * random.nextLong(-1_000, 9_000);
      append(new RawRecord(dueMs, bytes("k" + random.nextInt(500)), bytes("x"), _ -> {}), _ -> {});
    } else if (choice < 25) {
      register(List.of(job));
    } else if (choice < 27) {
      long untilDueMs = (job.recurrence.afterMs(nowMs()) - nowMs()) / SPEED;
      advance(Math.max(0, untilDueMs + random.nextInt(-2, 3)));
      startReplicas();
    } else if (choice < 34) {
      cancel(job);
    } else if (choice < 40) {
      transact(job);
    } else if (choice < 42) {
      runNow(job);
    } else if (choice < 45) {
      setPaused(random.nextInt(3) == 0);
    } else if (choice < 47 && stepsClock) {
      clock.setWall(clock.millis() + random.nextInt(-8_000, 8_000));
      advance(0);
    } else if (choice >= 47 && choice < 49 && hasFailures) {
      disk.limitFreeBytes(random.nextInt(3) == 0 ? random.nextInt(500) : Long.MAX_VALUE);
    } else if (choice < 100) {
      advance(random.nextInt(200));
    } else {
      broker.step();
    }
  }

  private void startReplicas() {
    for (int replica = 0; replica < REPLICAS; replica++) {
      register(jobs.stream().filter(job -> job.state == State.REGISTERED).toList());
    }
  }

  private void register(List<Job> wanted) {
    List<Job> sent = wanted.stream().filter(job -> !job.isCancelling).toList();
    for (Job job : sent) {
      job.registrations++;
      job.state = job.state == State.CANCELLED ? State.UNKNOWN : job.state;
    }
    if (registersBlindly) {
      for (Job job : sent) {
        RawRecord record = job.dueAt(job.recurrence.afterMs(nowMs()));
        append(record, stored -> onRegistered(job, stored));
      }
    } else if (!sent.isEmpty()) {
      broker.whenDone(
          broker.schedules.register(
              topic("later"), sent.stream().map(job -> job.dueAt(0)).toList()),
          result -> sent.forEach(job -> onRegistered(job, result instanceof Result.Done<?>)));
    }
  }

  private void onRegistered(Job job, boolean stored) {
    job.registrations--;
    if (stored && !disk.isOff()) {
      count("registrations");
      if (job.state != State.REGISTERED) {
        job.state = State.REGISTERED;
        job.sinceMs = latestMs;
      }
    }
  }

  private boolean beginCancellation(Job job) {
    boolean isFree = job.registrations == 0 && !job.isCancelling;
    job.isCancelling |= isFree;
    return isFree;
  }

  private void cancel(Job job) {
    if (beginCancellation(job)) {
      job.state = State.UNKNOWN;
      append(new RawRecord(nowMs(), bytes(job.id), null, _ -> {}), ok -> onCancelled(job, ok));
    }
  }

  private void onCancelled(Job job, boolean stored) {
    job.isCancelling = false;
    if (stored) {
      count("cancellations");
      job.state = State.CANCELLED;
      job.sinceMs = latestMs;
    }
  }

  private void transact(Job job) {
    if (transaction != null) {
      endTransaction(random.nextInt(3) == 0);
    } else if (beginCancellation(job)) {
      var open = new Transaction();
      open.producerId = ++producerIds;
      open.job = job;
      transaction = open;
      log.transactions().admit(open.producerId, (short) 0);
      var cancellation = new SimpleRecord(nowMs(), job.id.getBytes(UTF_8), (byte[]) null);
      log.append(
          TransactionalBatches.batch(open.producerId, 0, 0, cancellation),
          Durability.FLUSHED,
          result -> open.mayEnd = result instanceof AppendResult.Appended);
    }
  }

  /** If the marker fails, the transaction stays open until the next start. */
  private void endTransaction(boolean commit) {
    Transaction open = transaction;
    if (open == null || !open.mayEnd) {
      return;
    }
    open.mayEnd = false;
    open.job.state = commit ? State.UNKNOWN : open.job.state;
    broker.whenDone(
        log.transactions().complete(open.producerId, (short) 0, commit),
        ended -> {
          if (ended && !disk.isOff()) {
            count("transactions");
            transaction = null;
            onCancelled(open.job, commit);
          }
        });
  }

  private void runNow(Job job) {
    var _ =
        broker.admin.runJobs(
            Caller.BROKER, "later", TopicPrecondition.NONE, job.selection(), false);
  }

  private void setPaused(boolean paused) {
    var _ = broker.admin.setPaused(Caller.BROKER, "later", TopicPrecondition.NONE, paused, false);
  }

  private void append(RawRecord record, Consumer<Boolean> onResult) {
    var batch = record.toBatch((size, _) -> MemorySegment.ofArray(new byte[(int) size]));
    log.append(
        (CheckedBatch) batch,
        Durability.FLUSHED,
        result -> onResult.accept(result instanceof AppendResult.Appended && !disk.isOff()));
  }

  private void settle() {
    while (broker.step()) {
      consume();
    }
  }

  /** Without failures and transactions, every run that is due arrives within a second. */
  private void catchUp() {
    settle();
    endTransaction(false);
    setPaused(false);
    settle();
    long timeMs = nowMs();
    for (int ms = 0; ms < 1_000; ms += 50) {
      advance(50);
      settle();
    }
    for (Job job : jobs) {
      if (job.registrations > 0) {
        throw new Violation("unanswered", "a registration of " + job.id);
      }
      if (job.state == State.REGISTERED) {
        checkNoneMissedBefore(job, timeMs + 1);
      }
    }
  }

  private void checkNoneMissedBefore(Job job, long timeMs) {
    long expectedMs = job.recurrence.afterMs(job.sinceMs);
    if (expectedMs < timeMs) {
      throw new Violation("lost", "the run of %s at %d".formatted(job.id, expectedMs));
    }
  }

  private void consume() {
    Partition target = topic("jobs").partitions().getFirst();
    long end = Math.min(target.highWatermark(), target.snapshot().durable());
    if (consumed < end && !disk.isOff()) {
      RawRecord.scanAll(
          new Target(topic("jobs"), target),
          consumed,
          end,
          (offset, copy) -> {
            consumed = offset + 1;
            jobs.stream()
                .filter(job -> bytes(job.id).equals(copy.key()))
                .forEach(job -> onRun(job, copy));
          });
    }
  }

  private void onRun(Job job, RawRecord copy) {
    count("runs");
    long dueMs = copy.timestamp();
    if (dueMs > latestMs) {
      throw new Violation("early", job.id);
    }
    if (Recurrence.of(copy).isPresent()) {
      throw new Violation("recurring", "the copy of " + job.id);
    }
    if (job.state == State.CANCELLED && dueMs > job.sinceMs) {
      throw new Violation("cancelled", "%s ran at %d".formatted(job.id, dueMs));
    }
    // An operator's run can be due at any time, also at that of the last one.
    boolean isOccurrence = job.recurrence.afterMs(dueMs - 1) == dueMs;
    if (!hasFailures && !stepsClock && isOccurrence && dueMs <= job.lastDueMs) {
      throw new Violation("duplicate", "%s at %d".formatted(job.id, dueMs));
    }
    job.lastDueMs = dueMs;
    if (job.state == State.REGISTERED) {
      checkNoneMissedBefore(job, dueMs);
      job.sinceMs = latestMs;
    }
  }

  private void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  private static ByteBuffer bytes(String text) {
    return UTF_8.encode(text);
  }
}
