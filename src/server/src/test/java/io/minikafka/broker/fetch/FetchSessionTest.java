package io.minikafka.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.broker.Entries;
import io.minikafka.broker.HandPeer;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.session.DataSession;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Wakeups;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Fetch;
import io.minikafka.topic.Topic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FetchSessionTest {
  private static final int PLENTY = 100_000;

  @TempDir Path directory;
  private final HandTimers timers = new HandTimers();
  private final HandPeer peer = new HandPeer();
  private final List<Reply<Fetch.ResponseV2>> replies = new ArrayList<>();
  private TestBroker broker;
  private DataSession session;
  private Topic topic;
  private int sequence;
  private int minBytes = 1;
  private int maxBytes = PLENTY;

  @BeforeEach
  void start() throws Exception {
    var limits = new BrokerLimits(1 << 20, PLENTY, 60_000, 10, 1_000);
    broker =
        new TestBroker(
            directory,
            FlushPolicy.NONE,
            limits,
            timers,
            Runnable::run,
            new HeapPool(),
            EngineObserver.NONE);
    topic = broker.create("t", 3);
    session = broker.open(TestBroker.caller(1), peer);
    assertEquals(List.of("0", "1", "2"), fetch(at(0, 0), at(1, 0), at(2, 0)));
  }

  @AfterEach
  void closingFreesEverything() throws Exception {
    session.close();
    assertEquals(0, broker.stores.leases.get());
    assertEquals(0, broker.parkedFetches.count());
    FetchSessions all = broker.parkedFetches.sessions;
    SessionMemory memory = broker.sessionMemory;
    topic.partitions().forEach(partition -> assertEquals(List.of(), all.of(partition)));
    assertTrue(memory.tryResize("g", TestBroker.FETCH_SESSION_BYTES));
    assertFalse(memory.tryResize("h", 1));
    broker.close();
  }

  private Fetch.Partition at(int partition, long offset) {
    return new Fetch.Partition(topic.id(), partition, offset, 0, PLENTY);
  }

  private void append(int partition) {
    Entries.append(topic.partitions().get(partition), Entries.batch("x"));
    peer.run();
  }

  private void send(int waitMs, List<PartitionId> forgotten, Fetch.Partition... changed) {
    var request = new Fetch.Request(waitMs, minBytes, maxBytes, 0x13, List.of(changed));
    broker.dispatcher.handle(
        session, Fetch.V2, new Fetch.RequestV2(sequence++, request, forgotten), replies::add);
    peer.run();
  }

  private void park() {
    send(500, List.of());
    assertEquals(List.of(), replies);
  }

  private Fetch.ResponseV2 response() {
    peer.run();
    return ((Reply.Answer<Fetch.ResponseV2>) replies.removeFirst()).response();
  }

  /** Each partition of the response, with a plus for each record, or with its error. */
  private List<String> received() {
    Fetch.ResponseV2 response = response();
    assertTrue(response.session());
    return response.answers().stream()
        .map(one ->
            one.partition()
                + (one.error() == 0
                    ? "+".repeat(Entries.records(one.entries()).size())
                    : " " + ErrorCode.of(one.error())))
        .toList();
  }

  private List<String> fetch(Fetch.Partition... changed) {
    send(0, List.of(), changed);
    return received();
  }

  @Test
  void recordsAreRepeatedUntilTheOffsetMovesAndAfterASeek() {
    assertEquals(List.of(), fetch());
    append(1);
    assertEquals(List.of("1+"), fetch());
    assertEquals(List.of("1+"), fetch());
    assertEquals(List.of(), fetch(at(1, 1)));
    assertEquals(List.of("1+"), fetch(at(1, 0)));
  }

  @Test
  void idlePartitionsAreOnlyCheckedOnceASecond() throws Exception {
    append(1);
    assertEquals(List.of("1"), fetch(at(1, 1)));
    assertEquals(List.of(), fetch());
    topic.partitions().get(1).flush().join();
    topic.partitions().get(1).trimTo(1);
    assertEquals(List.of(), fetch());
    timers.advanceMs(1_000);
    assertEquals(List.of("1"), fetch());
  }

  @Test
  void oneBatchOfWakeupsGivesOneResponse() {
    park();
    Wakeups.batch(() -> List.of(2, 0).forEach(this::append));
    assertEquals(List.of("2+", "0+"), received());
  }

  @Test
  void minBytesCountsPartitionsThatWereIdle() {
    minBytes = 200;
    park();
    append(0);
    assertEquals(List.of(), replies);
    append(2);
    assertEquals(List.of("0+", "2+"), received());
  }

  @Test
  void aForgottenPartitionWakesNothingUntilItIsAddedAgain() {
    send(500, List.of(new PartitionId(topic.id(), 1)));
    append(1);
    assertEquals(List.of(), replies);
    timers.advanceMs(500);
    assertEquals(List.of(), received());
    assertEquals(List.of("1+"), fetch(at(1, 0)));
  }

  @Test
  void partitionsTakeTurnsUnderAByteLimit() {
    List.of(0, 1, 2).forEach(this::append);
    maxBytes = 1;
    assertEquals(List.of("0+", "1", "2"), fetch());
    for (String next : List.of("1+", "2+", "0+")) {
      assertEquals(List.of(next), fetch());
    }
  }

  @Test
  void anErrorIsRepeatedUntilItIsCorrected() {
    assertEquals(List.of("2 OFFSET_OUT_OF_RANGE"), fetch(at(2, 9)));
    assertEquals(List.of("2 OFFSET_OUT_OF_RANGE"), fetch());
    assertEquals(List.of("2"), fetch(at(2, 0)));
  }

  @Test
  void deletingTheTopicEndsTheWait() throws Exception {
    park();
    broker.delete("t");
    assertEquals(List.of("0 UNKNOWN_TOPIC", "1 UNKNOWN_TOPIC", "2 UNKNOWN_TOPIC"), received());
  }

  @Test
  void shutdownEndsTheWait() {
    park();
    broker.parkedFetches.stop();
    assertEquals(List.of(), received());
  }

  @Test
  void aNewSessionEndsTheWaitOfTheOldOne() {
    park();
    sequence = 0;
    send(500, List.of(), at(1, 0));
    assertEquals(List.of(), received());
    append(0);
    append(1);
    assertEquals(List.of("1+"), received());
  }

  @Test
  void aSkippedOrOverlappingRequestIsRefused() {
    sequence = 2;
    send(0, List.of());
    assertFalse(response().session());
    sequence = 1;
    park();
    send(0, List.of());
    assertFalse(response().session());
  }

  @Test
  void aSessionBeyondTheMemoryLimitFallsBackToFullFetches() {
    int count = TestBroker.FETCH_SESSION_BYTES / FetchSession.ENTRY_BYTES + 1;
    var many = IntStream.range(0, count).mapToObj(i -> at(i, 0)).toArray(Fetch.Partition[]::new);
    send(0, List.of(), many);
    assertEquals(new Fetch.ResponseV2(false, List.of()), response());
    sequence = 0;
    send(0, List.of(), many);
    Fetch.ResponseV2 full = response();
    assertFalse(full.session());
    assertEquals(count, full.answers().size());
  }
}
