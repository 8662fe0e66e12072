package io.minikafka.app;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.app.cluster.ClusterRouting;
import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.listener.AdvertisedAddress;
import io.minikafka.app.listener.Listeners;
import io.minikafka.app.process.DataDirectory;
import io.minikafka.app.process.FatalExit;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.security.SecuritySetup;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.TopicDefaults;
import io.minikafka.broker.BrokerAdministration;
import io.minikafka.broker.BrokerFacts;
import io.minikafka.broker.BrokerFacts.ChangedSetting;
import io.minikafka.broker.BrokerFacts.Recovery;
import io.minikafka.broker.BrokerHistory;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.DiskUse;
import io.minikafka.broker.HttpUse;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.api.GroupClients;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.ParkedFetches;
import io.minikafka.broker.data.ProducerIds;
import io.minikafka.broker.data.StalePositions;
import io.minikafka.broker.deadletter.DeadLetterQueues;
import io.minikafka.broker.deadletter.DeadLetterTopics;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.groups.GroupTopics;
import io.minikafka.broker.groups.TransactionAdministration;
import io.minikafka.broker.logs.CopyScrubber;
import io.minikafka.broker.logs.LogAdministration;
import io.minikafka.broker.logs.Scrubber;
import io.minikafka.broker.offsets.GroupDeletion;
import io.minikafka.broker.offsets.OffsetResets;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.schema.SchemaRegistry;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.bucket.Bucket;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.Surroundings;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.disk.AlreadyLockedException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.NewerVersionException;
import io.minikafka.disk.Replication;
import io.minikafka.disk.SpillFiles;
import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaOptions;
import io.minikafka.frontend.kafka.KafkaProtocol;
import io.minikafka.frontend.nativeprotocol.NativeProtocol;
import io.minikafka.frontend.nativeprotocol.RequestDispatcher;
import io.minikafka.group.Groups;
import io.minikafka.log.DirectoryStats;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.remote.offload.BucketRequiredException;
import io.minikafka.monitoring.BrokerObserver;
import io.minikafka.monitoring.BucketMeters;
import io.minikafka.monitoring.DeadLetterMeters;
import io.minikafka.monitoring.EngineGauges;
import io.minikafka.monitoring.EventLog;
import io.minikafka.monitoring.GroupGauges;
import io.minikafka.monitoring.GroupMeters;
import io.minikafka.monitoring.MeterReadings;
import io.minikafka.monitoring.PartitionMeters;
import io.minikafka.monitoring.ScrubMeters;
import io.minikafka.monitoring.TopicMeters;
import io.minikafka.monitoring.TransactionGauges;
import io.minikafka.net.ClusterPorts;
import io.minikafka.net.DataServer;
import io.minikafka.net.LeasedProtocol;
import io.minikafka.net.WireProtocol;
import io.minikafka.net.http.HttpConnections;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.relay.Relays;
import io.minikafka.partition.Partition;
import io.minikafka.security.Security;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import io.minikafka.undo.BucketTopicHistory;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * Makes the objects of the engine and knows how they hang together; when each is made, and what
 * becomes of it, is the {@link Engine}'s business.
 *
 * <p>Its threads are made with it. One thread at a time.
 */
final class Assembly {

  private static final long GROUP_LOOK_MS = 5_000;

  /** Too many for anybody to guess one. */
  private static final int PLAN_TOKEN_BYTES = 16;

  private final BrokerSettings settings;
  private final Around around;
  private final Listeners listeners;
  private final MemoryBudget budget;
  private final NodeThreads threads;
  private final BrokerObserver observers;
  private final PartitionMeters partitionMeters;
  private final TopicMeters topicMeters;
  private final ParkedFetches parkedFetches;
  private final NetMemory memory;
  private final Optional<SchemaRegistry> schemaRegistry;

  /** Not an Optional, whose lambdas would load the bucket's classes in every broker. */
  private final @Nullable BucketRuntime bucket;

  private final HttpConnections httpConnections;
  private final GroupClients groupClients = new GroupClients();

  /** Completes just after the data port opens; Kafka connections wait for it. */
  private final CompletableFuture<ControlPlane> controls = new CompletableFuture<>();

  /** Present once they were made. */
  private volatile Optional<Topics> topics = Optional.empty();

  /** Present once it was made. */
  private volatile Optional<Coordinator> coordinator = Optional.empty();

  private Optional<Security> security = Optional.empty();

  // Replaced by useCluster, before anything is made.
  private volatile Disk disk;
  private UnaryOperator<WireProtocol> guard = UnaryOperator.identity();

  /**
   * What the engine needs from outside.
   *
   * @param version of this build
   * @param bucket the client for the bucket in the settings; the engine closes it
   * @param clock the only wall clock that the engine may read; in a cluster, not the machine's
   */
  record Around(
      String version,
      Vertx vertx,
      Disk disk,
      MeterRegistry registry,
      List<ChangedSetting> changedSettings,
      Optional<Supplier<SSLEngine>> tls,
      KafkaEnv kafkaEnv,
      Optional<Bucket> bucket,
      InstantSource clock) {}

  Assembly(BrokerSettings settings, Around around) {
    this.settings = settings;
    this.around = around;
    this.listeners = new Listeners(settings, around.kafkaEnv.security());
    this.disk = around.disk;
    this.budget =
        MemoryBudget.ofEngine(settings.cluster().peers().isPresent(), around.bucket.isPresent());
    this.bucket =
        around.bucket.isPresent()
            ? new BucketRuntime(settings.bucket(), around.bucket.get(), around.clock)
            : null;
    this.threads = new NodeThreads(settings.storage().workers(), settings.storage().forcers());
    this.schemaRegistry = SchemaRegistrySetup.load(settings.schemaRegistry(), budget, threads);
    this.topicMeters =
        new TopicMeters(
            around.registry, metered("metrics.max-topics", settings.metrics().maxTopics()));
    this.observers =
        new BrokerObserver(
            around.registry,
            new EventLog(threads.timers(), this::topicName),
            topicMeters,
            FatalExit::outOfMemory);
    this.partitionMeters =
        new PartitionMeters(
            around.registry, metered("metrics.max-partitions", settings.metrics().maxPartitions()));
    this.parkedFetches =
        new ParkedFetches(
            settings.net().maxParkedFetches(), budget.bytes(MemoryBudget.Share.FETCH_SESSIONS));
    this.httpConnections =
        new HttpConnections(EngineSettings.http(settings), threads.timers(), observers);
    this.memory =
        new NetMemory(
            EngineSettings.netMemoryBytes(settings, budget),
            budget.bytes(MemoryBudget.Share.REQUESTS),
            // Always the local disk: a cluster must not replicate responses.
            new SpillFiles(around.disk, directory())::write);
  }

  /** Keeps the data on a cluster's disk, and serves the data port only with its lease. */
  void useCluster(Disk replicated, BooleanSupplier lease) {
    disk = replicated;
    serveOnlyWhile(lease);
  }

  /** A standby runs no engine, so its relays get the data port's connections and memory. */
  ClusterPorts makeClusterPorts() {
    var net = EngineSettings.net(settings, budget);
    return new ClusterPorts(
        around.vertx,
        listeners.forServer(around.tls),
        new Relays.Limits(
            net.maxConnections(), memory.limitBytes(), ClusterRouting.waitMs(settings)));
  }

  /** Closes data connections while the condition is false. Call before {@link #makeServer}. */
  void serveOnlyWhile(BooleanSupplier condition) {
    guard = protocol -> new LeasedProtocol(protocol, condition);
  }

  /** Call once all parts are made. */
  void logMemoryLimits() {
    budget.logLowered();
  }

  private int metered(String setting, int configured) {
    return (int) budget.atMost(budget.meteredPartitions(), setting, configured);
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

  /** Also while a topic is being recovered, when nobody else can find it. */
  private Optional<String> topicName(UUID id) {
    return topics.flatMap(made -> made.nameOf(id));
  }

  /** The data directory, absolute. */
  Path directory() {
    return settings.dataDir().toAbsolutePath().normalize();
  }

  /** See {@link DataDirectory#alsoInUse}. */
  String directoryAlsoInUse() {
    return DataDirectory.alsoInUse(disk, directory());
  }

  /**
   * Takes the data directory.
   *
   * @param fatal told once why its storage can no longer be trusted
   * @throws StartRefused if it cannot be had
   */
  LogDirectory openLogs(Consumer<String> fatal) {
    DataDirectory.prepare(disk, directory());
    try {
      return LogDirectory.open(
          directory(),
          EngineSettings.directory(settings, budget),
          new LogDirectory.Surroundings(
              disk,
              around.clock,
              threads.timers(),
              threads.worker(),
              threads.forcer(),
              observers,
              fatal),
          bucket != null ? Optional.of(bucket.forLogs()) : Optional.empty());
    } catch (AlreadyLockedException e) {
      throw new StartRefused(
          ("the data directory %s is in use: %s; stop the other broker, or choose another directory"
                  + " with --data-dir")
              .formatted(directory(), e.getMessage()),
          e);
    } catch (BucketRequiredException e) {
      throw new StartRefused(
          "the data in %s needs its bucket: %s; add --bucket s3://NAME/PREFIX"
              .formatted(directory(), e.getMessage()),
          e);
    } catch (NewerVersionException e) {
      throw new StartRefused(
          ("the data directory %s was written by a newer minikafka and was not touched: %s; start"
                  + " the newer version, or choose another directory with --data-dir")
              .formatted(directory(), e.getMessage()),
          e);
    } catch (IOException e) {
      throw DataDirectory.refused(directory(), e);
    }
  }

  void loadSecurity(LogDirectory logs) {
    security =
        Optional.of(
            SecuritySetup.load(
                settings,
                around.kafkaEnv.security(),
                new Security.Surroundings(
                    logs.meta(), threads.worker(), threads.hasher(), threads.timers(), observers)));
    security
        .flatMap(Security::tokens)
        .ifPresent(
            tokens ->
                EngineGauges.registerStaleOAuthKeys(around.registry, tokens.keys()::staleSeconds));
  }

  Topics makeTopics(LogDirectory logs) {
    logs.rememberLostWritesUntil(() -> coordinator.filter(Coordinator::hasServed).isPresent());
    Partition.Surroundings surroundings =
        new Partition.Surroundings(
            around.clock, threads.timers()::nanoTime, threads.worker(), observers);
    Topics made =
        new Topics(
            logs,
            around.kafkaEnv.topicDefaults().over(TopicDefaults.of(settings.log())),
            surroundings,
            UUID::randomUUID,
            new Topics.Start(
                settings.storage().parallelRecoveries(),
                settings.storage().acceptMissingCatalog(),
                budget.bytes(MemoryBudget.Share.METADATA),
                EngineSettings.limits(settings).maxBatchBytes()),
            new TopicEvents(
                parkedFetches,
                partitionMeters,
                topicMeters,
                () -> coordinator.ifPresent(Coordinator::topicsChanged)));
    topics = Optional.of(made);
    budget.lendUnused(MemoryBudget.Share.METADATA, made::memoryBytes);
    gauges(logs).register(around.registry, made::topics);
    return made;
  }

  private EngineGauges gauges(LogDirectory logs) {
    return new EngineGauges(
        directory().toString(),
        () -> logs.directoryStats().unflushedBytes(),
        () -> logs.directoryStats().journalBytes(),
        () -> orNaN(space(disk::usableBytes)),
        () -> orNaN(space(disk::totalBytes)),
        () -> logs.directoryStats().pinnedBytes(),
        parkedFetches::count,
        memory::usedBytes,
        observers.tally()::seconds,
        Assembly::allocatedBytes);
  }

  /** Includes threads that have ended. NaN if the JVM does not count allocations. */
  private static double allocatedBytes() {
    long bytes =
        ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
            ? threads.getTotalThreadAllocatedBytes()
            : -1;
    return bytes < 0 ? Double.NaN : bytes;
  }

  /** The volume is the local one, also in a cluster. */
  private DiskUse diskUse(DirectoryStats stats) {
    return new DiskUse(
        directory().toString(),
        stats.bytes(),
        stats.unflushedBytes(),
        settings.storage().unflushedBytes(),
        stats.pinnedBytes(),
        space(data -> Files.getFileStore(data).getTotalSpace()),
        space(around.disk::usableBytes));
  }

  private interface SpaceQuery {
    long bytes(Path directory) throws IOException;
  }

  private OptionalLong space(SpaceQuery query) {
    try {
      return OptionalLong.of(query.bytes(directory()));
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }

  private static double orNaN(OptionalLong bytes) {
    return bytes.isPresent() ? (double) bytes.getAsLong() : Double.NaN;
  }

  void startScrubber(Topics topics, LogDirectory logs, StopSignal stopping) {
    Scrubber scrubber =
        new Scrubber(
            topics,
            settings.storage().scrubIntervalMs(),
            settings.storage().scrubBytesPerSecond(),
            new Scrubber.Surroundings(
                logs.meta(), threads.worker(), threads.timers(), around.clock, observers));
    Optional<CopyScrubber> copies =
        disk.replication()
            .flatMap(Replication::storedCopies)
            .map(
                stored ->
                    new CopyScrubber(
                        topics,
                        stored,
                        settings.storage().scrubIntervalMs(),
                        settings.storage().scrubBytesPerSecond(),
                        threads.reader(),
                        threads.timers()));
    new ScrubMeters(
            () -> scrubber.checkedBytes() + copies.map(CopyScrubber::checkedBytes).orElse(0L),
            scrubber::unreadableSegments,
            () ->
                Math.min(
                    scrubber.completedMs(),
                    copies.map(CopyScrubber::completedMs).orElse(Long.MAX_VALUE)))
        .register(around.registry);
    if (copies.isPresent()) {
      stopping.whenStopping(copies.get()::stop);
      copies.get().start();
    }
    stopping.whenStopping(scrubber::stop);
    scrubber.start();
  }

  /** Starts the recovery points and the offload, if there is a bucket. */
  Optional<BucketAdministration> startBucket(
      Topics topics, LogDirectory logs, TopicAdministration administration, StopSignal stopping) {
    if (bucket == null) {
      return Optional.empty();
    }
    BucketAdministration started = bucket.start(logs, budget, topics, threads.timers());
    bucket
        .topicHistory(
            new BucketTopicHistory.Engine(
                topics,
                logs,
                coordinator.orElseThrow(),
                around.clock,
                threads.timers(),
                threads.worker(),
                stopping))
        .ifPresent(administration::useHistory);
    new BucketMeters(started::status).register(around.registry);
    return Optional.of(started);
  }

  /** Takes up what recovery brought back. */
  Recovery recovered(List<Topic> topics, long nanos) {
    topics.forEach(partitionMeters::onCreated);
    topics.forEach(topicMeters::onCreated);
    int partitions = topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
    return observers.tally().end(topics.size(), partitions, EngineGauges.offline(topics), nanos);
  }

  Coordinator makeCoordinator(Topics topics, LogDirectory logs) {
    Coordinator made =
        new Coordinator(
            EngineSettings.groups(settings, budget),
            new Surroundings(
                around.clock,
                threads.timers(),
                threads.groups(),
                new GroupTopics(topics, EngineSettings.offsetsLog(settings)),
                new GroupMeters(around.registry),
                logs.meta()::requireFormat));
    coordinator = Optional.of(made);
    return made;
  }

  GroupInspection makeInspection(Topics topics, Coordinator coordinator) {
    GroupInspection made =
        new GroupInspection(
            coordinator,
            topics,
            groupClients,
            threads.timers(),
            around.clock,
            threads.worker(),
            budget.adminPartBytes(),
            budget.bytes(MemoryBudget.Share.LAG_HISTORY));
    var transactions = new TransactionGauges(around.registry, coordinator, around.clock);
    var groups =
        new GroupGauges(
            around.registry,
            coordinator,
            metered("metrics.max-group-partitions", settings.metrics().maxGroupPartitions()));
    transactions.sample();
    PeriodicTask.async(
            threads.timers(),
            GROUP_LOOK_MS,
            () -> groups.refresh(made).thenRun(transactions::sample))
        .start();
    lendUnusedGroupMemory(coordinator);
    return made;
  }

  /** Only the coordinator's thread may read the groups, so their size is sampled. */
  private void lendUnusedGroupMemory(Coordinator coordinator) {
    var usedBytes = new AtomicLong(budget.bytes(MemoryBudget.Share.GROUPS));
    budget.lendUnused(MemoryBudget.Share.GROUPS, usedBytes::get);
    PeriodicTask.async(
            threads.timers(),
            GROUP_LOOK_MS,
            () -> coordinator.look(Groups::memoryBytes).thenAccept(usedBytes::set))
        .start();
  }

  TopicAdministration makeAdministration(Topics topics) {
    return new TopicAdministration(topics, threads.worker(), settings.deleteTopicEnable());
  }

  /**
   * All that the control plane can be asked.
   *
   * @param stopping told when the broker begins to stop
   */
  ControlPlane makeControls(
      Topics topics,
      TopicAdministration administration,
      Coordinator coordinator,
      BrokerAdministration broker,
      Optional<BucketAdministration> bucketAdministration,
      StopSignal stopping) {
    ControlPlane made =
        new ControlPlane(
            administration,
            makeInspection(topics, coordinator),
            new GroupDeletion(topics, coordinator),
            new TransactionAdministration(topics, coordinator, around.clock),
            makeResets(topics, coordinator),
            startDeadLetters(topics, administration, coordinator, stopping),
            new LogAdministration(
                topics,
                disk.replication().flatMap(Replication::storedCopies),
                new LogAdministration.Surroundings(
                    threads.worker(),
                    threads.timers(),
                    around.clock,
                    settings.storage().verifyBytesPerSecond(),
                    parkedFetches,
                    coordinator)),
            makeRecordAccess(topics),
            schemaRegistry,
            broker,
            bucketAdministration,
            security.orElseThrow(),
            stopping);
    controls.complete(made);
    return made;
  }

  private DeadLetterQueues startDeadLetters(
      Topics topics,
      TopicAdministration administration,
      Coordinator coordinator,
      StopSignal stopping) {
    var destinations =
        new DeadLetterTopics(
            topics,
            administration,
            security.orElseThrow(),
            settings.group().deadLetterPrefix().orElse(""),
            settings.group().deadLetterAutoCreate());
    var queues = new DeadLetterQueues(coordinator, destinations, threads.search(), around.clock);
    new DeadLetterMeters(queues::written, queues::blocked, queues::dropped)
        .register(around.registry);
    queues.start(threads.timers(), stopping);
    return queues;
  }

  private RecordAccess makeRecordAccess(Topics topics) {
    return new RecordAccess(
        topics,
        new RecordAccess.Surroundings(
            threads.search(), threads.timers(), around.clock, budget::searchBytes, schemaRegistry));
  }

  private OffsetResets makeResets(Topics topics, Coordinator coordinator) {
    SecureRandom random = new SecureRandom();
    return new OffsetResets(
        topics,
        coordinator,
        threads.worker(),
        around.clock,
        () -> {
          byte[] token = new byte[PLAN_TOKEN_BYTES];
          random.nextBytes(token);
          return HexFormat.of().formatHex(token);
        },
        budget.adminPartBytes());
  }

  /**
   * @param port the data port, asked for whenever a client asks where the broker is
   */
  DataServer makeServer(
      LogDirectory logs,
      Topics topics,
      TopicAdministration administration,
      Coordinator coordinator,
      IntSupplier port) {
    DataPlane data =
        new DataPlane(
            topics,
            coordinator,
            new ProducerIds(logs.meta(), around.clock, threads.worker()),
            parkedFetches,
            EngineSettings.limits(settings),
            threads.timers(),
            threads.worker(),
            // Reads from the storage nodes can take seconds, and appends need the workers.
            disk.replication().isPresent() ? threads.reader() : threads.worker(),
            memory,
            groupClients,
            security.orElseThrow(),
            observers,
            new StalePositions(
                logs.leaderEpochs().orElse(LeaderEpochs.INITIAL),
                logs.hasNewLeaderEpoch(),
                threads.timers()));
    RequestDispatcher dispatcher = new RequestDispatcher(data, administration, identity(port));
    WireProtocol own = guard.apply(new NativeProtocol(dispatcher, data.limits().maxFrameBytes()));
    return new DataServer(
            around.vertx,
            EngineSettings.net(settings, budget),
            memory,
            data,
            settings.kafka().enabled()
                ? List.of(guard.apply(kafka(data, identity(port))), own)
                : List.of(own),
            around.clock,
            () -> ConfigProvider.getConfig().getValue("quarkus.http.port", Integer.class))
        .withListeners(listeners.forServer(around.tls));
  }

  private WireProtocol kafka(DataPlane data, BrokerIdentity identity) {
    var options =
        new KafkaOptions(settings.kafka().autoCreateTopics(), settings.kafka().defaultPartitions());
    Function<ControlPlane, ApiTable> load =
        control ->
            KafkaApis.table(
                new KafkaBroker(
                    data,
                    control,
                    identity,
                    new AdvertisedAddress(settings, listeners)::forConnection,
                    around.clock,
                    options),
                settings);
    return new KafkaProtocol(() -> controls.thenApplyAsync(load, threads.worker()));
  }

  private BrokerIdentity identity(IntSupplier port) {
    String host = EngineSettings.advertisedHost(settings);
    IntSupplier told = EngineSettings.advertisedPort(settings, port);
    var advertised = new AdvertisedAddress(settings, listeners);
    String machine =
        listeners.configs().stream().skip(1).anyMatch(one -> one.advertised().isWildcard())
            ? AdvertisedAddress.machineName()
            : host;
    return new BrokerIdentity(
        settings.clusterId(),
        around.version,
        () -> new BrokerIdentity.Node(settings.nodeId(), host, told.getAsInt()),
        endpoint -> advertised.forListener(endpoint, machine));
  }

  /** Of a broker that has just opened its port. */
  BrokerAdministration makeBrokerAdministration(
      LogDirectory logs,
      Topics topics,
      Coordinator coordinator,
      DataServer server,
      Recovery recovery,
      int port) {
    RuntimeMXBean process = ManagementFactory.getRuntimeMXBean();
    BrokerFacts facts =
        new BrokerFacts(
            identity(() -> port),
            "%s %s".formatted(process.getVmName(), Runtime.version()),
            Instant.ofEpochMilli(process.getStartTime()),
            TimeUnit.MILLISECONDS.toNanos(process.getUptime()),
            recovery,
            EngineSettings.flushPolicy(settings),
            around.changedSettings);
    var readings = new MeterReadings(around.registry);
    var history =
        new BrokerHistory(
            readings::traffic, () -> logs.directoryStats().bytes(), threads.timers(), around.clock);
    PeriodicTask.blocking(
            threads.timers(), BrokerHistory.INTERVAL_MS, threads.worker(), history::sample)
        .start();
    return new BrokerAdministration(
        facts,
        topics,
        coordinator,
        server.openConnections(),
        new BrokerAdministration.Surroundings(
            () -> diskUse(logs.directoryStats()),
            this::httpUse,
            history,
            readings::certificateExpiry,
            threads.worker(),
            threads.timers()));
  }
}
