package io.minikafka.log.recoverypoint;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.directory.Backup;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.backup.LogSummary;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Event;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Kind;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.PointIndex.Loss;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores recovery points, and maintains the history that the next head will hold. It assumes that
 * no other owner has written to the prefix since it was created.
 */
final class PointWriter {
  private static final long MAX_CLOCK_STEP_MS = 5 * HistoryRules.MINUTE_MS;

  private static final System.Logger LOG = System.getLogger(PointWriter.class.getName());

  private final Prefix prefix;
  private final MetaStore meta;
  private final StoredPoints stored;
  private final BucketBackup.Snapshots snapshots;
  private final BucketBackup.Dependencies dependencies;
  private final UploadedFiles uploaded = new UploadedFiles();
  final EventLimit eventLimit;

  private PointHistory history = PointHistory.EMPTY;

  // The latest point. It is null if its object must not be used again.
  private @Nullable RecoveryPoint point;
  private PointIndex index = PointIndex.EMPTY;
  private List<Backup.Problem> problems = List.of();

  // The latest snapshot.
  private long timeMs;
  private long timeNanos;

  /** Whether another process has written the latest point. */
  private boolean restarted;

  /** The wall clock minus the monotonic one, when they were last compared. */
  private long clockOffsetMs;

  private boolean clockJumped;

  private long historyBytes;

  /** Whether the bucket has lost parts of live segments, which each new point then lacks too. */
  private boolean lacksParts;

  PointWriter(
      Prefix prefix,
      MetaStore meta,
      BucketBackup.Snapshots snapshots,
      BucketBackup.Dependencies dependencies) {
    this.prefix = prefix;
    this.meta = meta;
    this.stored = new StoredPoints(prefix.bucket(), dependencies.executor());
    this.snapshots = snapshots;
    this.dependencies = dependencies;
    this.eventLimit = new EventLimit(dependencies.timers()::nanoTime);
    this.timeNanos = dependencies.timers().nanoTime();
    this.clockOffsetMs = clockOffsetMs();
  }

  /**
   * Call before a round's first request, because S3 refuses all of them while the clock is wrong.
   */
  void checkClock() {
    long offsetMs = clockOffsetMs();
    clockJumped |= Math.abs(offsetMs - clockOffsetMs) > MAX_CLOCK_STEP_MS;
    clockOffsetMs = offsetMs;
  }

  private long clockOffsetMs() {
    return dependencies.wallClock().millis()
        - NANOSECONDS.toMillis(dependencies.timers().nanoTime());
  }

  /** Continues from this directory's head, whose extents need not be uploaded again. */
  void resume(Head head) throws IOException {
    history = head.history();
    lacksParts = history.latest().lacksObjects();
    timeMs = head.timeMs();
    restarted = true;
    try {
      if (isIndexed()) {
        index = stored.index(history.latest());
      }
      point = prefix.readPoint(head.point());
      point.files().forEach(file -> uploaded.put(file, null));
      problems = point.problems();
    } catch (IOException e) {
      onUnreadable(e);
    }
  }

  private boolean isIndexed() {
    return !history.latest().index().equals(HistoryEntry.NO_INDEX);
  }

  private void onUnreadable(IOException failure) throws IOException {
    if (!Prefix.isLost(failure)) {
      throw failure;
    }
    LOG.log(
        Level.WARNING, "Replacing a recovery point that cannot be read: {0}", failure.getMessage());
    history = history.replacing(history.latest(), history.latest().lackingObjects(true));
    uploadAgain(_ -> true);
  }

  /** Takes a snapshot, and makes it the latest point unless nothing has changed. */
  void store() throws IOException {
    uploaded.retireSparsePacks();
    uploaded.archives().load(meta);
    RecoveryPoint taken;
    List<LogSummary> logs;
    long nowNanos;
    try (IncrementalSnapshot snapshot = takeSnapshot();
        PackWriter packs =
            new PackWriter(prefix, snapshot, dependencies.executor(), dependencies.packUploads())) {
      nowNanos = dependencies.timers().nanoTime();
      logs = snapshot.logs();
      uploaded.archives().save(meta);
      taken = new SnapshotUpload(snapshot, uploaded, packs).run();
    }
    indexPrevious(logs);
    long nowMs = taken.manifest().createdMs();
    PointChanges changes = new PointChanges(index, logs);
    List<Loss> losses = new ArrayList<>(changes.earlierLosses());
    List<Backup.Problem> found = new ArrayList<>(taken.problems());
    if (restarted) {
      losses.addAll(changes.lossesAtStartup(taken.problems(), nowMs));
    }
    losses.forEach(loss -> found.add(changes.problem(loss)));
    long elapsedMs = NANOSECONDS.toMillis(nowNanos - timeNanos);
    List<Event> events = new ArrayList<>(changes.events(timeMs, nowMs));
    eventLimit.noteEmptyTopics(events, index);
    events.addAll(brokerEvents(found, nowMs - timeMs - elapsedMs));
    append(
        new RecoveryPoint(taken.manifest(), found, taken.files()),
        PointIndex.of(changes.logsToIndex(), taken, losses),
        events,
        elapsedMs);
    timeMs = nowMs;
    timeNanos += MILLISECONDS.toNanos(elapsedMs);
    restarted = false;
    clockJumped = false;
  }

  private IncrementalSnapshot takeSnapshot() throws IOException {
    return switch (snapshots.take(uploaded).join()) {
      case Result.Done<IncrementalSnapshot>(IncrementalSnapshot snapshot) -> snapshot;
      case Result.Refused<IncrementalSnapshot>(Refusal why) -> throw new IOException(why.message());
    };
  }

  private void indexPrevious(List<LogSummary> logs) throws IOException {
    if (point == null || isIndexed()) {
      return;
    }
    try {
      index = restarted ? stored.derive(point, logs) : index;
    } catch (IOException e) {
      onUnreadable(e);
      // The new point may share the unreadable packs.
      throw e;
    }
    history =
        history.replacing(
            history.latest(),
            history.latest().withIndex(prefix.writeIndex(index), problems.size()));
  }

  /**
   * @param clockStepMs how much further the wall clock has moved than the monotonic one
   */
  private List<Event> brokerEvents(List<Backup.Problem> found, long clockStepMs) {
    List<Event> events = new ArrayList<>();
    if (restarted) {
      events.add(Event.of(Kind.RESTART));
    }
    if (clockJumped
        || clockStepMs < -MAX_CLOCK_STEP_MS
        || clockStepMs > (restarted ? HistoryRules.HOUR_MS : MAX_CLOCK_STEP_MS)) {
      events.add(Event.of(Kind.CLOCK_JUMP));
    }
    if (found.size() > problems.size()
        || !PointChanges.partitionsOf(problems).containsAll(PointChanges.partitionsOf(found))) {
      events.add(Event.of(Kind.DATA_LOST));
    }
    return events;
  }

  private void append(RecoveryPoint next, PointIndex nextIndex, List<Event> events, long elapsedMs)
      throws IOException {
    boolean sameFiles = point != null && next.hasContentOf(point);
    if (sameFiles && nextIndex.equals(index) && events.isEmpty()) {
      history = history.after(elapsedMs);
      return;
    }
    UUID id = sameFiles ? history.latest().point() : prefix.writePoint(next);
    history =
        history
            .after(elapsedMs)
            .append(
                id,
                prefix.writeIndex(nextIndex),
                next.manifest().createdMs(),
                next.problems().size(),
                events);
    history = history.replacing(history.latest(), history.latest().lackingObjects(lacksParts));
    Map<UUID, Integer> replaced = index.objects();
    replaced.keySet().removeAll(nextIndex.objects().keySet());
    historyBytes += replaced.values().stream().mapToLong(bytes -> bytes).sum();
    point = next;
    index = nextIndex;
    problems = next.problems();
  }

  /** Makes the next point independent of these packs, and of the latest point's object. */
  void uploadAgain(Predicate<UUID> packs) {
    uploaded.forget(packs);
    point = null;
  }

  /** Makes the next point independent of every pack that also holds bytes of deleted files. */
  void replacePartlyUsedPacks() {
    Map<UUID, Integer> unusedBytes = new HashMap<>();
    for (RecoveryPoint.File file : Objects.requireNonNull(point).files()) {
      for (RecoveryPoint.Extent extent : file.extents()) {
        Pack pack = extent.pack();
        unusedBytes.put(
            pack.id(), unusedBytes.getOrDefault(pack.id(), pack.bytes()) - extent.length());
      }
    }
    uploadAgain(id -> unusedBytes.getOrDefault(id, 1) > 0);
  }

  /** Makes the next point independent of the packs that the bucket has lost or truncated. */
  void replaceLostPacks() throws IOException {
    Map<String, Pack> lost = new HashMap<>();
    index.allPacks().forEach(pack -> lost.put(Prefix.recoveryKey(pack.id()), pack));
    prefix.forEachRecoveryItem(item ->
        lost.computeIfPresent(item.key(), (_, pack) -> item.size() < pack.bytes() ? pack : null));
    uploadAgain(id -> lost.containsKey(Prefix.recoveryKey(id)));
  }

  boolean lacksParts() {
    return lacksParts;
  }

  void setLacksParts(boolean lacking) {
    lacksParts = lacking;
  }

  /** Later points no longer list the losses as problems. */
  void acceptLosses() {
    index = new PointIndex(index.topics(), index.packs(), List.of());
  }

  PointHistory history() {
    return history;
  }

  /** The latest point must stay the same. */
  void setHistory(PointHistory changed) {
    history = changed;
  }

  PointIndex index() {
    return index;
  }

  /** Those of the problems that only an operator can end. */
  List<Backup.Problem> losses() {
    return problems.subList(Math.max(0, problems.size() - index.losses().size()), problems.size());
  }

  List<Backup.Problem> problems() {
    return problems;
  }

  /** When the directory last had the state of the latest point. */
  long timeMs() {
    return timeMs;
  }

  long pointBytes() {
    return point == null ? 0 : point.manifest().bytes();
  }

  /** The bytes that only earlier points need. Expired points count until it is set again. */
  long historyBytes() {
    return historyBytes;
  }

  void setHistoryBytes(long bytes) {
    historyBytes = bytes;
  }
}
