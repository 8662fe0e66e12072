package io.minikafka.log.recoverypoint;

import io.minikafka.log.part.RemoteSegment;
import java.io.IOException;
import java.lang.System.Logger.Level;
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
  private static final System.Logger LOG = System.getLogger(HistoryScan.class.getName());

  private final Prefix prefix;
  private final StoredPoints stored;
  private final PointWriter points;
  private final NeededObjects needed = new NeededObjects();
  private final Set<List<UUID>> scanned = new HashSet<>();
  private boolean unreadable;

  HistoryScan(Prefix prefix, Executor executor, PointWriter points) {
    this.prefix = prefix;
    this.stored = new StoredPoints(prefix.bucket(), executor);
    this.points = points;
  }

  /** Reads further points while the condition holds. Returns whether all have been read. */
  boolean read(BooleanSupplier mayContinue) throws IOException {
    // The newest first, because it has the full size of each remote segment.
    for (HistoryEntry entry : points.history().entries().reversed()) {
      if (!scanned.contains(ownObjects(entry))) {
        if (!mayContinue.getAsBoolean()) {
          return false;
        }
        scanned.add(ownObjects(scan(entry)));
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
  void onListed() throws IOException {
    points.setHistoryBytes(
        Math.max(
            0,
            needed.bytes()
                - points.index().objects().values().stream().mapToLong(bytes -> bytes).sum()));
    // The hourly check of parts reports the latest point's segments, with their offsets.
    Set<UUID> live =
        points
            .index()
            .partitions()
            .flatMap(one -> one.remote().stream())
            .map(RemoteSegment::id)
            .collect(Collectors.toSet());
    Predicate<UUID> missing = id -> needed.isMissing(id) && !live.contains(id);
    for (HistoryEntry entry : points.history().entries()) {
      boolean lacking =
          (unreadable || !needed.isComplete())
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
          ownObjects(entry).equals(ownObjects(points.history().latest()))
              ? points.index()
              : stored.index(entry));
    } catch (IOException e) {
      if (Prefix.isLost(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static List<UUID> ownObjects(HistoryEntry entry) {
    return entry.index().equals(HistoryEntry.NO_INDEX)
        ? List.of(entry.point())
        : List.of(entry.point(), entry.index());
  }

  private static Map<UUID, Integer> objects(HistoryEntry entry, PointIndex index) {
    Map<UUID, Integer> sizes = index.objects();
    ownObjects(entry).forEach(id -> sizes.put(id, 0));
    return sizes;
  }
}
