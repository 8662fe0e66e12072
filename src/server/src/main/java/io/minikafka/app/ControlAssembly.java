package io.minikafka.app;

import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.audit.AuditReader;
import io.minikafka.broker.AuditedBucket;
import io.minikafka.broker.BrokerAdministration;
import io.minikafka.broker.BrokerFacts;
import io.minikafka.broker.BrokerFacts.Recovery;
import io.minikafka.broker.BrokerHistory;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.DiskUse;
import io.minikafka.broker.UpgradeAdministration;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.broker.deadletter.DeadLetterQueues;
import io.minikafka.broker.deadletter.DeadLetterTopics;
import io.minikafka.broker.deadletter.FinishedJobRetention;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.groups.TransactionAdministration;
import io.minikafka.broker.logs.CopyScrubber;
import io.minikafka.broker.logs.LastBackup;
import io.minikafka.broker.logs.LogAdministration;
import io.minikafka.broker.logs.Scrubber;
import io.minikafka.broker.offsets.GroupDeletion;
import io.minikafka.broker.offsets.OffsetResets;
import io.minikafka.broker.queue.admin.QueueAdministration;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.broker.schedule.admin.ScheduleAdministration;
import io.minikafka.broker.schema.SchemaCache;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.Groups;
import io.minikafka.log.DirectoryStats;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.retention.RetentionMonitor;
import io.minikafka.monitoring.BucketMeters;
import io.minikafka.monitoring.DeadLetterMeters;
import io.minikafka.monitoring.EngineGauges;
import io.minikafka.monitoring.GroupGauges;
import io.minikafka.monitoring.MeterReadings;
import io.minikafka.monitoring.ScrubMeters;
import io.minikafka.monitoring.TransactionGauges;
import io.minikafka.net.DataServer;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.security.Security;
import io.minikafka.security.acl.Access;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.Topics;
import io.minikafka.undo.BucketTopicHistory;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Builds the control plane of a recovered broker, and starts its background tasks. */
final class ControlAssembly {
  private static final long GROUP_LOOK_MS = 5_000;

  /** Too many for anybody to guess one. */
  private static final int PLAN_TOKEN_BYTES = 16;

  private final Resources resources;
  private final Storage storage;
  private final BrokerSettings settings;
  private final Assembly.Dependencies dependencies;
  private final MemoryBudget budget;
  private final NodeThreads threads;
  private final LogDirectory logs;
  private final Security security;
  private final Topics topics;
  private final TopicAdministration administration;
  private final Coordinator coordinator;
  private final Schedules schedules;
  private final Optional<BuiltInRegistry> registry;
  private final Optional<SchemaCache> schemas;
  private final StopSignal stopping;

  ControlAssembly(Resources resources, Storage storage, Assembly.Core core, StopSignal stopping) {
    this.resources = resources;
    this.storage = storage;
    this.settings = resources.settings();
    this.dependencies = resources.dependencies();
    this.budget = resources.budget();
    this.threads = resources.threads();
    this.logs = core.logs();
    this.security = core.security();
    this.topics = core.topics();
    this.administration = core.administration();
    this.coordinator = core.coordinator();
    this.schedules = core.schedules();
    this.registry = core.registry();
    this.schemas =
        registry.isPresent()
            ? Optional.of(SchemaRegistrySetup.reading(registry.get(), security, budget, threads))
            : resources.schemaRegistry();
    this.stopping = stopping;
  }

  /** Call once, after the data port has opened. */
  ControlPlane start(DataServer server, int port, Recovery recovery) {
    startScrubber();
    watchRetention();
    BrokerAdministration broker = makeBrokerAdministration(server, port, recovery);
    Optional<BucketAdministration> bucketAdministration = startBucket();
    RecordAccess records = makeRecordAccess();
    var jobs =
        new ScheduleAdministration(
            topics,
            schedules,
            records,
            new ScheduleAdministration.Dependencies(
                threads.search(), threads.timers(), security.audit()));
    records.useWaitingJobs(jobs::waitingAmong);
    DeadLetterQueues deadLetters = startDeadLetters();
    return new ControlPlane(
        administration,
        makeInspection(),
        new GroupDeletion(topics, coordinator, security.audit()),
        new TransactionAdministration(topics, coordinator, dependencies.clock(), security.audit()),
        makeResets(),
        deadLetters,
        new QueueAdministration(
            topics,
            coordinator,
            deadLetters,
            records,
            server.sessions().jobErrors(),
            security,
            threads.search(),
            threads.timers()),
        new LogAdministration(
            topics,
            storage.storedCopies(),
            () -> LastBackup.save(logs.meta(), dependencies.clock().instant()),
            new LogAdministration.Dependencies(
                threads.worker(),
                threads.timers(),
                dependencies.clock(),
                settings.storage().verifyBytesPerSecond(),
                resources.parkedFetches(),
                coordinator,
                security.audit())),
        records,
        jobs,
        schemas,
        registry,
        broker,
        bucketAdministration,
        new UpgradeAdministration(
            logs.meta(), storage.formats(), threads.worker(), security.audit()),
        () -> new EngineHealth(resources, storage, logs, topics, server, bucketAdministration),
        security,
        () -> new AuditReader(topics, security.audit(), threads.search()),
        stopping);
  }

  private void watchRetention() {
    RetentionMonitor retention = logs.retention();
    administration.previews().useHeldDefaults(retention::heldDefaults);
    EngineGauges.registerRetentionHeld(dependencies.registry(), retention::isAlerting);
    PeriodicTask.async(
            threads.timers(),
            GROUP_LOOK_MS,
            () ->
                (retention.holdsClock()
                        ? coordinator.heldOffsets()
                        : CompletableFuture.completedFuture(0L))
                    .thenAccept(retention::onOffsetsHeld))
        .start();
  }

  private void startScrubber() {
    Scrubber scrubber =
        new Scrubber(
            topics,
            settings.storage().scrubIntervalMs(),
            settings.storage().scrubBytesPerSecond(),
            new Scrubber.Dependencies(
                logs.meta(),
                threads.worker(),
                threads.timers(),
                dependencies.clock(),
                resources.observers()));
    Optional<CopyScrubber> copies =
        storage
            .storedCopies()
            .map(stored ->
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
        .register(dependencies.registry());
    if (copies.isPresent()) {
      stopping.whenStopping(copies.get()::stop);
      copies.get().start();
    }
    stopping.whenStopping(scrubber::stop);
    scrubber.start();
  }

  /** Starts the recovery points and the offload, if there is a bucket. */
  private Optional<BucketAdministration> startBucket() {
    BucketRuntime bucket = resources.bucket();
    if (bucket == null) {
      return Optional.empty();
    }
    BucketAdministration started = bucket.start(logs, budget, topics, threads.timers());
    bucket
        .topicHistory(
            new BucketTopicHistory.Engine(
                topics,
                logs,
                coordinator,
                security,
                dependencies.clock(),
                threads.timers(),
                threads.worker(),
                stopping))
        .ifPresent(administration::useHistory);
    new BucketMeters(started::status).register(dependencies.registry());
    return Optional.of(new AuditedBucket(started, security.audit()));
  }

  private GroupInspection makeInspection() {
    GroupInspection made =
        new GroupInspection(
            coordinator,
            security.audit(),
            topics,
            resources.groupClients(),
            threads.timers(),
            dependencies.clock(),
            threads.worker(),
            budget.adminPartBytes(),
            budget.bytes(MemoryBudget.Share.LAG_HISTORY) - 2 * budget.lagSummaryBytes());
    var transactions =
        new TransactionGauges(dependencies.registry(), coordinator, dependencies.clock());
    var groups =
        new GroupGauges(
            dependencies.registry(),
            coordinator,
            resources.metered(
                "metrics.max-group-partitions", settings.metrics().maxGroupPartitions()),
            budget.lagSummaryBytes(),
            dependencies.clock(),
            settings.group().offsetsRetentionMs());
    transactions.sample();
    PeriodicTask.async(
            threads.timers(),
            GROUP_LOOK_MS,
            () -> groups.refresh(made).thenRun(transactions::sample))
        .start();
    lendUnusedGroupMemory();
    return made;
  }

  /** Only the coordinator's thread may read the groups, so their size is sampled. */
  private void lendUnusedGroupMemory() {
    var usedBytes = new AtomicLong(budget.bytes(MemoryBudget.Share.GROUPS));
    budget.lendUnused(MemoryBudget.Share.GROUPS, usedBytes::get);
    PeriodicTask.async(
            threads.timers(),
            GROUP_LOOK_MS,
            () -> coordinator.query(Groups::memoryBytes).thenAccept(usedBytes::set))
        .start();
  }

  private DeadLetterQueues startDeadLetters() {
    var destinations =
        new DeadLetterTopics(
            topics,
            administration,
            security,
            settings.group().deadLetterPrefix().orElse(""),
            settings.group().deadLetterAutoCreate());
    var queues =
        new DeadLetterQueues(coordinator, destinations, threads.search(), dependencies.clock());
    new DeadLetterMeters(queues::written, queues::blocked, queues::dropped)
        .register(dependencies.registry());
    queues.start(threads.timers(), stopping);
    new FinishedJobRetention(queues, topics, coordinator, threads.search())
        .start(threads.timers(), settings.storage().retentionCheckIntervalMs(), stopping);
    administration.previews().useJobs(administration.jobWarnings(Access.UNRESTRICTED));
    return queues;
  }

  private RecordAccess makeRecordAccess() {
    return new RecordAccess(
        topics,
        new RecordAccess.Dependencies(
            threads.search(),
            threads.timers(),
            dependencies.clock(),
            budget::searchBytes,
            schemas,
            security.audit()));
  }

  private OffsetResets makeResets() {
    SecureRandom random = new SecureRandom();
    return new OffsetResets(
        topics,
        coordinator,
        security.audit(),
        threads.worker(),
        dependencies.clock(),
        () -> {
          byte[] token = new byte[PLAN_TOKEN_BYTES];
          random.nextBytes(token);
          return HexFormat.of().formatHex(token);
        },
        budget.adminPartBytes());
  }

  private BrokerAdministration makeBrokerAdministration(
      DataServer server, int port, Recovery recovery) {
    RuntimeMXBean process = ManagementFactory.getRuntimeMXBean();
    BrokerFacts facts =
        new BrokerFacts(
            resources.identity(() -> port),
            "%s %s".formatted(process.getVmName(), Runtime.version()),
            Instant.ofEpochMilli(process.getStartTime()),
            TimeUnit.MILLISECONDS.toNanos(process.getUptime()),
            recovery,
            EngineSettings.flushPolicy(settings),
            dependencies.changedSettings());
    var readings = new MeterReadings(dependencies.registry());
    var history =
        new BrokerHistory(
            readings::traffic,
            () -> logs.directoryStats().bytes(),
            threads.timers(),
            dependencies.clock());
    PeriodicTask.blocking(
            threads.timers(), BrokerHistory.INTERVAL_MS, threads.worker(), history::sample)
        .start();
    return new BrokerAdministration(
        facts,
        topics,
        coordinator,
        server.openConnections(),
        new BrokerAdministration.Dependencies(
            () -> diskUse(logs.directoryStats()),
            resources::httpUse,
            history,
            readings::certificateExpiry,
            logs.retention(),
            threads.worker(),
            threads.timers(),
            security.audit()));
  }

  /** The volume is the local one, also in a cluster. */
  private DiskUse diskUse(DirectoryStats stats) {
    return new DiskUse(
        resources.directory().toString(),
        stats.bytes(),
        stats.unflushedBytes(),
        settings.storage().unflushedBytes(),
        stats.pinnedBytes(),
        resources.space(data -> Files.getFileStore(data).getTotalSpace()),
        resources.space(dependencies.disk()::usableBytes));
  }
}
