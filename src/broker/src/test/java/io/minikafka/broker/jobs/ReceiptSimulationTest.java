package io.minikafka.broker.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.broker.jobs.JobsRig.Taken;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Workers settle current and old receipts in a random order, between lock expiries, restarts,
 * resets, redrives and a re-created topic. A plain table of jobs predicts every response.
 */
@Scaled
@NullMarked
@Extended
class ReceiptSimulationTest {
  private static final int SEEDS = Integer.getInteger("seeds", Scale.of(8, 200));
  private static final int STEPS = 1_500;
  private static final int PARTITIONS = 2;
  private static final int LOCK_MS = 1_000;
  private static final int MAX_ATTEMPTS = 3;

  @TempDir Path directory;

  /** Why an attempt ended. */
  private enum End {
    SETTLED,
    EXPIRED,
    RESET,
    TOPIC_DELETED
  }

  private enum Fault {
    NONE,
    /** A receipt counts for the job's current attempt, as if only members were compared. */
    TOKENS_ARE_IGNORED,
    LOCKS_END_EARLY
  }

  @Test
  void receiptChangesOnlyItsOwnAttempt() throws Exception {
    Set<End> tried = EnumSet.noneOf(End.class);
    int redriven = 0;
    int settledAfterRestart = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      World world = simulate(Integer.getInteger("seed", seed), Fault.NONE);
      tried.addAll(world.triedBesideALaterAttempt);
      redriven += world.redriven;
      settledAfterRestart += world.settledAfterRestart;
    }
    assertEquals(EnumSet.allOf(End.class), tried, "kinds of stale receipts that were tried");
    assertTrue(redriven > 0, "no job was sent back");
    assertTrue(settledAfterRestart > 0, "no receipt outlived a restart");
  }

  @Test
  void staleReceiptThatSettlesALaterAttemptIsFound() {
    assertFound("stale receipt", Fault.TOKENS_ARE_IGNORED);
  }

  @Test
  void currentReceiptThatIsRefusedIsFound() {
    assertFound("lock", Fault.LOCKS_END_EARLY);
  }

  private void assertFound(String violation, Fault fault) {
    String message = assertThrows(AssertionError.class, () -> simulate(0, fault)).getMessage();
    assertTrue(String.valueOf(message).contains(violation), message);
  }

  private World simulate(int seed, Fault fault) throws Exception {
    try (var rig = new JobsRig(Files.createTempDirectory(directory, "data"), PARTITIONS)) {
      var world = new World(rig, new Random(seed), fault);
      world.run();
      return world;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  private static final class Row {
    final String value;
    int attempts;
    boolean finished;

    /** Whether the group lists the job as failed, so that a redrive sends it back. */
    boolean failed;

    @Nullable Receipt lock;
    long lockedUntilMs;

    Row(String value) {
      this.value = value;
    }

    boolean isAvailable() {
      return !finished && lock == null;
    }
  }

  private static final class World {
    final JobsRig rig;
    final Random random;
    final Fault fault;
    final List<List<Row>> table = new ArrayList<>();
    final List<Receipt> receipts = new ArrayList<>();
    final Map<Receipt, End> ended = new HashMap<>();
    final Set<End> triedBesideALaterAttempt = EnumSet.noneOf(End.class);
    int redriven;
    int issuedBeforeRestart;
    int settledAfterRestart;
    int sent;
    long nowMs;

    World(JobsRig rig, Random random, Fault fault) {
      this.rig = rig;
      this.random = random;
      this.fault = fault;
      Stream.generate(ArrayList<Row>::new).limit(PARTITIONS).forEach(table::add);
      rig.configure(GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS, LOCK_MS);
      rig.configure(GroupConfigKey.SHARE_DELIVERY_COUNT_LIMIT, MAX_ATTEMPTS);
    }

    void run() throws Exception {
      take();
      for (int step = 0; step < STEPS; step++) {
        int dice = random.nextInt(100);
        if (dice < 10) {
          send(random.nextInt(PARTITIONS));
        } else if (dice < 40) {
          take();
        } else if (dice < 82 && !receipts.isEmpty()) {
          int age = random.nextInt(Math.min(receipts.size(), random.nextBoolean() ? 4 : 40));
          settle(receipts.reversed().get(age), List.of(Action.values()).get(random.nextInt(5)));
        } else if (dice < 93) {
          advance(100L * random.nextInt(8));
        } else if (dice < 95) {
          restart();
        } else if (dice < 97) {
          reset(random.nextInt(PARTITIONS));
        } else if (dice < 99) {
          redrive(random.nextInt(PARTITIONS));
        } else {
          recreateTopic();
        }
      }
      advance(LOCK_MS);
      while (take()) {
        settle(receipts.getLast(), Action.FINISH);
      }
      assertTrue(rows().allMatch(row -> row.finished), "a job was left unfinished");
    }

    Stream<Row> rows() {
      return table.stream().flatMap(List::stream);
    }

    void send(int partition) {
      var row = new Row("job " + sent++);
      table.get(partition).add(row);
      rig.send(partition, row.value);
    }

    boolean take() {
      Optional<Taken> taken = rig.take();
      if (taken.isEmpty()) {
        assertTrue(rows().noneMatch(Row::isAvailable), "an available job was withheld");
        return false;
      }
      Receipt receipt = taken.get().receipt();
      assertEquals(rig.topic.id(), receipt.partition().topicId());
      Row row = at(receipt).orElseThrow();
      assertFalse(row.finished, "a finished job returned");
      assertTrue(row.lock == null, "a job was delivered during its lock");
      assertEquals(row.value, taken.get().value());
      assertEquals(++row.attempts, taken.get().attempt(), "attempt");
      assertFalse(receipts.contains(receipt), "a receipt was issued twice");
      receipts.add(receipt);
      row.failed = false;
      row.lock = receipt;
      row.lockedUntilMs = nowMs + LOCK_MS;
      return true;
    }

    /** The row at the receipt's partition and offset, whichever topic the receipt is from. */
    Optional<Row> at(Receipt receipt) {
      return table.get(receipt.partition().partition()).stream().skip(receipt.offset()).findFirst();
    }

    void settle(Receipt receipt, Action action) {
      Row row = at(receipt).orElse(null);
      Receipt current = row == null ? null : row.lock;
      BrokerError error =
          rig.settle(
              fault == Fault.TOKENS_ARE_IGNORED && current != null ? current : receipt, action);
      if (row == null || !receipt.equals(current)) {
        assertEquals(BrokerError.NOT_OWNER, error, "stale receipt, " + ended.get(receipt));
        if (current != null) {
          triedBesideALaterAttempt.add(Objects.requireNonNull(ended.get(receipt)));
        }
        return;
      }
      assertEquals(BrokerError.NONE, error, "receipt of a current lock");
      settledAfterRestart += receipts.indexOf(receipt) < issuedBeforeRestart ? 1 : 0;
      switch (action) {
        case RENEW -> row.lockedUntilMs = nowMs + LOCK_MS;
        case RELEASE -> release(row, End.SETTLED);
        case RETURN -> {
          unlock(row, End.SETTLED);
          row.attempts--;
        }
        case FINISH, REJECT -> {
          unlock(row, End.SETTLED);
          row.finished = true;
          row.failed = action == Action.REJECT;
        }
      }
    }

    void unlock(Row row, End why) {
      if (row.lock != null) {
        ended.put(row.lock, why);
        row.lock = null;
      }
    }

    void release(Row row, End why) {
      if (row.lock != null) {
        unlock(row, why);
        row.finished = row.attempts == MAX_ATTEMPTS;
        row.failed = row.finished;
      }
    }

    void advance(long ms) {
      nowMs += ms;
      rig.advanceMs(fault == Fault.LOCKS_END_EARLY ? 2 * ms : ms);
      rows().filter(row -> row.lockedUntilMs <= nowMs).forEach(row -> release(row, End.EXPIRED));
    }

    void restart() throws Exception {
      rig.restart();
      rows().forEach(row -> row.lockedUntilMs = nowMs + LOCK_MS);
      issuedBeforeRestart = receipts.size();
    }

    void reset(int partition) {
      List<Row> rows = table.get(partition);
      int offset = random.nextInt(rows.size() + 1);
      var coordinator = rig.data.coordinator();
      PartitionId id = rig.partition(partition);
      var commit =
          coordinator.query(groups -> groups.positions("g").orElseThrow().commits().get(id));
      var change =
          new AdminEvent.OffsetChange(id, Optional.ofNullable(commit.resultNow()), offset, 0, "");
      assertInstanceOf(
          Result.Done.class,
          rig.ask(ticket ->
              new AdminEvent.SetOffsets(
                  ticket,
                  "g",
                  List.of(change),
                  true,
                  false,
                  OptionalLong.empty(),
                  coordinator.logStarts(),
                  coordinator.logEnds())));
      for (int i = 0; i < rows.size(); i++) {
        unlock(rows.get(i), End.RESET);
        rows.get(i).finished = i < offset;
        rows.get(i).attempts = 0;
      }
    }

    void redrive(int partition) {
      var all = Map.of(rig.partition(partition), List.of(new OffsetRange(0, STEPS)));
      assertInstanceOf(Result.Done.class, rig.askGroup(new ShareRequest.RedriveFailed(all)));
      for (Row row : table.get(partition)) {
        if (row.failed && row.finished) {
          row.finished = false;
          row.attempts = 0;
          redriven++;
        }
        row.failed = false;
      }
    }

    void recreateTopic() throws Exception {
      rig.recreateTopic();
      rows().forEach(row -> unlock(row, End.TOPIC_DELETED));
      table.forEach(List::clear);
      take();
    }
  }
}
