package io.minikafka.group;

import static io.minikafka.group.ShareDriver.LIMIT;
import static io.minikafka.group.ShareDriver.LOCK_MS;
import static io.minikafka.group.ShareDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.directory.FormatVersion;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.DeliveryPage;
import io.minikafka.group.record.ResetOffset;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * HTTP workers keep hundreds of jobs running and retrying, between crashes, undone resets,
 * redrives, truncations and corrupt batches. Each run starts in format 7, and is finalized on the
 * way. A plain list of jobs predicts which job each request gets, and which receipts work.
 */
@Scaled
@Extended
@NullMarked
@Timeout(600)
class PagedQueueSimulationTest {
  private static final int SEEDS = Integer.getInteger("seeds", Scale.of(8, 200));
  private static final int STEPS = 6_000;
  private static final int BACKOFF_MS = 400;

  enum Fault {
    NONE,
    CLAIMS_ARE_NOT_STORED,
    PAGES_ARE_NOT_STORED,
    UNDO_KEEPS_CLAIMS,
    /** As if a loader took the offsets before the first page for finished. */
    CORRUPTION_SKIPS_JOBS,
    FORMAT_IS_IGNORED
  }

  @Test
  void exactlyTheLiveReceiptsWorkAndNoJobIsSkipped() {
    int mostPages = 0;
    int repairs = 0;
    int receiptsAfterCrash = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      World world = simulate(Integer.getInteger("seed", seed), Fault.NONE);
      mostPages = Math.max(mostPages, world.mostPages);
      repairs += world.repairs;
      receiptsAfterCrash += world.receiptsAfterCrash;
    }
    assertTrue(mostPages >= 8, "pages: " + mostPages);
    assertTrue(repairs > 0, "no corruption made pages overlap");
    assertTrue(receiptsAfterCrash > 100, "receipts after a crash: " + receiptsAfterCrash);
  }

  @ParameterizedTest
  @CsvSource({
    "CLAIMS_ARE_NOT_STORED, after a crash",
    "PAGES_ARE_NOT_STORED, after a crash",
    "UNDO_KEEPS_CLAIMS, stale receipt",
    "CORRUPTION_SKIPS_JOBS, skipped",
    "FORMAT_IS_IGNORED, format 7"
  })
  void faultIsFound(Fault fault, String violation) {
    String message = assertThrows(AssertionError.class, () -> simulate(0, fault)).getMessage();
    assertTrue(String.valueOf(message).contains(violation), message);
  }

  private static World simulate(int seed, Fault fault) {
    try {
      var world = new World(new Random(seed), fault);
      world.run();
      return world;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  private record Receipt(int offset, UUID token, int crashesBefore) {}

  private static final class Job {
    int attempts;
    boolean finished;
    boolean wasEverFinished;
    boolean hadLastAttempt;
    long dueAtMs;
    @Nullable UUID token;
    boolean isLockStored;
    long lockedUntilMs;

    void finish() {
      finished = true;
      wasEverFinished = true;
    }

    /** Ends the attempt without a retry delay. */
    void unlock() {
      token = null;
      if (attempts >= LIMIT) {
        finish();
      }
    }

    void release(long nowMs) {
      long stepMs = delayMs() / 8;
      dueAtMs = (nowMs / stepMs + 1) * stepMs + delayMs();
      unlock();
    }

    long delayMs() {
      return (long) BACKOFF_MS << (attempts - 1);
    }
  }

  private static final class World {
    final ShareDriver driver = new ShareDriver(16 << 20);
    final List<Job> jobs = new ArrayList<>();
    final List<Receipt> receipts = new ArrayList<>();
    final Random random;
    final Fault fault;

    /** The log positions of the batches that workers have caused since the last corruption. */
    final List<OffsetRange> batches = new ArrayList<>();

    boolean isFinalized;
    int crashes;
    int mostPages;
    int repairs;
    int receiptsAfterCrash;

    World(Random random, Fault fault) {
      this.random = random;
      this.fault = fault;
      driver.format =
          fault == Fault.FORMAT_IS_IGNORED ? FormatVersion.QUEUES : FormatVersion.SCHEDULES;
      driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, BACKOFF_MS);
      driver.configure(GroupConfigKey.SHARE_PARTITION_MAX_RECORD_LOCKS, 4_000);
    }

    void run() {
      take();
      for (int step = 0; step < STEPS; step++) {
        if (step == STEPS / 6) {
          finalizeUpgrade();
        }
        int dice = random.nextInt(1_000);
        if (dice < 40) {
          append(random.nextInt(20));
        } else if (dice < 450) {
          asBatch(this::take);
        } else if (dice < 900) {
          asBatch(this::settleAny);
        } else if (dice < 980) {
          advance(random.nextInt(30));
        } else if (dice < 987) {
          crash();
        } else if (dice < 991) {
          redrive();
        } else if (dice < 992) {
          resetAndUndo();
        } else if (dice < 993) {
          truncate();
        } else if (isFinalized) {
          corrupt();
        }
      }
      drain();
    }

    void finalizeUpgrade() {
      assertFormat7(driver.log);
      isFinalized = true;
      driver.format = FormatVersion.QUEUES;
    }

    static void assertFormat7(List<GroupRecord> records) {
      for (GroupRecord record : records) {
        assertFalse(record.key() instanceof GroupRecord.DeliveryPageKey, "a page in format 7");
        if (record instanceof GroupRecord.Commit(var _, var commit)) {
          assertEquals(0, commit.count(range -> range.claim() != null), "claims in format 7");
        }
      }
    }

    void append(int count) {
      IntStream.range(0, count).forEach(_ -> jobs.add(new Job()));
      driver.append(count);
    }

    void asBatch(Runnable request) {
      int before = driver.log.size();
      request.run();
      List<GroupRecord> batch = driver.log.subList(before, driver.log.size());
      if (!isFinalized) {
        assertFormat7(batch);
      }
      // Corruption is most harmful where it loses a split or a merge.
      if (batch.stream().filter(one -> one.key() instanceof GroupRecord.DeliveryPageKey).count()
          > 1) {
        batches.add(new OffsetRange(before, driver.log.size()));
      }
    }

    boolean take() {
      var token = new UUID(random.nextLong(), random.nextLong());
      Optional<DeliveredRange> expected =
          IntStream.range(0, jobs.size())
              .filter(offset -> isAvailable(jobs.get(offset)))
              .mapToObj(at -> new DeliveredRange(at, at + 1L, jobs.get(at).attempts + 1))
              .findFirst();
      assertEquals(expected, driver.take(token), "the lowest available job");
      expected.ifPresent(range -> {
        Job job = jobs.get((int) range.first());
        job.attempts++;
        job.hadLastAttempt |= job.attempts == LIMIT;
        job.dueAtMs = 0;
        job.token = token;
        job.isLockStored = isFinalized;
        job.lockedUntilMs = driver.nowMs + LOCK_MS;
        receipts.add(new Receipt((int) range.first(), token, crashes));
      });
      return expected.isPresent();
    }

    boolean isAvailable(Job job) {
      return !job.finished && job.token == null && job.dueAtMs <= driver.nowMs;
    }

    void settleAny() {
      if (!receipts.isEmpty()) {
        int age = random.nextInt(Math.min(receipts.size(), random.nextBoolean() ? 20 : 400));
        settle(receipts.reversed().get(age), List.of(Action.values()).get(random.nextInt(5)));
      }
    }

    void settle(Receipt receipt, Action action) {
      Job job = receipt.offset < jobs.size() ? jobs.get(receipt.offset) : new Job();
      boolean worked = driver.settle(receipt.offset, receipt.token, action);
      if (!receipt.token.equals(job.token)) {
        assertFalse(worked, "a stale receipt worked");
        return;
      }
      assertTrue(worked, "a live receipt was refused");
      receiptsAfterCrash += receipt.crashesBefore < crashes ? 1 : 0;
      switch (action) {
        case FINISH, REJECT -> {
          job.token = null;
          job.finish();
        }
        case RELEASE -> job.release(driver.nowMs);
        case RETURN -> {
          job.attempts--;
          job.token = null;
        }
        case RENEW -> {
          job.lockedUntilMs = driver.nowMs + LOCK_MS;
          job.isLockStored = isFinalized;
        }
      }
    }

    void advance(long ms) {
      driver.advance(ms);
      jobs.stream()
          .filter(job -> job.token != null && job.lockedUntilMs <= driver.nowMs)
          .forEach(job -> job.release(job.lockedUntilMs));
    }

    void crash() {
      List<GroupRecord> before = driver.groups.snapshot();
      mostPages =
          Math.max(mostPages, (int) before.stream().filter(DeliveryPage.class::isInstance).count());
      if (fault == Fault.PAGES_ARE_NOT_STORED) {
        driver.log.removeIf(DeliveryPage.class::isInstance);
      } else if (fault == Fault.CLAIMS_ARE_NOT_STORED) {
        driver.log.replaceAll(record ->
            record instanceof GroupRecord.Commit(var key, var commit)
                ? new GroupRecord.Commit(key, commit.withoutClaims())
                : record);
      }
      assertTrue(before.equals(driver.replay().snapshot()), "the state differs after a crash");
      restart();
    }

    void restart() {
      driver.restart();
      crashes++;
      for (Job job : jobs) {
        job.lockedUntilMs = driver.nowMs + LOCK_MS;
        if (job.token != null && !job.isLockStored) {
          job.unlock();
        }
      }
    }

    void redrive() {
      int first = random.nextInt(jobs.size() + 1);
      int end = Math.min(jobs.size(), first + random.nextInt(60));
      // The group fails a last attempt that ended without a release only when it next looks at it.
      driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MAX_MS, 100_000 + driver.log.size());
      var records = Map.of(PARTITION, List.of(new OffsetRange(first, end)));
      assertInstanceOf(
          GroupResult.Done.class,
          driver.send(new ShareRequest.Redrive(PARTITION, List.of(), records)).resultNow());
      for (Job job : jobs.subList(first, end)) {
        if (job.finished) {
          job.finished = false;
          job.attempts = 0;
          job.dueAtMs = 0;
        }
      }
    }

    void resetAndUndo() {
      CommittedOffset before = driver.stored();
      if (before.deliveries().isEmpty()) {
        return;
      }
      var change = new AdminEvent.OffsetChange(PARTITION, Optional.of(before), 0, 0, "");
      GroupEvent.LogEnds ends = _ -> OptionalLong.of(driver.logEnd);
      var reset =
          driver.ask(ticket ->
              new AdminEvent.SetOffsets(
                  ticket,
                  "g",
                  List.of(change),
                  true,
                  false,
                  OptionalLong.empty(),
                  _ -> OptionalLong.of(0),
                  ends));
      assertInstanceOf(GroupResult.OffsetsSet.class, reset.resultNow());
      assertEquals(List.of(), driver.stored().deliveries());
      if (fault == Fault.UNDO_KEEPS_CLAIMS) {
        var undo = new ResetOffset(driver.nowMs, 0, Optional.of(before));
        driver.log.add(new GroupRecord.Reset(new GroupRecord.ResetKey("g", PARTITION), undo));
      }
      List<Receipt> live = receipts.stream().filter(this::isLive).toList();
      jobs.stream().filter(job -> job.token != null).forEach(Job::unlock);
      restart();
      var undone =
          driver.ask(ticket ->
              new AdminEvent.UndoReset(ticket, "g", true, false, ends, OptionalLong.empty()));
      assertInstanceOf(GroupResult.Undone.class, undone.resultNow());
      restart();
      live.forEach(receipt -> settle(receipt, Action.FINISH));
    }

    boolean isLive(Receipt receipt) {
      return receipt.offset < jobs.size() && receipt.token.equals(jobs.get(receipt.offset).token);
    }

    /** A repair fences the workers, and new jobs then get the offsets of the lost ones. */
    void truncate() {
      int end = Math.max(0, jobs.size() - random.nextInt(100));
      driver.logEnd = end;
      driver.tell(new GroupEvent.RecordsLost(Set.of(PARTITION)));
      driver.tell(new GroupEvent.PartitionOpened(PARTITION, _ -> end));
      jobs.subList(end, jobs.size()).clear();
      jobs.stream().filter(job -> job.token != null).forEach(Job::unlock);
      batches.clear();
    }

    /** Loses a recent batch. Jobs may then run again, so the list follows the group. */
    void corrupt() {
      if (batches.isEmpty()) {
        return;
      }
      OffsetRange lost = batches.reversed().get(random.nextInt(Math.min(batches.size(), 3)));
      driver.log.subList((int) lost.first(), (int) lost.end()).clear();
      batches.clear();
      if (fault == Fault.CORRUPTION_SKIPS_JOBS) {
        long first = driver.stored().deliveries().getLast().first();
        var key = new GroupRecord.CommitKey("g", PARTITION);
        driver.log.add(new GroupRecord.Commit(key, new CommittedOffset(first, 0, 0, "")));
      }
      CommittedOffset replayed =
          driver.replay().positions("g").orElseThrow().commits().get(PARTITION);
      driver.restart();
      crashes++;
      repairs += driver.stored().equals(replayed) ? 0 : 1;
      adopt(driver.stored());
    }

    void adopt(CommittedOffset stored) {
      var ranges = new DeliveredRange[jobs.size()];
      long lowest = stored.offset();
      for (DeliveredRange range : stored.deliveries()) {
        assertTrue(range.first() >= lowest, "ranges overlap");
        lowest = range.end();
        IntStream.range((int) range.first(), (int) range.end()).forEach(at -> ranges[at] = range);
      }
      for (int offset = 0; offset < jobs.size(); offset++) {
        Job job = jobs.get(offset);
        int count = offset < stored.offset() ? DeliveredRange.FINISHED : 0;
        DeliveredRange range =
            ranges[offset] != null ? ranges[offset] : new DeliveredRange(0, 0, count);
        job.finished = range.count() == DeliveredRange.FINISHED;
        // A load fails a job whose last attempt has no lock.
        assertTrue(!job.finished || job.wasEverFinished || job.hadLastAttempt, "a job was skipped");
        job.attempts = range.count();
        job.dueAtMs = range.awaitsRetry() ? range.releasedAtMs() + job.delayMs() : 0;
        job.token = range.claim() == null ? null : range.claim().token();
        job.isLockStored = true;
        job.lockedUntilMs = driver.nowMs + LOCK_MS;
        if (job.token == null) {
          job.unlock();
        }
      }
    }

    void drain() {
      advance(LOCK_MS + ((long) BACKOFF_MS << LIMIT));
      while (take()) {
        settle(receipts.getLast(), Action.FINISH);
      }
      assertTrue(jobs.stream().allMatch(job -> job.finished), "a job was left unfinished");
      assertEquals(driver.logEnd, driver.stored().offset());
      assertTrue(driver.groups.snapshot().stream().noneMatch(DeliveryPage.class::isInstance));
      assertEquals(driver.replay().memoryBytes(), driver.groups.memoryBytes());
    }
  }
}
