package io.minikafka.log.recoverypoint.restore;

import io.minikafka.PartitionId;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ParallelRequests;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.partition.admin.PointSummary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** Lists the recovery points of a prefix, and finds topics in them. Thread-safe; blocks. */
public final class TopicPoints {
  static final String CATALOG = "meta/topics";
  private static final String SCHEDULE_PAUSES = "meta/schedule-pauses";

  /** Each holds an index on the heap. */
  private static final int PARALLEL_READS = 4;

  private final Bucket bucket;
  private final Executor executor;
  private final StoredPoints points;
  private final CatalogReader catalogs;

  /** Finds the topics' names in the value of a catalog. */
  public interface CatalogReader {
    Map<UUID, String> names(ByteBuffer catalog) throws IOException;
  }

  public TopicPoints(Bucket bucket, Executor executor, CatalogReader catalogs) {
    this.bucket = bucket;
    this.executor = executor;
    this.points = new StoredPoints(bucket, executor);
    this.catalogs = catalogs;
  }

  /**
   * Visits every topic of every point, newest first. Returns the points that are missing or
   * corrupt.
   */
  public List<HistoryEntry> forEach(Consumer<SavedTopic> visitor) throws IOException {
    List<HistoryEntry> unreadable = new ArrayList<>();
    read(points.history().entries().reversed(), topics -> topics.forEach(visitor), unreadable::add);
    return unreadable;
  }

  /**
   * The points, oldest first.
   *
   * @param name unless empty, only the points that may have a topic of this name are listed
   * @param isDeleted knows of the deletions since the latest point
   */
  public List<PointSummary> list(String name, Predicate<UUID> isDeleted) throws IOException {
    List<HistoryEntry> entries = points.history().entries();
    if (entries.isEmpty()) {
      throw new IOException(
          bucket + " has no recovery point; check the bucket, prefix and endpoint");
    }
    if (name.isEmpty()) {
      return entries.stream().map(entry -> summary(entry, 0, 0, Optional.empty())).toList();
    }
    List<PointSummary> found = new ArrayList<>();
    var newest = new AtomicReference<List<SavedTopic>>();
    read(
        entries.reversed(),
        topics -> {
          newest.compareAndSet(null, topics);
          for (SavedTopic one : topics) {
            if (one.name().equals(name)) {
              boolean deleted =
                  isDeleted.test(one.id())
                      || Objects.requireNonNull(newest.get()).stream()
                          .map(SavedTopic::id)
                          .noneMatch(one.id()::equals);
              found.add(
                  summary(one.entry(), one.offsets(), one.expiredOffsets(), Optional.of(deleted)));
            }
          }
        },
        lost -> found.add(summary(lost.lackingObjects(true), 0, 0, Optional.empty())));
    return found.reversed();
  }

  private static PointSummary summary(
      HistoryEntry entry, long offsets, long expired, Optional<Boolean> deleted) {
    List<PointSummary.Event> events = new ArrayList<>();
    for (HistoryEntry.Event event : entry.events()) {
      String kind = event.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
      events.add(new PointSummary.Event(kind, event.topic()));
    }
    Instant time = Instant.ofEpochMilli(entry.timeMs());
    return new PointSummary(
        time, entry.problems(), entry.lacksObjects(), events, offsets, expired, deleted);
  }

  private void read(
      List<HistoryEntry> entries,
      Consumer<List<SavedTopic>> visitor,
      Consumer<HistoryEntry> unreadable)
      throws IOException {
    for (int from = 0; from < entries.size(); from += PARALLEL_READS) {
      List<HistoryEntry> some =
          entries.subList(from, Math.min(entries.size(), from + PARALLEL_READS));
      var found = new AtomicReferenceArray<Optional<List<SavedTopic>>>(some.size());
      ParallelRequests.run(
          executor, PARALLEL_READS, some.size(), i -> found.set(i, ifReadable(some.get(i))));
      for (int i = 0; i < some.size(); i++) {
        HistoryEntry entry = some.get(i);
        found.get(i).ifPresentOrElse(visitor, () -> unreadable.accept(entry));
      }
    }
  }

  private Optional<List<SavedTopic>> ifReadable(HistoryEntry entry) throws IOException {
    try {
      return Optional.of(topics(entry));
    } catch (IOException e) {
      if (e instanceof BucketException failure && !failure.isMissing()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private List<SavedTopic> topics(HistoryEntry entry) throws IOException {
    PointIndex index = points.index(entry);
    // An index that was derived from a point's files lacks names.
    boolean unnamed =
        index.topics().stream().anyMatch(topic -> topic.name().equals(topic.id().toString()));
    Map<UUID, String> names =
        unnamed
            ? catalogs.names(catalog(points.read(points.files(entry, index), CATALOG::equals)))
            : Map.of();
    ToIntFunction<String> problems = problemsByTopic(entry, index);
    List<SavedTopic> topics = new ArrayList<>();
    for (PointIndex.Topic topic : index.topics()) {
      String name = names.getOrDefault(topic.id(), topic.name());
      topics.add(SavedTopic.of(entry, topic, name, problems.applyAsInt(name)));
    }
    return topics;
  }

  /** Only the list of a point's files names their topics, so it is read only if there are any. */
  private ToIntFunction<String> problemsByTopic(HistoryEntry entry, PointIndex index)
      throws IOException {
    if (entry.problems() == 0) {
      return _ -> 0;
    }
    try {
      Map<String, Integer> counts = new HashMap<>();
      points
          .files(entry, index)
          .problems()
          .forEach(one -> counts.merge(one.topic(), 1, Integer::sum));
      return name -> counts.getOrDefault(name, 0);
    } catch (IOException e) {
      if (Prefix.isLost(e)) {
        return _ -> entry.problems();
      }
      throw e;
    }
  }

  /** The topic in the latest point. */
  public Optional<SavedTopic> latest(UUID id) throws IOException {
    PointHistory history = points.history();
    return history.entries().isEmpty()
        ? Optional.empty()
        : topics(history.latest()).stream().filter(topic -> topic.id().equals(id)).findAny();
  }

  /** The offset of each partition's next record in a point; empty if its files are lost. */
  public Map<PartitionId, Long> resumeOffsets(HistoryEntry entry) throws IOException {
    try {
      RecoveryPoint point = points.files(entry, points.index(entry));
      return RestoredPoint.resumeOffsets(points.read(point, RestoredPoint.CARRIED_OVER::contains));
    } catch (IOException e) {
      if (Prefix.isLost(e)) {
        return Map.of();
      }
      throw e;
    }
  }

  public TopicDownload open(SavedTopic topic) throws IOException {
    PointIndex index = points.index(topic.entry());
    RecoveryPoint point = points.files(topic.entry(), index);
    Map<String, ByteBuffer> files =
        points.read(point, Set.of(CATALOG, SCHEDULE_PAUSES, "checkpoint")::contains);
    List<CheckpointEntry> checkpoint =
        Checkpoint.decode(Path.of("checkpoint"), required(files, "checkpoint")).entries();
    ByteBuffer file = files.get(SCHEDULE_PAUSES);
    Optional<ByteBuffer> pauses =
        file == null
            ? Optional.empty()
            : Optional.of(LocalMeta.decode(Path.of(SCHEDULE_PAUSES), file).value());
    return new TopicDownload(
        new TopicDownload.Source(
            bucket, executor, point, index, checkpoint, catalog(files), pauses),
        topic.id(),
        topic.name());
  }

  private static ByteBuffer catalog(Map<String, ByteBuffer> files) throws IOException {
    return LocalMeta.decode(Path.of(CATALOG), required(files, CATALOG)).value();
  }

  private static ByteBuffer required(Map<String, ByteBuffer> files, String path)
      throws IOException {
    return Optional.ofNullable(files.get(path))
        .orElseThrow(() -> new IOException("the recovery point has no file " + path));
  }
}
