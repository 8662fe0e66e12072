package io.minikafka.log.recoverypoint;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.bucket.BucketException;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.file.Hold;
import io.minikafka.log.recoverypoint.BucketBackup.Claim;
import io.minikafka.log.recoverypoint.BucketBackup.State;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.Requests;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * The steps that keep a recovery point in the bucket. A round:
 *
 * <ol>
 *   <li>Checks the {@link Ownership}.
 *   <li>Takes a snapshot, and stores its new bytes and its list of files.
 *   <li>Checks the ownership again if that took long.
 *   <li>Writes a head that names the point and the history, also if nothing has changed. That keeps
 *       old copies of the directory locked out.
 * </ol>
 *
 * <p>Until step 4 the previous point is untouched, so a crash leaves only unused objects.
 */
final class BackupRounds {
  private static final long RECHECK_MS = 2_000;

  private static final System.Logger LOG = System.getLogger(BackupRounds.class.getName());

  private final Prefix prefix;
  private final BucketBackup.Snapshots snapshots;
  private final BucketBackup.RemoteSegments segments;
  private final BucketBackup.Settings settings;
  private final BucketBackup.Dependencies dependencies;
  private final Ownership ownership;
  private final MetaStore meta;

  private volatile State state = State.UNKNOWN;
  private volatile boolean aborted;
  private String whyNotOwner = "";
  private PointWriter points;
  private volatile ObjectCollector collector;

  /** The history in the last head that is known to be stored. */
  private PointHistory published = PointHistory.EMPTY;

  /** When the last round confirmed the ownership; empty unless it then wrote its head. */
  private OptionalLong ownerNanos = OptionalLong.empty();

  /** The time in the last head that is known to be stored. */
  private OptionalLong pointMs = OptionalLong.empty();

  /** Whether this process has read or written a head. */
  private boolean resumed;

  private long firstWriteNanos;
  private boolean lastPointStored;

  private enum Occasion {
    SCHEDULED,
    /** For a user, who cannot wait for a copy to be locked out. */
    REQUESTED,
    LAST
  }

  BackupRounds(
      Prefix prefix,
      MetaStore meta,
      BucketBackup.Snapshots snapshots,
      BucketBackup.RemoteSegments segments,
      BucketBackup.Settings settings,
      BucketBackup.Dependencies dependencies) {
    this.prefix = prefix;
    this.snapshots = snapshots;
    this.segments = segments;
    this.settings = settings;
    this.dependencies = dependencies;
    this.ownership = new Ownership(prefix, meta);
    this.meta = meta;
    this.points = new PointWriter(prefix, meta, snapshots, dependencies);
    this.collector = newCollector();
    this.firstWriteNanos = dependencies.timers().nanoTime();
  }

  private ObjectCollector newCollector() {
    return new ObjectCollector(prefix, points, segments, dependencies, settings.deleteDelayMs());
  }

  /** Any thread. */
  State state() {
    return state;
  }

  /** Any thread. */
  void abort() {
    aborted = true;
  }

  /** Any thread. Lists twice before it fails, because rounds may have replaced the listed head. */
  void checkOwner() throws IOException {
    boolean confirmed = isStillOwner();
    if (!confirmed && !isStillOwner()) {
      throw new IOException(
          prefix.bucket() + " was emptied, or another data directory has taken it");
    }
  }

  /** Any thread. */
  void checkLatestPoint() throws IOException {
    collector.checkLatestPoint();
  }

  private boolean isStillOwner() throws IOException {
    boolean wasOwner = state == State.OWNER;
    List<OwnerKey> heads = prefix.heads();
    return !wasOwner || (!heads.isEmpty() && ownership.owns(heads.getLast()));
  }

  /** Runs a round. Returns 0, or the milliseconds to wait if it is too early for one. */
  long write() throws IOException {
    return write(Occasion.SCHEDULED, () -> points.store());
  }

  /** Runs the last round of this process. */
  void finish() throws IOException {
    write(Occasion.LAST, () -> points.store());
  }

  /** Runs a round at once, and fails unless the history then has its point. */
  void capture() throws IOException {
    request(() -> points.store());
  }

  /** Writes a point that shares no object with deleted data, and drops all others. */
  void eraseHistory() throws IOException {
    request(() -> {
      points.store();
      points.replacePartlyUsedPacks();
      points.replaceLostPacks();
      points.store();
      PointHistory history = points.history();
      if (history.latest().problems() > 0 || lacksPartsNow()) {
        throw new IOException(BucketBackup.HISTORY_NEEDED);
      }
      points.setLacksParts(false);
      points.setHistory(history.withEntries(List.of(history.latest().lackingObjects(false))));
      points.setHistoryBytes(0);
      collector = newCollector();
    });
  }

  /** The hourly check may be out of date. */
  private boolean lacksPartsNow() throws IOException {
    return new PartCheck(prefix.bucket(), dependencies.executor(), HistoryScan.PARALLEL_CHECKS)
        .run(points.index().remoteSegments().toList())
        .affects(points.index());
  }

  /**
   * Stops reporting the records that the directory has lost, and the points that the bucket has.
   */
  void acceptLoss() throws IOException {
    request(() -> {
      points.acceptLosses();
      points.store();
      if (points.lacksParts()) {
        // Points that share this loss still restore other topics, or have some of its records.
        return;
      }
      PointHistory history = points.history();
      points.setHistory(
          history.withEntries(
              history.entries().stream()
                  .filter(entry -> !entry.lacksObjects() || entry.equals(history.latest()))
                  .toList()));
    });
  }

  private void request(Requests.Task storePoint) throws IOException {
    write(Occasion.REQUESTED, storePoint);
    if (ownerNanos.isEmpty()) {
      throw new IOException("this broker does not own " + prefix.bucket());
    }
  }

  /** Whether {@link #finish} has written a head with the directory's final state. */
  boolean hasStoredLastPoint() {
    return lastPointStored;
  }

  private long write(Occasion occasion, Requests.Task storePoint) throws IOException {
    boolean last = occasion == Occasion.LAST;
    ownerNanos = OptionalLong.empty();
    points.checkClock();
    long checkedNanos = dependencies.timers().nanoTime();
    List<OwnerKey> heads = prefix.heads();
    if (!mayWrite(heads)) {
      return 0;
    }
    if (!resumed && !heads.isEmpty()) {
      resume(heads);
    }
    long waitMs = NANOSECONDS.toMillis(firstWriteNanos - dependencies.timers().nanoTime());
    if (waitMs > 0 && occasion == Occasion.SCHEDULED) {
      return waitMs;
    }
    requireRunning();
    storePoint.run();
    Head head = nextHead(last);
    if (NANOSECONDS.toMillis(dependencies.timers().nanoTime() - checkedNanos) > RECHECK_MS) {
      heads = prefix.heads();
      if (heads.isEmpty() ? state == State.OWNER : !mayWrite(heads)) {
        return 0;
      }
    }
    requireRunning();
    ownership.advance(current(heads), head);
    onHeadWritten(head);
    lastPointStored = last;
    ownerNanos = OptionalLong.of(checkedNanos);
    try {
      ownership.deleteOlder(heads);
    } catch (BucketException e) {
      throw new IOException(
          "the point is stored, but old objects cannot be deleted: " + e.getMessage(), e);
    }
    return 0;
  }

  private boolean mayWrite(List<OwnerKey> heads) throws IOException {
    if (heads.isEmpty()) {
      if (state == State.OWNER) {
        forgetBucket();
        state = State.UNKNOWN;
      }
      Claim claim = compareSegments(0);
      if (claim.missingSegments() > 0) {
        return disown("%s lacks this broker's remote segments; check the bucket setting");
      }
      return claim.foreignSegments() == 0
          || disown("%s has remote segments but no owner; use another prefix, or 'bucket claim'");
    }
    if (!ownership.owns(heads.getLast())) {
      return disown(
          "%s belongs to another data directory; use another prefix, 'backup restore --bucket' or 'bucket claim'");
    }
    state = State.OWNER;
    return true;
  }

  private boolean disown(String reason) {
    forgetBucket();
    state = State.NOT_OWNER;
    whyNotOwner = reason.replace("%s", prefix.bucket().toString());
    return false;
  }

  /** What another owner has done to the objects is unknown. */
  private void forgetBucket() {
    points = new PointWriter(prefix, meta, snapshots, dependencies);
    published = PointHistory.EMPTY;
    ownerNanos = OptionalLong.empty();
    resumed = false;
    pointMs = OptionalLong.empty();
    collector = newCollector();
  }

  /** Continues from the newest head that can be read. */
  private void resume(List<OwnerKey> heads) throws IOException {
    for (OwnerKey key : heads.reversed()) {
      Head head;
      try {
        head = prefix.readHead(key);
      } catch (IOException e) {
        if (!Prefix.isLost(e)) {
          throw e;
        }
        LOG.log(
            Level.WARNING, "Replacing a recovery point that cannot be read: {0}", e.getMessage());
        continue;
      }
      resume(head, key.equals(heads.getLast()));
      break;
    }
    resumed = true;
  }

  private void resume(Head head, boolean isCurrent) throws IOException {
    points.resume(head);
    holdIfLonger(head.history());
    if (!isCurrent) {
      points.uploadAgain(_ -> true);
      return;
    }
    if (!head.released() && settings.mayBeCopy()) {
      // This directory may be a fresh copy. The original, if it runs, gets time to lock it out.
      long limitMs = settings.intervalMs() * 5 / 4;
      long waitMs =
          Math.clamp(head.timeMs() + limitMs - dependencies.wallClock().millis(), 0, limitMs);
      firstWriteNanos = dependencies.timers().nanoTime() + waitMs * 1_000_000;
    }
    pointMs = OptionalLong.of(head.timeMs());
    published = points.history();
  }

  private Head nextHead(boolean released) throws IOException {
    HistoryEntry latest = points.history().latest();
    points.setHistory(points.eventLimit.apply(HistoryRules.thin(points.history(), historyMs())));
    dependencies.hold().onPointsHeld(heldPoints());
    return new Head(
        latest.point(), points.timeMs(), released, settings.deleteDelayMs(), points.history());
  }

  private long historyMs() {
    return Math.max(settings.historyMs(), dependencies.hold().heldHistoryMs());
  }

  /** A head's writer has applied its own setting, so any older point shows that to be longer. */
  private void holdIfLonger(PointHistory stored) {
    if (HistoryRules.countBetween(stored, historyMs(), Long.MAX_VALUE) > 0) {
      dependencies.hold().onLongerHistory();
    }
  }

  private int heldPoints() {
    long heldMs = historyMs();
    // With those that reach the new limit during the hold.
    return heldMs > settings.historyMs()
        ? HistoryRules.countBetween(
            points.history(), settings.historyMs() - Hold.DURATION_MS, heldMs)
        : 0;
  }

  private void requireRunning() throws IOException {
    if (aborted) {
      throw new IOException("the broker is stopping");
    }
  }

  private void onHeadWritten(Head head) {
    collector.onHeadWritten();
    published = points.history();
    firstWriteNanos = dependencies.timers().nanoTime();
    pointMs = OptionalLong.of(head.timeMs());
    resumed = true;
    state = State.OWNER;
  }

  /** Checks the history's objects and deletes unused ones, if the last round succeeded. */
  void deleteUnused(BooleanSupplier mayContinue) {
    try {
      if (ownerNanos.isPresent() && mayContinue.getAsBoolean()) {
        collector.run(ownerNanos.getAsLong(), mayContinue);
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot delete unused objects: {0}", e.getMessage());
    }
    ownerNanos = OptionalLong.empty();
  }

  Claim previewClaim() throws IOException {
    Optional<OwnerKey> current = current(prefix.heads());
    if (current.isEmpty()) {
      return compareSegments(0);
    }
    return ownership.owns(current.get())
        ? new Claim(true, 0, 0, 0)
        : compareSegments(prefix.readHead(current.get()).timeMs());
  }

  /** The other owner may delete any object that it finds, so this uploads all files again. */
  void claim() throws IOException {
    forgetBucket();
    requireRunning();
    points.store();
    Optional<OwnerKey> current = current(prefix.heads());
    if (current.isPresent()) {
      Head replaced = prefix.readHead(current.get());
      holdIfLonger(replaced.history());
      HistoryEntry own = points.history().latest();
      points.setHistory(
          replaced
              .history()
              .append(
                  own.point(),
                  own.index(),
                  own.timeMs(),
                  own.problems(),
                  List.of(HistoryEntry.Event.of(HistoryEntry.Kind.REPLACED))));
    }
    Head head = nextHead(false);
    requireRunning();
    ownership.claim(current, 0, head);
    if (!ownership.owns(current(prefix.heads()).orElseThrow())) {
      throw new IOException(
          "another broker claimed or restored %s meanwhile".formatted(prefix.bucket()));
    }
    onHeadWritten(head);
  }

  private Claim compareSegments(long pointMs) throws IOException {
    Set<UUID> missing =
        new HashSet<>(
            segments
                .inUse()
                .orElseThrow(
                    () -> new IOException("a partition's list of remote segments is unreadable")));
    Set<UUID> foreign = new HashSet<>();
    prefix.forEachSegment(id -> {
      if (!missing.remove(id)) {
        foreign.add(id);
      }
    });
    return new Claim(false, pointMs, foreign.size(), missing.size());
  }

  private static Optional<OwnerKey> current(List<OwnerKey> heads) {
    return heads.isEmpty() ? Optional.empty() : Optional.of(heads.getLast());
  }

  BucketBackup.Status status(String failure, long failures) {
    return new BucketBackup.Status(
        state,
        pointMs,
        points.pointBytes(),
        points.problems().size(),
        points.problems().stream().findFirst(),
        failure.isEmpty() && state == State.NOT_OWNER ? whyNotOwner : failure,
        failures,
        published,
        points.historyBytes(),
        points.losses());
  }
}
