package io.minikafka.app.bucket;

import io.minikafka.app.process.DataDirectory;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.deployment.Deployment;
import io.minikafka.deployment.DeploymentGuard;
import io.minikafka.deployment.DeploymentGuard.Access;
import io.minikafka.deployment.ForeignDataException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.OwnerActivity;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.InstantSource;

/**
 * Remembers that a start wanted to restore a prefix and found its owner running. Such a broker is
 * usually a copy of the owner's settings that a supervisor keeps restarting. Without the mark, it
 * would take the prefix during the owner's next restart. Blocks.
 */
public final class CopyMark {
  private static final System.Logger LOG = System.getLogger(CopyMark.class.getName());
  private static final String RUNNING = "another broker is running on it";

  private final BrokerSettings settings;
  private final ConditionalBucket bucket;
  private final OwnerActivity owner;
  private final DeploymentGuard deployment;
  private final Disk disk = new LocalDisk();
  private final Path directory;
  private final Path file;

  public CopyMark(
      BrokerSettings settings, ConditionalBucket bucket, Path directory, InstantSource clock) {
    this.settings = settings;
    this.bucket = bucket;
    Deployment self = DeploymentConfig.of(settings);
    this.owner = new OwnerActivity(bucket, self, clock, line -> LOG.log(Level.INFO, line));
    this.deployment = new DeploymentGuard(self, new BucketOwnerStore(bucket));
    this.directory = directory;
    this.file = directory.resolve(Restore.COPY_MARK).toAbsolutePath();
  }

  /** The check whose refusal calls for {@link #set}. It logs while it waits. */
  public OwnerActivity owner() {
    return owner;
  }

  /**
   * Call it before a restore.
   *
   * @throws ForeignDataException if the directory is marked, unless this start takes over
   */
  public void requireAbsent() throws IOException {
    if (disk.exists(file) && deployment.check(false) != Access.TAKEOVER) {
      throw refusal("another broker was running on it when this one started earlier", true);
    }
  }

  /** Call it when the owner was found running. Returns the refusal of this start. */
  public ForeignDataException set() throws IOException {
    if (deployment.check(false) == Access.UNNAMED && deployment.isNamed()) {
      // A mark in the bucket also holds for a copy without a volume.
      return deployment.refuseAsCopy(RUNNING);
    }
    // The name and fingerprint identify one StatefulSet, so this pod is the owner's replacement.
    if (settings.statefulsetPod().isPresent()
        && settings.deployment().fingerprintFile().isPresent()) {
      return refusal(RUNNING, false);
    }
    if (!disk.exists(file)) {
      DataDirectory.prepare(disk, directory);
      disk.open(file, Disk.Mode.CREATE).close();
      disk.forceDirectory(directory);
    }
    return refusal(RUNNING, true);
  }

  private ForeignDataException refusal(String reason, boolean marked) throws IOException {
    return new ForeignDataException(
        "%s has data, and %s. Mount this broker's volume, or use another prefix. For a restore drill, use 'minikafka backup restore --no-claim'. To replace that broker, stop it, %sand start this one again%s"
            .formatted(
                bucket, reason, marked ? "delete " + file + ", " : "", owner.takeOverAdvice()));
  }
}
