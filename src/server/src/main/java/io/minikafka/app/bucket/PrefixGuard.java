package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.PartitionId;
import io.minikafka.app.bucket.StartupRules.Decision;
import io.minikafka.app.bucket.StartupRules.Fact;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.deployment.DeploymentGuard;
import io.minikafka.deployment.ForeignDataException;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.Ownership;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.partition.Partition;
import io.minikafka.text.LossAdvice;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link StartupRules} to a single broker with data, or to a cluster with storage
 * nodes, at its start and while it runs. Blocks.
 *
 * <p>Only the bucket knows that a volume is outdated. A broker that cannot read the bucket
 * therefore serves, and is checked as soon as it can. A refusal is stored on the volume, so that a
 * later outage does not undo it.
 */
final class PrefixGuard {
  private static final System.Logger LOG = System.getLogger(PrefixGuard.class.getName());

  /** One byte in {@code meta/}: 1 from a refusal until the next successful check. */
  private static final String REFUSED = "prefix-refused";

  /** Errors for this long are an outage. A slow request has the client's own limit of 30 s. */
  private static final long OUTAGE_MS = 5_000;

  private static final long RETRY_MS = 500;

  private final BrokerSettings settings;
  private final ConditionalBucket bucket;
  private final DeploymentGuard deployment;
  private final StartupRefusals refusals;
  private final LogDirectory logs;
  private final Supplier<List<Topic>> topics;
  private final MetaStore meta;

  /** Null until a check has succeeded. */
  private volatile BucketBackup.@Nullable State checkedState;

  private volatile long checkedNanos;

  PrefixGuard(
      BrokerSettings settings,
      ConditionalBucket bucket,
      LogDirectory logs,
      Supplier<List<Topic>> topics) {
    this.settings = settings;
    this.bucket = bucket;
    this.deployment =
        new DeploymentGuard(DeploymentConfig.of(settings), new BucketOwnerStore(bucket));
    this.refusals = new StartupRefusals(settings, bucket, topics);
    this.logs = logs;
    this.topics = topics;
    this.meta = logs.meta();
  }

  /**
   * @throws StartRefused if this broker must not serve
   */
  void checkAtStartup(boolean isFailover, BooleanSupplier aborted) {
    // A failover must not wait for the bucket, and its predecessor has run this check.
    if (isFailover && !wasRefused()) {
      return;
    }
    long deadline = System.nanoTime() + MILLISECONDS.toNanos(OUTAGE_MS);
    while (!aborted.getAsBoolean()) {
      StartupFacts facts = readFacts();
      facts.set(Fact.LAST_REFUSED, wasRefused());
      if (facts.failure().orElse(null) instanceof BucketException e
          && e.mayBeOutage()
          && Set.of(Decision.SERVE_UNCHECKED, Decision.REFUSE_AGAIN).contains(facts.decide())
          && System.nanoTime() - deadline < 0) {
        LockSupport.parkNanos(MILLISECONDS.toNanos(RETRY_MS));
        continue;
      }
      try {
        apply(facts, BucketBackup.State.UNKNOWN);
      } catch (ForeignDataException e) {
        storeRefused(true);
        throw new StartRefused(DeploymentConfig.refusal(settings, e), e);
      } catch (IOException e) {
        LOG.log(
            Level.WARNING, "Serving before the owner of {0} is known: {1}", bucket, e.getMessage());
      }
      if (facts.has(Fact.NEWER_HEAD) && facts.has(Fact.ACCEPT_LOSS)) {
        skipUsedOffsets();
      }
      return;
    }
  }

  /** A consumer that has read the bucket's newer records would skip new ones at their offsets. */
  private void skipUsedOffsets() {
    PointIndex newer = latestIndex();
    Map<PartitionId, Long> ends = new HashMap<>();
    boolean lacksRecords = false;
    for (Topic topic : topics.get()) {
      for (Partition partition : topic.partitions()) {
        long used = newer.partition(partition.id()).map(PointIndex.Partition::end).orElse(0L);
        lacksRecords |= topic.isConsumable() && used > partition.resumeOffset();
        ends.put(partition.id(), Math.max(used, partition.snapshot().end()));
      }
    }
    // Any partition may have had further records after the recovery point.
    if (lacksRecords && logs.resumeOffsets().addGap(ends) > 0) {
      LOG.log(
          Level.WARNING,
          "This data lacks records that {0} has; the next record of each partition follows a gap in the offsets. {1}",
          bucket,
          LossAdvice.TEXT);
    }
  }

  private PointIndex latestIndex() {
    try {
      var head = new Prefix(bucket).currentHead();
      if (head.isPresent()) {
        return new StoredPoints(bucket, Runnable::run)
            .index(head.get().getValue().history().latest());
      }
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "Offsets may be used again, because the newer recovery point cannot be read: {0}",
          e.getMessage());
    }
    return PointIndex.EMPTY;
  }

  /** Call it every second. Returns why this broker must stop. */
  Optional<String> poll(BucketBackup.State state) {
    boolean due = NANOSECONDS.toMillis(System.nanoTime() - checkedNanos) >= DeploymentGuard.POLL_MS;
    try {
      if (state != checkedState || (due && state == BucketBackup.State.NOT_OWNER)) {
        apply(readFacts(), state);
      } else if (due && state == BucketBackup.State.OWNER && deployment.isNamed()) {
        checkedNanos = System.nanoTime();
        checkOwner(state);
      }
    } catch (ForeignDataException e) {
      storeRefused(true);
      return Optional.of(DeploymentConfig.refusal(settings, e));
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
      apply(readFacts(), state);
    }
  }

  private StartupFacts readFacts() {
    var facts = new StartupFacts(settings, bucket, deployment);
    facts.set(Fact.ADMITTED, checkedState != null);
    facts.readFor(logs);
    return facts;
  }

  private void apply(StartupFacts facts, BucketBackup.State state) throws IOException {
    switch (facts.decide()) {
      case SERVE, SERVE_AS_DRILL -> storeRefused(false);
      case SERVE_UNCHECKED -> throw facts.failure().orElseThrow();
      default -> throw refusals.of(facts);
    }
    if (facts.has(Fact.OWNS_HEAD) || !facts.has(Fact.HAS_HEADS) || facts.has(Fact.TAKE_OVER)) {
      deployment.record(facts.has(Fact.OWNS_HEAD));
      deployment.recordInterval();
    }
    checkedNanos = System.nanoTime();
    checkedState = state;
  }

  /** A claim would make this broker delete the segments of a cluster or of another deployment. */
  void allowClaim() throws IOException {
    if (ClusterMarker.read(bucket).filter(ClusterMarker::isLive).isPresent()) {
      throw new ForeignDataException(refusals.belongsToCluster(true));
    }
    var _ = deployment.check(new Ownership(new Prefix(bucket), meta).ownsLatest());
  }

  private boolean wasRefused() {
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
}
