package io.minikafka.app;

import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.app.cluster.ClusterRouting;
import io.minikafka.app.listener.AdvertisedAddress;
import io.minikafka.app.listener.Listeners;
import io.minikafka.app.process.FatalExit;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.broker.HttpUse;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.GroupClients;
import io.minikafka.broker.fetch.ParkedFetches;
import io.minikafka.broker.fetch.SessionMemory;
import io.minikafka.broker.schema.SchemaCache;
import io.minikafka.broker.share.ShareFetches;
import io.minikafka.disk.SpillFiles;
import io.minikafka.disk.SpoolFile;
import io.minikafka.log.file.FreeSpace;
import io.minikafka.monitoring.BrokerObserver;
import io.minikafka.monitoring.EventLog;
import io.minikafka.monitoring.LastWriteFailure;
import io.minikafka.monitoring.PartitionMeters;
import io.minikafka.monitoring.TopicMeters;
import io.minikafka.net.ClusterPorts;
import io.minikafka.net.Spooler;
import io.minikafka.net.http.HttpConnections;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.relay.Relays;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads, memory and meters that a broker has before it has storage, so a standby has them
 * too. The constructor starts the threads.
 */
final class Resources {
  private final BrokerSettings settings;
  private final Assembly.Dependencies dependencies;
  private final Listeners listeners;
  private final MemoryBudget budget;
  private final NodeThreads threads;
  private final BrokerObserver observers;
  private final PartitionMeters partitionMeters;
  private final TopicMeters topicMeters;
  private final ParkedFetches parkedFetches;
  private final ShareFetches shareFetches;
  private final NetMemory memory;
  private final Optional<SchemaCache> schemaRegistry;

  /** Not an Optional, whose lambdas would load the bucket's classes in every broker. */
  private final @Nullable BucketRuntime bucket;

  private final HttpConnections httpConnections;
  private final GroupClients groupClients = new GroupClients();

  /**
   * @param topics empty until the broker has storage
   */
  Resources(
      BrokerSettings settings,
      Assembly.Dependencies dependencies,
      Supplier<Optional<Topics>> topics) {
    this.settings = settings;
    this.dependencies = dependencies;
    this.listeners = new Listeners(settings, dependencies.kafkaEnv().security());
    this.budget =
        MemoryBudget.ofEngine(
            settings.cluster().peers().isPresent(), dependencies.bucket().isPresent());
    this.bucket =
        dependencies.bucket().isPresent()
            ? new BucketRuntime(settings, dependencies.bucket().get(), dependencies.clock())
            : null;
    this.threads =
        new NodeThreads(
            settings.storage().workers(), settings.storage().forcers(), dependencies.timers());
    this.schemaRegistry = SchemaRegistrySetup.load(settings.schemaRegistry(), budget, threads);
    this.topicMeters =
        new TopicMeters(
            dependencies.registry(), metered("metrics.max-topics", settings.metrics().maxTopics()));
    this.observers =
        new BrokerObserver(
            dependencies.registry(),
            new EventLog(threads.timers(), id -> topics.get().flatMap(all -> all.nameOf(id))),
            topicMeters,
            new LastWriteFailure(
                threads.timers(),
                id ->
                    topics
                        .get()
                        .flatMap(all -> all.partition(id))
                        .filter(partition -> partition.snapshot().isOffline())
                        .isPresent()),
            FatalExit::outOfMemory);
    this.partitionMeters =
        new PartitionMeters(
            dependencies.registry(),
            metered("metrics.max-partitions", settings.metrics().maxPartitions()));
    var sessionMemory = new SessionMemory(budget.bytes(MemoryBudget.Share.FETCH_SESSIONS));
    this.shareFetches = new ShareFetches(sessionMemory);
    this.parkedFetches =
        new ParkedFetches(
            settings.net().maxParkedFetches(), sessionMemory, threads.timers()::nanoTime);
    this.httpConnections =
        new HttpConnections(EngineSettings.http(settings), threads.timers(), observers);
    this.memory =
        new NetMemory(
            EngineSettings.netMemoryBytes(settings, budget),
            budget.bytes(MemoryBudget.Share.REQUESTS),
            // Always the local disk: a cluster must not replicate responses.
            new SpillFiles(dependencies.disk(), directory())::write);
  }

  /** Its thread ends when it is idle, so it needs no shutdown. */
  Spooler makeSpooler() {
    long volumeBytes = space(dependencies.disk()::totalBytes).orElse(Long.MAX_VALUE);
    return new Spooler(
        // Always the local disk, as for responses.
        new SpoolFile(dependencies.disk(), directory(), reservedBytes(volumeBytes)),
        NodeThreads.pool("minikafka-spooler-", 1),
        threads.timers());
  }

  /** The free space below which a volume of this size refuses produce requests. */
  long reservedBytes(long volumeBytes) {
    long configured = settings.storage().reservedDiskBytes();
    return configured < 0 ? FreeSpace.defaultReserve(volumeBytes) : configured;
  }

  /** A standby runs no engine, so its relays get the data port's connections and memory. */
  ClusterPorts makeClusterPorts() {
    var net = EngineSettings.net(settings, budget);
    return new ClusterPorts(
        dependencies.vertx(),
        listeners.forServer(dependencies.tls()),
        new Relays.Limits(
            net.maxConnections(), memory.limitBytes(), ClusterRouting.waitMs(settings)));
  }

  /** The configured number of metered items, lowered to what the memory allows. */
  int metered(String setting, int configured) {
    return (int) budget.atMost(budget.meteredPartitions(), setting, configured);
  }

  /** The data directory, absolute. */
  Path directory() {
    return settings.dataDir().toAbsolutePath().normalize();
  }

  interface SpaceQuery {
    long bytes(Path directory) throws IOException;
  }

  OptionalLong space(SpaceQuery query) {
    try {
      return OptionalLong.of(query.bytes(directory()));
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }

  BrokerIdentity identity(IntSupplier port) {
    String host = EngineSettings.advertisedHost(settings);
    IntSupplier told = EngineSettings.advertisedPort(settings, port);
    var advertised = new AdvertisedAddress(settings, listeners);
    String machine =
        listeners.configs().stream().skip(1).anyMatch(one -> one.advertised().isWildcard())
            ? AdvertisedAddress.machineName()
            : host;
    return new BrokerIdentity(
        settings.clusterId(),
        dependencies.version(),
        () -> new BrokerIdentity.Node(settings.nodeId(), host, told.getAsInt()),
        endpoint -> advertised.forListener(endpoint, machine));
  }

  BrokerSettings settings() {
    return settings;
  }

  Assembly.Dependencies dependencies() {
    return dependencies;
  }

  MemoryBudget budget() {
    return budget;
  }

  BrokerObserver observers() {
    return observers;
  }

  PartitionMeters partitionMeters() {
    return partitionMeters;
  }

  TopicMeters topicMeters() {
    return topicMeters;
  }

  ParkedFetches parkedFetches() {
    return parkedFetches;
  }

  ShareFetches shareFetches() {
    return shareFetches;
  }

  NetMemory memory() {
    return memory;
  }

  Optional<SchemaCache> schemaRegistry() {
    return schemaRegistry;
  }

  GroupClients groupClients() {
    return groupClients;
  }

  Listeners listeners() {
    return listeners;
  }

  NodeThreads threads() {
    return threads;
  }

  /** Null without a bucket. */
  @Nullable BucketRuntime bucket() {
    return bucket;
  }

  HttpUse httpUse() {
    return new HttpUse(
        httpConnections.count(), httpConnections.busyCount(), httpConnections.limit());
  }

  HttpConnections httpConnections() {
    return httpConnections;
  }
}
