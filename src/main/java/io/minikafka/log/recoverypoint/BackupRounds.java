package io.minikafka.log.recoverypoint;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.bucket.BucketException;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.recoverypoint.BucketBackup.Claim;
import io.minikafka.log.recoverypoint.BucketBackup.State;
import io.minikafka.partition.MetaStore;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps that keep a recovery point in the bucket. A round:
 *
 * <ol>
 *   <li>Checks the {@link Ownership}.
 *   <li>Takes a snapshot, and stores its new bytes and its list of files.
 *   <li>Checks the ownership again if that took long.
 *   <li>Writes a head that names the point, also if nothing has changed. That keeps old copies of
 *       the directory locked out.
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
  private final BucketBackup.Surroundings around;
  private final Ownership ownership;
  private final ObjectCollector collector;

  private volatile State state = State.UNKNOWN;
  private volatile boolean aborted;
  private String whyNotOwner = "";
  private UploadedFiles uploaded = new UploadedFiles();

  /** The last point that is known to be stored. */
  private @Nullable Stored stored;

  /** The time in the last head that is known to be stored. */
  private OptionalLong pointMs = OptionalLong.empty();

  /** Whether this process has read or written a head. */
  private boolean resumed;

  private long firstWriteNanos;
  private boolean lastPointStored;

  private record Stored(UUID id, RecoveryPoint point) {}

  BackupRounds(
      Prefix prefix,
      MetaStore meta,
      BucketBackup.Snapshots snapshots,
      BucketBackup.RemoteSegments segments,
      BucketBackup.Settings settings,
      BucketBackup.Surroundings around) {
    this.prefix = prefix;
    this.snapshots = snapshots;
    this.segments = segments;
    this.settings = settings;
    this.around = around;
    this.ownership = new Ownership(prefix, meta);
    this.collector =
        new ObjectCollector(
            prefix, segments, around.timers(), around.executor(), settings.deleteDelayMs());
    this.firstWriteNanos = around.timers().nanoTime();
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

  private boolean isStillOwner() throws IOException {
    boolean wasOwner = state == State.OWNER;
    List<OwnerKey> heads = prefix.heads();
    return !wasOwner || (!heads.isEmpty() && ownership.owns(heads.getLast()));
  }

  /** Runs a round. Returns 0, or the milliseconds to wait if it is too early for one. */
  long write() throws IOException {
    return write(false);
  }

  /** Runs the last round of this process. */
  void finish() throws IOException {
    write(true);
  }

  /** Whether {@link #finish} has written a head with the directory's final state. */
  boolean hasStoredLastPoint() {
    return lastPointStored;
  }

  private long write(boolean last) throws IOException {
    long checkedNanos = around.timers().nanoTime();
    List<OwnerKey> heads = prefix.heads();
    if (!mayWrite(heads)) {
      return 0;
    }
    if (!resumed && !heads.isEmpty()) {
      resume(heads.getLast());
    }
    long waitMs = NANOSECONDS.toMillis(firstWriteNanos - around.timers().nanoTime());
    if (waitMs > 0 && !last) {
      return waitMs;
    }
    Optional<ObjectCollector.Survey> survey = last ? Optional.empty() : survey();
    Head head = storePoint(last);
    if (NANOSECONDS.toMillis(around.timers().nanoTime() - checkedNanos) > RECHECK_MS) {
      heads = prefix.heads();
      if (heads.isEmpty() ? state == State.OWNER : !mayWrite(heads)) {
        return 0;
      }
    }
    requireRunning();
    ownership.advance(current(heads), head);
    onHeadWritten(head);
    lastPointStored = last;
    survey.ifPresent(found -> collector.mark(found, pointObjects()));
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
    uploaded = new UploadedFiles();
    stored = null;
    resumed = false;
    pointMs = OptionalLong.empty();
    collector.reset();
  }

  /** Continues from the point in the bucket, whose extents need not be uploaded again. */
  private void resume(OwnerKey key) throws IOException {
    try {
      Head head = prefix.readHead(key);
      if (!head.released()) {
        // This directory may be a fresh copy. The original, if it runs, gets time to lock it out.
        long limitMs = settings.intervalMs() * 5 / 4;
        long waitMs = Math.clamp(head.timeMs() + limitMs - around.wallClock().millis(), 0, limitMs);
        firstWriteNanos = around.timers().nanoTime() + waitMs * 1_000_000;
      }
      RecoveryPoint point = prefix.readPoint(head.point());
      point.files().forEach(file -> uploaded.put(file, null));
      stored = new Stored(head.point(), point);
      pointMs = OptionalLong.of(head.timeMs());
    } catch (IOException e) {
      if (e instanceof BucketException failure && !failure.isMissing()) {
        throw e;
      }
      LOG.log(Level.WARNING, "Replacing a recovery point that cannot be read: {0}", e.getMessage());
    }
    resumed = true;
  }

  /** Empty if none is due, or if it fails, which must not prevent the recovery point. */
  private Optional<ObjectCollector.Survey> survey() {
    try {
      if (!collector.isDue()) {
        collector.recheckLostSegments();
        return Optional.empty();
      }
      ObjectCollector.Survey survey = collector.survey(pointObjects());
      if (!survey.missing().isEmpty()) {
        LOG.log(
            Level.WARNING,
            "{0} has lost {1} objects of the recovery point, which are uploaded again; check its lifecycle rules",
            prefix.bucket(),
            survey.missing().size());
        uploaded.forget(survey.missing()::contains);
        stored = null;
      }
      return Optional.of(survey);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot look for unused objects: {0}", e.getMessage());
      return Optional.empty();
    }
  }

  private Set<UUID> pointObjects() {
    Set<UUID> ids = new HashSet<>();
    if (stored != null) {
      ids.add(stored.id);
      ids.addAll(stored.point.packIds());
    }
    return ids;
  }

  private Head storePoint(boolean released) throws IOException {
    requireRunning();
    uploaded.retireSparsePacks();
    RecoveryPoint point;
    try (IncrementalSnapshot snapshot = takeSnapshot();
        PackWriter packs = new PackWriter(prefix, snapshot, around.executor())) {
      point = new SnapshotUpload(snapshot, uploaded, packs).run();
    }
    if (stored == null || !point.hasContentOf(stored.point)) {
      stored = new Stored(prefix.writePoint(point), point);
    }
    return new Head(stored.id, point.manifest().createdMs(), released, settings.deleteDelayMs());
  }

  private IncrementalSnapshot takeSnapshot() throws IOException {
    return switch (snapshots.take(uploaded).join()) {
      case Result.Done<IncrementalSnapshot>(IncrementalSnapshot snapshot) -> snapshot;
      case Result.Refused<IncrementalSnapshot>(Refusal why) -> throw new IOException(why.message());
    };
  }

  private void requireRunning() throws IOException {
    if (aborted) {
      throw new IOException("the broker is stopping");
    }
  }

  private void onHeadWritten(Head head) {
    pointMs = OptionalLong.of(head.timeMs());
    resumed = true;
    state = State.OWNER;
  }

  void deleteUnused(BooleanSupplier mayContinue) {
    try {
      collector.delete(mayContinue);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot delete unused objects: {0}", e.getMessage());
    }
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
    Head head = storePoint(false);
    Optional<OwnerKey> current = current(prefix.heads());
    requireRunning();
    ownership.claim(current, 0, head);
    if (!ownership.owns(current(prefix.heads()).orElseThrow())) {
      throw new IOException(
          "another broker claimed or restored %s meanwhile".formatted(prefix.bucket()));
    }
    onHeadWritten(head);
    firstWriteNanos = around.timers().nanoTime();
  }

  private Claim compareSegments(long pointMs) throws IOException {
    Set<UUID> missing =
        new HashSet<>(
            segments
                .inUse()
                .orElseThrow(
                    () -> new IOException("a partition's list of remote segments is unreadable")));
    Set<UUID> foreign = new HashSet<>();
    prefix.forEachSegment(
        id -> {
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
        stored == null ? 0 : stored.point.manifest().bytes(),
        stored == null ? 0 : stored.point.problems().size(),
        collector.lostSegmentCount(),
        failure.isEmpty() && state == State.NOT_OWNER ? whyNotOwner : failure,
        failures,
        collector.unusedCount(),
        collector.deletedCount());
  }
}
