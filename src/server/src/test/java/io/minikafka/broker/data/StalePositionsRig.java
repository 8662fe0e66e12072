package io.minikafka.broker.data;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.broker.Entries;
import io.minikafka.broker.HandPeer;
import io.minikafka.broker.HeapPool;
import io.minikafka.broker.TestBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.data.StalePositions.Commit;
import io.minikafka.broker.data.StalePositions.Verdict;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.RecentLosses;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A partition of 13 records whose offsets from 3 can be declared reused, on a manual clock. */
abstract class StalePositionsRig {
  static final long WATCH_MS = StalePositions.WATCH_TIME.toMillis();

  HandTimers timers = new HandTimers();
  TestBroker broker;
  StalePositions positions;
  Locator.Target target;
  PartitionId id;
  Map<PartitionId, EpochStore.Reuse> reuse;
  private int connections;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    var limits = new BrokerLimits(1 << 20, 1 << 20, 60_000, 10, 1_000);
    broker =
        new TestBroker(
            directory,
            FlushPolicy.NONE,
            limits,
            timers,
            Runnable::run,
            new HeapPool(),
            EngineObserver.NONE);
    positions = broker.data.positions();
    Topic topic = broker.create("t", 1);
    target = new Locator.Target(topic, topic.partitions().getFirst());
    id = target.partition().id();
    reuse = Map.of(id, new EpochStore.Reuse(3, 3, 0));
    for (int i = 0; i < 13; i++) {
      Entries.append(target.partition(), Entries.batch("x"));
    }
  }

  @AfterEach
  void stop() throws Exception {
    broker.close();
  }

  Session connect() {
    return broker.data.open(TestBroker.caller(++connections), new HandPeer());
  }

  Verdict fetch(Session session, long offset) {
    positions.beginFetch(session, "app");
    return positions.checkFetch(session, "app", target, offset, LeaderEpochs.UNKNOWN);
  }

  long logEnd(Session session) {
    return positions.onListed(session, "app", target.partition(), 13, /* isLatest= */ true);
  }

  boolean commits(long offset) {
    var commit = new Commit("g", target, offset, LeaderEpochs.UNKNOWN, /* transactional= */ false);
    return positions.acceptsCommit(connect(), "app", commit);
  }

  EpochStore open() throws IOException {
    MetaStore meta = broker.stores.meta();
    return new EpochStore(
        meta,
        LeaderEpochs.INITIAL,
        meta.read(EpochStore.NAME).map(MetaStore.Versioned::value),
        meta.read(RecentLosses.NAME).map(MetaStore.Versioned::value),
        timers::nanoTime);
  }

  enum Interruption {
    RECONNECT,
    RESTART,
    CRASH
  }

  /** Returns the client's next connection. */
  Session reconnect(Session session, Interruption cause) throws IOException {
    if (cause != Interruption.CRASH) {
      positions.onClosed(session);
    }
    if (cause == Interruption.RESTART) {
      positions.stop().join();
    }
    if (cause != Interruption.RECONNECT) {
      timers = new HandTimers();
      positions = new StalePositions(open(), broker.data.locator(), timers, Runnable::run);
    }
    return connect();
  }

  void lookUpAsMember(long commit) {
    Session toCoordinator = connect();
    toCoordinator.positions().identity().onMemberRequest("g");
    positions.onCommitLookup(toCoordinator, "app", "g", id, commit);
  }
}
