package io.minikafka.log.recoverypoint.restore;

import io.minikafka.Counted;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.directory.Backup;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.disk.Disk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Restores a recovery point of a prefix, without downloading any remote segment.
 *
 * <ol>
 *   <li>Read the highest head, select a point from its history, and download the files.
 *   <li>Check that the bucket has every remote part. Fail if records are missing, unless the
 *       operator accepts that.
 *   <li>Fail if the old owner is {@link OwnerActivity running}. Start again if it has stored a
 *       newer point meanwhile.
 *   <li>Start a new {@link LeaderEpochs epoch}, and claim the prefix with it as the generation. A
 *       second restore of the same point thus gets a higher epoch.
 *   <li>Let {@link Restore} complete the directory.
 * </ol>
 *
 * <p>No head changes until step 4, and the new head keeps the whole history. It names the same
 * point, or a copy with the restore's changes. An interrupted restore can therefore be repeated.
 */
public final class BucketRestore {

  private static final System.Logger LOG = System.getLogger(BucketRestore.class.getName());

  private final Prefix prefix;
  private final Executor executor;
  private final LongSupplier nanoTime;

  /**
   * @param claim false leaves the bucket to its owner; the restored broker then only reads it
   * @param at selects the newest point that is not later, and pauses retention
   * @param acceptLoss whether a point that lacks records is restored without them
   * @param gap replaces the broker's gap in the offsets, for this restore
   */
  public record Options(boolean claim, Optional<Instant> at, boolean acceptLoss, OptionalInt gap) {
    public Options(boolean claim, Optional<Instant> at, boolean acceptLoss) {
      this(claim, at, acceptLoss, OptionalInt.empty());
    }
  }

  /** The point lacks records, and can be restored without them. */
  public static final class IncompletePointException extends IOException {
    private static final long serialVersionUID = 1;

    public IncompletePointException(String message) {
      super(message);
    }
  }

  /** The prefix has no recovery point. */
  public static final class NoRecoveryPointException extends IOException {
    private static final long serialVersionUID = 1;

    NoRecoveryPointException(Bucket bucket) {
      super(
          "%s has no recovery point, and nothing was restored; check the bucket, prefix and endpoint"
              .formatted(bucket));
    }
  }

  /**
   * @param executor runs up to 16 downloads at once
   */
  public BucketRestore(Bucket bucket, Executor executor, LongSupplier nanoTime) {
    this(new Prefix(bucket), executor, nanoTime);
  }

  public BucketRestore(Prefix prefix, Executor executor, LongSupplier nanoTime) {
    this.prefix = prefix;
    this.executor = executor;
    this.nanoTime = nanoTime;
  }

  /**
   * Restores unless the directory has a broker's data. Accepts no loss, and does not check the
   * owner.
   *
   * @return whether it restored
   */
  public boolean runIfEmpty(Disk disk, Path data) throws IOException {
    Restore restore = new Restore(disk, data);
    if (restore.hasData()) {
      return false;
    }
    runAtStartup(restore::run, false);
    return true;
  }

  /** A directory or a cluster. */
  public interface Target {
    void run(RestoreSource source, ArchiveReader.Listener progress) throws IOException;
  }

  /** Restores the latest point, and logs that. The cause of a failure is the original one. */
  public void runAtStartup(Target target, boolean acceptLoss) throws IOException {
    try {
      LogReport report = new LogReport();
      target.run(open(new Options(true, Optional.empty(), acceptLoss)), report);
      Backup.Manifest manifest = report.manifest;
      LOG.log(
          Level.INFO,
          "Restored {0} from {1} as of {2}",
          Counted.of(manifest.topics(), "topic"),
          prefix.bucket(),
          Instant.ofEpochMilli(manifest.createdMs()));
    } catch (IncompletePointException e) {
      throw new IOException(
          "cannot restore from %s: %s; to start without those records, set minikafka.bucket.restore-accept-loss=true"
              .formatted(prefix.bucket(), e.getMessage()),
          e);
    } catch (NoRecoveryPointException e) {
      throw new IOException(
          e.getMessage()
              + "; for a first deployment, start once with minikafka.bucket.restore=false",
          e);
    } catch (IOException e) {
      throw new IOException(
          "cannot restore from %s: %s".formatted(prefix.bucket(), e.getMessage()), e);
    }
  }

  /** Finds the latest recovery point, and accepts no loss. */
  public RestoreSource open(boolean claim) throws IOException {
    return open(new Options(claim, Optional.empty(), false));
  }

  public RestoreSource open(Options options) throws IOException {
    var source = new RestoreSource(prefix, executor, nanoTime, options);
    if (options.claim && prefix.bucket() instanceof ConditionalBucket bucket) {
      source.guardWith(new ClusterRetirement(bucket, executor, nanoTime, options.acceptLoss));
    }
    return source;
  }

  private static final class LogReport implements ArchiveReader.Listener {
    private Backup.Manifest manifest = new Backup.Manifest(0, 0, 0, 0, 0);

    @Override
    public void onManifest(Backup.Manifest read) {
      manifest = read;
    }

    @Override
    public void onProblem(Backup.Problem problem) {
      onWarning(TopicNames.describe(problem));
    }

    @Override
    public void onWarning(String message) {
      LOG.log(Level.WARNING, "Restore: {0}", message);
    }
  }
}
