package io.minikafka.log.recoverypoint.store;

import io.minikafka.PartitionId;
import io.minikafka.log.backup.LogSummary;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.partition.Retention;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The offsets that a recovery point restores, and the objects that it needs for them. The owner
 * replaces an old point's index when its records pass their retention.
 *
 * @param topics sorted by ID
 * @param packs those of all files other than segments and their indexes
 * @param losses the records that an earlier point had, and that the data directory lost unnoticed
 */
public record PointIndex(List<Topic> topics, List<Pack> packs, List<Loss> losses) {
  public static final PointIndex EMPTY = new PointIndex(List.of(), List.of(), List.of());

  /**
   * @param partitions sorted by number
   */
  public record Topic(UUID id, String name, Retention retention, List<Partition> partitions) {}

  /**
   * @param start the log start at the time of the point
   * @param keptFrom the log start after a restore; the records from {@code start} to it have passed
   *     their retention
   * @param remote the remote segments from {@code keptFrom}
   * @param packs those of its local segments and their indexes
   */
  public record Partition(
      int number,
      long start,
      long keptFrom,
      long durable,
      long end,
      long lastAppendMs,
      List<RemoteSegment> remote,
      List<Pack> packs) {

    /** Whether all its records have passed their retention, so that its segment files are gone. */
    public boolean isExpired() {
      return keptFrom > start && keptFrom == end;
    }

    public Partition from(long offset) {
      return offset <= keptFrom
          ? this
          : new Partition(
              number,
              start,
              offset,
              durable,
              end,
              lastAppendMs,
              remote.stream().filter(segment -> segment.nextOffset() > offset).toList(),
              offset == end ? List.of() : packs);
    }
  }

  /** The offsets from {@code from} up to, but not including, {@code to}. */
  public record Loss(PartitionId id, long from, long to) {}

  public static PointIndex of(List<LogSummary> logs, RecoveryPoint point, List<Loss> losses) {
    Map<Optional<PartitionId>, Set<Pack>> packs = new HashMap<>();
    for (RecoveryPoint.File file : point.files()) {
      Set<Pack> used = packs.computeIfAbsent(segmentOwner(file.path()), _ -> new LinkedHashSet<>());
      file.extents().forEach(extent -> used.add(extent.pack()));
    }
    Map<UUID, Topic> topics = new TreeMap<>();
    for (LogSummary log : logs) {
      Set<Pack> used = Objects.requireNonNullElse(packs.remove(Optional.of(log.id())), Set.of());
      topics
          .computeIfAbsent(
              log.id().topicId(),
              id -> new Topic(id, log.topic(), log.retention().asIndexed(), new ArrayList<>()))
          .partitions
          .add(
              new Partition(
                  log.id().partition(),
                  log.start(),
                  log.start(),
                  log.durable(),
                  log.end(),
                  log.lastAppendMs(),
                  log.remote(),
                  List.copyOf(used)));
    }
    topics
        .values()
        .forEach(topic -> topic.partitions.sort(Comparator.comparingInt(Partition::number)));
    return new PointIndex(
        List.copyOf(topics.values()),
        packs.values().stream().flatMap(Set::stream).distinct().toList(),
        losses);
  }

  /** The partition of a path in a point, if the file is a segment or an index of one. */
  public static Optional<PartitionId> segmentOwner(String path) {
    return LogFiles.isSegmentOrIndex(path.substring(path.lastIndexOf('/') + 1))
        ? owner(path)
        : Optional.empty();
  }

  public static Optional<PartitionId> owner(String path) {
    String[] names = path.split("/", -1);
    return names.length == 3 && LogFiles.isPartition(names[1])
        ? LogFiles.topicId(names[0]).map(id -> new PartitionId(id, Integer.parseInt(names[1])))
        : Optional.empty();
  }

  public Optional<Topic> topic(UUID id) {
    int at =
        Collections.binarySearch(
            topics,
            new Topic(id, "", Retention.UNLIMITED, List.of()),
            Comparator.comparing(Topic::id));
    return at < 0 ? Optional.empty() : Optional.of(topics.get(at));
  }

  public Optional<Partition> partition(PartitionId id) {
    List<Partition> all = topic(id.topicId()).map(Topic::partitions).orElse(List.of());
    // A derived index omits the partitions that were never written.
    return all.subList(0, Math.min(all.size(), id.partition() + 1)).reversed().stream()
        .filter(partition -> partition.number == id.partition())
        .findFirst();
  }

  /** A partition's entry in the point's checkpoint, as a restore must write it. */
  public CheckpointEntry apply(CheckpointEntry entry) {
    return partition(entry.id())
        .filter(kept -> kept.keptFrom > kept.start)
        .map(kept ->
            new CheckpointEntry(
                entry.id(),
                entry.logEpoch(),
                kept.keptFrom,
                entry.durable(),
                entry.openOffset(),
                entry.end(),
                kept.isExpired() ? 0 : entry.endPosition(),
                kept.isExpired() ? 0 : entry.lastMarkerCrc()))
        .orElse(entry);
  }

  public Stream<Partition> partitions() {
    return topics.stream().flatMap(topic -> topic.partitions.stream());
  }

  public Stream<Pack> allPacks() {
    return Stream.concat(packs.stream(), partitions().flatMap(one -> one.packs.stream()));
  }

  public Stream<RemoteSegment> remoteSegments() {
    return partitions().flatMap(one -> one.remote.stream());
  }

  /** The sizes of the packs and remote segments that a restore needs. */
  public Map<UUID, Integer> objects() {
    Map<UUID, Integer> sizes = new HashMap<>();
    allPacks().forEach(pack -> sizes.put(pack.id(), pack.bytes()));
    remoteSegments().forEach(segment -> sizes.merge(segment.id(), segment.bytes(), Math::max));
    return sizes;
  }
}
