package io.minikafka.log.recoverypoint;

import io.minikafka.log.recoverypoint.store.HistoryEntry;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One pass over the history, which may take several rounds. It applies retention to the points,
 * collects what they need, and then flags those whose objects a listing has not shown.
 */
final class HistoryScan {
  /** Limits the memory. Of further segments, only the existence is checked, and not each part. */
  private static final int MAX_CHECKED_SEGMENTS = 5_000;

  private static final System.Logger LOG = System.getLogger(HistoryScan.class.getName());

  private final Prefix prefix;
  private final StoredPoints stored;
  private final PointWriter points;
  private final NeededObjects needed = new NeededObjects();
  private final Set<List<UUID>> scanned = new HashSet<>();
  private boolean unreadable;

  /** The latest point's remote segments. The check of parts reports their losses itself. */
  private final Set<UUID> live;

  private final Map<UUID, RemoteSegment> historyOnly = new HashMap<>();

  HistoryScan(Prefix prefix, Executor executor, PointWriter points) {
    this.prefix = prefix;
    this.stored = new StoredPoints(prefix.bucket(), executor);
    this.points = points;
    this.live =
        points
            .index()
            .remoteSegments()
            .map(RemoteSegment::id)
            .collect(Collectors.toCollection(HashSet::new));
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
    PointIndex kept =
        HistoryRules.applyRetention(points.history(), entry, index.get(), points.index());
    HistoryEntry changed =
        kept.equals(index.get())
            ? entry
            : entry.withIndex(prefix.writeIndex(kept), entry.problems());
    points.setHistory(points.history().replacing(entry, changed));
    needed.addAll(objects(changed, kept));
    kept.remoteSegments()
        .filter(
            segment -> !live.contains(segment.id()) && historyOnly.size() < MAX_CHECKED_SEGMENTS)
        .forEach(segment -> historyOnly.putIfAbsent(segment.id(), segment));
    return changed;
  }

  NeededObjects needed() {
    return needed;
  }

  /** False if a point is unreadable, and so may need any object. */
  boolean knowsAllNeeds() {
    return !unreadable;
  }

  /** Call after every object in the bucket was passed to {@link #needed}. */
  void onListed(BucketBackup.RemoteSegments segments) throws IOException {
    points.setHistoryBytes(
        Math.max(
            0,
            needed.bytes()
                - points.index().objects().values().stream().mapToLong(bytes -> bytes).sum()));
    points.index().remoteSegments().forEach(segment -> live.add(segment.id()));
    Set<UUID> incomplete =
        segments.checkAlso(List.copyOf(historyOnly.values())).bySegment().keySet().stream()
            .map(RemoteSegment::id)
            .collect(Collectors.toSet());
    Predicate<UUID> missing =
        id -> (needed.isMissing(id) || incomplete.contains(id)) && !live.contains(id);
    boolean anyMissing =
        unreadable || !needed.isComplete() || historyOnly.keySet().stream().anyMatch(missing);
    for (HistoryEntry entry : points.history().entries()) {
      boolean lacking =
          anyMissing
              && index(entry)
                  .map(index -> objects(entry, index).keySet().stream().anyMatch(missing))
                  .orElse(true);
      points.setHistory(points.history().replacing(entry, entry.lackingObjects(lacking)));
    }
    if (points.history().latest().lacksObjects()) {
      LOG.log(
          Level.WARNING,
          "{0} has lost objects of the recovery point, which are uploaded again; check its lifecycle rules",
          prefix.bucket());
      points.uploadAgain(missing);
    }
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
