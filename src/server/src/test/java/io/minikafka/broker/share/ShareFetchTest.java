package io.minikafka.broker.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.broker.Entries;
import io.minikafka.broker.HandPeer;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.session.DataSession;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.coordinator.Status;
import io.minikafka.coordinator.TestCoordinators;
import io.minikafka.frontend.kafka.data.BatchEncoder;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Partition;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A record that a share fetch acquires and does not send keeps its attempt. */
@Timeout(60)
class ShareFetchTest {
  private static final EngineObserver UNOBSERVED = new EngineObserver() {};

  private final HandTimers timers = new HandTimers();
  private final HandPeer peer = new HandPeer();
  private TestBroker broker;
  private Partition partition;
  private DataSession connection;
  private ShareSession session;
  private FetchEncoder encoder;

  @BeforeEach
  void join(@TempDir Path directory) throws Exception {
    var limits = new BrokerLimits(1 << 20, 100_000, 60_000, 10, 1_000);
    broker =
        new TestBroker(
            directory, FlushPolicy.NONE, limits, timers, Runnable::run, new HeapPool(), UNOBSERVED);
    partition = broker.create("t", 1).partitions().getFirst();
    broker.startGroups();
    encoder = new BatchEncoder(broker.data);
    var join = new ShareRequest.Heartbeat("m", 0, null, "c", "h", List.of("t"));
    broker.coordinator.ask(ticket -> new GroupEvent.Request(ticket, "g", join)).get();
    connection = broker.open(TestBroker.caller(1), peer);
    session = connection.shares().open("g", "m");
    session.update(List.of(partition.id()), List.of());
    // The first fetch sets the start offset.
    var _ = fetch(0);
    peer.run();
  }

  @AfterEach
  void close() throws Exception {
    broker.close();
  }

  @Test
  void failedReadReleasesTheRecordsAtOnce() throws Exception {
    appendThreeBatches();
    encoder =
        (entries, _, _, _) -> {
          entries.release();
          throw new IllegalStateException("a deliberate bug");
        };
    var _ = fetch(0);
    peer.run();
    assertEquals(List.of(), counted(broker.coordinator));
    assertEquals(Map.of(), broker.coordinator.describe("g").get().orElseThrow().inFlight());
  }

  @Test
  void disconnectDuringTheReadCostsNoAttempt() throws Exception {
    appendThreeBatches();
    FetchEncoder real = encoder;
    encoder =
        (entries, from, offset, aborted) -> {
          connection.close();
          return real.encode(entries, from, offset, aborted);
        };
    var reply = fetch(0);
    peer.run();
    assertInstanceOf(Reply.Abandoned.class, reply.resultNow());
    assertEquals(List.of(), counted(broker.coordinator));
  }

  @Test
  void clientThatTimesOutBeforeEachResponseUsesNoAttempts() throws Exception {
    appendThreeBatches();
    for (int id = 2; id < 10; id++) {
      var reply = fetch(0);
      connection.close();
      peer.run();
      assertInstanceOf(Reply.Abandoned.class, reply.resultNow());
      connection = broker.open(TestBroker.caller(id), peer);
      session = connection.shares().open("g", "m");
      session.update(List.of(partition.id()), List.of());
    }
    var _ = fetch(0);
    peer.run();
    assertEquals(List.of(new DeliveredRange(0, 1, 1)), counted(broker.coordinator));
  }

  @Test
  void lockDoesNotExpireBeforeItsRecordsAreSent() throws Exception {
    appendThreeBatches();
    var _ = fetch(0);
    timers.advanceMs(31_000);
    peer.run();
    assertEquals(List.of(new DeliveredRange(0, 1, 1)), counted(broker.coordinator));
    assertEquals(
        Map.of(partition.id(), 1L),
        broker.coordinator.describe("g").get().orElseThrow().inFlight());
  }

  @Test
  void shutdownCountsOnlyTheRecordsThatWereSent() throws Exception {
    appendThreeBatches();
    var reply = fetch(0);
    broker.sessions.stop();
    peer.run();
    var sent = List.of(new DeliveredRange(0, 1, 1));
    assertEquals(sent, response(reply).deliveries().get(partition.id()).acquired());
    assertInstanceOf(Status.Stopped.class, broker.coordinator.status());

    Coordinator restarted =
        TestCoordinators.create(
            InstantSource.system(),
            timers,
            Runnable::run,
            new GroupTopics(broker.topics, List.of()),
            UNOBSERVED);
    restarted.start().get();
    assertEquals(sent, counted(restarted));
  }

  @Test
  void shutdownDoesNotWaitForRecords() {
    var parked = fetch(60_000);
    broker.sessions.stop();
    var late = fetch(60_000);
    peer.run();
    assertTrue(response(parked).deliveries().isEmpty());
    assertTrue(response(late).deliveries().isEmpty());
    assertInstanceOf(Status.Stopped.class, broker.coordinator.status());
  }

  private void appendThreeBatches() {
    List.of("a", "b", "c").forEach(value -> Entries.append(partition, Entries.batch(value)));
  }

  /** Acquires every record, but has space for only one batch. */
  private CompletableFuture<Reply<ShareFetch.Response>> fetch(int maxWaitMs) {
    var reply = new CompletableFuture<Reply<ShareFetch.Response>>();
    var request = new ShareFetch.Request(Map.of(), 100, 1, maxWaitMs, false, false);
    new ShareFetch(session, request, encoder, reply::complete).start();
    return reply;
  }

  private static ShareFetch.Response response(CompletableFuture<Reply<ShareFetch.Response>> reply) {
    if (reply.resultNow() instanceof Reply.Answer<ShareFetch.Response>(var response)) {
      return response;
    }
    throw new AssertionError(reply.resultNow());
  }

  private List<DeliveredRange> counted(Coordinator coordinator) throws Exception {
    var positions = coordinator.query(groups -> groups.positions("g").orElseThrow()).get();
    return positions.commits().get(partition.id()).deliveries();
  }
}
