package io.minikafka.log.recoverypoint.store;

import io.minikafka.bucket.Bucket;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.LogSummary;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.partition.Retention;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Reads the recovery points of a prefix, as its owner or without a broker. Thread-safe. */
public final class StoredPoints {
  private final Prefix prefix;
  private final Executor executor;

  /**
   * @param executor runs up to 16 downloads at once
   */
  public StoredPoints(Bucket bucket, Executor executor) {
    this.prefix = new Prefix(bucket);
    this.executor = executor;
  }

  /** Has no entries if the prefix has no recovery point. */
  public PointHistory history() throws IOException {
    return prefix.currentHead().map(head -> head.getValue().history()).orElse(PointHistory.EMPTY);
  }

  public PointIndex index(HistoryEntry entry) throws IOException {
    return entry.index().equals(HistoryEntry.NO_INDEX)
        ? derive(prefix.readPoint(entry.point()), List.of())
        : prefix.readIndex(entry.index());
  }

  /**
   * Passes on the point's problems, and then the files whose paths match. The caller must {@link
   * PointIndex#apply} the index to the checkpoint's entries.
   */
  public void download(
      HistoryEntry entry, PointIndex index, Predicate<String> paths, ArchiveReader.Listener out)
      throws IOException {
    RecoveryPoint point = files(entry, index);
    point.problems().forEach(out::onProblem);
    new PointDownload(prefix.bucket(), executor, out).run(point, paths);
  }

  /** The point, with one empty segment in place of those of each expired partition. */
  public RecoveryPoint files(HistoryEntry entry, PointIndex index) throws IOException {
    RecoveryPoint point = prefix.readPoint(entry.point());
    if (index.partitions().noneMatch(PointIndex.Partition::isExpired)) {
      return point;
    }
    List<RecoveryPoint.File> files = new ArrayList<>();
    Set<String> emptied = new HashSet<>();
    for (RecoveryPoint.File file : point.files()) {
      var expired =
          PointIndex.segmentOwner(file.path())
              .flatMap(index::partition)
              .filter(PointIndex.Partition::isExpired);
      String directory = file.path().substring(0, file.path().lastIndexOf('/') + 1);
      if (expired.isEmpty()) {
        files.add(file);
      } else if (emptied.add(directory)) {
        files.add(
            new RecoveryPoint.File(directory + LogFiles.logName(expired.get().end()), List.of()));
      }
    }
    return new RecoveryPoint(point.manifest(), point.problems(), files);
  }

  /**
   * Builds an index from the point's checkpoint and lists of remote segments.
   *
   * @param current gives the names and retention; any other topic is named by its ID
   */
  public PointIndex derive(RecoveryPoint point, List<LogSummary> current) throws IOException {
    Map<String, ByteBuffer> files =
        read(point, path -> path.equals("checkpoint") || path.endsWith("/remote"));
    Map<UUID, LogSummary> topics = new HashMap<>();
    current.forEach(log -> topics.put(log.id().topicId(), log));
    List<LogSummary> logs = new ArrayList<>();
    for (CheckpointEntry entry :
        Checkpoint.decode(Path.of("checkpoint"), Objects.requireNonNull(files.get("checkpoint")))
            .entries()) {
      Path path = LogFiles.remote(LogFiles.partition(Path.of(""), entry.id()));
      ByteBuffer remote = files.get(path.toString());
      LogSummary topic = topics.get(entry.id().topicId());
      logs.add(
          new LogSummary(
              entry.id(),
              topic == null ? entry.id().topicId().toString() : topic.topic(),
              topic == null ? Retention.UNLIMITED : topic.retention(),
              entry.start(),
              entry.durable(),
              entry.end(),
              point.manifest().createdMs(),
              remote == null
                  ? List.of()
                  : RemoteManifest.decode(path, remote).from(entry.start()).segments(),
              new LogSummary.SinceOpen(entry.openOffset(), 0, 0, Long.MIN_VALUE, false)));
    }
    return PointIndex.of(logs, point, List.of());
  }

  /** Downloads small files onto the heap. */
  public Map<String, ByteBuffer> read(RecoveryPoint point, Predicate<String> paths)
      throws IOException {
    Map<String, ByteBuffer> files = new HashMap<>();
    for (RecoveryPoint.File file : point.files()) {
      if (paths.test(file.path())) {
        files.put(
            file.path(),
            ByteBuffer.allocate(Math.toIntExact(file.bytes())).order(ByteOrder.LITTLE_ENDIAN));
      }
    }
    var listener =
        new ArchiveReader.Listener() {
          private String path = "";

          @Override
          public void onFile(String next) {
            path = next;
          }

          @Override
          public void onData(ByteBuffer bytes) {
            Objects.requireNonNull(files.get(path)).put(bytes);
          }
        };
    new PointDownload(prefix.bucket(), executor, listener).run(point, paths);
    files.values().forEach(ByteBuffer::flip);
    return files;
  }
}
