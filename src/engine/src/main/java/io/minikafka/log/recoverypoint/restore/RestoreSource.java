package io.minikafka.log.recoverypoint.restore;

import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.deployment.Deployment;
import io.minikafka.deployment.RestoreAccess;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.ExtractedFiles;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.CleanStop;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The steps of one {@link BucketRestore}: selects the point, and claims the prefix for it. */
public final class RestoreSource implements Restore.Source {
  /** A broker that is stopping stores at most two more points. */
  private static final int MAX_DOWNLOADS = 3;

  private final Prefix prefix;
  private final Executor executor;
  private final LongSupplier nanoTime;
  private final BucketRestore.Options options;
  private final PointCheck check;

  /** The head from which the point was selected. */
  private ReadHead selected;

  private @Nullable PointExtraction extraction;
  private @Nullable OwnerActivity owner;
  private int downloads;
  private boolean lossless;
  private ClaimGuard guard = ClaimGuard.NONE;
  private Restore.LossStep afterLoss = Restore.LossStep.NONE;

  private record ReadHead(OwnerKey key, Head head, long readNanos) {}

  /** Fails at once if the prefix has no such point. */
  RestoreSource(
      Prefix prefix, Executor executor, LongSupplier nanoTime, BucketRestore.Options options)
      throws IOException {
    this.prefix = prefix;
    this.executor = executor;
    this.nanoTime = nanoTime;
    this.options = options;
    this.check = new PointCheck(prefix, executor);
    this.selected = currentHead();
    var _ = select(selected.head);
  }

  /** The bucket's URL. */
  public String location() {
    return prefix.bucket().toString();
  }

  public BucketRestore.Options options() {
    return options;
  }

  /** Whether the finished restore continues from a {@link CleanStop}. */
  public boolean wasLossless() {
    return lossless;
  }

  /** Runs a command's restore, unless it would claim a running or another deployment's prefix. */
  public void runAs(
      Deployment self, InstantSource clock, Consumer<String> warnings, RestoreAccess.Action restore)
      throws IOException {
    if (options.claim() && prefix.bucket() instanceof ConditionalBucket bucket) {
      RestoreAccess.run(
          self,
          new BucketOwnerStore(bucket),
          warnings,
          () -> {
            requireIdle(new OwnerActivity(bucket, self, clock, warnings));
            restore.run();
          });
    } else {
      restore.run();
    }
  }

  /** Checks the owner now, and again after the download, during which it may start. */
  public void requireIdle(OwnerActivity activity) throws IOException {
    activity.requireIdle();
    owner = activity;
  }

  /** Replaces the guard. Call it before the restore runs. */
  public void guardWith(ClaimGuard next) {
    guard = next;
  }

  /** Sets what runs unless the restore {@link #wasLossless}. */
  public void afterLoss(Restore.LossStep step) {
    afterLoss = step;
  }

  private ReadHead currentHead() throws IOException {
    long startNanos = nanoTime.getAsLong();
    return prefix
        .currentHead()
        .map(head -> new ReadHead(head.getKey(), head.getValue(), startNanos))
        .orElseThrow(() -> new BucketRestore.NoRecoveryPointException(prefix.bucket()));
  }

  private HistoryEntry select(Head head) throws IOException {
    PointHistory history = head.history();
    if (options.at().isEmpty()) {
      return history.latest();
    }
    long oldestMs = history.entries().stream().mapToLong(HistoryEntry::timeMs).min().orElseThrow();
    return history
        .at(options.at().get().toEpochMilli())
        .orElseThrow(() ->
            new IOException(
                "%s has no recovery point at or before %s, and nothing was restored; its oldest is of %s"
                    .formatted(
                        prefix.bucket(), options.at().get(), Instant.ofEpochMilli(oldestMs))));
  }

  @Override
  public void read(ArchiveReader.Listener out) throws IOException {
    if (++downloads > MAX_DOWNLOADS) {
      throw stillWritten();
    }
    if (downloads == 1) {
      guard.beforeDownload();
    } else {
      out.onWarning(
          "The old broker has stored a newer recovery point, so the restore starts again.");
    }
    HistoryEntry entry = select(selected.head);
    extraction = new PointExtraction(prefix, executor, check, selected.head.history(), entry, out);
    extraction.download(timeMs(entry));
  }

  /** The head of an idle broker is newer than its point. */
  private long timeMs(HistoryEntry entry) {
    return options.at().isEmpty() ? selected.head.timeMs() : entry.timeMs();
  }

  @Override
  public boolean finish(ExtractedFiles files) throws IOException {
    PointExtraction extracted = Objects.requireNonNull(extraction);
    TopicNames names = new TopicNames(files.meta());
    extracted.verify(names, options.acceptLoss());
    RestoredPoint restored = extracted.skipLosses(files, names, options.claim());
    ReadHead current = currentHead();
    if (owner != null) {
      owner.requireIdle();
    }
    if (options.claim() && supersedes(current.head, extracted)) {
      selected = current;
      return false;
    }
    if (options.at().isPresent()) {
      restored.abandon(
          carriedOver(current.head.history()), !options.gap().equals(OptionalInt.of(0)));
      restored.pauseRetention();
    }
    int epoch = restored.startEpoch(current.key.generation());
    if (options.gap().isPresent()) {
      files.resumeOffsets().setRestoreGap(epoch, options.gap().getAsInt());
    }
    if (!options.claim()) {
      afterLoss.run(files.meta());
      return true;
    }
    Head head =
        restored.isAmended()
            ? amended(current.head, restored.store(extracted.point()), extracted)
            : released(current.head);
    guard.beforeClaim();
    if (!claim(new Ownership(prefix, files.meta()), current.key, epoch, head, extracted)) {
      selected = currentHead();
      return false;
    }
    if (options.at().isEmpty() && !restored.isAmended() && extracted.isComplete()) {
      new CleanStop(prefix.bucket(), files.meta()).onRestored(current.key, epoch);
      lossless = CleanStop.wasLossless(files.meta(), epoch);
    }
    if (lossless) {
      // Only the first start knows that nothing was lost, and it may be interrupted.
      files.resumeOffsets().setRestoreGap(epoch, 0);
    } else {
      afterLoss.run(files.meta());
    }
    guard.afterClaim();
    return true;
  }

  private boolean supersedes(Head head, PointExtraction extracted) throws IOException {
    return !select(head).point().equals(extracted.entry().point());
  }

  /**
   * From the newest readable point, because the loss of the latest may be why this one is restored.
   */
  private Map<String, ByteBuffer> carriedOver(PointHistory history) throws IOException {
    StoredPoints points = new StoredPoints(prefix.bucket(), executor);
    for (int i = history.entries().size() - 1; ; i--) {
      try {
        return points.read(
            prefix.readPoint(history.entries().get(i).point()),
            RestoredPoint.CARRIED_OVER::contains);
      } catch (IOException e) {
        if (i == 0 || !Prefix.isLost(e)) {
          throw e;
        }
      }
    }
  }

  private static Head released(Head head) {
    return new Head(head.point(), head.timeMs(), true, head.deleteDelayMs(), head.history());
  }

  private Head amended(Head replaced, UUID point, PointExtraction original) {
    // The original's exact time must still select the original.
    long timeMs = timeMs(original.entry()) + 1;
    return new Head(
        point,
        timeMs,
        true,
        replaced.deleteDelayMs(),
        replaced.history().restoring(point, timeMs, original.problemsInFiles()));
  }

  /** Returns false if the old owner stored a newer point just before it lost the prefix. */
  private boolean claim(
      Ownership ownership, OwnerKey replaced, int epoch, Head head, PointExtraction extracted)
      throws IOException {
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - selected.readNanos);
    if (!replaced.equals(selected.key) && elapsedMs > selected.head.deleteDelayMs() / 2) {
      // It may have deleted what the point needs.
      throw stillWritten();
    }
    ownership.claim(Optional.of(replaced), epoch, head);
    List<OwnerKey> heads = prefix.heads();
    if (heads.isEmpty() || !ownership.owns(heads.getLast())) {
      throw new IOException(
          "another restore or claim of %s ran at the same time".formatted(prefix.bucket()));
    }
    Optional<OwnerKey> late =
        heads.reversed().stream()
            .filter(key -> key.generation() == replaced.generation() && key.compareTo(replaced) > 0)
            .findFirst();
    if (late.isPresent()) {
      Head newer = prefix.readHead(late.get());
      if (supersedes(newer, extracted)) {
        ownership.claim(Optional.of(heads.getLast()), epoch, released(newer));
        return false;
      }
    }
    return true;
  }

  private IOException stillWritten() {
    return new IOException(
        "another broker still writes to %s; stop it, and restore again".formatted(prefix.bucket()));
  }
}
