package io.minikafka.frontend.grpc;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditReader;
import io.minikafka.broker.BrokerAdministration;
import io.minikafka.broker.BrokerFacts;
import io.minikafka.broker.BrokerHistory;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.DiskUse;
import io.minikafka.broker.HttpUse;
import io.minikafka.broker.UpgradeAdministration;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.GroupClients;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.broker.deadletter.DeadLetterQueues;
import io.minikafka.broker.deadletter.DeadLetterTopics;
import io.minikafka.broker.fetch.ParkedFetches;
import io.minikafka.broker.fetch.SessionMemory;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.groups.TransactionAdministration;
import io.minikafka.broker.logs.LogAdministration;
import io.minikafka.broker.offsets.GroupDeletion;
import io.minikafka.broker.offsets.OffsetResets;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.broker.queue.admin.QueueAdministration;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.broker.schedule.admin.ScheduleAdministration;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.GroupReply;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.coordinator.TestCoordinators;
import io.minikafka.directory.FormatGate;
import io.minikafka.directory.HeldDeletions;
import io.minikafka.directory.RetentionControl;
import io.minikafka.disk.Disk;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogDirectory;
import io.minikafka.partition.FakeStores;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Partition;
import io.minikafka.security.TestSecurity;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Poll;
import io.minikafka.topic.Fixtures;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * The broker behind the gRPC services in tests, restarted for each test. It runs over fake stores
 * or over real logs, and the test controls its clocks.
 */
@Alternative
@ApplicationScoped
public class FakeBroker implements BrokerAccess {
  static final long CONNECTION = 7;
  private static final int WORKERS = 2;

  /** The facts of a broker that found corruption at startup. */
  static final BrokerFacts FACTS =
      new BrokerFacts(
          new BrokerIdentity(
              "cluster", "1.2.3", () -> new BrokerIdentity.Node(7, "broker.example", 9092)),
          "A machine 25",
          Instant.ofEpochSecond(100),
          2_500_000_000L,
          new BrokerFacts.Recovery(3, 12, 4096, 17, 2, 1, 1_500_000_000L),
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
  private Coordinator coordinator;
  private GroupInspection inspection;
  private volatile boolean groupsStarted;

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

  /** Starts over empty fake stores, with the wall clock at zero. */
  void restart() {
    renew();
    now = Instant.EPOCH;
    stores = new FakeStores();
    topics = Fixtures.topics(stores, worker);
    serve(timers, InstantSource.system(), () -> Instant.ofEpochMilli(1_000), List.of());
  }

  private void renew() {
    worker.shutdownNow();
    worker = Executors.newFixedThreadPool(WORKERS);
    timers = new HandTimers();
    groupsStarted = false;
  }

  /** Starts over the logs in a directory. Verification is not throttled. */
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
            new LogDirectory.Dependencies(
                disk,
                () -> now,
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
            new Partition.Dependencies(() -> now, timers::nanoTime, worker, EngineObserver.NONE),
            UUID::randomUUID,
            Fixtures.START,
            new NotifyCoordinator());
    serve(
        new ImmediateTimers(),
        () -> now,
        () -> now,
        List.of(
            SettingChange.set("flush.policy", "commit"),
            SettingChange.set("cleanup.policy", "compact")));
    closing =
        () -> {
          if (groupsStarted) {
            coordinator.stop().join();
          }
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

  private void serve(
      Timers logTimers,
      InstantSource groupClock,
      InstantSource logClock,
      List<SettingChange> offsetsTopic) {
    topics.start().join();
    connections = new FakeConnections();
    coordinator =
        TestCoordinators.create(
            groupClock, timers, worker, new GroupTopics(topics, offsetsTopic), EngineObserver.NONE);
    inspection =
        new GroupInspection(
            coordinator,
            Audit.OFF,
            topics,
            new GroupClients(),
            timers,
            () -> now,
            worker,
            20_000_000,
            1_000_000);
    var records =
        new RecordAccess(
            topics,
            new RecordAccess.Dependencies(
                worker, timers, logClock, () -> 1 << 20, Optional.empty(), Audit.OFF));
    var deadLetters =
        new DeadLetterQueues(
            coordinator,
            new DeadLetterTopics(
                topics,
                new TopicAdministration(
                    topics, worker, logClock, true, Audit.OFF, _ -> Access.UNRESTRICTED),
                TestSecurity.disabled(timers),
                "dlq.",
                false),
            worker,
            () -> now);
    stopping = new StopSignal();
    state =
        new State.Serving(
            new ControlPlane(
                new TopicAdministration(
                    topics, worker, logClock, true, Audit.OFF, _ -> Access.UNRESTRICTED),
                inspection,
                new GroupDeletion(topics, coordinator, Audit.OFF),
                new TransactionAdministration(topics, coordinator, () -> now, Audit.OFF),
                new OffsetResets(
                    topics,
                    coordinator,
                    Audit.OFF,
                    worker,
                    () -> now,
                    () -> "plan-" + ++tokens,
                    20_000_000),
                deadLetters,
                new QueueAdministration(
                    topics,
                    coordinator,
                    deadLetters,
                    records,
                    new JobErrors(topics, worker, logClock, _ -> {}),
                    TestSecurity.disabled(timers),
                    worker,
                    timers),
                new LogAdministration(
                    topics,
                    new LogAdministration.Dependencies(
                        worker,
                        logTimers,
                        logClock,
                        0,
                        new ParkedFetches(10, new SessionMemory(0), () -> 0),
                        coordinator,
                        Audit.OFF)),
                records,
                new ScheduleAdministration(
                    topics,
                    new Schedules(
                        topics,
                        () -> 1 << 20,
                        new Schedules.Dependencies(logClock, logClock::millis, timers, worker)),
                    records,
                    new ScheduleAdministration.Dependencies(worker, timers, Audit.OFF)),
                Optional.empty(),
                Optional.empty(),
                new BrokerAdministration(
                    FACTS,
                    topics,
                    coordinator,
                    connections,
                    new BrokerAdministration.Dependencies(
                        () -> DISK,
                        () -> HTTP,
                        new BrokerHistory(
                            () -> new BrokerHistory.Traffic(0, 0, 0, 0),
                            () -> 0,
                            timers,
                            () -> now),
                        Optional::empty,
                        new NothingHeld(),
                        worker,
                        timers,
                        Audit.OFF)),
                Optional.empty(),
                new UpgradeAdministration(stores.meta(), FormatGate.OPEN, worker, Audit.OFF),
                () -> new FakeHealth(topics.topics(), worker, timers, now),
                TestSecurity.disabled(timers),
                () -> new AuditReader(topics, Audit.OFF, Runnable::run),
                stopping));
  }

  private static final class NothingHeld implements RetentionControl {
    @Override
    public Optional<HeldDeletions> held() {
      return Optional.empty();
    }

    @Override
    public Optional<HeldDeletions> resume(String by) {
      return held();
    }
  }

  /** Runs each task without its delay. */
  private final class ImmediateTimers implements Timers {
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

  private final class NotifyCoordinator implements TopicListener {
    @Override
    public void onCreated(Topic topic) {
      changed();
    }

    @Override
    public void onChanged(Topic before, Topic after) {
      changed();
    }

    @Override
    public void onDeleted(Topic topic) {
      changed();
    }

    private void changed() {
      if (groupsStarted) {
        coordinator.topicsChanged();
      }
    }
  }

  /** Sets the wall clock. */
  void setTime(Instant time) {
    now = time;
  }

  /** Starts the coordinator, which creates the offsets topic. */
  void startGroups() {
    coordinator.start().join();
    groupsStarted = true;
  }

  void unavailable(Why why, String message) {
    state = new State.Unavailable(why, message);
  }

  /** Begins a shutdown. */
  void stop() {
    unavailable(Why.SHUTTING_DOWN, "the broker is stopping");
    stopping.stop();
  }

  void be(State other) {
    state = other;
  }

  /** Makes every request fail with an unexpected exception. */
  void broken() throws ReflectiveOperationException {
    Constructor<?> constructor = ControlPlane.class.getDeclaredConstructors()[0];
    Object nothing = constructor.newInstance(new Object[constructor.getParameterCount()]);
    state = new State.Serving((ControlPlane) nothing);
  }

  @Override
  public boolean requiresAuthentication() {
    return false;
  }

  public FakeConnections connections() {
    return connections;
  }

  HandTimers timers() {
    return timers;
  }

  Coordinator groups() {
    return coordinator;
  }

  GroupInspection inspection() {
    return inspection;
  }

  FakeStores stores() {
    return stores;
  }

  Topics topics() {
    return topics;
  }

  /** Blocks all worker threads until the returned latch is released. */
  CountDownLatch occupyWorker() {
    CountDownLatch gate = new CountDownLatch(1);
    for (int i = 0; i < WORKERS; i++) {
      worker.execute(() -> {
        try {
          gate.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      });
    }
    return gate;
  }

  /** Waits for the tasks already submitted to the worker. */
  void awaitIdleWorker() throws Exception {
    CyclicBarrier all = new CyclicBarrier(WORKERS + 1);
    for (int i = 0; i < WORKERS; i++) {
      worker.submit(() -> all.await());
    }
    all.await();
  }

  Optional<Topic> topic(String name) {
    return topics.topic(name);
  }

  GroupResult ask(LongFunction<GroupEvent> event) {
    CompletableFuture<GroupReply> reply = new CompletableFuture<>();
    coordinator.ask(CONNECTION, event, reply::complete);
    if (reply.join() instanceof GroupReply.Answered(GroupResult result)) {
      return result;
    }
    throw new AssertionError(reply.join());
  }

  static void await(String what, BooleanSupplier condition) {
    new Poll(20, 1).untilUnchecked(() -> what, condition);
  }
}
