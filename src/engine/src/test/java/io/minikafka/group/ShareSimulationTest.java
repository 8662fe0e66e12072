package io.minikafka.group;

import static io.minikafka.group.ShareDriver.LIMIT;
import static io.minikafka.group.ShareDriver.LOCK_MS;
import static io.minikafka.group.ShareDriver.MAX_LOCKS;
import static io.minikafka.group.ShareDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.Worker;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Workers, crashes, stalls and retention in a random order, against a model of each single record.
 */
@Scaled
@Extended
class ShareSimulationTest {
  private static final int SEEDS = Integer.getInteger("seeds", Scale.of(8, 200));
  private static final int BACKOFF_MS = 100;

  @Test
  void everyRecordFinishesOnceAndNeverReturns() {
    simulate(_ -> {});
  }

  @Test
  void acknowledgementThatIsNotWrittenIsFound() {
    assertFound("returned", world -> world.driver.losesRecordsOf = fetches(true));
  }

  @Test
  void deliveryCountThatIsNotWrittenIsFound() {
    assertFound("delivery count", world -> world.driver.losesRecordsOf = fetches(false));
  }

  @Test
  void lockThatEndsEarlyIsFound() {
    assertFound("lock", world -> world.driver.clockSpeed = 2);
  }

  @Test
  void everyRecordIsAcceptedOrGetsItsDeadLetter() {
    simulate(World::useDeadLetters);
  }

  @Test
  void recordThatFinishesBeforeItsDeadLetterIsDurableIsFound() {
    assertFound(
        "no dead letter",
        world -> {
          world.useDeadLetters();
          world.confirmsFirst = true;
        });
  }

  @Test
  void stallThatUsesAnAttemptIsFound() {
    assertFound("delivery count", world -> world.reportsUnsent = false);
  }

  private static Predicate<GroupEvent> fetches(boolean acknowledging) {
    return event ->
        event instanceof GroupEvent.Request kafka
            && kafka.request() instanceof ShareRequest.Fetch fetch
            && fetch.acknowledgements().isEmpty() != acknowledging;
  }

  /** A fault breaks several rules, so it is enough that some seed reports the expected one. */
  private static void assertFound(String violation, Consumer<World> fault) {
    Set<String> messages = new HashSet<>();
    for (int seed = 0; seed < 20; seed++) {
      var world = new World(seed, fault);
      messages.add(assertThrows(AssertionError.class, world::run).getMessage());
      if (messages.stream().anyMatch(message -> message.contains(violation))) {
        return;
      }
    }
    throw new AssertionError(messages.toString());
  }

  private static void simulate(Consumer<World> fault) {
    int exhausted = 0;
    boolean paged = false;
    for (int seed = 0; seed < SEEDS; seed++) {
      var world = new World(Integer.getInteger("seed", seed), fault);
      try {
        world.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
      exhausted += world.exhausted;
      paged |= world.driver.log.stream().anyMatch(GroupRecord.DeliveryPage.class::isInstance);
    }
    assertTrue(paged, "the simulation never needed a page");
    assertTrue(exhausted > 0, "the simulation never reached the delivery limit");
  }

  private static final class Item {
    int deliveries;
    boolean finished;
    boolean accepted;
    boolean hasDeadLetter;
    long retryAtMs;
    Worker holder;
    long heldUntilMs;
  }

  private static final class World {
    final ShareDriver driver = new ShareDriver(1 << 20);
    final List<Item> items = new ArrayList<>();
    final List<Worker> workers = new ArrayList<>();
    final Set<Worker> parked = new HashSet<>();
    final Random random;
    int exhausted;
    boolean deadLetters;

    /** The second step of writing dead letters, which a crash loses. */
    Runnable finishLetters = () -> {};

    // Deliberate faults.
    boolean confirmsFirst;
    boolean reportsUnsent = true;

    World(int seed, Consumer<World> fault) {
      random = new Random(seed);
      fault.accept(this);
      driver.onNews = this::onNews;
    }

    /** With a retry delay, and without retention. */
    void useDeadLetters() {
      deadLetters = true;
      driver.configure(GroupConfigKey.DEAD_LETTER_TOPIC, "dlq.t");
      driver.configure(GroupConfigKey.SHARE_RETRY_BACKOFF_MS, BACKOFF_MS);
    }

    void run() {
      List.of("a", "b", "c").forEach(name -> workers.add(driver.join(name)));
      for (int step = 0; step < 600; step++) {
        Worker worker = workers.get(random.nextInt(workers.size()));
        switch (random.nextInt(40)) {
          case 0 -> crash();
          case 1 -> close(worker);
          case 2 ->
              driver.logStart =
                  Math.min(driver.logEnd, driver.logStart + random.nextInt(deadLetters ? 1 : 15));
          case 3, 4, 5, 6 -> append(1 + random.nextInt(20));
          case 7, 8, 9, 10 -> driver.advance(random.nextInt(LOCK_MS * 2 / 3));
          case 11, 12 -> acknowledgeWithoutLock(worker);
          case 13, 14 -> unsend(worker);
          case 15 -> stall(worker);
          case 16, 17, 18 -> writeLetters();
          default -> fetch(worker, random.nextInt(25), randomAcknowledgements(worker));
        }
      }
      drain();
    }

    void append(int records) {
      for (int i = 0; i < records; i++) {
        items.add(new Item());
      }
      driver.append(records);
    }

    /** A response waits for storage, perhaps beyond its lock, and its client may time out. */
    void stall(Worker worker) {
      if (parked.contains(worker)) {
        return;
      }
      var send = new SendState();
      var result =
          driver
              .send(driver.request(worker, 10, 0, List.of(), reportsUnsent ? send : SendState.SENT))
              .resultNow();
      driver.advance(random.nextInt(2 * LOCK_MS));
      if (random.nextBoolean()) {
        close(worker);
      } else {
        send.markSent(driver.nowMs);
        onAcquired(worker, 10, ShareDriver.acquired(result));
      }
    }

    void writeLetters() {
      finishLetters.run();
      List<OffsetRange> due =
          ShareProtocol.failures(driver.groups).stream()
              .flatMap(ShareProtocol.Failures::ranges)
              .map(range -> new OffsetRange(range.first(), range.end()))
              .toList();
      Runnable append =
          () ->
              due.forEach(range ->
                  items
                      .subList((int) range.first(), (int) range.end())
                      .forEach(item -> item.hasDeadLetter = true));
      Runnable confirm =
          () -> driver.send(new ShareRequest.DeadLettersWritten(PARTITION, due)).resultNow();
      (confirmsFirst ? confirm : append).run();
      finishLetters = confirmsFirst ? append : confirm;
    }

    void crash() {
      finishLetters = () -> {};
      items.forEach(item -> item.holder = null);
      parked.clear();
      driver.restart();
    }

    void close(Worker worker) {
      items.stream().filter(item -> worker.equals(item.holder)).forEach(item -> item.holder = null);
      driver.close(worker);
    }

    boolean holds(Worker worker, int offset) {
      Item item = items.get(offset);
      return worker.equals(item.holder)
          && driver.nowMs < item.heldUntilMs
          && offset >= driver.logStart;
    }

    List<Acknowledgement> randomAcknowledgements(Worker worker) {
      List<Acknowledgement> acks = new ArrayList<>();
      for (int offset = 0; offset < items.size(); offset++) {
        if (holds(worker, offset) && random.nextInt(4) > 0) {
          Action action =
              offset % 11 == 0 ? Action.RELEASE : List.of(Action.values()).get(random.nextInt(4));
          acks.add(new Acknowledgement(offset, offset + 1L, action));
        }
      }
      return acks;
    }

    void fetch(Worker worker, int maxRecords, List<Acknowledgement> acks) {
      if (!parked.add(worker)) {
        return;
      }
      for (Acknowledgement ack : acks) {
        Item item = items.get((int) ack.first());
        item.accepted = ack.action() == Action.FINISH;
        item.finished = item.accepted || ack.action() == Action.REJECT;
        if (deadLetters && ack.action() == Action.RELEASE) {
          item.retryAtMs = driver.nowMs + ((long) BACKOFF_MS << (item.deliveries - 1));
        }
        item.holder = ack.action() == Action.RENEW ? worker : null;
        item.heldUntilMs = driver.nowMs + LOCK_MS;
      }
      var request = driver.request(worker, maxRecords, random.nextInt(2) * 300, acks);
      var _ =
          driver.ask(
              ticket -> new GroupEvent.Request(ticket, "g", request),
              result -> {
                parked.remove(worker);
                assertEquals(Map.of(), ((ShareResponse.Fetched) result).rejected(), "lock lost");
                onAcquired(worker, maxRecords, ShareDriver.acquired(result));
              });
    }

    void onAcquired(Worker worker, int maxRecords, List<DeliveredRange> ranges) {
      assertTrue(ranges.stream().mapToLong(DeliveredRange::length).sum() <= maxRecords);
      for (DeliveredRange range : ranges) {
        assertTrue(range.first() >= driver.logStart && range.end() <= driver.logEnd);
        for (Item item : items.subList((int) range.first(), (int) range.end())) {
          assertFalse(item.finished, "a finished record returned");
          assertTrue(item.holder == null || item.heldUntilMs <= driver.nowMs, "two locks");
          assertEquals(++item.deliveries, range.count(), "delivery count");
          assertTrue(item.deliveries <= LIMIT, "too many attempts");
          assertTrue(driver.nowMs >= item.retryAtMs, "retried too early");
          item.holder = worker;
          item.heldUntilMs = driver.nowMs + LOCK_MS;
        }
      }
      long unfinished =
          items.stream()
              .skip(driver.logStart)
              .filter(one -> one.deliveries > 0 && !one.finished)
              .filter(one -> !deadLetters || (one.holder != null && one.heldUntilMs > driver.nowMs))
              .count();
      assertTrue(ranges.isEmpty() || unfinished <= MAX_LOCKS, "too many records in flight");
    }

    void onNews(GroupNews news) {
      if (news instanceof GroupNews.OutOfAttempts dropped) {
        for (Item item : items.subList((int) dropped.first(), (int) dropped.end())) {
          assertEquals(LIMIT, item.deliveries, "dropped with attempts left");
          assertTrue(
              item.holder == null || item.heldUntilMs <= driver.nowMs, "dropped under a lock");
          item.finished = true;
          exhausted++;
        }
      }
    }

    void acknowledgeWithoutLock(Worker worker) {
      int offset = (int) driver.logStart + random.nextInt(200);
      if (offset < items.size() && !holds(worker, offset) && !items.get(offset).finished) {
        var ack = new Acknowledgement(offset, offset + 1L, Action.FINISH);
        var result = driver.send(driver.request(worker, 0, 0, List.of(ack))).resultNow();
        assertEquals(Set.of(PARTITION), ((ShareResponse.Fetched) result).rejected().keySet());
      }
    }

    void unsend(Worker worker) {
      for (int offset = items.size() - 1; offset >= 0; offset--) {
        if (holds(worker, offset)) {
          items.get(offset).deliveries--;
          items.get(offset).holder = null;
          var unsent = List.of(new OffsetRange(offset, offset + 1L));
          var adjustment = new ShareRequest.Adjustment(List.of(), unsent, Optional.empty());
          driver.send(new ShareRequest.Adjust(worker, Map.of(PARTITION, adjustment))).resultNow();
          return;
        }
      }
    }

    void drain() {
      driver.advance(LOCK_MS);
      Worker worker = workers.getFirst();
      for (int round = 0; round < 1_000 && driver.stored().offset() < driver.logEnd; round++) {
        List<Acknowledgement> acks = new ArrayList<>();
        for (int offset = 0; offset < items.size(); offset++) {
          if (holds(worker, offset)) {
            acks.add(new Acknowledgement(offset, offset + 1L, Action.FINISH));
          }
        }
        fetch(worker, 50, acks);
        writeLetters();
        driver.advance(BACKOFF_MS);
      }
      for (Item item : deadLetters ? items : List.<Item>of()) {
        assertTrue(item.accepted || item.hasDeadLetter, "not accepted, and no dead letter");
        assertFalse(item.accepted && item.hasDeadLetter, "an accepted record failed");
      }
      assertTrue(
          items.stream().skip(driver.logStart).allMatch(item -> item.finished), "record lost");
      assertEquals(driver.logEnd, driver.stored().offset());
      assertEquals(driver.groups.snapshot(), driver.replay().snapshot());
      driver.advance(ShareDriver.SESSION_MS);
      assertEquals(
          Footprint.ofGroup("g")
              + Footprint.ofCommit("")
              + Footprint.ofConfig("g", driver.groups.config("g")),
          driver.groups.memoryBytes());
    }
  }
}
