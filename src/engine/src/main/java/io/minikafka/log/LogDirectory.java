package io.minikafka.log;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.directory.Backup;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.FormatGate;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.ResumeOffsets;
import io.minikafka.disk.Disk;
import io.minikafka.disk.NewerVersionException;
import io.minikafka.disk.Replication;
import io.minikafka.log.backup.DirectorySnapshot;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.backup.SegmentAllowance;
import io.minikafka.log.compact.LogCleaner;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.CheckpointFile;
import io.minikafka.log.file.CleanShutdown;
import io.minikafka.log.file.DirectorySettings;
import io.minikafka.log.file.FreeSpace;
import io.minikafka.log.file.FsyncFailure;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.ProducerSnapshotFile;
import io.minikafka.log.file.Quarantine;
import io.minikafka.log.file.Reserve;
import io.minikafka.log.file.RetentionPause;
import io.minikafka.log.file.RewritePacer;
import io.minikafka.log.file.StorageMode;
import io.minikafka.log.file.UnrecognizedFiles;
import io.minikafka.log.journal.Journal;
import io.minikafka.log.journal.JournalReplay;
import io.minikafka.log.producer.ProducerRegistry;
import io.minikafka.log.read.ProducerReplay;
import io.minikafka.log.recovery.LocalizedFiles;
import io.minikafka.log.recovery.LogRecovery;
import io.minikafka.log.recovery.RecoveredLog;
import io.minikafka.log.remote.RemoteLog;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.offload.BucketRequiredException;
import io.minikafka.log.remote.offload.BucketSetup;
import io.minikafka.log.remote.offload.OffloadStats;
import io.minikafka.log.remote.offload.Offloader;
import io.minikafka.log.remote.offload.RemoteManifests;
import io.minikafka.log.retention.RetentionMonitor;
import io.minikafka.log.segment.AccessedBytesCounter;
import io.minikafka.log.segment.ActiveIndexes;
import io.minikafka.log.segment.OpenSegments;
import io.minikafka.log.segment.Pins;
import io.minikafka.log.state.BatchWriter;
import io.minikafka.log.state.BucketAccess;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.state.RetentionHolds;
import io.minikafka.log.state.SegmentLimit;
import io.minikafka.log.write.FirstSegmentRounds;
import io.minikafka.log.write.TopicFiles;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.PartitionStores;
import io.minikafka.partition.StoreSettings;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * All logs of one data directory.
 *
 * <p>{@link #open} locks the directory, so that two brokers cannot share it. It also clears the
 * clean-shutdown flag, so that a later crash is detected. Logs are then opened individually. Call
 * {@link #close} after closing all logs. If the shutdown is clean, {@code close} sets the flag
 * again, and the next startup skips the recovery scan.
 *
 * <p>Thread-safe. Opening, closing and deleting block.
 *
 * <p>A failed fsync takes every log offline, calls {@link Dependencies#fatal}, and stops all
 * writes. Writing resumes only after the process restarts.
 */
public final class LogDirectory implements PartitionStores {

  private static final String AFTER_A_FAILED_FORCE = "an fsync failed; restart the broker";

  private static final String STOP_EPOCH = "stop-epoch";

  private final Path data;
  private final Disk disk;
  private final Disk.DiskLock lock;
  private final DirectorySettings settings;
  private final Dependencies dependencies;
  private final LogContext context;
  private final Checkpointer checkpointer;
  private final LogCleaner cleaner;
  private final FirstSegmentRounds firstSegments;
  private final Housekeeper housekeeper;
  private final FileChecks fileChecks;
  private final RetentionMonitor retention;
  private final LocalMeta meta;
  private final Reserve reserve;
  private final UnrecognizedFiles unrecognizedFiles;
  private final LogRecovery recoverer;
  private final CleanShutdown cleanShutdown;
  private final RestoreState restore;
  private final CrashLosses crashLosses;
  private volatile BooleanSupplier transactionsRecovered;
  private final Flushing flushing;
  private final Optional<ActiveSegmentLimit> activeLimit;
  private final Optional<Offloader> offloader;

  /** Partitions whose journal entries could not be replayed, with the cause. */
  private final Map<PartitionId, String> unreplayed;

  /** Partitions that must not be recovered, with the reason. Filled by the constructor. */
  private final Map<PartitionId, String> offline;

  private final ConcurrentHashMap<PartitionId, PartitionLog> logs = new ConcurrentHashMap<>();

  // Guarded by this.
  private final Set<PartitionId> reserved = new HashSet<>();

  /**
   * The services that a data directory needs.
   *
   * @param wallClock the clock for retention and rolls by age
   * @param worker runs blocking tasks other than flushes
   * @param forcers runs fsyncs, on {@link DirectorySettings#forcers} threads
   * @param fatal called once with the reason why the process must exit, such as a failed fsync
   */
  public record Dependencies(
      Disk disk,
      InstantSource wallClock,
      Timers timers,
      Executor worker,
      Executor forcers,
      EngineObserver observer,
      Consumer<String> fatal) {}

  /** Opens a data directory without a bucket. */
  public static LogDirectory open(Path data, DirectorySettings settings, Dependencies dependencies)
      throws IOException {
    return open(data, settings, dependencies, Optional.empty());
  }

  /**
   * Opens a data directory and creates it if need be. Does not contact the bucket.
   *
   * @throws io.minikafka.disk.AlreadyLockedException if another broker has locked it
   * @throws NewerVersionException if a newer broker wrote it; only the lock file was touched
   * @throws BucketRequiredException if it has remote segments and there is no bucket
   * @throws IOException if it cannot be read or written
   */
  public static LogDirectory open(
      Path data,
      DirectorySettings settings,
      Dependencies dependencies,
      Optional<BucketSetup> bucket)
      throws IOException {
    Disk disk = dependencies.disk();
    disk.createDirectories(data);
    Disk.DiskLock lock = disk.lock(LogFiles.lock(data));
    boolean opened = false;
    try {
      int metaFormat = LocalMeta.storedFormat(disk, LogFiles.meta(data));
      CheckpointFile file = new CheckpointFile(disk, data);
      CheckpointFile.Loaded loaded = file.load();
      if (bucket.isEmpty()) {
        RemoteManifests.requireNone(disk, data);
      }

      disk.restrictAccess(data, LogFiles::belongsInData);
      DirectorySnapshot.deleteLeftovers(disk, data);
      forceNames(disk, data);
      for (String problem : loaded.problems()) {
        dependencies.observer().onStranger(data.toString(), problem);
      }
      LocalizedFiles.Result renamed = new LocalizedFiles(disk, data).renameAll(file, loaded);
      LogDirectory directory =
          new LogDirectory(data, settings, dependencies, bucket, lock, file, renamed);
      directory.context.producers().load();
      directory.meta.adoptFormat(metaFormat, file.formatVersion());
      directory.checkpointer.begin(renamed.checkpoint().clean());
      directory.housekeeper.start();
      directory.activeLimit.ifPresent(ActiveSegmentLimit::start);
      opened = true;
      return directory;
    } catch (NewerVersionException e) {
      if (new Restore(disk, data).isIncomplete()) {
        throw new IOException("it holds an incomplete restore; run 'backup restore' again", e);
      }
      throw e;
    } finally {
      if (!opened) {
        lock.close();
      }
    }
  }

  /**
   * Fsyncs the directories before the broker relies on them. A killed process may have created or
   * renamed files without making that durable.
   */
  private static void forceNames(Disk disk, Path data) throws IOException {
    Path meta = LogFiles.meta(data);
    disk.createDirectories(meta);
    disk.forceDirectory(meta);
    disk.forceDirectory(data);
    try {
      disk.forceDirectory(data.toAbsolutePath().resolveSibling("").normalize());
    } catch (AccessDeniedException e) {
      // The parent may belong to another user, and allow traversal but not reading.
    }
  }

  private LogDirectory(
      Path data,
      DirectorySettings settings,
      Dependencies dependencies,
      Optional<BucketSetup> setup,
      Disk.DiskLock lock,
      CheckpointFile checkpointFile,
      LocalizedFiles.Result renamed)
      throws IOException {
    CheckpointFile.Loaded loaded = renamed.checkpoint();
    this.offline = new HashMap<>(renamed.offline());
    this.data = data;
    this.disk = dependencies.disk();
    this.lock = lock;
    this.settings = settings;
    this.dependencies = dependencies;
    StorageMode mode = StorageMode.of(disk);
    this.cleanShutdown = new CleanShutdown(disk, data, loaded.clean());
    this.reserve = new Reserve(disk, LogFiles.reserve(data));
    this.unrecognizedFiles = new UnrecognizedFiles(disk, data, dependencies.observer());
    Disk localDisk =
        Optional.ofNullable(mode.replication()).map(Replication::localDisk).orElse(disk);
    Optional<BucketAccess> bucket =
        setup.isEmpty()
            ? Optional.empty()
            : Optional.of(setup.get().open(localDisk, data, dependencies.timers()));
    Quarantine quarantine =
        new Quarantine(localDisk, data, dependencies.observer(), settings.quarantineBytes());
    this.recoverer =
        new LogRecovery(
            disk,
            mode,
            data,
            dependencies.observer(),
            unrecognizedFiles,
            quarantine,
            loaded.newest(),
            dependencies.wallClock());
    FsyncFailure failure = new FsyncFailure(this::onForceFailed);
    this.checkpointer =
        new Checkpointer(
            checkpointFile,
            lock,
            reserve,
            loaded.entries(),
            this::openLogs,
            dependencies.timers(),
            dependencies.worker(),
            settings.checkpointIntervalMs(),
            new RewritePacer(disk, mode, LogFiles.checkpoint(data), dependencies.timers()),
            failure::report);
    ProducerSnapshotFile producers = new ProducerSnapshotFile(disk, data);
    this.meta =
        new LocalMeta(
            disk, LogFiles.meta(data), reserve, failure::report, checkpointer::raiseFormat);
    RetentionPause retentionPause = new RetentionPause(meta);
    if (retentionPause.isPaused() && bucket.isEmpty()) {
      System.getLogger(LogDirectory.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "A restore has paused retention, so all topics keep growing; check their limits, and run 'minikafka broker resume-retention'");
    }
    this.restore = new RestoreState(disk, data, meta, loaded.entries().values());
    var epochs =
        new EpochStore(
            meta,
            restore.leaderEpochs().orElse(LeaderEpochs.INITIAL),
            meta.readOrDiscard(EpochStore.NAME));
    var resumeOffsets = new ResumeOffsets(meta, meta.readOrDiscard(ResumeOffsets.NAME));
    // Releases up to 0.11.0 write this file at a stop. After going back, they would find it
    // outdated and drop their truncation epochs.
    if (disk.exists(LogFiles.meta(data).resolve(STOP_EPOCH))) {
      meta.delete(STOP_EPOCH);
    }
    this.crashLosses = new CrashLosses(meta, epochs, resumeOffsets);
    this.transactionsRecovered = () -> restore.kind() == StartKind.RESTART;
    this.cleaner =
        new LogCleaner(
            dependencies.worker(), dependencies.timers(), dependencies.observer(), settings);
    this.context =
        new LogContext(
            data,
            disk,
            mode,
            dependencies.wallClock(),
            dependencies.timers(),
            dependencies.worker(),
            dependencies.observer(),
            settings,
            failure,
            checkpointer,
            reserve,
            new FreeSpace(disk, data, mode, settings.reservedDiskBytes()),
            new ActiveIndexes(settings.indexCacheBytes() / 2),
            new OpenSegments(settings.openSealedSegments(), settings.indexCacheBytes() / 2),
            new SegmentLimit(settings.segmentMemoryBytes(), mode),
            new BatchWriter(),
            new AccessedBytesCounter(settings.hotBytes()),
            new Pins(),
            quarantine,
            new ProducerRegistry(
                producers,
                new RewritePacer(disk, mode, producers.path(), dependencies.timers()),
                settings,
                dependencies.timers(),
                dependencies.worker(),
                failure),
            retentionPause,
            new RetentionHolds(dependencies.wallClock(), dependencies.timers()),
            epochs,
            resumeOffsets,
            bucket);
    bucket.ifPresent(access -> context.freeSpace().reclaimFrom(access.store()::releaseSpace));
    this.offloader = bucket.map(_ -> new Offloader(context));
    this.firstSegments = new FirstSegmentRounds(context);
    this.housekeeper = new Housekeeper(context, logs::values);
    this.fileChecks = new FileChecks(context, lock, logs.values());
    this.retention = new RetentionMonitor(context, meta, logs.values(), housekeeper::soon);
    this.unreplayed = replayJournal();
    unreplayed.forEach((id, cause) ->
        offline.putIfAbsent(
            id,
            "journal replay failed (%s); fix the cause and restart the broker, which runs without the journal until then"
                .formatted(cause)));
    this.flushing =
        Flushing.of(context, dependencies.forcers(), checkpointer, unreplayed.isEmpty());
    this.activeLimit = ActiveSegmentLimit.ifNeeded(context, logs::values);
  }

  private Map<PartitionId, String> replayJournal() throws IOException {
    JournalReplay.Result result =
        new JournalReplay(disk, data, reserve, dependencies.worker(), offline).run();
    result.durable().forEach(checkpointer::raiseDurable);
    for (String problem : result.corruption()) {
      dependencies
          .observer()
          .onStranger(
              data.toString(),
              problem
                  + "; recovery reports the offsets that are known to be missing, and after a power failure any partition may also lack its last acknowledged records");
    }
    if (!result.failures().isEmpty()) {
      cleanShutdown.markUnclean();
    }
    return result.failures();
  }

  @Override
  public MetaStore meta() {
    return meta;
  }

  /**
   * Requires permission from {@code gate} for every later upgrade of a stored format. In a cluster,
   * an upgrade is allowed only if the other brokers support the new format.
   */
  public void gateFormats(FormatGate gate) {
    meta.gateFormats(gate);
  }

  @Override
  public PartitionStore open(PartitionId id, StoreSettings storeSettings) throws IOException {
    if (!context.mode().evictsSegments() || !disk.exists(LogFiles.partition(data, id))) {
      return recover(id, storeSettings);
    }
    try (var _ = context.mode().beginRecovery()) {
      return recover(id, storeSettings);
    }
  }

  private PartitionStore recover(PartitionId id, StoreSettings storeSettings) throws IOException {
    if (context.failure().hasOccurred()) {
      throw new IOException(AFTER_A_FAILED_FORCE);
    }
    reserve(id);
    try {
      Optional<CheckpointEntry> known = checkpointer.entry(id);
      RecoveredLog recovered =
          offline.containsKey(id)
              ? recoverer.offline(id, known, offline.get(id))
              : recoverer.recover(
                  id, known, cleanShutdown.holdsFor(id), storeSettings.indexIntervalBytes());
      if (offloader.isEmpty() && !recovered.remote().isEmpty()) {
        throw new BucketRequiredException(LogFiles.remote(LogFiles.partition(data, id)));
      }
      recovered = recovered.withEpochAtLeast(restore.minEpoch());
      OpenLog open = new OpenLog(LogFiles.partition(data, id), recovered, storeSettings, context);
      if (known.isEmpty()) {
        open.checkpoint().onEntryMissing();
      }
      ProducerReplay.run(open);
      boolean commits =
          storeSettings.flushPolicy() == FlushPolicy.COMMIT || context.mode().requiresFsync();
      if (!cleanShutdown.holdsFor(id) && !commits && !restore.isLossless()) {
        // A power failure may have lost acknowledged batches, which producers cannot resend.
        open.producers().allowGaps();
        open.transactions().noteLostWrites();
        context.producers().changed();
      }
      if (restore.kind().fencesClients()) {
        open.transactions().noteLostWrites();
      }
      PartitionLog log =
          new PartitionLog(
              open,
              cleaner,
              firstSegments,
              flushing.scheduler(),
              flushing.unflushed(),
              () -> onClosed(open));
      if (!cleanShutdown.holdsFor(id) && !restore.hasNewLeaderEpoch() && !restore.isLossless()) {
        crashLosses.onRecovered(open, recovered, commits);
      }
      logs.put(id, log);
      offloader.ifPresent(running -> running.add(open));
      if (context.failure().hasOccurred()) {
        // The failure handler may have missed this log when it took the others offline.
        open.goOffline(AFTER_A_FAILED_FORCE);
      }
      dependencies
          .observer()
          .onRecovered(
              id,
              recovered.end(),
              recovered.scannedBytes(),
              recovered.cutBytes(),
              recovered.damage().count());
      if (recovered.active().isPresent()) {
        checkpointer.soon();
        housekeeper.soon();
      }
      return log;
    } finally {
      release(id);
    }
  }

  private synchronized void reserve(PartitionId id) {
    if (logs.containsKey(id) || !reserved.add(id)) {
      throw new IllegalStateException("the log of " + id + " is already open");
    }
  }

  private synchronized void release(PartitionId id) {
    reserved.remove(id);
  }

  private void onClosed(OpenLog log) {
    cleanShutdown.closed(log.id(), log.state().isOffline());
    log.checkpoint().entry().ifPresent(checkpointer::remember);
    offloader.ifPresent(running -> running.remove(log));
    logs.remove(log.id());
  }

  private Collection<OpenLog> openLogs() {
    return logs.values().stream().map(PartitionLog::openLog).toList();
  }

  @Override
  public Optional<String> limitError(long partitions) {
    long sealed = settings.openSealedSegments();
    long reserved = settings.reservedDescriptors();
    if (partitions <= settings.descriptorLimit() - sealed - reserved) {
      return Optional.empty();
    }
    return Optional.of(
        "%d partitions need a file descriptor each, besides %d for sealed segments and %d for other uses; the open file limit is %d (ulimit -n)"
            .formatted(partitions, sealed, reserved, settings.descriptorLimit()));
  }

  @Override
  public void deleteTopic(UUID topicId) throws IOException {
    deleteTopics(List.of(topicId));
  }

  @Override
  public void deleteTopics(List<UUID> topicIds) throws IOException {
    Set<UUID> deleted = Set.copyOf(topicIds);
    for (PartitionId open : logs.keySet()) {
      if (deleted.contains(open.topicId())) {
        throw new IllegalStateException("topic " + open.topicId() + " has open logs");
      }
    }
    checkpointer.forgetTopics(deleted);
    context.producers().forgetTopics(deleted::contains);
    context.epochs().forgetTopics(deleted::contains);
    for (UUID id : topicIds) {
      Disk.deleteTree(disk, LogFiles.topic(data, id));
    }
    // This call is needed even if there was nothing to delete. An earlier attempt may have deleted
    // the files and stopped before its fsync.
    context.orderNames(data, "the deletion of topics");
    cleanShutdown.forgetTopics(deleted);
    checkpointer.soon();
  }

  /**
   * Begins restoring a topic that has no files and no open logs. {@link #deleteTopic} undoes the
   * restore.
   */
  public TopicFiles restoreTopic(UUID topicId) throws IOException {
    return new TopicFiles(
        context,
        topicId,
        entry -> {
          // The last shutdown says nothing about this log, so it must be recovered.
          cleanShutdown.closed(entry.id(), false);
          checkpointer.remember(entry);
        });
  }

  @Override
  public Backup backup(Map<UUID, String> topics) throws IOException {
    return new DirectorySnapshot(context, topics, checkpointer::entry).take(openLogs(), meta);
  }

  /**
   * Like {@link #backup}, for a recovery point (an incremental backup in the bucket). At most one
   * such snapshot may be open.
   */
  public IncrementalSnapshot recoverySnapshot(
      Map<UUID, String> topics, IncrementalSnapshot.Baseline baseline) throws IOException {
    return recoverySnapshot(topics, baseline, Long.MAX_VALUE);
  }

  /**
   * @param heapBytes the memory limit for the list of sealed segments; the snapshot reports the
   *     segments that do not fit
   */
  public IncrementalSnapshot recoverySnapshot(
      Map<UUID, String> topics, IncrementalSnapshot.Baseline baseline, long heapBytes)
      throws IOException {
    if (context.failure().hasOccurred()) {
      throw new IOException(AFTER_A_FAILED_FORCE);
    }
    return new DirectorySnapshot(context, topics, checkpointer::entry)
        .takeIncremental(openLogs(), meta, baseline, heapBytes);
  }

  /** The heap with which a {@link #recoverySnapshot} omits nothing at present. */
  public long recoverySnapshotBytes() {
    return SegmentAllowance.neededBytes(openLogs());
  }

  public EpochStore epochs() {
    return context.epochs();
  }

  public ResumeOffsets resumeOffsets() {
    return context.resumeOffsets();
  }

  /** See {@link ResumeOffsets#start}. */
  public void startGaps(int size, Predicate<UUID> isConsumed) {
    Map<PartitionId, Long> ends = new HashMap<>();
    logs.forEach((id, log) -> ends.put(id, log.snapshot().end()));
    resumeOffsets().start(size, isConsumed, ends, restore.lossyEpoch());
  }

  public CrashLosses crashLosses() {
    return crashLosses;
  }

  public RestoreState restoreState() {
    return restore;
  }

  /** Throws if writing this many bytes would use the free space reserved for internal logs. */
  public void claimSpace(long bytes) throws IOException {
    context.freeSpace().claim(bytes);
  }

  @Override
  public Set<UUID> topicsFound() throws IOException {
    Set<UUID> found = new HashSet<>();
    checkpointer.ids().forEach(id -> found.add(id.topicId()));
    for (String name : disk.list(data)) {
      LogFiles.topicId(name).ifPresent(found::add);
    }
    return found;
  }

  @Override
  public void setAsideUnknown(Set<UUID> known) {
    unrecognizedFiles.lookThrough(known);
    context.producers().forgetTopics(topic -> !known.contains(topic));
    context.epochs().forgetTopics(topic -> !known.contains(topic));
  }

  /** Call once, after the logs are open. Nothing is uploaded while {@code ownsBucket} is false. */
  public void startOffloading(BooleanSupplier ownsBucket) {
    offloader.orElseThrow().start(ownsBucket);
  }

  @Override
  public Optional<Executor> coldReader() {
    return context.bucket().map(bucket -> bucket.store().coldReader());
  }

  /** Empty without a bucket. Never blocks. */
  public Optional<OffloadStats> offloadStats() {
    return offloader.map(Offloader::stats);
  }

  /**
   * Returns the IDs of the remote segments in use. An empty Optional means that some IDs are
   * unknown, so no remote segment may be deleted. Blocks.
   */
  public Optional<Set<UUID>> remoteSegmentIds() {
    try {
      return Optional.of(offloader.orElseThrow().segmentIds());
    } catch (IOException e) {
      System.getLogger(LogDirectory.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "No unused objects are deleted from the bucket: {0}",
              e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * See {@link Offloader#segmentVersions}. Returns an empty map if some {@link #remoteSegmentIds}
   * are unknown.
   */
  public Map<UUID, Set<RemoteSegment>> remoteSegmentVersions(Set<UUID> ids) throws IOException {
    return remoteSegmentIds().isEmpty() ? Map.of() : offloader.orElseThrow().segmentVersions(ids);
  }

  public DirectoryErasure erasure() {
    return new DirectoryErasure(context, logs.values(), flushing.journal());
  }

  /** The open logs that have remote segments. Never blocks. */
  public List<RemoteLog> remoteLogs() {
    List<RemoteLog> found = new ArrayList<>();
    for (OpenLog log : openLogs()) {
      LogState state = log.state();
      var segments =
          state.content().remote().stream().map(s -> Objects.requireNonNull(s.remote())).toList();
      if (!segments.isEmpty()) {
        found.add(new RemoteLog(log.id(), state.start(), segments));
      }
    }
    return found;
  }

  public RetentionMonitor retention() {
    return retention;
  }

  public RetentionPause retentionPause() {
    return context.retentionPause();
  }

  public DirectoryStats directoryStats() {
    long bytes = 0;
    for (PartitionLog log : logs.values()) {
      bytes += log.openLog().state().content().localBytes();
    }
    return new DirectoryStats(
        bytes,
        flushing.unflushed().bytes(),
        context.pins().bytes(),
        context.pins().slices(),
        context.openSegments().count(),
        flushing.journal().usedBytes());
  }

  /** See {@link SegmentLimit#usage}. */
  public double segmentUsage() {
    return context.segmentLimit().usage();
  }

  /**
   * Looks for files that another program has deleted, because writes and fsyncs of such files still
   * succeed, and for logs that need a restart. One call is a step of {@link FileChecks}. May block.
   *
   * @return the delay until the next call
   */
  public Duration checkFiles() {
    return fileChecks.step();
  }

  private void onForceFailed(String what, Throwable cause) {
    cleanShutdown.markUnclean();
    checkpointer.end();
    String reason = failureReason(what, cause);
    openLogs().forEach(log -> log.goOffline(reason));
    dependencies.fatal().accept(reason);
  }

  private String failureReason(String what, Throwable cause) {
    if (lock.isDeleted()) {
      return "files were deleted while the broker was running";
    }
    return cause instanceof RestartCheck.RestartNeededException
        ? String.valueOf(cause.getMessage())
        : "fsync of %s failed: %s".formatted(what, cause);
  }

  @Override
  public void close() throws IOException {
    housekeeper.end();
    retention.stop();
    activeLimit.ifPresent(ActiveSegmentLimit::end);
    offloader.ifPresent(Offloader::stop);
    cleaner.end();
    try {
      flushing.journal().close();
      context.producers().close();
      // Check for open logs first, and for a failure second. If a log's last fsync fails, the log
      // reports that before it is removed from the map, so this order cannot miss the failure.
      boolean allClosed = logs.isEmpty();
      if (context.failure().hasOccurred()) {
        return;
      }
      if (transactionsRecovered.getAsBoolean()) {
        restore.clearRestoredFlag();
      } else if (!cleanShutdown.wasClean()) {
        cleanShutdown.markUnclean();
      }
      if (allClosed && unreplayed.isEmpty()) {
        Journal.delete(disk, data);
      }
      checkpointer.writeLast(allClosed && cleanShutdown.mayBeMarked(checkpointer.ids()));
      if (!checkpointer.hasEndedClean()) {
        cleanShutdown.warnUnclean("a log is offline, or recovery did not finish");
      }
    } catch (IOException e) {
      cleanShutdown.warnUnclean(String.valueOf(e.getMessage()));
      throw e;
    } finally {
      reserve.releaseDescriptor();
      lock.close();
    }
  }

  public boolean hasEndedClean() {
    return checkpointer.hasEndedClean();
  }

  /**
   * Makes {@link #close} leave the directory marked as crashed or restored until {@code
   * transactionsRecovered} is true. After a crash or restore, open transactions may have lost
   * records, and must be aborted. If the broker stops before aborting them, the mark tells the next
   * start to do so.
   */
  public void rememberLostWritesUntil(BooleanSupplier transactionsRecovered) {
    this.transactionsRecovered = transactionsRecovered;
  }
}
