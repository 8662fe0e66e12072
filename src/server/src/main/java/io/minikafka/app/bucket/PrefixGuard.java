package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.deployment.DeploymentGuard;
import io.minikafka.deployment.DeploymentGuard.Access;
import io.minikafka.deployment.ForeignDataException;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.backup.DirectorySnapshot;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a single broker, or a cluster with storage nodes, from serving its data after a conversion
 * or another deployment has taken its prefix. Blocks.
 *
 * <p>A conversion cannot write to the old volume, so only the bucket knows of it. A broker that
 * starts during an outage therefore serves, and is checked as soon as the bucket responds. A
 * refusal is stored on the volume, so that a later outage does not undo it.
 */
final class PrefixGuard {
  private static final System.Logger LOG = System.getLogger(PrefixGuard.class.getName());

  /** One byte in {@code meta/}: 1 from a refusal until the next successful check. */
  private static final String REFUSED = "prefix-refused";

  private final ConditionalBucket bucket;
  private final Prefix prefix;
  private final DeploymentGuard deployment;
  private final MetaStore meta;
  private final boolean mayRunReplaced;

  /** Null until a check has succeeded. */
  private volatile BucketBackup.@Nullable State checkedState;

  private volatile long checkedNanos;

  /**
   * @param mayRunReplaced whether the broker may run after a restore has replaced its data
   */
  PrefixGuard(
      ConditionalBucket bucket,
      DeploymentGuard deployment,
      MetaStore meta,
      boolean mayRunReplaced) {
    this.bucket = bucket;
    this.prefix = new Prefix(bucket);
    this.deployment = deployment;
    this.meta = meta;
    this.mayRunReplaced = mayRunReplaced;
  }

  /**
   * @param segments the remote segments that show whether this is the right prefix
   * @throws ForeignDataException if this broker must not serve
   */
  void checkAtStartup(Supplier<Set<UUID>> segments) throws IOException {
    try {
      check(BucketBackup.State.UNKNOWN, segments);
    } catch (ForeignDataException e) {
      storeRefused(true);
      throw e;
    }
  }

  /** Call it every second. Returns why this broker must stop. */
  Optional<String> poll(BucketBackup.State state) {
    boolean due = NANOSECONDS.toMillis(System.nanoTime() - checkedNanos) >= DeploymentGuard.POLL_MS;
    try {
      if (state != checkedState || (due && state == BucketBackup.State.NOT_OWNER)) {
        check(state, Set::of);
      } else if (due && state == BucketBackup.State.OWNER && deployment.isNamed()) {
        checkedNanos = System.nanoTime();
        checkOwner(state);
      }
    } catch (ForeignDataException e) {
      storeRefused(true);
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot check who owns the prefix", e);
    }
    return Optional.empty();
  }

  /** Sends one GET unless the record disagrees. The state can be a whole interval old. */
  private void checkOwner(BucketBackup.State state) throws IOException {
    try {
      deployment.record(false);
    } catch (ForeignDataException _) {
      check(state, Set::of);
    }
  }

  private void check(BucketBackup.State state, Supplier<Set<UUID>> segments) throws IOException {
    boolean neverOwned = meta.read(DirectorySnapshot.OWNER_KEYS).isEmpty();
    // A drill's restore has started an epoch without a claim, and only reads the bucket.
    boolean isDrill = neverOwned && LeaderEpochs.load(meta).isPresent();
    Optional<ClusterMarker> marker = ClusterMarker.read(bucket);
    if (!isDrill && marker.filter(ClusterMarker::isLive).isPresent()) {
      throw belongsToCluster(bucket);
    }
    List<OwnerKey> heads = prefix.heads();
    if (!isDrill || heads.isEmpty()) {
      // Lists twice, because rounds may have replaced the listed head.
      boolean hasData = owns(heads) || owns(prefix.heads());
      Access access = deployment.check(hasData);
      if (!hasData && !neverOwned && !heads.isEmpty() && marker.isPresent()) {
        throw new ForeignDataException(
            "%s has newer data than this broker; restore it into an empty data directory, as in docs/operate/convert.md"
                .formatted(bucket));
      }
      if (access != Access.UNNAMED && !heads.isEmpty()) {
        requireNotReplaced(heads.getLast());
      }
      if (!hasData) {
        requireAny(segments.get());
      }
      if (hasData || heads.isEmpty() || access == Access.TAKEOVER) {
        deployment.record(hasData);
      }
    }
    storeRefused(false);
    checkedNanos = System.nanoTime();
    checkedState = state;
  }

  private void requireNotReplaced(OwnerKey head) throws IOException {
    if (!mayRunReplaced && new Ownership(prefix, meta).wasReplacedBy(head)) {
      throw new ForeignDataException(
          "a restore or claim of %s has replaced this data directory; start with an empty one. To read this one's records or to claim the prefix for it, start once with minikafka.bucket.restore-accept-loss=true"
              .formatted(bucket));
    }
  }

  /** False also if the bucket cannot be listed. */
  boolean wroteLatestPoint() {
    try {
      return owns(prefix.heads());
    } catch (IOException e) {
      return false;
    }
  }

  private boolean owns(List<OwnerKey> heads) throws IOException {
    return !heads.isEmpty() && new Ownership(prefix, meta).owns(heads.getLast());
  }

  private void requireAny(Set<UUID> segments) throws IOException {
    if (segments.isEmpty()) {
      return;
    }
    var found = new AtomicBoolean();
    prefix.forEachSegment(id -> found.compareAndSet(false, segments.contains(id)));
    if (!found.get()) {
      throw new ForeignDataException(
          "%s lacks this broker's remote segments; correct the bucket's URL or endpoint. To start without those records, set minikafka.bucket.restore-accept-loss=true"
              .formatted(bucket));
    }
  }

  /** A claim would make this broker delete the segments of a cluster or of another deployment. */
  void allowClaim() throws IOException {
    if (ClusterMarker.read(bucket).filter(ClusterMarker::isLive).isPresent()) {
      throw belongsToCluster(bucket);
    }
    var _ = deployment.check(owns(prefix.heads()));
  }

  boolean wasRefused() {
    try {
      return meta.read(REFUSED).filter(stored -> !stored.value().equals(flag(false))).isPresent();
    } catch (IOException corrupt) {
      return true;
    }
  }

  private void storeRefused(boolean refused) {
    try {
      if (refused != wasRefused()) {
        long version = meta.read(REFUSED).map(MetaStore.Versioned::version).orElse(0L);
        var _ = meta.replaceFromReserve(REFUSED, flag(refused), version);
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot update {0}: {1}", meta.place(REFUSED), e.getMessage());
    }
  }

  private static ByteBuffer flag(boolean set) {
    return ByteBuffer.wrap(new byte[] {(byte) (set ? 1 : 0)});
  }

  static ForeignDataException belongsToCluster(Bucket bucket) {
    return new ForeignDataException(
        "%s belongs to a cluster on that bucket; join it with --cluster %s and an empty data directory, use another prefix, or see docs/operate/convert.md"
            .formatted(bucket, bucket));
  }
}
