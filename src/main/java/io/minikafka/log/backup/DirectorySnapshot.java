package io.minikafka.log.backup;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.ProducerSnapshotFile;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.Backup;
import io.minikafka.partition.FormatVersion;
import io.minikafka.partition.MetaStore;
import io.minikafka.partition.ProducerStates;
import java.io.IOException;
import java.nio.ByteBuffer;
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

  private final LogContext context;
  private final Disk disk;
  private final Map<UUID, String> topics;
  private final Function<PartitionId, Optional<CheckpointEntry>> lastCheckpoint;

  private final List<Backup.Problem> problems = new ArrayList<>();
  private final List<LogSummary> summaries = new ArrayList<>();
  private final List<CheckpointEntry> checkpoint = new ArrayList<>();
  private final List<ProducerSnapshotFile.Entry> producers = new ArrayList<>();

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
    boolean add(SnapshotFile.@Nullable Owner owner, Path file, @Nullable Object version)
        throws IOException;

    void addGenerated(Path file, ByteBuffer content);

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
  public Backup take(Collection<OpenLog> open, MetaStore meta) throws IOException {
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
      Collection<OpenLog> open, MetaStore meta, IncrementalSnapshot.Baseline baseline)
      throws IOException {
    ChangedFiles files = new ChangedFiles(context, baseline);
    try {
      return files.toSnapshot(collect(open, meta, files), problems, summaries);
    } catch (IOException | RuntimeException | Error e) {
      Disk.deleteTree(disk, ChangedFiles.links(context.data()));
      throw e;
    }
  }

  private Backup.Manifest collect(Collection<OpenLog> open, MetaStore meta, Collector files)
      throws IOException {
    List<OpenLog> logs =
        open.stream().filter(log -> topics.containsKey(log.id().topicId())).toList();
    long createdMs = context.wallClock().millis();
    ConsistentCut.take(logs, position -> addLog(position, files));
    // After the cut, so that the format version and the producer ids cover every batch in it.
    addMetadata(files);
    int format = meta.formatVersion();
    if (format >= FormatVersion.KAFKA) {
      // A transaction that is open in the cut may write more, so the restored broker must abort it.
      files.addGenerated(LogFiles.restored(context.data()), ByteBuffer.allocate(0));
    }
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
            log.id(),
            log.rules(),
            state.start(),
            state.damageInReach(),
            state.isOffline());
    summaries.add(LogSummary.of(owner.topic(), log, state));
    owner.knownCorruption().forEach(range -> problems.add(owner.corrupt(range)));
    if (state.isOffline()) {
      problems.add(owner.problem("offline: " + state.offline()));
      addOfflineFiles(owner, log.directory(), state, files);
      log.checkpoint().entry().or(() -> lastCheckpoint.apply(log.id())).ifPresent(checkpoint::add);
    } else {
      if (log.transactions().inUse()) {
        for (Path file : log.transactions().files().list()) {
          addIfPresent(owner, file, null, files);
        }
      }
      addSegments(owner, log.directory(), state, files);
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
    files.add(owner, LogFiles.compaction(directory), null);
    files.add(owner, LogFiles.damage(directory), null);
    files.add(owner, LogFiles.kafkaBatches(directory), null);
    for (LogState.View view : state.views().filter(one -> !isRemote(one)).toList()) {
      long base = view.segment().baseOffset();
      if (!files.addSegment(owner, state, view)) {
        problems.add(owner.problem(LogFiles.logName(base) + " is missing"));
      }
      if (view.segment() instanceof SealedSegment sealed) {
        // Without its indexes, the first start would have to scan the segment.
        files.add(owner, LogFiles.offsetIndex(directory, base), sealed.file());
        files.add(owner, LogFiles.timeIndex(directory, base), sealed.file());
      }
    }
  }

  static boolean isRemote(LogState.View view) {
    return view.segment() instanceof SealedSegment sealed && sealed.remote() != null;
  }

  /** The state of an offline log may not describe its files, so recovery gets them as they are. */
  private void addOfflineFiles(
      SnapshotFile.Owner owner, Path directory, LogState state, Collector files) {
    try {
      for (String name : disk.list(directory)) {
        Path file = directory.resolve(name);
        try {
          if (file.equals(LogFiles.remote(directory))) {
            files.addRemote(owner, state);
          } else {
            addIfPresent(owner, file, state, files);
          }
        } catch (IOException e) {
          problems.add(owner.problem("%s was not copied: %s".formatted(name, e.getMessage())));
        }
      }
    } catch (IOException e) {
      problems.add(owner.problem("no files were copied: cannot list " + e.getMessage()));
    }
  }

  private void addMetadata(Collector files) throws IOException {
    Path directory = LogFiles.meta(context.data());
    Path liveProducers = new ProducerSnapshotFile(disk, context.data()).path();
    List<Path> omitted =
        List.of(liveProducers, LogFiles.restored(context.data()), directory.resolve(OWNER_KEYS));
    for (String name : disk.list(directory)) {
      if (!omitted.contains(directory.resolve(name))) {
        addIfPresent(null, directory.resolve(name), null, files);
      }
    }
    if (context.producers().hasSnapshot()) {
      files.addGenerated(liveProducers, ProducerSnapshotFile.encode(producers));
    }
  }

  /** For a name from a directory listing, which can be anything. */
  private void addIfPresent(
      SnapshotFile.@Nullable Owner owner, Path file, @Nullable Object version, Collector files)
      throws IOException {
    String path = context.data().relativize(file).toString();
    if (ArchiveFormat.isValidPath(path) && !path.endsWith(".tmp")) {
      files.add(owner, file, version);
    }
  }
}
