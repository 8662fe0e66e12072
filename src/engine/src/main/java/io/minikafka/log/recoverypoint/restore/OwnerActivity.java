package io.minikafka.log.recoverypoint.restore;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.deployment.Deployment;
import io.minikafka.deployment.DeploymentGuard;
import io.minikafka.deployment.OwnerRecord;
import io.minikafka.log.recoverypoint.CleanStop;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one restore from claiming the prefix of a running owner, which would go on acknowledging
 * records that no recovery point gets.
 *
 * <p>A running owner writes a head in each interval. It is idle if it has stopped cleanly, or if
 * its next head is overdue by a quarter of the interval. Only a takeover skips this check. A
 * cluster on the bucket has a lease instead, which {@link ClusterRetirement} checks.
 */
public final class OwnerActivity {
  private static final long POLL_MS = 1_000;

  private final ConditionalBucket bucket;
  private final Prefix prefix;
  private final Deployment self;
  private final InstantSource clock;
  private final Consumer<String> progress;

  /** Whether an earlier call has found the owner idle. */
  private boolean wasIdle;

  /** The head whose successor was overdue then; null after a clean stop. */
  private @Nullable OwnerKey overdue;

  public OwnerActivity(
      ConditionalBucket bucket, Deployment self, InstantSource clock, Consumer<String> progress) {
    this.bucket = bucket;
    this.prefix = new Prefix(bucket);
    this.self = self;
    this.clock = clock;
    this.progress = progress;
  }

  /**
   * The first call blocks until the owner's next head is due. A later one only checks that the
   * owner has not started since.
   *
   * @throws OwnerRunningException unless the owner is idle
   */
  public void requireIdle() throws IOException {
    OwnerRecord owner = readOwner();
    if (self.mayReplace(owner) || hasCluster()) {
      return;
    }
    var head = prefix.currentHead();
    if (head.isPresent() && !CleanStop.hasStopped(bucket, false)) {
      OwnerKey key = head.get().getKey();
      if (wasIdle ? !key.equals(overdue) : awaitNextHead(key, head.get().getValue(), owner)) {
        throw new OwnerRunningException(
            "%s is running on %s; stop it, or add --no-claim for a drill%s"
                .formatted(
                    owner.name().isEmpty()
                        ? "a broker"
                        : "the deployment '%s'".formatted(owner.name()),
                    bucket,
                    takeOverAdvice()));
      }
      overdue = key;
    }
    wasIdle = true;
  }

  /** A sentence to append to a refusal. Empty for a cluster on the bucket, which has to stop. */
  public String takeOverAdvice() throws IOException {
    if (hasCluster()) {
      return "";
    }
    OwnerRecord owner = readOwner();
    String name = owner.name().isEmpty() ? "NAME" : owner.name();
    return ". If you cannot reach that broker, take over, which stops it and loses what it has acknowledged since its last recovery point: set %sMINIKAFKA_DEPLOYMENT_TAKE_OVER=%s"
        .formatted(self.isNamed() ? "" : "MINIKAFKA_DEPLOYMENT_NAME=" + name + " and ", owner.id());
  }

  private OwnerRecord readOwner() throws IOException {
    return new DeploymentGuard(self, new BucketOwnerStore(bucket)).read();
  }

  private boolean hasCluster() throws IOException {
    return ClusterMarker.read(bucket).filter(ClusterMarker::isLive).isPresent();
  }

  /** Returns false if no head follows this one in time. */
  private boolean awaitNextHead(OwnerKey key, Head head, OwnerRecord owner) throws IOException {
    // An older release stores no interval without a name, but a copy of its settings has the same.
    long intervalMs =
        Math.max(
            Deployment.intervalOrDefault(owner.pointIntervalMs()),
            Deployment.intervalOrDefault(self.pointIntervalMs()));
    long limitMs = intervalMs * 5 / 4;
    // A released head is as old as the stop, and the owner has started again at an unknown time.
    long waitMs =
        head.released()
            ? limitMs
            : Math.clamp(head.timeMs() + limitMs - clock.millis(), 0, limitMs);
    if (waitMs > 0) {
      progress.accept(
          "Waiting up to %d s to see whether a broker still writes to %s"
              .formatted(waitMs / 1_000, bucket));
    }
    for (; waitMs > 0; waitMs -= POLL_MS) {
      LockSupport.parkNanos(MILLISECONDS.toNanos(Math.min(waitMs, POLL_MS)));
      if (prefix.heads().stream().anyMatch(other -> other.compareTo(key) > 0)) {
        return true;
      }
    }
    return false;
  }
}
