package io.minikafka.log.recoverypoint.restore;

import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.recoverypoint.PartCheck;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.log.remote.RemoteSegment;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;

/**
 * Finds what the bucket lacks of recovery points, for one restore. Each segment is checked once.
 */
final class PointCheck {
  private static final int PARALLEL_REQUESTS = 16;

  private final Prefix prefix;
  private final Executor executor;
  private final Map<RemoteSegment, List<OffsetRange>> checked = new HashMap<>();
  private final Set<UUID> unreadablePacks = new HashSet<>();

  PointCheck(Prefix prefix, Executor executor) {
    this.prefix = prefix;
    this.executor = executor;
  }

  void onUnreadable(Pack pack) {
    unreadablePacks.add(pack.id());
  }

  PartCheck.Missing missingParts(PointIndex index) throws IOException {
    List<RemoteSegment> all =
        index
            .partitions()
            .filter(one -> one.keptFrom() < one.end())
            .flatMap(one -> one.remote().stream())
            .toList();
    List<RemoteSegment> unknown = all.stream().filter(one -> !checked.containsKey(one)).toList();
    PartCheck.Missing found =
        new PartCheck(prefix.bucket(), executor, PARALLEL_REQUESTS).run(unknown);
    unknown.forEach(one -> checked.put(one, found.bySegment().getOrDefault(one, List.of())));
    Map<RemoteSegment, List<OffsetRange>> missing = new HashMap<>();
    all.forEach(one -> missing.put(one, checked.getOrDefault(one, List.of())));
    missing.values().removeIf(List::isEmpty);
    return new PartCheck.Missing(missing);
  }

  /** Tells the operator which point to restore instead of one that has failed. */
  String alternativeTo(HistoryEntry failed, PointHistory history) {
    try {
      Set<UUID> stored = new HashSet<>();
      prefix.forEachRecoveryObject(stored::add);
      stored.removeAll(unreadablePacks);
      // A later point would not undo what the operator wants to undo.
      for (HistoryEntry entry :
          history.entries().subList(0, history.entries().indexOf(failed)).reversed()) {
        if (!entry.point().equals(failed.point()) && isComplete(entry, stored)) {
          return "restore the newest complete point before it with 'backup restore --at %s'"
              .formatted(Instant.ofEpochMilli(entry.timeMs()));
        }
      }
      return "no earlier point is complete";
    } catch (IOException e) {
      return "earlier points could not be checked: " + e.getMessage();
    }
  }

  private boolean isComplete(HistoryEntry entry, Set<UUID> stored) throws IOException {
    if (entry.problems() > 0 || !stored.contains(entry.point())) {
      return false;
    }
    try {
      StoredPoints points = new StoredPoints(prefix.bucket(), executor);
      PointIndex index = points.index(entry);
      PartCheck.Missing missing = missingParts(index);
      if (index.partitions().anyMatch(one -> !missing.in(one.remote(), one.keptFrom()).isEmpty())) {
        return false;
      }
      RecoveryPoint point = points.files(entry, index);
      return point.problems().isEmpty() && stored.containsAll(point.packIds());
    } catch (IOException e) {
      if (Prefix.isLost(e)) {
        return false;
      }
      throw e;
    }
  }
}
