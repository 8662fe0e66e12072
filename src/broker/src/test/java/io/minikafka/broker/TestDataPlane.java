package io.minikafka.broker;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.api.GroupClients;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.ProducerIds;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.fetch.ParkedFetches;
import io.minikafka.broker.fetch.Replays;
import io.minikafka.broker.fetch.SessionMemory;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.broker.session.DataSession;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.broker.share.ShareFetches;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.coordinator.TestCoordinators;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.partition.FakeStore;
import io.minikafka.partition.FakeStores;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.StoreSettings;
import io.minikafka.result.Result;
import io.minikafka.security.TestSecurity;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicListener;
import io.minikafka.topic.Topics;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The broker's request logic over {@link FakeStores}, without a front end. */
public class TestDataPlane implements AutoCloseable {
  public static final int FETCH_SESSION_BYTES = 64 << 10;

  public final FakeStores stores;
  public final SessionMemory sessionMemory = new SessionMemory(FETCH_SESSION_BYTES);
  public final ParkedFetches parkedFetches;
  private final ShareFetches shareFetches = new ShareFetches(sessionMemory);
  public final Topics topics;
  public final TopicAdministration administration;

  public final DataPlane data;
  public final DataSessions sessions;
  public final Coordinator coordinator;
  public final GroupClients clients = new GroupClients();

  /** The coordinator, once there is one. */
  private volatile Optional<Coordinator> groups = Optional.empty();

  public TestDataPlane(
      Path directory,
      FlushPolicy policy,
      BrokerLimits limits,
      Timers timers,
      Executor worker,
      BufferPool pool,
      EngineObserver observer)
      throws Exception {
    stores = new FakeStores(directory);
    parkedFetches = new ParkedFetches(limits.maxParkedFetches(), sessionMemory, () -> 0);
    StoreSettings store = new StoreSettings(1 << 20, Long.MAX_VALUE, 4096, -1, -1, policy, 1000);
    Partition.Dependencies dependencies =
        new Partition.Dependencies(
            InstantSource.fixed(Instant.ofEpochMilli(1_000)), timers::nanoTime, worker, observer);
    topics =
        new Topics(
            stores,
            new PartitionSettings(store, 1 << 20),
            dependencies,
            UUID::randomUUID,
            new Topics.StartOptions(1, false, Long.MAX_VALUE, Integer.MAX_VALUE),
            new TopicListener() {
              @Override
              public void onVisible(Partition partition) {
                shareFetches.wake(partition);
                parkedFetches.wake(partition);
              }

              @Override
              public void onCreated(Topic topic) {
                groups.ifPresent(Coordinator::topicsChanged);
              }

              @Override
              public void onChanged(Topic before, Topic after) {
                groups.ifPresent(Coordinator::topicsChanged);
              }

              @Override
              public void onDeleted(Topic topic) {
                topic.partitions().forEach(parkedFetches::finishFetchesOf);
                groups.ifPresent(Coordinator::topicsChanged);
              }
            });
    topics.start().get(10, TimeUnit.SECONDS);
    administration =
        new TopicAdministration(
            topics, worker, dependencies.wallClock(), true, Audit.OFF, _ -> Access.UNRESTRICTED);
    coordinator =
        TestCoordinators.create(
            InstantSource.fixed(Instant.ofEpochMilli(1_000)),
            timers,
            worker,
            new GroupTopics(topics, List.of()),
            observer);
    groups = Optional.of(coordinator);
    data =
        new DataPlane(
            topics,
            coordinator,
            new ProducerIds(stores.meta(), InstantSource.system(), worker),
            limits,
            timers,
            worker,
            worker,
            pool,
            clients,
            TestSecurity.disabled(timers),
            observer,
            () -> LeaderEpochs.INITIAL,
            Optional.empty());
    sessions = sessionsOf(data);
  }

  /** Opens sessions on a variant of {@link #data}. */
  public final DataSessions sessionsOf(DataPlane variant) {
    var errors = new JobErrors(topics, variant.worker(), InstantSource.system(), _ -> {});
    return new DataSessions(variant, parkedFetches, new Replays(1), shareFetches, errors);
  }

  public DataSession open(Caller caller, Session.Peer peer) {
    return sessions.open(caller, Endpoint.DEFAULT, peer);
  }

  /** Serves consumer groups from now on. */
  public void startGroups() throws Exception {
    coordinator.start().get(10, TimeUnit.SECONDS);
  }

  /** Creates a topic. */
  public Topic create(String name, int partitions) throws Exception {
    var outcome = topics.create(name, partitions, List.of(), false).get(10, TimeUnit.SECONDS);
    if (outcome instanceof Result.Refused<?> refused) {
      throw new AssertionError(refused.refusal());
    }
    return topics.topic(name).orElseThrow();
  }

  public void delete(String name) throws Exception {
    topics.delete(name, false).get(10, TimeUnit.SECONDS);
  }

  public FakeStore store(Topic topic, int partition) {
    FakeStore store = stores.open.get(new PartitionId(topic.id(), partition));
    if (store == null) {
      throw new AssertionError("no store of " + topic.name() + "-" + partition);
    }
    return store;
  }

  public static Caller caller(long connection) {
    return new Caller(connection, Caller.ANONYMOUS, "", "");
  }

  @Override
  public void close() throws Exception {
    coordinator.stop().get(10, TimeUnit.SECONDS);
    topics.close().get(10, TimeUnit.SECONDS);
  }
}
