package io.minikafka.admin;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.Timers;
import io.minikafka.broker.BrokerAdministration;
import io.minikafka.broker.BrokerFacts;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.DiskUse;
import io.minikafka.broker.HttpUse;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.GroupClients;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.broker.data.ParkedFetches;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.groups.GroupTopics;
import io.minikafka.broker.groups.TransactionAdministration;
import io.minikafka.broker.logs.LogAdministration;
import io.minikafka.broker.offsets.GroupDeletion;
import io.minikafka.broker.offsets.OffsetResets;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.TestCoordinators;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogDirectory;
import io.minikafka.partition.FakeStores;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.protocol.Metadata;
import io.minikafka.security.TestSecurity;
import io.minikafka.storage.Disk;
import io.minikafka.topic.Fixtures;
import io.minikafka.topic.TopicListener;
import io.minikafka.topic.Topics;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A broker whose stores are in memory and fail on demand, or are logs on a disk that the test has a
 * hand on; made anew for each test.
 */
@Alternative
@ApplicationScoped
public class FakeBroker implements BrokerAccess {
  private static final int WORKERS = 2;

  /** Of a broker that found some damage when it started. */
  static final BrokerFacts FACTS =
      new BrokerFacts(
          new BrokerIdentity(
              "cluster", "1.2.3", () -> new Metadata.Node(7, "broker.example", 9092)),
          "A machine 25",
          Instant.ofEpochSecond(100),
          new BrokerFacts.Start(2_500_000_000L, 1_500_000_000L, 3, 12, 4096, 17, 2, 1),
          FlushPolicy.COMMIT,
          List.of(
              new BrokerFacts.ChangedSetting(
                  "minikafka.port", "9999", "9092", BrokerFacts.Source.COMMAND_LINE, ""),
              new BrokerFacts.ChangedSetting(
                  "minikafka.node-id", "7", "1", BrokerFacts.Source.FILE, "/etc/mk.properties")));

  static final DiskUse DISK =
      new DiskUse(
          "/data", 1_000, 50, 10_000, 7, OptionalLong.of(1L << 40), OptionalLong.of(1L << 30));

  static final HttpUse HTTP = new HttpUse(3, 1, 50);

  private ExecutorService worker = Executors.newFixedThreadPool(WORKERS);
  private FakeStores stores = new FakeStores();
  private Topics topics = Fixtures.topics(stores, worker);
  private FakeConnections connections = new FakeConnections();

  private HandTimers timers = new HandTimers();
  private Coordinator coordinator = coordinator();

  private Closeable closing = () -> {};

  private volatile Instant now = Instant.EPOCH;

  private int tokens;
  private StopSignal stopping = new StopSignal();

  private volatile State state = new State.Unavailable(Why.STARTING, "not made yet");

  @Override
  public Optional<HttpUse> http() {
    return Optional.of(HTTP);
  }

  @Override
  public State state() {
    return state;
  }

  void restart() {
    renew();
    stores = new FakeStores();
    topics = Fixtures.topics(stores, worker);
    serve(timers);
  }

  private void renew() {
    worker.shutdownNow();
    worker = Executors.newFixedThreadPool(WORKERS);
    timers = new HandTimers();
  }

  /** The same over logs; who reads them to look at them need not wait for any clock. */
  void restart(Path data, Disk disk) throws IOException {
    renew();
    LogDirectory logs =
        LogDirectory.open(
            data,
            new DirectorySettingsBuilder()
                .forcers(1)
                .retentionCheckIntervalMs(1_000)
                .hotBytes(0)
                .build(),
            new LogDirectory.Surroundings(
                disk,
                () -> Instant.ofEpochMilli(1_000),
                timers,
                worker,
                worker,
                EngineObserver.NONE,
                fatal -> {
                  throw new AssertionError(fatal);
                }));
    topics =
        new Topics(
            logs,
            Fixtures.DEFAULTS,
            Fixtures.surroundings(worker),
            UUID::randomUUID,
            Fixtures.START,
            TopicListener.NONE);
    serve(new Hasty());
    closing =
        () -> {
          topics.close().join();
          logs.close();
        };
  }

  /** Closes what {@link #restart(Path, Disk)} opened. */
  void close() throws IOException {
    Closeable open = closing;
    closing = () -> {};
    open.close();
  }

  private void serve(Timers logTimers) {
    topics.start().join();
    connections = new FakeConnections();
    coordinator = coordinator();
    stopping = new StopSignal();
    state =
        new State.Serving(
            new ControlPlane(
                new TopicAdministration(topics, worker),
                new GroupInspection(
                    coordinator, topics, new GroupClients(), timers, () -> now, worker, 20_000_000),
                new GroupDeletion(topics, coordinator),
                new TransactionAdministration(topics, coordinator, () -> now),
                new OffsetResets(
                    topics, coordinator, worker, () -> now, () -> "plan-" + ++tokens, 20_000_000),
                new LogAdministration(
                    topics,
                    new LogAdministration.Surroundings(
                        worker,
                        logTimers,
                        () -> Instant.ofEpochMilli(1_000),
                        0,
                        new ParkedFetches(10, 0),
                        coordinator)),
                new BrokerAdministration(
                    FACTS,
                    topics,
                    coordinator,
                    connections,
                    new BrokerAdministration.Surroundings(() -> DISK, () -> HTTP, worker, timers)),
                TestSecurity.disabled(timers),
                stopping));
  }

  /** The same clock, on which everything is due at once. */
  private final class Hasty implements Timers {
    @Override
    public long nanoTime() {
      return timers.nanoTime();
    }

    @Override
    public Timer after(long delayNanos, Runnable work) {
      worker.execute(work);
      return () -> {};
    }
  }

  private Coordinator coordinator() {
    return TestCoordinators.create(
        InstantSource.system(),
        timers,
        worker,
        new GroupTopics(topics, List.of()),
        EngineObserver.NONE);
  }

  /** Moves the clock of plans. */
  void setTime(Instant time) {
    now = time;
  }

  /** Serves groups from now on; makes the topic they are kept in. */
  void startGroups() {
    coordinator.start().join();
  }

  void unavailable(Why why, String message) {
    state = new State.Unavailable(why, message);
  }

  /** As the real one does when it begins to. */
  void stop() {
    unavailable(Why.SHUTTING_DOWN, "the broker is stopping");
    stopping.stop();
  }

  void be(State other) {
    state = other;
  }

  /** Whatever is asked of it fails by a bug. */
  void broken() throws ReflectiveOperationException {
    Constructor<?> constructor = ControlPlane.class.getDeclaredConstructors()[0];
    Object nothing = constructor.newInstance(new Object[constructor.getParameterCount()]);
    state = new State.Serving((ControlPlane) nothing);
  }

  @Override
  public boolean requiresAuthentication() {
    return false;
  }

  FakeConnections connections() {
    return connections;
  }

  /** The clock of the groups. */
  HandTimers timers() {
    return timers;
  }

  Coordinator groups() {
    return coordinator;
  }

  FakeStores stores() {
    return stores;
  }

  Topics topics() {
    return topics;
  }

  /** Keeps the worker from doing anything until the answer is opened. */
  CountDownLatch occupyWorker() {
    CountDownLatch gate = new CountDownLatch(1);
    for (int i = 0; i < WORKERS; i++) {
      worker.execute(
          () -> {
            try {
              gate.await();
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          });
    }
    return gate;
  }

  /** Waits until all that was given to the worker before is done. */
  void awaitIdleWorker() throws Exception {
    CyclicBarrier all = new CyclicBarrier(WORKERS + 1);
    for (int i = 0; i < WORKERS; i++) {
      worker.submit(() -> all.await());
    }
    all.await();
  }

  Optional<io.minikafka.topic.Topic> topic(String name) {
    return topics.topic(name);
  }
}
