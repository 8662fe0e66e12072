package io.minikafka.app;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.Timers;
import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.listener.AdvertisedAddress;
import io.minikafka.app.process.DataDirectory;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.security.SecuritySetup;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.TopicDefaults;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditStartup;
import io.minikafka.audit.AuditTrail;
import io.minikafka.broker.BrokerFacts.ChangedSetting;
import io.minikafka.broker.BrokerFacts.Recovery;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.api.BrokerIdentity;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.ProducerIds;
import io.minikafka.broker.fetch.Replays;
import io.minikafka.broker.jobid.JobIds;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.bucket.Bucket;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.disk.AlreadyLockedException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.NewerVersionException;
import io.minikafka.frontend.kafka.ApiTable;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaOptions;
import io.minikafka.frontend.kafka.KafkaProtocol;
import io.minikafka.frontend.nativeprotocol.NativeProtocol;
import io.minikafka.frontend.nativeprotocol.RequestDispatcher;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.remote.offload.BucketRequiredException;
import io.minikafka.log.retention.RetentionMonitor;
import io.minikafka.monitoring.EngineGauges;
import io.minikafka.monitoring.GroupMeters;
import io.minikafka.net.DataServer;
import io.minikafka.net.LeasedProtocol;
import io.minikafka.net.WireProtocol;
import io.minikafka.partition.Partition;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.security.Security;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Builds the data path on the chosen storage. Each stage takes the parts that it needs and returns
 * its own; {@link Engine} orders the stages and stops the parts. One thread at a time.
 */
final class Assembly {

  private final Resources resources;
  private final Storage storage;
  private final BrokerSettings settings;
  private final Dependencies dependencies;
  private final MemoryBudget budget;
  private final NodeThreads threads;

  /**
   * What the engine needs from outside.
   *
   * @param version of this build
   * @param isGiven whether the operator has given a setting any value, even its default
   * @param bucket the client for the bucket in the settings; the engine closes it
   * @param clock the only wall clock that the engine may read; in a cluster, not the machine's
   * @param timers derives the engine's monotonic clock from the machine's
   */
  record Dependencies(
      String version,
      Vertx vertx,
      Disk disk,
      MeterRegistry registry,
      List<ChangedSetting> changedSettings,
      Predicate<String> isGiven,
      Optional<Supplier<SSLEngine>> tls,
      KafkaEnv kafkaEnv,
      Optional<Bucket> bucket,
      InstantSource clock,
      UnaryOperator<Timers> timers) {}

  /** The recovered parts, which the data port and the control plane both use. */
  record Core(
      LogDirectory logs,
      Security security,
      Topics topics,
      TopicAdministration administration,
      Coordinator coordinator,
      Schedules schedules,
      Optional<BuiltInRegistry> registry) {}

  Assembly(Resources resources, Storage storage) {
    this.resources = resources;
    this.storage = storage;
    this.settings = resources.settings();
    this.dependencies = resources.dependencies();
    this.budget = resources.budget();
    this.threads = resources.threads();
  }

  /**
   * Takes the data directory.
   *
   * @param fatal told once why its storage can no longer be trusted
   * @throws StartRefused if it cannot be had
   */
  LogDirectory openLogs(Consumer<String> fatal) {
    BucketRuntime bucket = resources.bucket();
    if (bucket != null) {
      storage.disk().replication().ifPresent(bucket::yieldUploadsTo);
    }
    DataDirectory.prepare(storage.disk(), resources.directory());
    try {
      Path copyMark = resources.directory().resolve(Restore.COPY_MARK);
      if (storage.disk().exists(copyMark)) {
        storage.disk().delete(copyMark);
      }
      LogDirectory logs =
          LogDirectory.open(
              resources.directory(),
              EngineSettings.directory(settings, budget),
              new LogDirectory.Dependencies(
                  storage.disk(),
                  dependencies.clock,
                  threads.timers(),
                  threads.worker(),
                  threads.forcer(),
                  resources.observers(),
                  fatal),
              bucket != null ? Optional.of(bucket.forLogs()) : Optional.empty());
      PeriodicTask.paced(threads.timers(), threads.worker(), logs::checkFiles).start();
      return logs;
    } catch (AlreadyLockedException e) {
      throw new StartRefused(
          ("the data directory %s is in use: %s; stop the other broker, or choose another directory"
                  + " with --data-dir")
              .formatted(resources.directory(), e.getMessage()),
          e);
    } catch (BucketRequiredException e) {
      throw new StartRefused(
          "the data in %s needs its bucket: %s; add --bucket URL"
              .formatted(resources.directory(), e.getMessage()),
          e);
    } catch (NewerVersionException e) {
      throw new StartRefused(
          ("the data directory %s was written by a newer minikafka and was not touched: %s; start"
                  + " the newer version, or choose another directory with --data-dir")
              .formatted(resources.directory(), e.getMessage()),
          e);
    } catch (IOException e) {
      throw DataDirectory.refused(resources.directory(), e);
    }
  }

  /** Empty if the audit is off. */
  Optional<AuditStartup> makeAudit(Topics topics, LogDirectory logs) {
    var audit = settings.audit();
    return audit.enabled()
        ? Optional.of(
            new AuditStartup(
                topics,
                logs.meta(),
                audit.retentionMs(),
                audit.retentionBytes(),
                auditDependencies()))
        : Optional.empty();
  }

  /** Records the start, or that the audit was turned off. Blocks. */
  void startAudit(Optional<AuditStartup> audit, Topics topics, LogDirectory logs) {
    if (audit.isPresent()) {
      audit.get().recordStart(dependencies.version, logs.restoreState().followsLossyRestore());
    } else if (topics.topic(Topic.AUDIT).isPresent()) {
      AuditStartup.recordDisabled(topics, logs.meta(), auditDependencies());
    }
  }

  private AuditTrail.Dependencies auditDependencies() {
    return new AuditTrail.Dependencies(dependencies.clock, threads.timers(), threads.audit());
  }

  Security loadSecurity(LogDirectory logs, Topics topics, Audit audit) {
    Security security =
        SecuritySetup.load(
            settings,
            dependencies.kafkaEnv.security(),
            new SecurityDependencies(
                logs.meta(),
                threads.worker(),
                threads.hasher(),
                threads.timers(),
                resources.observers(),
                topics::topic,
                audit));
    security
        .tokens()
        .ifPresent(tokens ->
            EngineGauges.registerStaleOAuthKeys(
                dependencies.registry, tokens.keys()::staleSeconds));
    return security;
  }

  /**
   * @param coordinator empty until the topics are recovered, because it reads one of them
   */
  Topics makeTopics(
      LogDirectory logs,
      Supplier<Optional<Coordinator>> coordinator,
      Supplier<Optional<Schedules>> schedules) {
    logs.retention().awaitStart();
    logs.rememberLostWritesUntil(
        () -> coordinator.get().filter(Coordinator::hasServed).isPresent());
    Partition.Dependencies partitionDependencies =
        new Partition.Dependencies(
            dependencies.clock,
            threads.timers()::nanoTime,
            threads.worker(),
            resources.observers());
    Topics made =
        new Topics(
            logs,
            dependencies.kafkaEnv.topicDefaults().over(TopicDefaults.of(settings.log())),
            partitionDependencies,
            UUID::randomUUID,
            new Topics.StartOptions(
                settings.storage().parallelRecoveries(),
                settings.storage().acceptMissingCatalog(),
                budget.bytes(MemoryBudget.Share.METADATA),
                EngineSettings.limits(settings).maxBatchBytes()),
            new TopicEvents(
                resources.parkedFetches(),
                resources.shareFetches(),
                resources.partitionMeters(),
                resources.topicMeters(),
                () -> coordinator.get().ifPresent(Coordinator::topicsChanged),
                topic -> schedules.get().ifPresent(all -> all.onChanged(topic))));
    budget.lendUnused(MemoryBudget.Share.METADATA, made::memoryBytes);
    gauges(logs).register(dependencies.registry, made::topics);
    return made;
  }

  private EngineGauges gauges(LogDirectory logs) {
    return new EngineGauges(
        resources.directory().toString(),
        () -> logs.directoryStats().unflushedBytes(),
        () -> logs.directoryStats().journalBytes(),
        () -> orNaN(resources.space(storage.disk()::usableBytes)),
        () -> orNaN(resources.space(storage.disk()::totalBytes)),
        () -> logs.directoryStats().pinnedBytes(),
        resources.parkedFetches()::count,
        resources.memory()::usedBytes,
        resources.observers().tally()::seconds,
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

  private static double orNaN(OptionalLong bytes) {
    return bytes.isPresent() ? (double) bytes.getAsLong() : Double.NaN;
  }

  /** Takes up what recovery brought back. */
  Recovery recovered(List<Topic> topics, long nanos) {
    topics.forEach(resources.partitionMeters()::onCreated);
    topics.forEach(resources.topicMeters()::onCreated);
    int partitions = topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
    return resources
        .observers()
        .tally()
        .end(topics.size(), partitions, EngineGauges.offline(topics), nanos);
  }

  /** Nothing expires before this call. */
  void startRetention(Topics topics, LogDirectory logs) {
    logs.retention()
        .start(
            new RetentionMonitor.Settings(
                topics.startupDefaults().store(),
                resources.bucket() == null
                    ? OptionalLong.empty()
                    : OptionalLong.of(settings.bucket().historyMs())),
            topics::settingsUnder,
            topics::nameOf);
  }

  Coordinator makeCoordinator(Topics topics, LogDirectory logs) {
    return new Coordinator(
        EngineSettings.groups(settings, budget, dependencies.kafkaEnv),
        new io.minikafka.coordinator.Dependencies(
            dependencies.clock,
            logs.retention()::heldTime,
            threads.timers(),
            threads.groups(),
            new GroupTopics(topics, EngineSettings.offsetsLog(settings)),
            new GroupMeters(dependencies.registry)));
  }

  /** Call after {@link #startRetention}. A jump of the clock before that does not delay jobs. */
  Schedules makeSchedules(Topics topics, LogDirectory logs) {
    long startMs = dependencies.clock.millis();
    var made =
        new Schedules(
            topics,
            budget::scheduleBytes,
            new Schedules.Dependencies(
                dependencies.clock,
                () -> logs.retention().heldMsSince(startMs),
                threads.timers(),
                threads.schedules()));
    topics.limitSchedules(Schedules.limit(budget.bytes(MemoryBudget.Share.COMPACTION)));
    budget.lendToSchedulesWhile(made::isActive);
    EngineGauges.registerScheduleLateness(dependencies.registry, made::lateSeconds);
    return made;
  }

  TopicAdministration makeAdministration(Topics topics, Security security) {
    return new TopicAdministration(
        topics,
        threads.worker(),
        dependencies.clock,
        settings.deleteTopicEnable(),
        security.audit(),
        security::access);
  }

  /**
   * @param port the data port, asked for whenever a client asks where the broker is
   * @param mayServe data connections are closed while it is false
   * @param controls completes just after the data port opens; Kafka connections wait for it
   */
  DataServer makeServer(
      Core core,
      IntSupplier port,
      Optional<BooleanSupplier> mayServe,
      CompletableFuture<ControlPlane> controls) {
    LogDirectory logs = core.logs;
    DataPlane data =
        new DataPlane(
            core.topics,
            core.coordinator,
            new ProducerIds(logs.meta(), dependencies.clock, threads.worker()),
            EngineSettings.limits(settings),
            threads.timers(),
            threads.worker(),
            storage.readExecutor(threads),
            resources.memory(),
            resources.groupClients(),
            core.security,
            resources.observers(),
            logs.epochs()::epochs,
            storage.writeSchedule(settings.cluster()));
    RequestDispatcher dispatcher =
        new RequestDispatcher(
            data,
            core.administration,
            controls.thenApply(ControlPlane::records),
            resources.identity(port));
    UnaryOperator<WireProtocol> guard =
        protocol -> mayServe.isPresent() ? new LeasedProtocol(protocol, mayServe.get()) : protocol;
    WireProtocol own = guard.apply(new NativeProtocol(dispatcher, data.limits().maxFrameBytes()));
    return new DataServer(
            dependencies.vertx,
            EngineSettings.net(settings, budget),
            resources.memory(),
            resources.makeSpooler(),
            new DataSessions(
                data,
                resources.parkedFetches(),
                new Replays(Runtime.getRuntime().availableProcessors()),
                resources.shareFetches(),
                new JobErrors(core.topics, threads.worker(), dependencies.clock, logs::claimSpace)),
            settings.kafka().enabled()
                ? List.of(guard.apply(kafka(data, resources.identity(port), controls)), own)
                : List.of(own),
            dependencies.clock,
            () -> ConfigProvider.getConfig().getValue("quarkus.http.port", Integer.class))
        .withJobIds(makeJobIds(data))
        .withSpareConnections(EngineSettings.spareConnections(settings, budget))
        .withListeners(resources.listeners().forServer(dependencies.tls));
  }

  private JobIds makeJobIds(DataPlane data) {
    var made =
        new JobIds(
            data.topics(),
            budget.jobIdBytes(),
            new JobIds.Dependencies(
                dependencies.clock, data.timers(), data.reader(), UUID.randomUUID()));
    budget.lendToJobIds(made::memoryBytes);
    EngineGauges.registerForgottenJobIds(dependencies.registry, made::forgotten);
    return made;
  }

  private WireProtocol kafka(
      DataPlane data, BrokerIdentity identity, CompletableFuture<ControlPlane> controls) {
    var options =
        new KafkaOptions(settings.kafka().autoCreateTopics(), settings.kafka().defaultPartitions());
    Function<ControlPlane, ApiTable> load =
        control ->
            KafkaApis.table(
                new KafkaBroker(
                    data,
                    control,
                    identity,
                    new AdvertisedAddress(settings, resources.listeners())::forConnection,
                    dependencies.clock,
                    options),
                settings);
    return new KafkaProtocol(() -> controls.thenApplyAsync(load, threads.worker()));
  }
}
