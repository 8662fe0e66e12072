package io.minikafka.log.backup;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.CheckpointFile;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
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
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the files of a {@link ConsistentCut} as hard links. A running broker only appends to,
 * replaces or deletes files, so a link and a length keep their content without a file descriptor.
 */
public final class DirectorySnapshot {
  private final LogContext context;
  private final Disk disk;
  private final Path links;
  private final Map<UUID, String> topics;
  private final Function<PartitionId, Optional<CheckpointEntry>> lastCheckpoint;

  private final Deque<SnapshotFile> files = new ArrayDeque<>();
  private final Deque<Backup.Problem> problems = new ArrayDeque<>();
  private final List<CheckpointEntry> checkpoint = new ArrayList<>();
  private final List<ProducerSnapshotFile.Entry> producers = new ArrayList<>();

  /**
   * @param topics the names of all topics; none may change until {@link #take} returns
   */
  public DirectorySnapshot(
      LogContext context,
      Map<UUID, String> topics,
      Function<PartitionId, Optional<CheckpointEntry>> lastCheckpoint) {
    this.context = context;
    this.disk = context.disk();
    this.links = LogFiles.backupLinks(context.data());
    this.topics = topics;
    this.lastCheckpoint = lastCheckpoint;
  }

  /** Call once, and only after the previous backup was closed. */
  public Backup take(Collection<OpenLog> open, MetaStore meta) throws IOException {
    List<OpenLog> logs =
        open.stream().filter(log -> topics.containsKey(log.id().topicId())).toList();
    Disk.deleteTree(disk, links);
    try {
      context.createDirectories(LogFiles.meta(links), "the backup directory");
      long createdMs = context.wallClock().millis();
      ConsistentCut.take(logs, this::addLog);
      // After the cut, so that the format version and the producer ids cover every batch in it.
      addMetadata();
      int format = meta.formatVersion();
      if (format >= FormatVersion.KAFKA && !disk.exists(LogFiles.restored(links))) {
        // A transaction that is open in the cut may write more, so the restored broker must abort
        // it.
        disk.open(LogFiles.restored(links), Disk.Mode.CREATE).close();
        addGenerated(LogFiles.restored(links));
      }
      addCheckpoint(format);
      long bytes = files.stream().mapToLong(SnapshotFile::bytes).sum();
      var manifest = new Backup.Manifest(format, createdMs, topics.size(), logs.size(), bytes);
      return new SnapshotArchiver(disk, links, manifest, files, problems);
    } catch (IOException | RuntimeException | Error e) {
      Disk.deleteTree(disk, links);
      throw e;
    }
  }

  private void addLog(ConsistentCut.Position position) throws IOException {
    OpenLog log = position.log();
    LogState state = position.state();
    var owner =
        new SnapshotFile.Owner(
            Objects.requireNonNull(topics.get(log.id().topicId())),
            log.id(),
            log.rules(),
            state.start(),
            state.damageInReach());
    owner.knownCorruption().forEach(range -> problems.add(owner.corrupt(range)));
    if (state.isOffline()) {
      problems.add(owner.problem("offline: " + state.offline()));
      addOfflineFiles(owner, log.directory());
      log.checkpoint().entry().or(() -> lastCheckpoint.apply(log.id())).ifPresent(checkpoint::add);
    } else {
      if (log.transactions().inUse()) {
        for (Path file : log.transactions().files().list()) {
          addIfPresent(owner, file);
        }
      }
      addSegments(owner, log.directory(), state);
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

  private void addSegments(SnapshotFile.Owner owner, Path directory, LogState state)
      throws IOException {
    for (LogState.View view : state.views().toList()) {
      long base = view.segment().baseOffset();
      var file =
          new SnapshotFile(
              owner,
              LogFiles.logName(base),
              view.bytes(),
              new OffsetRange(base, view.nextOffset()));
      if (link(LogFiles.log(directory, base), file.link(links))) {
        files.add(file);
      } else {
        problems.add(owner.problem(file.name() + " is missing"));
      }
      if (view.segment() instanceof SealedSegment) {
        // Without its indexes, the first start would have to scan the segment.
        addIfPresent(owner, LogFiles.offsetIndex(directory, base));
        addIfPresent(owner, LogFiles.timeIndex(directory, base));
      }
    }
    addIfPresent(owner, LogFiles.compaction(directory));
    addIfPresent(owner, LogFiles.damage(directory));
    addIfPresent(owner, LogFiles.kafkaBatches(directory));
  }

  /** The state of an offline log may not describe its files, so recovery gets them as they are. */
  private void addOfflineFiles(SnapshotFile.Owner owner, Path directory) {
    try {
      for (String name : disk.list(directory)) {
        try {
          addIfPresent(owner, directory.resolve(name));
        } catch (IOException e) {
          problems.add(owner.problem("%s was not copied: %s".formatted(name, e.getMessage())));
        }
      }
    } catch (IOException e) {
      problems.add(owner.problem("no files were copied: cannot list " + e.getMessage()));
    }
  }

  private void addMetadata() throws IOException {
    Path directory = LogFiles.meta(context.data());
    Path liveProducers = new ProducerSnapshotFile(disk, context.data()).path();
    for (String name : disk.list(directory)) {
      if (!directory.resolve(name).equals(liveProducers)) {
        addIfPresent(null, directory.resolve(name));
      }
    }
    if (context.producers().hasSnapshot()) {
      ProducerSnapshotFile file = new ProducerSnapshotFile(disk, links);
      file.write(producers);
      addGenerated(file.path());
    }
  }

  private void addCheckpoint(int format) throws IOException {
    CheckpointFile file = new CheckpointFile(disk, links);
    file.raiseFormat(format);
    file.write(checkpoint, false);
    addGenerated(LogFiles.checkpoint(links));
  }

  private void addGenerated(Path file) throws IOException {
    files.add(new SnapshotFile(null, links.relativize(file).toString(), disk.size(file), null));
  }

  private void addIfPresent(SnapshotFile.@Nullable Owner owner, Path source) throws IOException {
    Path relative = context.data().relativize(source);
    String name = String.valueOf(owner == null ? relative : source.getFileName());
    Path link = SnapshotFile.link(links, owner, name);
    if (ArchiveFormat.isValidPath(relative.toString())
        && !name.endsWith(".tmp")
        && link(source, link)) {
      files.add(new SnapshotFile(owner, name, disk.size(link), null));
    }
  }

  /** Returns false if there is no such file. */
  private boolean link(Path source, Path link) throws IOException {
    while (disk.isRegularFile(source)) {
      try {
        disk.link(source, link);
        return true;
      } catch (NoSuchFileException e) {
        // link(2) also fails this way while the source is being replaced by a rename.
        if (!disk.isDirectory(LogFiles.meta(links))) {
          throw e;
        }
      }
    }
    return false;
  }
}
