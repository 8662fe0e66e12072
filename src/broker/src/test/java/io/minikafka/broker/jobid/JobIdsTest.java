package io.minikafka.broker.jobid;

import static io.minikafka.broker.jobid.IdBroker.bytes;
import static io.minikafka.broker.jobid.IdBroker.target;
import static io.minikafka.partition.Durability.FLUSHED;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.jobid.JobIds.Outcome;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.partition.Durability;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The limits of the promise. {@link JobIdSimulationTest} covers what happens within them. */
class JobIdsTest {
  private static final int CAPACITY = 100;

  private final SimClock clock = new SimClock();
  private final IdBroker broker = new IdBroker(new Random(1), new SimDisk(1), clock, CAPACITY);
  private final Topic mails = broker.create("mails", 2);
  private Durability durability = FLUSHED;

  JobIdsTest() throws IOException {}

  @Test
  void anIdLastsAnHourFromItsFirstSendAlsoAfterAStart() {
    assertFalse(isDuplicate(mails, "a"));
    clock.advance(MINUTES.toMillis(59));
    assertTrue(isDuplicate(mails, "a"));
    restart();
    assertTrue(isDuplicate(mails, "a"));
    clock.advance(MINUTES.toMillis(1));
    assertFalse(isDuplicate(mails, "a"));
    assertTrue(isDuplicate(mails, "a"));
  }

  @Test
  void aClockThatIsSetBackNeitherEndsNorProlongsAnId() {
    isDuplicate(mails, "a");
    clock.setWall(clock.millis() - MINUTES.toMillis(30));
    assertTrue(isDuplicate(mails, "a"));
    clock.advance(MINUTES.toMillis(60));
    assertFalse(isDuplicate(mails, "a"));
  }

  @Test
  void aProducerCannotProlongAnIdWithAForgedTime() {
    var headers = new IdHeaders(mails, clock.millis() + MINUTES.toMillis(50));
    append(headers.addTo(record(1), bytes("a")));
    clock.advance(MINUTES.toMillis(61));
    append(record(1));
    assertFalse(isDuplicate(mails, "a"));
  }

  @Test
  void aRecordThatIsNotDurableMakesNoDuplicate() {
    durability = Durability.WRITTEN;
    assertFalse(isDuplicate(mails, "a"));
    assertEquals(1, mails.partitions().getFirst().highWatermark());
    assertFalse(isDuplicate(mails, "a"));
  }

  @Test
  void theTopicWithTheMostIdsForgetsItsOldest() {
    Topic flood = broker.create("flood", 1);
    isDuplicate(mails, "rare");
    for (int i = 0; i < 2 * CAPACITY; i++) {
      clock.advance(1_000);
      isDuplicate(flood, "id-" + i);
    }
    assertEquals(CAPACITY + 1, broker.ids.forgotten());
    assertEquals(Map.of("flood", Duration.ofSeconds(CAPACITY - 1)), broker.ids.shortenedWindows());
    assertTrue(isDuplicate(mails, "rare"));
    assertTrue(isDuplicate(flood, "id-" + (CAPACITY + 1)));
    assertFalse(isDuplicate(flood, "id-" + CAPACITY));
    clock.advance(MINUTES.toMillis(60));
    assertEquals(Map.of(), broker.ids.shortenedWindows());
  }

  @Test
  void expiredIdsAndThoseOfDeletedTopicsMakeRoomWithoutAWarning() {
    for (int round = 0; round < 3; round++) {
      Topic temporary = broker.create("temporary", 1);
      for (int i = 0; i < CAPACITY; i++) {
        assertFalse(isDuplicate(temporary, "id-" + i));
      }
      broker.await(broker.topics.delete("temporary", false));
    }
    for (int i = 0; i < 2 * CAPACITY; i++) {
      clock.advance(MINUTES.toMillis(1));
      isDuplicate(mails, "id-" + i);
    }
    assertEquals(0, broker.ids.forgotten());
  }

  @Test
  void aScanThatFillsTheTableKeepsTheNewestIds() {
    for (int i = 0; i < 3 * CAPACITY; i++) {
      isDuplicate(mails, "id-" + i);
    }
    restart();
    for (int i = 2 * CAPACITY + 1; i < 3 * CAPACITY; i++) {
      assertTrue(isDuplicate(mails, "id-" + i), "id-" + i);
    }
  }

  @Test
  void aScanReadsTheNewest64MibEvenBeforeManySmallRecords() {
    isDuplicate(mails, "too far");
    appendMany(12, 1_000_000);
    isDuplicate(mails, "far");
    appendMany(60, 1_000_000);
    isDuplicate(mails, "near");
    appendMany(1_100, 1);
    restart();
    assertTrue(isDuplicate(mails, "near"));
    assertTrue(isDuplicate(mails, "far"));
    assertFalse(isDuplicate(mails, "too far"));
  }

  @Test
  void aSendWaitsAtMostFiveSecondsForAScan() {
    isDuplicate(mails, "a");
    restart();
    var send = send(mails, "b");
    broker.reader.forget();
    clock.advance(4_999);
    broker.settle();
    assertFalse(send.isDone());
    clock.advance(1);
    broker.settle();
    assertTrue(send.isDone());
  }

  @Test
  void aClaimOutlastsADisconnectUntilItsAppendEnds() {
    var gone = send(mails, "a");
    gone.cancel(false);
    var goneWhileWaiting = send(mails, "a");
    var retry = send(mails, "a");
    goneWhileWaiting.cancel(false);
    assertTrue(broker.await(retry).getFirst().isDuplicate());
    assertEquals(1, mails.endOffsets());
  }

  private void restart() {
    broker.ids = broker.newIds(CAPACITY);
  }

  private boolean isDuplicate(Topic topic, String id) {
    Outcome outcome = broker.await(send(topic, id)).getFirst();
    assertTrue(outcome.record() instanceof AppendedRecord.Done, outcome::toString);
    return outcome.isDuplicate();
  }

  private CompletableFuture<List<Outcome>> send(Topic topic, String id) {
    return broker.ids.send(
        topic,
        List.of(Optional.of(bytes(id))),
        broker.loop,
        (_, headers) ->
            IdBroker.append(target(topic, 0), headers.addTo(record(1), bytes(id)), durability)
                .thenApply(List::of));
  }

  private RawRecord record(int valueBytes) {
    return new RawRecord(clock.millis(), null, ByteBuffer.allocate(valueBytes), _ -> {});
  }

  private void appendMany(int count, int valueBytes) {
    for (int i = 0; i < count; i++) {
      append(record(valueBytes));
    }
  }

  private void append(RawRecord record) {
    AppendedRecord outcome = broker.await(IdBroker.append(target(mails, 0), record, FLUSHED));
    assertTrue(outcome instanceof AppendedRecord.Done, outcome::toString);
  }
}
