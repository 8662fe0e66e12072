package io.minikafka.log.backup;

import io.minikafka.PartitionId;
import io.minikafka.directory.Backup;
import io.minikafka.disk.Disk;
import io.minikafka.disk.Utf8Paths;
import io.minikafka.log.backup.FileOrigin.Kind;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.ProducerSnapshotFile;
import io.minikafka.log.file.TransactionFiles;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.ProducerStates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files that make up a {@link ConsistentCut}, for a full backup or a recovery point. Each
 * object takes one snapshot.
 */
public final class DirectorySnapshot {
  /** The metadata value that makes a directory the owner of its bucket. No snapshot includes it. */
  public static final String OWNER_KEYS = "bucket";

  /**
   * The metadata value that records that a directory had a bucket. No snapshot includes it, because
   * a restored copy has its own prefix or none.
   */
  public static final String BUCKET_MARK = "had-bucket";

  /** The metadata value that relates a cluster's archives to packs. No snapshot includes it. */
  public static final String UPLOADED_ARCHIVES = "uploaded-archives";

  private final LogContext context;
  private final Disk disk;
  private final Map<UUID, String> topics;
  private final Function<PartitionId, Optional<CheckpointEntry>> lastCheckpoint;

  private final List<Backup.Problem> problems = new ArrayList<>();
  private final List<LogSummary> summaries = new ArrayList<>();
  private final List<CheckpointEntry> checkpoint = new ArrayList<>();
  private final List<ProducerSnapshotFile.Entry> producers = new ArrayList<>();

  private SegmentAllowance allowance = SegmentAllowance.UNLIMITED;

  /** Preserves the files. Those of a log are added while they cannot be replaced or deleted. */
  interface Collector {
    /** Returns false if the segment's file is missing. */
    boolean addSegment(SnapshotFile.Owner owner, LogState state, LogState.View view)
        throws IOException;

    /** Adds the remote segments of a log, or its list of them. */
    void addRemote(SnapshotFile.Owner owner, LogState state) throws IOException;

    /**
     * Returns false if there is no such file.
     *
     * @param version if present, the file is unchanged while this and its size are
     */
    boolean add(@Nullable FileOrigin origin, Path file, @Nullable Object version)
        throws IOException;

    void addGenerated(Path file, ByteBuffer content);

    default void addMetadata(Path file, ByteBuffer content, LocalMeta.Stamp stamp) {
      addGenerated(file, content);
    }

    /** Uses the previous snapshot's copy, if that has this stamp. */
    default boolean keepMetadata(Path file, LocalMeta.Stamp stamp) {
      return false;
    }

    /** Whether the previous snapshot had the file. */
    default boolean had(Path file) {
      return false;
    }

    long bytes();
  }

  /**
   * @param topics the names of all topics; none may change while the snapshot is taken
   */
  public DirectorySnapshot(
      LogContext context,
      Map<UUID, String> topics,
      Function<PartitionId, Optional<CheckpointEntry>> lastCheckpoint) {
    this.context = context;
    this.disk = context.disk();
    this.topics = topics;
    this.lastCheckpoint = lastCheckpoint;
  }

  /** Deletes the links that a crash has left. */
  public static void deleteLeftovers(Disk disk, Path data) throws IOException {
    for (Path links : List.of(LogFiles.backupLinks(data), ChangedFiles.links(data))) {
      if (disk.exists(links)) {
        Disk.deleteTree(disk, links);
      }
    }
  }

  /** A full backup. Call it only after the previous one was closed. */
  public Backup take(Collection<OpenLog> open, LocalMeta meta) throws IOException {
    ArchiveFiles files = new ArchiveFiles(context, problems);
    try {
      return new SnapshotArchiver(files, collect(open, meta, files), problems);
    } catch (IOException | RuntimeException | Error e) {
      files.close();
      throw e;
    }
  }

  /** The local files, for a recovery point. Call it only after the previous one was closed. */
  public IncrementalSnapshot takeIncremental(
      Collection<OpenLog> open,
      LocalMeta meta,
      IncrementalSnapshot.Baseline baseline,
      long heapBytes)
      throws IOException {
    allowance = SegmentAllowance.of(open, heapBytes);
    ChangedFiles files = new ChangedFiles(context, baseline);
    try {
      return files.toSnapshot(collect(open, meta, files), problems, summaries);
    } catch (IOException | RuntimeException | Error e) {
      Disk.deleteTree(disk, ChangedFiles.links(context.data()));
      throw e;
    }
  }

  private Backup.Manifest collect(Collection<OpenLog> open, LocalMeta meta, Collector files)
      throws IOException {
    List<OpenLog> logs =
        open.stream().filter(log -> topics.containsKey(log.id().topicId())).toList();
    long createdMs = context.wallClock().millis();
    ConsistentCut.take(logs, position -> addLog(position, files));
    // After the cut, so that the format version and the producer ids cover every batch in it.
    addMetadata(meta, files);
    int format = meta.formatVersion();
    // A transaction that is open in the cut may write more, so the restored broker must abort it.
    files.addGenerated(LogFiles.restored(context.data()), ByteBuffer.allocate(0));
    files.addGenerated(
        LogFiles.checkpoint(context.data()), new Checkpoint(format, 1, false, checkpoint).encode());
    return new Backup.Manifest(format, createdMs, topics.size(), logs.size(), files.bytes());
  }

  private void addLog(ConsistentCut.Position position, Collector files) throws IOException {
    OpenLog log = position.log();
    LogState state = position.state();
    var owner =
        new SnapshotFile.Owner(
            Objects.requireNonNull(topics.get(log.id().topicId())),
            log,
            state.epoch().number(),
            log.rules(),
            state.start(),
            state.damageInReach(),
            state.isOffline(),
            !state.isOffline() && hasFlag(log, LogFiles.kafkaBatches(log.directory()), files));
    summaries.add(LogSummary.of(owner.topic(), log, state));
    owner.knownCorruption().forEach(range -> problems.add(owner.corrupt(range)));
    if (state.isOffline()) {
      problems.add(owner.problem("offline: " + state.offline()));
      addOfflineFiles(owner, log.directory(), state, files);
      log.checkpoint().entry().or(() -> lastCheckpoint.apply(log.id())).ifPresent(checkpoint::add);
    } else {
      try {
        addSegments(owner, log.directory(), state, files);
        addKafkaFiles(owner, files);
      } catch (NoSuchFileException | AccessDeniedException e) {
        problems.add(owner.problem("not all files were copied: cannot read " + e.getFile()));
      }
      log.checkpoint().entry().ifPresent(_ -> checkpoint.add(durableEntry(log.id(), state)));
    }
    // A producer that outlives the restore has sent later batches and must be able to continue.
    var states =
        new ProducerStates(position.producers().end(), position.producers().producers(), _ -> {});
    states.allowGaps();
    producers.add(
        new ProducerSnapshotFile.Entry(
            log.id(), position.producers().end(), states.snapshot().producers()));
  }

  /** A flag is never removed. Without one, a restored broker would serve aborted records. */
  private boolean hasFlag(OpenLog log, Path flag, Collector files) throws IOException {
    return log.transactions().inUse() || files.had(flag) || disk.isRegularFile(flag);
  }

  private void addKafkaFiles(SnapshotFile.Owner owner, Collector files) throws IOException {
    if (!owner.hasKafkaFlag()) {
      return;
    }
    OpenLog log = owner.log();
    TransactionFiles index = log.transactions().files();
    files.addGenerated(LogFiles.kafkaBatches(log.directory()), ByteBuffer.allocate(0));
    if (hasFlag(log, index.flag(), files) || index.hasSnapshot()) {
      files.addGenerated(index.flag(), ByteBuffer.allocate(0));
    }
    if (log.transactions().inUse()) {
      for (Path file : index.list()) {
        if (!file.equals(index.flag())) {
          files.add(new FileOrigin(owner, Kind.DERIVED, null), file, null);
        }
      }
    }
  }

  /** Reports the segments that do not fit, and returns the offset after them. */
  private long omitOldest(SnapshotFile.Owner owner, LogState state) {
    List<SealedSegment> omitted = allowance.omitted(state);
    if (omitted.isEmpty()) {
      return 0;
    }
    long end = omitted.getLast().nextOffset();
    problems.add(
        owner.problem(
            "offsets %d to %d are not backed up, because the broker has too many local segments for its memory; let them move to the bucket, add memory or raise segment.bytes"
                .formatted(omitted.getFirst().baseOffset(), end - 1)));
    return end;
  }

  /** Restore fsyncs everything, so a shorter log is corrupt and must not pass as a torn write. */
  private static CheckpointEntry durableEntry(PartitionId id, LogState state) {
    return new CheckpointEntry(
        id,
        state.epoch().number(),
        state.start(),
        state.end(),
        state.epoch().openOffset(),
        state.end(),
        state.content().endPosition(),
        state.content().lastMarkerCrc());
  }

  private void addSegments(
      SnapshotFile.Owner owner, Path directory, LogState state, Collector files)
      throws IOException {
    files.addRemote(owner, state);
    files.add(new FileOrigin(owner, Kind.DERIVED, null), LogFiles.compaction(directory), null);
    files.add(new FileOrigin(owner, Kind.UNVERIFIED, null), LogFiles.damage(directory), null);
    long from = omitOldest(owner, state);
    for (LogState.View view :
        state
            .views()
            .filter(one -> !isRemote(one) && one.segment().baseOffset() >= from)
            .toList()) {
      long base = view.segment().baseOffset();
      if (!files.addSegment(owner, state, view)) {
        problems.add(owner.problem(LogFiles.logName(base) + " is missing"));
      }
      if (allowance.includesIndexes() && view.segment() instanceof SealedSegment sealed) {
        // Without its indexes, the first start would have to scan the segment.
        files.add(
            new FileOrigin(owner, Kind.OFFSET_INDEX, view),
            LogFiles.offsetIndex(directory, base),
            sealed.file());
        files.add(
            new FileOrigin(owner, Kind.TIME_INDEX, view),
            LogFiles.timeIndex(directory, base),
            sealed.file());
      }
    }
  }

  static boolean isRemote(LogState.View view) {
    return view.segment() instanceof SealedSegment sealed && sealed.remote() != null;
  }

  /**
   * The state of an offline log may not describe its files, so recovery gets them as they are, and
   * rebuilds the indexes.
   */
  private void addOfflineFiles(
      SnapshotFile.Owner owner, Path directory, LogState state, Collector files) {
    var origin = new FileOrigin(owner, Kind.UNVERIFIED, null);
    long from = omitOldest(owner, state);
    try {
      for (Path file : disk.entries(directory)) {
        String name = Utf8Paths.name(file);
        if (LogFiles.isSegmentOrIndex(name)
            && LogFiles.baseOffset(name, LogFiles.LOG).orElse(-1) < from) {
          continue;
        }
        try {
          if (file.equals(LogFiles.remote(directory))) {
            files.addRemote(owner, state);
          } else if (mayInclude(context, file)) {
            files.add(origin, file, state);
          }
        } catch (IOException e) {
          problems.add(owner.problem("%s was not copied: %s".formatted(name, e.getMessage())));
        }
      }
    } catch (IOException e) {
      problems.add(owner.problem("no files were copied: cannot list " + e.getMessage()));
    }
  }

  private void addMetadata(LocalMeta meta, Collector files) throws IOException {
    Path directory = LogFiles.meta(context.data());
    Path liveProducers = new ProducerSnapshotFile(disk, context.data()).path();
    List<Path> omitted =
        List.of(
            liveProducers,
            LogFiles.restored(context.data()),
            LogFiles.restoredEarlier(context.data()),
            directory.resolve(UPLOADED_ARCHIVES),
            directory.resolve(BUCKET_MARK),
            directory.resolve(OWNER_KEYS));
    new MetadataFiles(context, meta, files).addAllExcept(omitted);
    if (context.producers().hasSnapshot()) {
      files.addGenerated(liveProducers, ProducerSnapshotFile.encode(producers));
    }
  }

  /** For a name from a directory listing, which can be anything. */
  static boolean mayInclude(LogContext context, Path file) {
    String path = context.data().relativize(file).toString();
    return ArchiveFormat.isValidPath(path) && !path.endsWith(".tmp");
  }
}
