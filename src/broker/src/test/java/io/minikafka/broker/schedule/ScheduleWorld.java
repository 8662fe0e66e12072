package io.minikafka.broker.schedule;

import static io.minikafka.topic.Fixtures.done;
import static io.minikafka.topic.SettingChange.set;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.FaultyStores.Fault;
import io.minikafka.broker.schedule.JobTable.Row;
import io.minikafka.broker.schedule.JobTable.State;
import io.minikafka.codec.Bytes;
import io.minikafka.kafkabatch.Compression;
import io.minikafka.kafkabatch.KafkaBatches;
import io.minikafka.kafkabatch.TransactionalBatches;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStores;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Partitioner;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicPrecondition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Producers of one schedule, its operator and a consumer of its target, checked against a {@link
 * JobTable}. The seed decides the records, the transactions, the steps of the clock and the order
 * of all tasks. Partitions of the target go offline or refuse writes. With an odd seed, there are
 * also kills, power failures and a full disk. With every third seed, the schedule starts as an
 * ordinary topic.
 */
final class ScheduleWorld {
  private static final int TARGET_PARTITIONS = 3;
  private static final int LATEST_DUE_MS = 20_000;
  private static final SettingChange TO_SCHEDULE = set("schedule.target.topic", "jobs");

  // A negative control changes one of these.
  UnaryOperator<PartitionStores> stores = UnaryOperator.identity();
  long clockErrorMs;
  boolean awaitsLastStep = true;
  boolean operatorSeesDelivery = true;
  final SimulatedOperator operator;

  private final Random random;
  private final SimDisk disk;
  private final boolean hasFailures;
  private final boolean converts;
  private final int windowJobs;
  private final SimClock clock = new SimClock();
  private final JobTable table;
  private final List<Transaction> transactions = new ArrayList<>();
  private final long[] consumed = new long[TARGET_PARTITIONS];
  private final RefillCoverage refills = new RefillCoverage();
  private final FaultyStores faulty = new FaultyStores(refills);
  private SimulatedBroker broker;
  private Partition schedule;
  private long producerIds;

  /** A stop may repeat the copies after a job that a full partition refused. */
  private boolean mayHaveUnmarkedCopies;

  /** How much a run exercised. */
  record Coverage(
      long delivered,
      long cancelled,
      long aborted,
      long compacted,
      RefillCoverage refills,
      long changedByOperator) {}

  private final class Transaction {
    final long producerId = ++producerIds;
    final List<Row> rows = new ArrayList<>();
    int acknowledged;
    boolean decided;
    boolean commits;
  }

  ScheduleWorld(long seed) {
    PowerOff.keepOutOfLogs();
    random = new Random(seed);
    disk = new SimDisk(seed);
    hasFailures = seed % 2 == 1;
    windowJobs = 1 + random.nextInt(6);
    faulty.maxReadBytes = 200 << random.nextInt(4);
    converts = seed % 3 == 0;
    table = new JobTable(hasFailures);
    table.onClock(clock.millis());
    operator = new SimulatedOperator(random, table, this::observe);
  }

  Coverage run() {
    try {
      start();
      create();
      for (int life = 0; life < 5; life++) {
        live();
        start();
        catchUp(0);
      }
      operator.setPaused(false);
      catchUp(5 * LATEST_DUE_MS);
      table.checkDeliveredBy(Long.MAX_VALUE);
      return new Coverage(
          table.delivered(),
          table.cancelled(),
          table.aborted(),
          compacted(),
          refills,
          table.changedByOperator());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start() throws IOException {
    clock.forgetTimers();
    broker =
        new SimulatedBroker(
            random,
            disk,
            clock,
            () -> clock.millis() + clockErrorMs,
            windowJobs,
            real -> stores.apply(faulty.wrap(real)));
    broker.topics.topic("later").ifPresent(topic -> schedule = topic.partitions().getFirst());
    broker.schedules.start();
    connectOperator();
    List.copyOf(transactions).forEach(open -> end(open, false));
  }

  private void create() {
    var target = List.of(set("retention.ms", "-1"), set("retention.bytes", "-1"));
    done(broker.await(broker.topics.create("jobs", TARGET_PARTITIONS, target, false)));
    var configs =
        List.of(
            converts ? set("retention.ms", "-1") : TO_SCHEDULE,
            set("retention.bytes", "-1"),
            set("min.cleanable.dirty.ratio", "0"),
            set("delete.retention.ms", "0"));
    done(broker.await(broker.topics.create("later", 1, configs, false)));
    Topic created = broker.topics.topic("later").orElseThrow();
    schedule = created.partitions().getFirst();
    if (converts) {
      convert(created);
    }
    broker.schedules.onChanged(broker.topics.topic("later").orElseThrow());
    connectOperator();
  }

  private void connectOperator() {
    operator.connect(broker);
    if (!operatorSeesDelivery) {
      broker.administerAnotherDelivery();
    }
  }

  /** Producers write before and during the conversion, and ask for no fsync. */
  private void convert(Topic ordinary) {
    for (int i = 0; i < 200; i++) {
      writeOrStep();
    }
    var converted =
        broker.topics.alter(
            "later",
            TopicPrecondition.NONE,
            List.of(TO_SCHEDULE),
            Optional.of(ordinary.id()),
            false,
            _ -> {});
    for (int i = 0; i < 20; i++) {
      writeOrStep();
    }
    done(broker.await(converted));
  }

  private void writeOrStep() {
    switch (random.nextInt(10)) {
      case 0 -> produce();
      case 1 -> transact();
      case 2 -> advance(random.nextInt(200));
      default -> broker.step();
    }
  }

  private void live() throws IOException {
    if (hasFailures) {
      disk.stopBefore(disk.operations() + random.nextInt(2_000));
    }
    try {
      for (int steps = 500 + random.nextInt(2_500); steps > 0 && !disk.isOff(); steps--) {
        step();
      }
    } catch (PowerOff expected) {
      // The crash under test.
    }
    if (!hasFailures) {
      if (mayHaveUnmarkedCopies) {
        // A pause would keep the refused jobs, and with them the copies that no mark covers.
        catchUp(0);
        operator.setPaused(false);
        catchUp(LATEST_DUE_MS);
      }
      var stopped = broker.schedules.stop();
      if (awaitsLastStep) {
        broker.await(stopped);
      }
      broker.close();
    } else if (random.nextBoolean()) {
      disk.powerLoss();
    } else {
      disk.processKill();
    }
    disk.limitFreeBytes(Long.MAX_VALUE);
    faulty.faults.clear();
    mayHaveUnmarkedCopies = false;
  }

  private void step() {
    int choice = random.nextInt(1000);
    if (choice < 50) {
      produce();
    } else if (choice < 75) {
      transact();
    } else if (choice < 150) {
      advance(random.nextInt(200));
    } else if (choice < 153) {
      clock.setWall(clock.millis() + random.nextInt(-3_000, 3_000));
      table.onClock(clock.millis());
    } else if (choice < 156 && hasFailures) {
      disk.limitFreeBytes(random.nextInt(3) == 0 ? random.nextInt(500) : Long.MAX_VALUE);
    } else if (choice < 158 && !hasFailures) {
      catchUp(0);
    } else if (choice >= 158 && choice < 162) {
      changeTargetFault();
    } else if (choice < 165) {
      operator.look();
    } else if (choice < 185) {
      operator.cancelOrRun();
    } else if (choice < 190) {
      operator.setPaused(random.nextInt(3) == 0);
    } else if (choice < 250) {
      consume();
    } else {
      broker.step();
    }
  }

  private void changeTargetFault() {
    faulty.faults.clear();
    if (random.nextInt(3) == 0) {
      Fault fault = random.nextInt(3) == 0 ? Fault.FULL : Fault.OFFLINE;
      List<Partition> target = broker.topics.topic("jobs").orElseThrow().partitions();
      faulty.faults.put(target.get(random.nextInt(TARGET_PARTITIONS)).id(), fault);
      mayHaveUnmarkedCopies |= fault == Fault.FULL;
    }
  }

  private void advance(long ms) {
    table.onClock(clock.millis() + ms);
    clock.advance(ms);
  }

  private Row newRow(State state) {
    String key = "k" + random.nextInt(random.nextBoolean() ? 6 : 1_000);
    int delayMs =
        random.nextInt(4) == 0 ? random.nextInt(LATEST_DUE_MS) : random.nextInt(-1_000, 3_000);
    boolean isCancellation = random.nextInt(5) == 0;
    if (table.hasFutureJob(key)) {
      refills.onChange(isCancellation);
    }
    // Whole tenths of a second, so that many jobs are due together.
    return table.add(key, (clock.millis() + delayMs) / 100 * 100, isCancellation, state);
  }

  private static SimpleRecord record(Row row) {
    return new SimpleRecord(row.dueMs, row.key.getBytes(UTF_8), value(row));
  }

  private static byte[] value(Row row) {
    return row.isCancellation ? null : Integer.toString(row.id).getBytes(UTF_8);
  }

  private void produce() {
    List<Row> rows =
        Stream.generate(() -> newRow(State.UNKNOWN)).limit(1 + random.nextInt(4)).toList();
    CheckedBatch batch;
    if (random.nextBoolean()) {
      var records = rows.stream().map(ScheduleWorld::record).toArray(SimpleRecord[]::new);
      batch = KafkaBatches.checked(Compression.NONE, records);
    } else {
      var builder = new BatchBuilder(64);
      rows.forEach(
          row -> builder.append(row.dueMs, row.key.getBytes(UTF_8), value(row), List.of()));
      batch = (CheckedBatch) BatchCheck.version1(Bytes.of(builder.version1()));
    }
    append(batch, () -> rows.forEach(table::onAcknowledged));
  }

  /** The producer asks for no fsync, which a schedule must ignore. */
  private void append(CheckedBatch batch, Runnable onAcknowledged) {
    schedule.append(
        batch,
        Durability.WRITTEN,
        result -> {
          if (result instanceof AppendResult.Appended && !disk.isOff()) {
            onAcknowledged.run();
          }
        });
  }

  private void transact() {
    if (transactions.isEmpty() || (transactions.size() < 2 && random.nextInt(8) == 0)) {
      transactions.add(new Transaction());
      schedule.transactions().admit(transactions.getLast().producerId, (short) 0);
    }
    Transaction open = transactions.get(random.nextInt(transactions.size()));
    if (open.decided || (!open.rows.isEmpty() && random.nextBoolean())) {
      end(open, open.acknowledged == open.rows.size() && random.nextInt(3) > 0);
    } else {
      Row row = newRow(State.IN_TRANSACTION);
      int sequence = open.rows.size();
      open.rows.add(row);
      append(
          TransactionalBatches.batch(open.producerId, 0, sequence, record(row)),
          () -> open.acknowledged++);
    }
  }

  /** Like the coordinator, this tells the producer first, and retries the marker until it holds. */
  private void end(Transaction open, boolean commit) {
    if (!open.decided) {
      open.decided = true;
      open.commits = commit;
      open.rows.forEach(commit ? table::onAcknowledged : row -> row.state = State.ABORTED);
    }
    var _ =
        schedule
            .transactions()
            .complete(open.producerId, (short) 0, open.commits)
            .thenAccept(done -> transactions.removeIf(one -> one == open && done && !disk.isOff()));
  }

  /** Without failures and transactions, the jobs that are due arrive within a second. */
  private void catchUp(long afterMs) {
    faulty.faults.clear();
    List.copyOf(transactions).forEach(open -> end(open, false));
    advance(afterMs);
    long timeMs = clock.millis();
    for (int ms = 0; ms < 1_000; ms += 50) {
      broker.settle();
      advance(50);
    }
    broker.settle();
    consume();
    if (!operator.isPaused()) {
      table.checkDeliveredBy(timeMs);
    }
    if (transactions.isEmpty()) {
      operator.checkJobs();
    }
  }

  private boolean observe() {
    if (!disk.isOff()) {
      consume();
    }
    return !disk.isOff();
  }

  private void consume() {
    Topic topic = broker.topics.topic("jobs").orElseThrow();
    for (Partition partition : topic.partitions()) {
      int number = partition.id().partition();
      // A consumer can see a copy before its fsync, and a power failure would then take it back.
      long end = Math.min(partition.highWatermark(), partition.snapshot().durable());
      while (consumed[number] < end) {
        consumed[number] =
            RawRecord.scan(
                new Target(topic, partition),
                consumed[number],
                end,
                (_, copy) -> {
                  String key = UTF_8.decode(copy.key()).toString();
                  assertEquals(
                      Partitioner.MURMUR2.partition(key.getBytes(UTF_8), TARGET_PARTITIONS),
                      number);
                  int id = Integer.parseInt(UTF_8.decode(copy.value()).toString());
                  table.onDelivered(id, key, copy.timestamp());
                  refills.onDelivery();
                  return true;
                },
                _ -> {});
      }
    }
  }

  /** The offsets of the schedule that have no record any more. */
  private long compacted() {
    var target = new Target(broker.topics.topic("later").orElseThrow(), schedule);
    long[] records = {0};
    for (long offset = 0; offset < schedule.highWatermark(); ) {
      offset =
          RawRecord.scan(
              target, offset, schedule.highWatermark(), (_, _) -> ++records[0] > 0, _ -> {});
    }
    return schedule.highWatermark() - records[0];
  }
}
