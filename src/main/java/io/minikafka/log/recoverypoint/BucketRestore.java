package io.minikafka.log.recoverypoint;

import io.minikafka.Counted;
import io.minikafka.PartitionId;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.disk.Disk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.partition.Backup;
import io.minikafka.partition.LeaderEpochs;
import io.minikafka.partition.MetaStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Restores the latest recovery point of a prefix, without any remote segment.
 *
 * <ol>
 *   <li>Read the highest head and its recovery point, and download the files.
 *   <li>Start a new {@link LeaderEpochs epoch}, and claim the prefix with it as the generation. A
 *       second restore of the same point thus gets a higher epoch.
 *   <li>Let {@link Restore} complete the directory.
 * </ol>
 *
 * <p>The bucket is unchanged until step 2, and the new head names the same point. An interrupted
 * restore can therefore be repeated.
 */
public final class BucketRestore {
  /** More than the log epochs that a broker can use up after its last recovery point. */
  private static final int EPOCH_STEP = 1000;

  private static final System.Logger LOG = System.getLogger(BucketRestore.class.getName());

  private final Prefix prefix;
  private final Executor executor;
  private final LongSupplier nanoTime;

  /** The prefix has no recovery point. */
  public static final class NoRecoveryPointException extends IOException {
    private static final long serialVersionUID = 1;

    private NoRecoveryPointException(Bucket bucket) {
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

  BucketRestore(Prefix prefix, Executor executor, LongSupplier nanoTime) {
    this.prefix = prefix;
    this.executor = executor;
    this.nanoTime = nanoTime;
  }

  /**
   * For a broker's startup: restores unless the directory has a broker's data.
   *
   * @return whether it restored
   * @throws IOException one line for the operator; the next call repeats the restore
   */
  public boolean runIfEmpty(Disk disk, Path data) throws IOException {
    Restore restore = new Restore(disk, data);
    if (restore.hasData()) {
      return false;
    }
    try {
      Source source = latest(true);
      restore.run(source);
      Backup.Manifest manifest = source.point.manifest();
      LOG.log(
          Level.INFO,
          "Restored {0} from {1} as of {2}",
          Counted.of(manifest.topics(), "topic"),
          prefix.bucket(),
          Instant.ofEpochMilli(source.head.timeMs()));
      return true;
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

  /**
   * Finds the latest recovery point.
   *
   * @param claim false leaves the bucket to its owner; the restored broker then only reads it
   */
  public Restore.Source open(boolean claim) throws IOException {
    return latest(claim);
  }

  private Source latest(boolean claim) throws IOException {
    long startNanos = nanoTime.getAsLong();
    List<OwnerKey> heads = prefix.heads();
    while (!heads.isEmpty()) {
      OwnerKey key = heads.getLast();
      try {
        Head head = prefix.readHead(key);
        return new Source(key, head, prefix.readPoint(head.point()), claim, startNanos);
      } catch (BucketException e) {
        // A running owner deletes its old heads.
        heads = e.isMissing() ? prefix.heads() : heads;
        if (!heads.isEmpty() && heads.getLast().equals(key)) {
          throw e;
        }
      }
    }
    throw new NoRecoveryPointException(prefix.bucket());
  }

  private final class Source implements Restore.Source {
    private final OwnerKey key;
    private final Head head;
    private final RecoveryPoint point;
    private final boolean claim;
    private final long startNanos;

    Source(OwnerKey key, Head head, RecoveryPoint point, boolean claim, long startNanos) {
      this.key = key;
      this.head = head;
      this.point = point;
      this.claim = claim;
      this.startNanos = startNanos;
    }

    @Override
    public void read(ArchiveReader.Listener out) throws IOException {
      Backup.Manifest first = point.manifest();
      out.onManifest(
          new Backup.Manifest(
              first.formatVersion(),
              head.timeMs(),
              first.topics(),
              first.partitions(),
              first.bytes()));
      point.problems().forEach(out::onProblem);
      new PointDownload(prefix.bucket(), executor, out).run(point);
    }

    @Override
    public void finish(ByteBuffer checkpoint, MetaStore meta) throws IOException {
      OwnerKey current = currentHead();
      long elapsedMs = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos);
      if (claim && !current.equals(key) && elapsedMs > head.deleteDelayMs() / 2) {
        throw new IOException(
            "another broker still writes to %s, and may have deleted what this recovery point needs; stop it, and restore again"
                .formatted(prefix.bucket()));
      }
      LeaderEpochs epochs = LeaderEpochs.load(meta).orElse(LeaderEpochs.INITIAL);
      int highest = Math.max(current.generation(), epochs.current());
      Map<PartitionId, Long> ends = new HashMap<>();
      for (CheckpointEntry entry : Checkpoint.decode(Path.of("checkpoint"), checkpoint).entries()) {
        highest = Math.max(highest, entry.logEpoch());
        ends.put(entry.id(), entry.end());
      }
      int epoch = Math.addExact(highest, EPOCH_STEP);
      epochs.storeRestore(meta, epoch, ends);
      if (claim) {
        Ownership ownership = new Ownership(prefix, meta);
        ownership.claim(
            Optional.of(current),
            epoch,
            new Head(head.point(), head.timeMs(), true, head.deleteDelayMs(), head.history()));
        if (!ownership.owns(currentHead())) {
          throw new IOException(
              "another restore or claim of %s ran at the same time".formatted(prefix.bucket()));
        }
      }
    }

    private OwnerKey currentHead() throws IOException {
      List<OwnerKey> heads = prefix.heads();
      if (heads.isEmpty()) {
        throw new NoRecoveryPointException(prefix.bucket());
      }
      return heads.getLast();
    }
  }
}
