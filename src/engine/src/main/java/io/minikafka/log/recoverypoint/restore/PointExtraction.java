package io.minikafka.log.recoverypoint.restore;

import io.minikafka.PartitionId;
import io.minikafka.directory.Backup;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.ExtractedFiles;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.recoverypoint.PartCheck;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.PointDownload;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Downloads one recovery point for a restore, and reports every record that it lacks. */
final class PointExtraction {
  private static final int MAX_NAMED_PROBLEMS = 3;

  private final Prefix prefix;
  private final Executor executor;
  private final PointCheck check;
  private final PointHistory history;
  private final HistoryEntry entry;
  private final ArchiveReader.Listener out;
  private final PointIndex index;
  private final RecoveryPoint point;

  /** Why each segment file is incomplete, by path. */
  private final Map<String, String> lostFiles = new LinkedHashMap<>();

  private final Map<PartitionId, List<OffsetRange>> lostParts = new LinkedHashMap<>();

  PointExtraction(
      Prefix prefix,
      Executor executor,
      PointCheck check,
      PointHistory history,
      HistoryEntry entry,
      ArchiveReader.Listener out)
      throws IOException {
    this.prefix = prefix;
    this.executor = executor;
    this.check = check;
    this.history = history;
    this.entry = entry;
    this.out = out;
    StoredPoints points = new StoredPoints(prefix.bucket(), executor);
    try {
      this.index = readIndex(points, entry);
      this.point = points.files(entry, index);
    } catch (IOException e) {
      throw Prefix.isLost(e) ? unusable(e) : e;
    }
  }

  /** A lost index can be derived from the point's files. */
  private static PointIndex readIndex(StoredPoints points, HistoryEntry entry) throws IOException {
    try {
      return points.index(entry);
    } catch (IOException e) {
      if (!Prefix.isLost(e)) {
        throw e;
      }
      return points.index(entry.withIndex(HistoryEntry.NO_INDEX, entry.problems()));
    }
  }

  HistoryEntry entry() {
    return entry;
  }

  RecoveryPoint point() {
    return point;
  }

  void download(long timeMs) throws IOException {
    Backup.Manifest first = point.manifest();
    out.onManifest(
        new Backup.Manifest(
            first.formatVersion(), timeMs, first.topics(), first.partitions(), first.bytes()));
    new PointDownload(prefix.bucket(), executor, out, this::onLostExtent).run(point);
  }

  /** Zeros in a segment are corruption that can be repaired, and an index is rebuilt. */
  private void onLostExtent(String path, Pack pack, IOException cause) throws IOException {
    check.onUnreadable(pack);
    if (PointIndex.segmentOwner(path).isEmpty()) {
      throw unusable(cause);
    }
    if (baseOffset(path).isPresent()) {
      lostFiles.putIfAbsent(path, String.valueOf(cause.getMessage()));
    }
  }

  private IOException unusable(IOException cause) {
    return new IOException(
        "the recovery point of %s cannot be restored: %s; %s"
            .formatted(time(), cause.getMessage(), check.alternativeTo(entry, history)),
        cause);
  }

  /** Reports each problem, and fails if there is one that the operator has not accepted. */
  void verify(TopicNames names, boolean acceptLoss) throws IOException {
    List<Backup.Problem> problems = new ArrayList<>(point.problems());
    lostFiles.forEach((path, cause) -> problems.add(lostFile(names, path, cause)));
    PartCheck.Missing missing = check.missingParts(index);
    for (PointIndex.Topic topic : index.topics()) {
      for (PointIndex.Partition log : topic.partitions()) {
        PartitionId id = new PartitionId(topic.id(), log.number());
        if (log.keptFrom() > log.start()) {
          warn(
              names.problem(
                  id,
                  "starts at offset %d, because the records from %d have since passed their retention"
                      .formatted(log.keptFrom(), log.start())));
        }
        for (OffsetRange range : missing.in(log.remote(), log.keptFrom())) {
          lostParts.computeIfAbsent(id, _ -> new ArrayList<>()).add(range);
          problems.add(
              names.problem(
                  id,
                  "offsets %d to %d are missing from the bucket"
                      .formatted(range.from(), range.to() - 1)));
        }
      }
    }
    problems.forEach(out::onProblem);
    if (!problems.isEmpty() && !acceptLoss) {
      throw new BucketRestore.IncompletePointException(
          "the recovery point of %s lacks records (%s%s), and nothing was restored; %s"
              .formatted(
                  time(),
                  problems.stream()
                      .limit(MAX_NAMED_PROBLEMS)
                      .map(TopicNames::describe)
                      .collect(Collectors.joining("; ")),
                  problems.size() > MAX_NAMED_PROBLEMS ? "; and more" : "",
                  check.alternativeTo(entry, history)));
    }
  }

  private Backup.Problem lostFile(TopicNames names, String path, String cause) {
    PartitionId id = PointIndex.owner(path).orElseThrow();
    String directory = path.substring(0, path.lastIndexOf('/') + 1);
    long base = baseOffset(path).orElseThrow();
    long next =
        point.files().stream()
            .map(RecoveryPoint.File::path)
            .filter(other -> other.startsWith(directory) && other.compareTo(path) > 0)
            .flatMapToLong(other -> baseOffset(other).stream())
            .findFirst()
            .orElseGet(() -> index.partition(id).map(PointIndex.Partition::end).orElse(base + 1));
    return names.problem(
        id, "the segment with offsets %d to %d is incomplete: %s".formatted(base, next - 1, cause));
  }

  private static OptionalLong baseOffset(String path) {
    return LogFiles.baseOffset(path.substring(path.lastIndexOf('/') + 1), ".log");
  }

  /** The problems that {@link #skipLosses} leaves in the point. */
  int problemsInFiles() {
    return point.problems().size() + lostFiles.size();
  }

  /** Whether the point has passed {@link #verify} without any problem. */
  boolean isComplete() {
    return point.problems().isEmpty() && lostFiles.isEmpty() && lostParts.isEmpty();
  }

  /**
   * Lets consumers pass the lost remote parts.
   *
   * @param mayWrite whether gaps may be stored in the bucket
   */
  RestoredPoint skipLosses(ExtractedFiles files, TopicNames names, boolean mayWrite)
      throws IOException {
    RestoredPoint restored = new RestoredPoint(prefix, files, index);
    PartCheck.Missing missing = check.missingParts(index);
    for (Map.Entry<PartitionId, List<OffsetRange>> lost : lostParts.entrySet()) {
      if (mayWrite) {
        restored.replaceLostParts(lost.getKey(), missing);
      } else {
        long start = lost.getValue().getLast().to();
        restored.raiseStart(lost.getKey(), start);
        warn(
            names.problem(
                lost.getKey(),
                "starts at offset %d; only a restore without --no-claim keeps the records before a missing range"
                    .formatted(start)));
      }
    }
    if (!point.problems().isEmpty() || !lostFiles.isEmpty()) {
      out.onWarning(
          "Consumers get an error at corrupt offsets. Once the broker runs, use 'minikafka log verify' and 'minikafka log repair'.");
    }
    return restored;
  }

  private void warn(Backup.Problem note) {
    out.onWarning(TopicNames.describe(note));
  }

  private Instant time() {
    return Instant.ofEpochMilli(entry.timeMs());
  }
}
