package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.app.settings.reader.SettingsReader;
import io.minikafka.bookkeeper.Leadership;
import io.minikafka.bookkeeper.StorageClient;
import io.minikafka.bookkeeper.StorageOptions;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.ConditionalWriteProbe;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.cluster.LedgerReplica;
import io.minikafka.cluster.Replica;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.deployment.Deployment;
import io.minikafka.deployment.RestoreAccess;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.OwnerActivity;
import io.minikafka.log.recoverypoint.restore.RestoreSource;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * {@code backup restore --cluster}: leads an empty cluster for as long as a {@link Restore} takes.
 *
 * <ol>
 *   <li>Replay the cluster like a standby, and give up if it has data.
 *   <li>Win the election and take over. Brokers that start from now on stand by.
 *   <li>Extract the archive. Until its last rename, every broker refuses the cluster and another
 *       restore accepts it.
 * </ol>
 *
 * <p>It serves no reads, so it needs no lease. If a broker takes over, fencing fails the restore. A
 * cluster on a bucket uses {@link GenerationRestore} instead.
 */
public final class ClusterRestore {

  private static final long POLL_MS = 100;
  private static final long CONNECT_RETRY_MS = 1_000;
  private static final int CHECKPOINT_PEEK_BYTES = 4096;

  private final BrokerSettings settings;
  private final Optional<Path> cacheDir;
  private final Consumer<String> warnings;
  private final Disk local = new LocalDisk();

  private ClusterRestore(
      BrokerSettings settings, Optional<Path> cacheDir, Consumer<String> warnings) {
    this.settings = settings;
    this.cacheDir = cacheDir;
    this.warnings = warnings;
  }

  /**
   * Reads the settings as {@code serve} does.
   *
   * @param properties the {@code -D} options
   * @throws IllegalArgumentException if a setting is wrong
   */
  public static ClusterRestore configure(
      String peers,
      Map<String, String> properties,
      Optional<Path> cacheDir,
      Consumer<String> warnings) {
    // Outside Quarkus, nothing applies the log levels of application.properties.
    Logger.getLogger("").setLevel(Level.OFF);
    for (String name : properties.keySet()) {
      if (!name.startsWith("minikafka.")) {
        throw new IllegalArgumentException("-D %s must start with minikafka.".formatted(name));
      }
    }
    if (peers.isBlank()) {
      throw new IllegalArgumentException(
          "--cluster is empty, must be HOST[:PORT],... or a bucket's URL");
    }
    properties.forEach(System::setProperty);
    System.setProperty("minikafka.cluster.peers", peers);
    return switch (SettingsReader.read()) {
      case SettingsReader.Outcome.Valid(BrokerSettings valid, _) ->
          new ClusterRestore(valid, cacheDir, warnings);
      case SettingsReader.Outcome.Refused(List<String> problems) ->
          throw new IllegalArgumentException(
              String.join("; ", problems).replace("minikafka.cluster.peers ", "--cluster "));
    };
  }

  /** Durable when this returns. Call it once per process. */
  public void run(Restore.Source source, ArchiveReader.Listener progress) throws IOException {
    Path data =
        (cacheDir.isPresent() ? cacheDir.get() : Files.createTempDirectory("minikafka-restore"))
            .toAbsolutePath()
            .normalize();
    if (cacheDir.isEmpty()) {
      deleteOnExit(data);
    }
    try {
      if (ClusterMode.isOnBucket(settings)) {
        runOnBucket(data, source, progress);
      } else if (source instanceof RestoreSource point) {
        point.runAs(
            DeploymentConfig.of(settings),
            InstantSource.system(),
            warnings,
            () -> runOnNodes(data, source, progress));
      } else {
        runOnNodes(data, source, progress);
      }
    } catch (StartRefused e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void runOnBucket(Path data, Restore.Source source, ArchiveReader.Listener progress)
      throws IOException {
    try (BucketClient bucket = BucketGeneration.connect(settings, new RequestCounters())) {
      ConditionalWriteProbe.check(bucket);
      Deployment self = DeploymentConfig.of(settings);
      var owner = new OwnerActivity(bucket, self, InstantSource.system(), warnings);
      var restore = new GenerationRestore(settings, bucket, source, owner);
      RestoreAccess.run(
          self,
          new BucketOwnerStore(bucket),
          warnings,
          () -> restore.run(ClusterMarker.read(bucket), data, progress));
      deleteCacheOnExit(data);
    }
  }

  private void runOnNodes(Path data, Restore.Source source, ArchiveReader.Listener progress)
      throws IOException {
    try (StorageClient storage = connect()) {
      var target = new RestoreReplica(settings, storage.ledgers(), storage.rootStore(), data);
      deleteCacheOnExit(data);
      Leadership election = storage.leadership(GenerationRestore.LEADER_NAME);
      try (target) {
        RestoreAccess.run(
            DeploymentConfig.of(settings),
            storage.ownerStore(),
            warnings,
            () -> {
              awaitElection(target.replica(), election);
              extract(target, source, progress);
            });
      } finally {
        resign(election);
      }
    }
  }

  /** Call it only once the directory is known not to be a running broker's. */
  private void deleteCacheOnExit(Path data) {
    if (cacheDir.isPresent()) {
      deleteOnExit(data.resolve(LedgerReplica.CACHE_DIRECTORY));
    }
  }

  private static void resign(Leadership election) {
    try {
      election.resign();
    } catch (IOException _) {
      // The next leader then waits for the session to expire.
    }
  }

  /** With little CPU, the first TLS handshake of a JVM can outlast one attempt. */
  private StorageClient connect() throws IOException {
    StorageOptions options = ClusterSetup.storage(settings);
    ClusterSetup.tlsWarning(options).ifPresent(warnings);
    long deadline = System.nanoTime() + MILLISECONDS.toNanos(settings.cluster().connectTimeoutMs());
    for (boolean first = true; ; first = false) {
      try {
        return StorageClient.connect(options);
      } catch (IOException e) {
        if (System.nanoTime() - deadline >= 0) {
          throw new IOException(
              "the storage nodes cannot be used: %s (check --cluster)".formatted(e.getMessage()),
              e);
        }
        if (first) {
          warnings.accept("waiting for the storage nodes: " + e.getMessage());
        }
        LockSupport.parkNanos(MILLISECONDS.toNanos(CONNECT_RETRY_MS));
      }
    }
  }

  /** Also after Ctrl-C. */
  private void deleteOnExit(Path cache) {
    Runnable delete =
        () -> {
          try {
            Disk.deleteTree(local, cache);
          } catch (IOException e) {
            warnings.accept("The cache %s was not deleted: %s".formatted(cache, e.getMessage()));
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(delete));
  }

  private void awaitElection(Replica replica, Leadership election) throws IOException {
    requireEmpty(replica);
    // A restore that was killed remains the leader until its session expires.
    long deadline = deadlineAfter(2L * settings.cluster().sessionTimeoutMs());
    while (!election.tryAcquire()) {
      Optional<String> leader = election.leader();
      if (leader.isPresent() && System.nanoTime() - deadline > 0) {
        throw new IOException(
            "cluster '%s' has a leader (%s), and nothing was changed; stop it first"
                .formatted(settings.clusterId(), Printable.of(leader.get())));
      }
      LockSupport.parkNanos(MILLISECONDS.toNanos(POLL_MS));
      requireEmpty(replica);
    }
  }

  /** Looks after every step of the replay, to avoid downloading a large cluster. */
  private void requireEmpty(Replica replica) throws IOException {
    for (boolean caughtUp = false; !caughtUp; ) {
      caughtUp = replica.catchUp();
      ByteBuffer checkpoint = replica.peek("checkpoint", CHECKPOINT_PEEK_BYTES);
      if (checkpoint.hasRemaining() && !Restore.isPlaceholder(checkpoint)) {
        throw new IOException(
            "cluster '%s' is not empty, and nothing was changed; restore under a new -Dminikafka.cluster-id, before any broker starts with it"
                .formatted(settings.clusterId()));
      }
    }
  }

  private void extract(
      RestoreReplica target, Restore.Source source, ArchiveReader.Listener progress)
      throws IOException {
    try {
      target.extract(source, progress);
    } catch (IOException e) {
      throw Restore.isPlaceholder(target.replica().peek("checkpoint", CHECKPOINT_PEEK_BYTES))
          ? new IOException(
              "%s; brokers refuse cluster '%s' until a restore has succeeded"
                  .formatted(e.getMessage(), settings.clusterId()),
              e)
          : e;
    }
  }

  private static long deadlineAfter(long ms) {
    return System.nanoTime() + MILLISECONDS.toNanos(ms);
  }
}
