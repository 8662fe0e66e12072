package io.minikafka.broker.fetch;

import static io.minikafka.broker.fetch.ReplayingConsumer.key;
import static io.minikafka.broker.fetch.ReplayingConsumer.wasReadAhead;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.fetch.ReplayingConsumer.Received;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.partition.Partition;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.BrokerError;
import io.minikafka.suite.Poll;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the broker reads ahead, and what that costs. Each fetch returns one record a partition. */
@NullMarked
@SuppressWarnings("NullAway.Init") // JUnit calls start(), and each test calls assign().
class ReadAheadTest {
  private static final int VALUE_BYTES = 600;

  @TempDir static Path directory;
  private static EmbeddedBroker broker;
  private static int topics;

  private final String topic = "t" + topics++;
  private ReplayRig rig;
  private ReplayingConsumer consumer;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(directory);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private void assign(int partitions, int records) throws Exception {
    assign(partitions, records, 16 << 20);
  }

  private void assign(int partitions, int records, int maxFetchBytes) throws Exception {
    rig = new ReplayRig(broker, directory, maxFetchBytes);
    broker.createTopic(topic, partitions, "retention.ms", "-1");
    rig.append(topic, records, VALUE_BYTES);
    consumer = new ReplayingConsumer(rig, "alice");
    consumer.assign(rig.topic(topic));
  }

  @AfterEach
  void closingFreesTheMemory() {
    consumer.close();
    assertEquals(0, rig.memory.usedBytes() + rig.memory.spareBytes());
    assertEquals(0, rig.timers.waiting());
  }

  private Partition partition(int number) {
    return rig.topic(topic).partitions().get(number);
  }

  private static List<Integer> served(List<Received> response) {
    return response.stream()
        .filter(one -> one.bytes() > 0)
        .map(one -> one.key().partition())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayIsReadAheadFromItsThirdFetchAndEachRecordIsReadOnce(boolean inSession)
      throws Exception {
    assign(3, 10);
    consumer.usesFetchSession = inSession;
    for (int i = 0; i < 10; i++) {
      assertEquals(i >= 2, consumer.poll().stream().allMatch(Received::wasReadAhead));
      assertEquals(3L * (i + 1), rig.fetchedRecords);
    }
    assertEquals(30, consumer.reads);
  }

  @Test
  void aConsumerThatKeepsUpCausesNoExtraRead() throws Exception {
    assign(2, 0);
    for (int i = 0; i < 5; i++) {
      rig.append(topic, 1, VALUE_BYTES);
      assertFalse(wasReadAhead(consumer.poll()));
      assertEquals(0, rig.timers.waiting());
    }
    assertEquals(consumer.sends, consumer.reads);
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 5_000})
  void aSlowConsumerCausesNoExtraRead(int pauseMs) throws Exception {
    assign(2, 10);
    for (int i = 0; i < 5; i++) {
      consumer.poll();
      assertEquals(consumer.sends, consumer.reads);
      rig.timers.advanceMs(pauseMs);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readingAheadPausesWhileReplaysExceedTheCores(boolean oneDisconnects) throws Exception {
    assign(1, 40);
    List<ReplayingConsumer> all = new ArrayList<>(List.of(consumer));
    while (all.size() <= ReplayRig.CORES) {
      assertTrue(readsAheadWhenTakingTurns(all));
      all.add(new ReplayingConsumer(rig, "bob"));
      all.getLast().assign(rig.topic(topic));
    }
    assertFalse(readsAheadWhenTakingTurns(all));

    ReplayingConsumer stopped = all.removeLast();
    if (oneDisconnects) {
      stopped.close();
    } else {
      rig.timers.advanceMs(TimeUnit.NANOSECONDS.toMillis(ReadAhead.EXPIRY_NANOS) / 2);
      assertFalse(readsAheadWhenTakingTurns(all));
      rig.timers.advanceMs(TimeUnit.NANOSECONDS.toMillis(ReadAhead.EXPIRY_NANOS) / 2);
      stopped.idle();
    }
    assertTrue(readsAheadWhenTakingTurns(all));
    stopped.close();
    all.subList(1, all.size()).forEach(ReplayingConsumer::close);
  }

  /** Lets each consumer poll a few times, and returns whether the last response was read ahead. */
  private static boolean readsAheadWhenTakingTurns(List<ReplayingConsumer> consumers)
      throws Exception {
    boolean readAhead = false;
    for (int turn = 0; turn < 4; turn++) {
      for (ReplayingConsumer next : consumers) {
        readAhead = wasReadAhead(next.poll());
      }
    }
    return readAhead;
  }

  @Test
  void aConsumerThatKeepsSeekingWastesFewReads() throws Exception {
    assign(1, 10);
    int fetches = 6 * ReadAhead.BACKOFF_FETCHES;
    for (int i = 0; i < fetches; i++) {
      consumer.offsets.put(key(topic, 0), i % 3L);
      consumer.poll();
    }
    int wasted = consumer.reads - consumer.sends;
    assertTrue(wasted >= 2 && wasted <= fetches / ReadAhead.BACKOFF_FETCHES, "wasted " + wasted);
  }

  @Test
  void recordsThatNobodyFetchesExpire() throws Exception {
    assign(1, 10);
    consumer.pollUntilReadAhead();
    assertTrue(rig.memory.spareBytes() > 0);
    rig.timers.advanceMs(TimeUnit.NANOSECONDS.toMillis(ReadAhead.EXPIRY_NANOS));
    consumer.idle();
    assertEquals(0, rig.memory.spareBytes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void preparedRecordsLowerNoLimitAndYieldTheirMemory(boolean duringTheRead) throws Exception {
    assign(1, 10);
    NetMemory memory = rig.memory;
    List<Number> unused = List.of(memory.room(), memory.answerRoom(), memory.usedBytes());
    consumer.pollUntilReadAhead();
    assertEquals(unused, List.of(memory.room(), memory.answerRoom(), memory.usedBytes()));
    if (duringTheRead) {
      consumer.fetch();
      consumer.onSent();
    }
    memory.take(ReplayRig.MEMORY_BYTES / 4).release();
    assertTrue(memory.spareBytes() > 0);
    memory.take(ReplayRig.MEMORY_BYTES / 2).release();
    consumer.idle();
    assertEquals(0, memory.spareBytes());
    List<Received> response = consumer.fetch();
    assertEquals(List.of(0), served(response));
    assertFalse(wasReadAhead(response));
  }

  @Test
  void nothingIsReadAheadWhileMemoryIsInUse() throws Exception {
    assign(1, 10);
    var used = rig.memory.take(ReplayRig.MEMORY_BYTES / 4);
    for (int i = 0; i < 4; i++) {
      assertFalse(wasReadAhead(consumer.poll()));
    }
    used.release();
    consumer.poll();
    assertTrue(wasReadAhead(consumer.poll()));
    assertEquals(consumer.sends + 1, consumer.reads);
  }

  @Test
  void partitionsTakeTurnsInFullResponses() throws Exception {
    assign(3, 10, 1_024);
    consumer.pollUntilReadAhead();
    List<Integer> turns = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      List<Received> response = consumer.poll();
      assertTrue(wasReadAhead(response));
      turns.addAll(served(response));
    }
    assertEquals(3, turns.subList(0, 3).stream().distinct().count());
    assertEquals(turns.subList(0, 6), turns.subList(3, 9));
  }

  @Test
  void theRequestsOrderAppliesWithinTheClientsOwnLimit() throws Exception {
    assign(2, 10);
    consumer.maxBytes = 1_000;
    for (int i = 0; i < 5; i++) {
      assertEquals(List.of(0), served(consumer.poll()));
    }
    assertEquals(consumer.sends, consumer.reads);
  }

  @Test
  void aPartitionWithNewRecordsJoinsThePreparedOnes() throws Exception {
    assign(2, 10);
    consumer.offsets.put(key(topic, 1), 10L);
    consumer.pollUntilReadAhead();
    rig.append(topic, 1, VALUE_BYTES);
    List<Received> response = consumer.poll();
    assertEquals(List.of(0, 1), served(response));
    assertTrue(wasReadAhead(response));
  }

  @Test
  void aRequestThatArrivesDuringTheReadShortensIt() throws Exception {
    assign(4, 0);
    rig.append(topic, 5, 300_000);
    consumer.partitionMaxBytes = 400_000;
    consumer.pollUntilReadAhead();
    assertEquals(List.of(0, 1, 2, 3), served(consumer.fetch()));
    int reads = consumer.reads;
    consumer.onSent();
    assertEquals(List.of(0, 1), served(consumer.fetchDuringReadAhead()));
    assertEquals(reads + 2, consumer.reads);
  }

  @Test
  void aFetchDoesNotWaitForAReadThatNoWorkerHasBegun() throws Exception {
    assign(1, 10);
    consumer.pollUntilReadAhead();
    consumer.fetch();
    for (int i = 0; i < 3; i++) {
      consumer.onSent();
      assertEquals(List.of(0), served(consumer.fetchWhileWorkersAreBusy()));
    }
    consumer.idle();
    assertEquals(consumer.sends, consumer.reads);
    consumer.poll();
    assertTrue(wasReadAhead(consumer.poll()));
  }

  /** The connection's thread copies at most 1 MiB, which is three of these records. */
  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void newRecordsInOtherPartitionsDoNotWasteALargePreparedResponse(int caughtUp) throws Exception {
    int behind = 4;
    assign(behind + caughtUp, 0);
    rig.append(topic, 6, 300_000);
    consumer.partitionMaxBytes = 400_000;
    for (int i = 0; i < caughtUp; i++) {
      consumer.offsets.put(key(topic, behind + i), 6L);
    }
    consumer.pollUntilReadAhead();
    rig.append(topic, 1, 300_000);
    int reads = consumer.reads;
    List<Received> response = consumer.poll();
    int joined = Math.min(caughtUp, 3);
    assertEquals(behind, response.stream().filter(Received::wasReadAhead).count());
    assertEquals(behind + joined, served(response).size());
    assertEquals(behind + caughtUp - joined, served(consumer.fetch()).size());
    assertEquals(reads + behind + caughtUp, consumer.reads);
  }

  @Test
  void aBatchThatExceedsTheSpareMemoryIsReadByItsRequest() throws Exception {
    assign(1, 3);
    rig.append(topic, 1, 10_000);
    consumer.pollUntilReadAhead();
    assertEquals(List.of(0), served(consumer.poll()));
    assertEquals(4, consumer.reads);
  }

  @Test
  void corruptionThatTheEarlyReadFindsIsReportedAtOnce() throws Exception {
    assign(2, 10);
    rig.corrupt(partition(1), 3);
    consumer.pollUntilReadAhead();
    List<Received> response = consumer.poll();
    assertEquals(List.of(0), served(response));
    // The error depends on whether the log has recorded the range by now.
    assertTrue(
        List.of(BrokerError.CORRUPT_MESSAGE, BrokerError.DAMAGED_RANGE)
            .contains(response.getLast().data().error()));
  }

  @Test
  void lostOffsetsCountOnlyWhenAConsumerSkipsThem() throws Exception {
    assign(1, 10);
    rig.corruptAndDetect(partition(0), 4);
    rig.repair(topic, RepairAction.SKIP, 4);
    consumer.pollUntilReadAhead();
    assertEquals(0, rig.lostOffsets);
    consumer.poll();
    consumer.poll();
    assertEquals(1, rig.lostOffsets);
  }

  @Test
  void aConnectionReadsAheadOnceItsSocketHasTakenTheResponse() throws Exception {
    assign(1, 10);
    NetMemory memory = (NetMemory) broker.data().pool();
    var requests = new DataRequests(topic, KafkaBroker.uuid(rig.topic(topic).id()));
    try (var wire = new KafkaWire(broker.port())) {
      // On a busy machine, this consumer may count as slow for a while.
      Poll.await(() -> {
        for (int offset = 0; offset < 8 && memory.spareBytes() == 0; offset++) {
          var request = requests.fetch(offset);
          request.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(1_000);
          assertEquals(1, DataRequests.records(wire.call(request, 18), 0).size());
        }
        return memory.spareBytes() > 0;
      });
    }
    Poll.await(() -> memory.spareBytes() == 0);
  }
}
