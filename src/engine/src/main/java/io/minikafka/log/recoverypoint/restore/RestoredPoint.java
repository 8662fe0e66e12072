package io.minikafka.log.recoverypoint.restore;

import io.minikafka.PartitionId;
import io.minikafka.directory.Backup;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.ResumeOffsets;
import io.minikafka.log.backup.ExtractedFiles;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.file.RetentionPause;
import io.minikafka.log.recoverypoint.PartCheck;
import io.minikafka.log.recoverypoint.store.ExtentChecksum;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.offload.LostParts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** The changes that a restore makes to the files of a recovery point, after their download. */
final class RestoredPoint {

  private static final String CHECKPOINT = "checkpoint";
  private static final String EPOCHS = "meta/" + LeaderEpochs.NAME;
  private static final String PRODUCER_IDS = "meta/producer-ids";

  /** The files that {@link #abandon} needs. */
  static final Set<String> CARRIED_OVER =
      Set.of(CHECKPOINT, EPOCHS, PRODUCER_IDS, ResumeOffsets.PATH);

  private final Prefix prefix;
  private final ExtractedFiles files;
  private final int format;
  private final Map<PartitionId, CheckpointEntry> logs = new LinkedHashMap<>();

  /** Up to these offsets, every client has read what the restored logs hold. */
  private final Map<PartitionId, Long> forks = new HashMap<>();

  private final Set<String> changed = new TreeSet<>();
  private LeaderEpochs epochs;
  private int highestLogEpoch;

  RestoredPoint(Prefix prefix, ExtractedFiles files, PointIndex index) throws IOException {
    this.prefix = prefix;
    this.files = files;
    this.epochs = LeaderEpochs.load(files.meta()).orElse(LeaderEpochs.INITIAL);
    Checkpoint checkpoint = Checkpoint.decode(Path.of(CHECKPOINT), files.read(CHECKPOINT));
    this.format = checkpoint.version();
    for (CheckpointEntry entry : checkpoint.entries()) {
      CheckpointEntry kept = index.apply(entry);
      if (!kept.equals(entry)) {
        changed.add(CHECKPOINT);
      }
      logs.put(entry.id(), kept);
      forks.put(entry.id(), entry.end());
      highestLogEpoch = Math.max(highestLogEpoch, entry.logEpoch());
    }
  }

  void pauseRetention() throws IOException {
    new RetentionPause(files.meta()).set(true);
    changed.add("meta/" + RetentionPause.NAME);
  }

  /**
   * Takes over the epochs, offsets and producer IDs of a later point, which clients may still hold.
   */
  void abandon(Map<String, ByteBuffer> later, boolean leavesGap) throws IOException {
    ByteBuffer stored = later.get(EPOCHS);
    LeaderEpochs laterEpochs =
        stored == null ? LeaderEpochs.INITIAL : LeaderEpochs.decode(value(EPOCHS, stored));
    ByteBuffer checkpoint = Objects.requireNonNull(later.get(CHECKPOINT));
    for (CheckpointEntry entry : Checkpoint.decode(Path.of(CHECKPOINT), checkpoint).entries()) {
      highestLogEpoch = Math.max(highestLogEpoch, entry.logEpoch());
      laterEpochs
          .endOf(entry.id(), epochs.current())
          .ifPresent(
              end -> forks.computeIfPresent(entry.id(), (_, own) -> Math.min(own, end.offset())));
    }
    epochs = epochs.followedBy(laterEpochs, forks);
    if (leavesGap && files.resumeOffsets().raise(resumeOffsets(later))) {
      changed.add(ResumeOffsets.PATH);
    }
    ByteBuffer ids = later.get(PRODUCER_IDS);
    if (ids != null && value(PRODUCER_IDS, ids).getLong() > reservedProducerIds()) {
      files.write(PRODUCER_IDS, ids);
      changed.add(PRODUCER_IDS);
    }
  }

  /** The offset of each partition's next record, from a point's {@link #CARRIED_OVER} files. */
  static Map<PartitionId, Long> resumeOffsets(Map<String, ByteBuffer> point) throws IOException {
    Map<PartitionId, Long> offsets = new HashMap<>();
    ByteBuffer stored = point.get(ResumeOffsets.PATH);
    if (stored != null) {
      offsets.putAll(ResumeOffsets.decode(value(ResumeOffsets.PATH, stored)));
    }
    Checkpoint.decode(Path.of(CHECKPOINT), Objects.requireNonNull(point.get(CHECKPOINT)))
        .entries()
        .forEach(entry -> offsets.merge(entry.id(), entry.end(), Math::max));
    return offsets;
  }

  private long reservedProducerIds() throws IOException {
    return files.disk().exists(files.resolve(PRODUCER_IDS))
        ? value(PRODUCER_IDS, files.read(PRODUCER_IDS)).getLong()
        : 0;
  }

  private static ByteBuffer value(String path, ByteBuffer file) throws IOException {
    return LocalMeta.decode(Path.of(path), file).value().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Writes to the bucket. */
  void replaceLostParts(PartitionId id, PartCheck.Missing missing) throws IOException {
    Path directory = LogFiles.partition(files.data(), id);
    RemoteManifest manifest = RemoteManifest.load(files.disk(), directory);
    List<RemoteSegment> segments = new ArrayList<>();
    for (RemoteSegment segment : manifest.segments()) {
      List<OffsetRange> lost = missing.bySegment().get(segment);
      segments.add(
          lost == null
              ? segment
              : LostParts.replace(prefix.bucket(), segment, lost, prefix.newIds()));
    }
    new RemoteManifest(manifest.logEpoch(), segments).write(files.disk(), directory);
    files.disk().forceDirectory(directory);
    changed.add(files.data().relativize(LogFiles.remote(directory)).toString());
  }

  void raiseStart(PartitionId id, long start) {
    logs.computeIfPresent(
        id,
        (_, old) ->
            new CheckpointEntry(
                id,
                old.logEpoch(),
                start,
                old.durable(),
                old.openOffset(),
                old.end(),
                old.endPosition(),
                old.lastMarkerCrc()));
    changed.add(CHECKPOINT);
  }

  /** The last change. Returns the new epoch, which is above this generation of the prefix. */
  int startEpoch(int generation) throws IOException {
    int highest = Math.max(generation, Math.max(highestLogEpoch, epochs.current()));
    int epoch = Math.addExact(highest, LeaderEpochs.RESTORE_STEP);
    epochs.storeRestore(files.meta(), epoch, forks);
    if (isAmended()) {
      files.write(
          CHECKPOINT,
          new Checkpoint(amendedFormat(), 1, false, List.copyOf(logs.values())).encode());
      changed.addAll(List.of(CHECKPOINT, EPOCHS));
    }
    return epoch;
  }

  /** A build for an older format would ignore the pause of retention. */
  private int amendedFormat() {
    return Math.max(format, FormatVersion.BASELINE);
  }

  /** Whether a plain restore of the original point would give another result. */
  boolean isAmended() {
    return !changed.isEmpty();
  }

  /** Stores a point with the changed files, and returns its ID. */
  UUID store(RecoveryPoint original) throws IOException {
    Map<String, RecoveryPoint.File> all = new TreeMap<>();
    original.files().forEach(file -> all.put(file.path(), file));
    for (String path : changed) {
      ByteBuffer content = files.read(path);
      long checksum = new ExtentChecksum().update(content).value();
      byte[] bytes = new byte[content.remaining()];
      content.get(bytes);
      Pack pack = new Pack(prefix.write(bytes), bytes.length);
      all.put(
          path,
          new RecoveryPoint.File(
              path, List.of(new RecoveryPoint.Extent(pack, 0, bytes.length, checksum))));
    }
    Backup.Manifest old = original.manifest();
    long total = all.values().stream().mapToLong(RecoveryPoint.File::bytes).sum();
    return prefix.writePoint(
        new RecoveryPoint(
            new Backup.Manifest(
                amendedFormat(), old.createdMs(), old.topics(), old.partitions(), total),
            original.problems(),
            List.copyOf(all.values())));
  }
}
