package io.minikafka.app.bucket;

import io.minikafka.Timers;
import io.minikafka.TransferLimits;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.BucketSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.Uploads;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.disk.Replication;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.PartMonitor;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.RemoteStore;
import io.minikafka.log.remote.offload.BucketSetup;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.Topics;
import io.minikafka.undo.BucketTopicHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * Starts and stops everything that uses a broker's bucket. Only {@link #restoreIfEmpty}, {@link
 * #checkPrefix} and the {@link BucketHandover} wait for the bucket. Its threads start on demand,
 * and none of them is needed for an append:
 *
 * <ul>
 *   <li>{@code minikafka-offload-n}: uploads segments
 *   <li>{@code minikafka-download-n}: downloads parts into the cache
 *   <li>{@code minikafka-backup-n}: recovery points, restore, deletion and probes
 * </ul>
 */
public final class BucketRuntime implements AutoCloseable {
  private static final long GUARD_POLL_MS = 1_000;

  private final BrokerSettings broker;
  private final BucketSettings settings;
  private final boolean isClusterOnBucket;
  private final Bucket bucket;
  private final Uploads uploads;
  private final InstantSource clock;
  private final BucketHandover handover;
  private final AccessProbe access;

  /** Empty in a cluster on the bucket. */
  private final Optional<ConditionalBucket> guardedBucket;

  private final TransferLimits limits = MemoryBudget.transferLimits();
  private final ExecutorService offloads =
      NodeThreads.pool("minikafka-offload-", limits.offloadThreads());

  /** Its users limit their tasks. A fixed pool would start all of its threads for light traffic. */
  private final ExecutorService downloads = NodeThreads.unboundedPool("minikafka-download-");

  /** Its tasks wait for each other, and each user limits how many it submits. */
  private final ExecutorService backups = NodeThreads.unboundedPool("minikafka-backup-");

  private volatile boolean isFailover;
  private volatile boolean aborted;
  private volatile Optional<Replication> replication = Optional.empty();
  private volatile Optional<PrefixGuard> guard = Optional.empty();
  private volatile Optional<BucketBackup> backup = Optional.empty();
  private volatile Optional<PartMonitor> partMonitor = Optional.empty();

  /** Takes ownership of the client. */
  public BucketRuntime(BrokerSettings broker, Bucket bucket, InstantSource clock) {
    this.broker = broker;
    this.settings = broker.bucket();
    this.isClusterOnBucket = ClusterMode.isOnBucket(broker);
    this.guardedBucket =
        !isClusterOnBucket && bucket instanceof ConditionalBucket conditional
            ? Optional.of(conditional)
            : Optional.empty();
    this.bucket = bucket;
    this.uploads =
        isClusterOnBucket
            ? Uploads.besideLog(
                bucket, this::isLinkCongested, this::isPointAwaited, System::nanoTime)
            : Uploads.of(bucket, limits, System::nanoTime);
    this.clock = clock;
    this.handover = new BucketHandover(bucket, backups, () -> backup);
    this.access = new AccessProbe(bucket, backups, System::nanoTime);
  }

  /**
   * Creates a client from the provider's variables, without sending a request.
   *
   * @throws StartRefused if a variable is missing or invalid
   */
  public static ConditionalBucket connect(String url) {
    try {
      return Buckets.open(url, System.getenv());
    } catch (IllegalArgumentException e) {
      throw new StartRefused("the bucket cannot be used: " + e.getMessage(), e);
    }
  }

  /** For a standby; see {@link AccessProbe#check}. */
  public Optional<String> checkAccess() {
    return access.check();
  }

  /** Another broker serves this cluster, so this one succeeds it without waiting for the bucket. */
  public void expectFailover() {
    isFailover = true;
  }

  /**
   * Call before the directory is opened. See {@link EmptyStart}.
   *
   * @throws StartRefused if the directory is empty and must not start a new log
   */
  public void restoreIfEmpty(Path directory) {
    guardedBucket.ifPresent(
        one -> new EmptyStart(broker, one, directory, clock).run(backups, () -> aborted));
  }

  /**
   * Call when the logs are recovered, and before the data port opens. See {@link PrefixGuard}.
   *
   * @param deposed told why the broker must stop, if a later check fails
   * @throws StartRefused if this data must not be served
   */
  public void checkPrefix(
      LogDirectory logs, Topics topics, Timers timers, Consumer<String> deposed) {
    guard = guardedBucket.map(one -> new PrefixGuard(broker, one, logs, topics::topics));
    if (guard.isPresent()) {
      PrefixGuard checked = guard.get();
      checked.checkAtStartup(isFailover, () -> aborted);
      Runnable poll =
          () ->
              backup.flatMap(running -> checked.poll(running.status().state())).ifPresent(deposed);
      PeriodicTask.blocking(timers, GUARD_POLL_MS, backups, poll).start();
    }
  }

  /** Empty if the last response of the bucket showed this broker as its owner. */
  public Optional<String> whyNotOwner() {
    return backup.filter(BucketBackup::ownsBucket).isPresent()
        ? Optional.empty()
        : Optional.of("this broker does not own " + bucket);
  }

  public BucketSetup forLogs() {
    return new BucketSetup(
        uploads.offloads(),
        offloads,
        downloads,
        new SecureRandom(),
        settings.cacheBytes(),
        MemoryBudget.remoteSegmentBytes(),
        RemoteStore.Limits.PART_BYTES,
        limits);
  }

  /** In a cluster on the bucket, large uploads wait while this replication congests the link. */
  public void yieldUploadsTo(Replication replication) {
    this.replication = Optional.of(replication);
  }

  private boolean isLinkCongested() {
    return !aborted && replication.filter(Replication::isLinkCongested).isPresent();
  }

  private boolean isPointAwaited() {
    return backup.filter(BucketBackup::isAwaited).isPresent();
  }

  /** Starts the recovery points and the offload. Call once, when all partitions are open. */
  public BucketAdministration start(
      LogDirectory logs, MemoryBudget budget, Topics topics, Timers timers) {
    var parts =
        new PartMonitor(
            bucket, logs::remoteLogs, timers, backups, settings.recoveryPointIntervalMs());
    var started =
        new BucketBackup(
            uploads.recoveryPoints(),
            logs.meta(),
            baseline ->
                topics.betweenChanges(names ->
                    logs.recoverySnapshot(
                        names,
                        baseline,
                        budget.reserveForRecoveryPoint(logs.recoverySnapshotBytes()))),
            new LogSegments(logs, parts),
            new BucketBackup.Settings(
                settings.recoveryPointIntervalMs(),
                settings.deleteDelayMs(),
                settings.historyMs(),
                !isClusterOnBucket),
            new BucketBackup.Dependencies(
                clock, timers, backups, logs.retention(), limits.packUploads()));
    backup = Optional.of(started);
    started.start();
    logs.startOffloading(started::ownsBucket);

    partMonitor = Optional.of(parts);
    parts.start();
    return new BucketMonitor(
        bucket,
        started,
        parts,
        topics,
        logs,
        settings.recoveryPointIntervalMs(),
        backups,
        clock,
        guard);
  }

  private record LogSegments(LogDirectory logs, PartMonitor parts)
      implements BucketBackup.RemoteSegments {
    @Override
    public Optional<Set<UUID>> inUse() {
      return logs.remoteSegmentIds();
    }

    @Override
    public Map<UUID, Set<RemoteSegment>> versions(Set<UUID> ids) throws IOException {
      return logs.remoteSegmentVersions(ids);
    }

    @Override
    public void checkAlso(List<RemoteSegment> segments) {
      parts.checkAlso(segments);
    }

    @Override
    public PartMonitor.Losses losses() {
      return parts.losses();
    }
  }

  /** Empty if the settings keep no history. Call after {@link #start}. */
  public Optional<TopicHistory> topicHistory(BucketTopicHistory.Engine engine) {
    return backup
        .filter(_ -> settings.historyMs() > 0)
        .map(started ->
            new BucketTopicHistory(engine, started, bucket, backups, settings.historyMs()));
  }

  /** See {@link BucketBackup#requestPoint}. Does nothing before {@link #start}. */
  public void requestPoint() {
    backup.ifPresent(BucketBackup::requestPoint);
  }

  public BucketHandover handover() {
    return handover;
  }

  /** Writes no further recovery point, and fails the requests in flight. Does not block. */
  public void abort() {
    aborted = true;
    backup.ifPresent(BucketBackup::abort);
    partMonitor.ifPresent(PartMonitor::stop);
    bucket.close();
  }

  /** Call after the logs have been closed. */
  @Override
  public void close() {
    abort();
    List.of(offloads, downloads, backups).forEach(ExecutorService::shutdown);
  }
}
