package io.minikafka.app.cluster;

import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.app.bucket.CopyMark;
import io.minikafka.app.process.NewDeployment;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalWriteProbe;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.cluster.member.bucket.BucketElection;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.restore.OwnerRunningException;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.log.recoverypoint.store.ClusterMarker.State;
import io.minikafka.log.recoverypoint.store.Prefix;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * Finds, creates or restores the cluster in a prefix, or refuses the prefix. Blocks; one thread.
 */
final class BucketJoin {

  private final ClusterCandidate candidate;
  private final BrokerSettings settings;
  private final BucketClient bucket;
  private boolean probed;

  BucketJoin(ClusterCandidate candidate, RequestCounters counters) {
    this.candidate = candidate;
    this.settings = candidate.settings();
    this.bucket = BucketGeneration.connect(settings, counters);
  }

  /**
   * @throws IOException if a later attempt may succeed
   * @throws StartRefused otherwise
   */
  ClusterStorage attempt(String adminAddress, Consumer<String> fatal) throws IOException {
    var admission =
        new ClusterAdmission(candidate, adminAddress, new BucketOwnerStore(bucket), fatal);
    try {
      // Before the probe, which has a new key each time and would log each failure in an outage.
      admission.check();
      if (!probed) {
        ConditionalWriteProbe.check(
            bucket, work -> NodeThreads.daemon("minikafka-delete", work).start());
        probed = true;
      }
      ClusterMarker marker = findOrCreate();
      Optional<String> other = BucketConnection.otherCluster(marker, settings);
      if (other.isPresent()) {
        throw new StartRefused(other.get());
      }
      var connection =
          new BucketConnection(
              settings, bucket, marker.generation(), adminAddress, admission, fatal);
      connection.admit();
      return connection;
    } catch (IOException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof BucketException failure
            && failure.kind() == BucketException.Kind.UNAVAILABLE) {
          throw e;
        }
      }
      throw new StartRefused(DeploymentConfig.refusal(settings, e), e);
    }
  }

  private ClusterMarker findOrCreate() throws IOException {
    // In this order, because a new cluster writes its marker before its first head.
    boolean hasOwner = !new Prefix(bucket).heads().isEmpty();
    Optional<ClusterMarker> marker = ClusterMarker.read(bucket);
    if (marker.filter(ClusterMarker::isLive).isPresent()) {
      return marker.get();
    }
    if (settings.bucket().restore()) {
      restore(marker);
      return findOrCreate();
    }
    if (marker.filter(one -> one.state() == State.RESTORING).isPresent()) {
      throw new BucketException(
          BucketException.Kind.UNAVAILABLE,
          "a restore into %s has not finished; repeat it if it was interrupted".formatted(bucket));
    }
    if (hasOwner || marker.isPresent()) {
      throw new StartRefused(
          "%s belongs to a single broker or to a cluster with storage nodes; use another prefix, or see docs/operate/convert.md"
              .formatted(bucket));
    }
    if (ClusterSetup.laterPod(settings).isPresent()) {
      // A rollout begins with the last pod, so one with a mistyped URL stops here.
      throw new BucketException(
          BucketException.Kind.UNAVAILABLE,
          "%s is empty, and only pod 0 creates a cluster; unless this is a new installation, correct the bucket's URL or endpoint"
              .formatted(bucket));
    }
    NewDeployment.check();
    var _ = BucketElection.createReleased(bucket, ClusterMarker.leaseKey(1));
    return new ClusterMarker(
            State.ACTIVE, 1, settings.clusterId(), 0, settings.cluster().sessionTimeoutMs(), null)
        .write(bucket);
  }

  private void restore(Optional<ClusterMarker> marker) throws IOException {
    Path cache = settings.dataDir().toAbsolutePath().normalize();
    var mark = new CopyMark(settings, bucket, cache, InstantSource.system());
    try (ExecutorService downloads = NodeThreads.unboundedPool("minikafka-restore-");
        Bucket points = BucketRuntime.connect(bucket.toString())) {
      mark.requireAbsent();
      new BucketRestore(points, downloads, System::nanoTime)
          .runAtStartup(
              (source, progress) ->
                  new GenerationRestore(settings, bucket, source, mark.owner())
                      .run(marker, cache, progress),
              settings.bucket().restoreAcceptLoss());
    } catch (IOException e) {
      if (!OwnerRunningException.isCauseOf(e)) {
        throw e;
      }
      // With another marker, the new head may be that of this cluster's other broker.
      if (ClusterMarker.read(bucket).equals(marker)) {
        throw mark.set();
      }
    }
  }
}
