package io.minikafka.log.recoverypoint;

import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.log.remote.RemoteSegment;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One pass over the history, which may take several rounds. It applies retention to the points,
 * collects what they need, and then flags those whose objects a listing has not shown.
 */
final class HistoryScan {
  /** Limits the memory. Of further segments, only the existence is checked, and not each part. */
  private static final int MAX_CHECKED_SEGMENTS = 5_000;

  static final int PARALLEL_CHECKS = 16;

  private static final System.Logger LOG = System.getLogger(HistoryScan.class.getName());

  private final Prefix prefix;
  private final StoredPoints stored;
  private final PointWriter points;
  private final NeededObjects needed = new NeededObjects();
  private final Set<List<UUID>> scanned = new HashSet<>();
  private boolean unreadable;

  /** The latest point's remote segments, which every check of parts includes. */
  private final Map<UUID, RemoteSegment> live = new HashMap<>();

  private final Map<Branch, RemoteSegment> historyOnly = new HashMap<>();
  private final PartCheck parts;
  private int restores;

  /**
   * Versions of a segment of which the newest has all parts. A restore keeps the segment's ID, and
   * continues it with other parts.
   */
  private record Branch(UUID segment, UUID topic, int restoresSince) {}

  HistoryScan(Prefix prefix, Executor executor, PointWriter points) {
    this.prefix = prefix;
    this.stored = new StoredPoints(prefix.bucket(), executor);
    this.points = points;
    this.parts = new PartCheck(prefix.bucket(), executor, PARALLEL_CHECKS);
    points.index().remoteSegments().forEach(segment -> live.put(segment.id(), segment));
  }

  /** Reads further points while the condition holds. Returns whether all have been read. */
  boolean read(BooleanSupplier mayContinue) throws IOException {
    // The newest first, because it has the full size of each remote segment.
    for (HistoryEntry entry : points.history().entries().reversed()) {
      if (!scanned.contains(entry.objects())) {
        if (!mayContinue.getAsBoolean()) {
          return false;
        }
        scanned.add(scan(entry).objects());
      }
    }
    return true;
  }

  private HistoryEntry scan(HistoryEntry entry) throws IOException {
    Optional<PointIndex> index = index(entry);
    if (index.isEmpty()) {
      unreadable = true;
      return entry;
    }
    points.eventLimit.noteEmptyTopics(entry.events(), index.get());
    PointIndex kept =
        HistoryRules.applyRetention(points.history(), entry, index.get(), points.index());
    HistoryEntry changed =
        kept.equals(index.get())
            ? entry
            : entry.withIndex(prefix.writeIndex(kept), entry.problems());
    points.setHistory(points.history().replacing(entry, changed));
    needed.addAll(objects(changed, kept));
    restores += entry.precedes(HistoryEntry.Kind.REPLACED) ? 1 : 0;
    kept.topics().forEach(this::addHistoryOnly);
    return changed;
  }

  private void addHistoryOnly(PointIndex.Topic topic) {
    boolean continues = restores == 0 && points.index().topic(topic.id()).isPresent();
    for (PointIndex.Partition partition : topic.partitions()) {
      for (RemoteSegment segment : partition.remote()) {
        RemoteSegment newest = live.get(segment.id());
        boolean covered = newest != null && (continues || newest.equals(segment));
        if (!covered && historyOnly.size() < MAX_CHECKED_SEGMENTS) {
          historyOnly.putIfAbsent(new Branch(segment.id(), topic.id(), restores), segment);
        }
      }
    }
  }

  List<RemoteSegment> historyOnly() {
    return List.copyOf(historyOnly.values());
  }

  NeededObjects needed() {
    return needed;
  }

  /** False if a point is unreadable, and so may need any object. */
  boolean knowsAllNeeds() {
    return !unreadable;
  }

  /** Call after every object in the bucket was passed to {@link #needed}. */
  void onListed(PartMonitor.Losses losses) throws IOException {
    points.setHistoryBytes(
        Math.max(
            0,
            needed.bytes()
                - points.index().objects().values().stream().mapToLong(bytes -> bytes).sum()));
    Map<RemoteSegment, List<OffsetRange>> checked = new HashMap<>(losses.missing().bySegment());
    Set<UUID> incomplete =
        checked.keySet().stream().map(RemoteSegment::id).collect(Collectors.toSet());
    boolean anyMissing = unreadable || !needed.isComplete() || !incomplete.isEmpty();
    for (HistoryEntry entry : points.history().entries()) {
      boolean lacking =
          (entry.lacksObjects() && !losses.known())
              || (anyMissing && lacksObjects(entry, incomplete, checked));
      points.setHistory(points.history().replacing(entry, entry.lackingObjects(lacking)));
    }
    HistoryEntry latest = points.history().latest();
    if (losses.known()) {
      points.setLacksParts(lacksParts(points.index(), incomplete, checked));
    }
    if (lacksFiles(latest, points.index())) {
      LOG.log(
          Level.WARNING,
          "{0} has lost objects of the recovery point, which are uploaded again; check its lifecycle rules",
          prefix.bucket());
      points.uploadAgain(needed::isMissing);
    }
  }

  private boolean lacksObjects(
      HistoryEntry entry, Set<UUID> incomplete, Map<RemoteSegment, List<OffsetRange>> checked)
      throws IOException {
    Optional<PointIndex> index = index(entry);
    return index.isEmpty()
        || lacksFiles(entry, index.get())
        || lacksParts(index.get(), incomplete, checked);
  }

  private boolean lacksFiles(HistoryEntry entry, PointIndex index) {
    return Stream.concat(entry.objects().stream(), index.allPacks().map(Pack::id))
        .anyMatch(needed::isMissing);
  }

  /** An earlier version of an incomplete segment may not need the lost part, so each is checked. */
  private boolean lacksParts(
      PointIndex index, Set<UUID> incomplete, Map<RemoteSegment, List<OffsetRange>> checked)
      throws IOException {
    var missing = new PartCheck.Missing(checked);
    if (missing.affects(index)
        || index.remoteSegments().anyMatch(one -> needed.isMissing(one.id()))) {
      return true;
    }
    List<RemoteSegment> unknown =
        index
            .remoteSegments()
            .filter(one -> incomplete.contains(one.id()) && !checked.containsKey(one))
            .toList();
    unknown.forEach(one -> checked.put(one, List.of()));
    checked.putAll(parts.run(unknown).bySegment());
    return missing.affects(index);
  }

  private Optional<PointIndex> index(HistoryEntry entry) throws IOException {
    try {
      return Optional.of(
          entry.objects().equals(points.history().latest().objects())
              ? points.index()
              : stored.index(entry));
    } catch (IOException e) {
      if (Prefix.isLost(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static Map<UUID, Integer> objects(HistoryEntry entry, PointIndex index) {
    Map<UUID, Integer> sizes = index.objects();
    entry.objects().forEach(id -> sizes.put(id, 0));
    return sizes;
  }
}
