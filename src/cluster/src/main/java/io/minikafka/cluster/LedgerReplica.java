package io.minikafka.cluster;

import io.minikafka.cluster.disk.FileStore;
import io.minikafka.cluster.disk.FileUsage;
import io.minikafka.cluster.disk.Replayer;
import io.minikafka.cluster.disk.ReplicatedDisk;
import io.minikafka.cluster.disk.StorageSpace;
import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.StorageProfile;
import io.minikafka.cluster.log.Lifecycle;
import io.minikafka.cluster.log.LogFollower;
import io.minikafka.cluster.log.ProducerLimit;
import io.minikafka.cluster.log.RootRecord;
import io.minikafka.cluster.log.SharedLog;
import io.minikafka.cluster.scrub.LedgerScrub;
import io.minikafka.cluster.scrub.LogSalvage;
import io.minikafka.cluster.scrub.ReplicaLedgers;
import io.minikafka.cluster.snapshot.BulkWindow;
import io.minikafka.cluster.snapshot.LogSpool;
import io.minikafka.cluster.snapshot.Maintenance;
import io.minikafka.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Replica} on ledgers. A takeover has four steps:
 *
 * <ol>
 *   <li>Read the root record.
 *   <li>Fence its last log ledger, and replay to the end.
 *   <li>Create a ledger.
 *   <li>Add it to the record by compare-and-set.
 * </ol>
 *
 * <p>If the old leader rolled its log or another broker took over after step 1, step 4 fails and
 * nothing has been written. Otherwise no earlier ledger can confirm another entry.
 */
public final class LedgerReplica implements Replica {
  /** The cache's name in the local data directory. */
  public static final String CACHE_DIRECTORY = "cluster-cache";

  private final ReplicaSettings settings;
  private final Dependencies dependencies;
  private final StorageProfile profile;
  private final CacheDirectory cache;
  private final Lifecycle lifecycle;
  private final RootRecord root;
  private final FileStore store;
  private final WindowMemory memory;
  private final StorageSpace space;
  private final Replayer replayer;
  private final LogSpool spool;
  private final ReplicaLedgers stored;
  private final LogSalvage salvage;
  private final LogFollower follower;

  /** Set by the takeover. */
  private volatile @Nullable SharedLog log;

  private volatile @Nullable Maintenance maintenance;
  private volatile @Nullable ProducerLimit producers;

  /**
   * Locks the local data directory and empties its cache. Does not contact the storage nodes.
   *
   * @throws io.minikafka.disk.AlreadyLockedException if another broker uses the directory
   * @throws IOException also if the directory holds a single broker's data; the message says so
   */
  public static Replica open(ReplicaSettings settings, Dependencies dependencies)
      throws IOException {
    CacheDirectory cache = CacheDirectory.open(dependencies.localDisk(), settings.dataDir());
    try {
      return new LedgerReplica(settings, dependencies, cache);
    } catch (IOException e) {
      cache.lock().close();
      throw e;
    }
  }

  private LedgerReplica(ReplicaSettings settings, Dependencies dependencies, CacheDirectory cache)
      throws IOException {
    this.settings = settings;
    this.dependencies = dependencies;
    this.profile = dependencies.ledgers().profile();
    this.cache = cache;
    this.lifecycle = new Lifecycle(dependencies.fatal());
    this.root = new RootRecord(dependencies.rootStore(), lifecycle);
    this.store =
        new FileStore(
            dependencies.localDisk(),
            cache.path(),
            settings.cacheBytes(),
            settings.maxFiles(profile) / 8,
            dependencies.ledgers(),
            settings.readCacheBytes(),
            lifecycle);
    this.memory = new WindowMemory(settings, profile, () -> store.usage().files());
    this.space = new StorageSpace(dependencies.ledgers(), store);
    this.replayer = new Replayer(store);
    long volumeBytes = dependencies.localDisk().totalBytes(cache.path());
    this.spool =
        new LogSpool(
            dependencies.localDisk(),
            cache.path(),
            Math.min(settings.activeBytes() / 4, volumeBytes / 32));
    this.stored =
        new ReplicaLedgers(
            dependencies.ledgers(), dependencies.ledgers().scrubStore(), root, store, lifecycle);
    this.salvage = new LogSalvage(stored);
    this.follower =
        new LogFollower(
            dependencies.ledgers(), root, salvage::read, replayer, memory::queuedBytes, lifecycle);
  }

  @Override
  public synchronized boolean catchUp() throws IOException {
    requireStandby();
    boolean continues = false;
    try {
      salvage.requireLatest();
      continues = !follower.poll();
      return !continues;
    } finally {
      if (continues) {
        replayer.closeDeletedFiles();
      } else {
        replayer.closeFiles();
      }
      store.evict();
    }
  }

  @Override
  public synchronized ByteBuffer peek(String name, int maxBytes) throws IOException {
    return store.peek(name, maxBytes);
  }

  @Override
  public synchronized List<String> directoriesWith(String name) {
    return store.directoriesWith(name);
  }

  @Override
  public synchronized Disk takeOver() throws IOException {
    requireStandby();
    space.prepare();
    if (!root.refresh()) {
      createRoot();
    }
    try {
      follower.fenceAndFinish();
      salvage.requireLatest();
    } finally {
      follower.close();
      replayer.closeFiles();
    }
    LedgerWriter writer = dependencies.ledgers().create();
    if (!root.replace(root.current().withLog(writer.id()))) {
      // The ledger is left for the leader to delete.
      writer.close();
      throw new IOException("another broker changed the root record during the takeover");
    }
    return lead(writer);
  }

  /**
   * The record is created before any ledger. Ledgers without one therefore mean that it was lost,
   * and an empty cluster would delete them with its first snapshot.
   */
  private void createRoot() throws IOException {
    int ledgers = dependencies.ledgers().list().size();
    if (ledgers == 0) {
      root.replace(Root.empty(dependencies.wallClock().millis()));
    }
    if (!root.refresh()) {
      // Not fatal: the broker stays up, so that the cluster's status can name the problem.
      throw new IOException(
          "the cluster has %d ledgers but no root record; see docs/recover/cluster.md"
              .formatted(ledgers));
    }
  }

  private Disk lead(LedgerWriter writer) {
    SharedLog started =
        new SharedLog(
            root,
            writer,
            follower.position(),
            memory::queuedBytes,
            profile,
            dependencies.timers(),
            lifecycle);
    // Producers get half of the queue, so that other writers find space in it.
    ProducerLimit limit =
        new ProducerLimit(
            settings.minQueuedBytes(profile) / 2,
            dependencies.ledgers()::backlogBytes,
            () -> memory.queuedBytes() / 2,
            profile.newTransferRate(),
            started::confirmed,
            dependencies.timers()::nanoTime);
    Maintenance work =
        new Maintenance(
            new Maintenance.Settings(
                settings.snapshotBytes(),
                settings.snapshotIntervalMs(),
                settings.deleteDelayMs(),
                settings.hasBucket()),
            new Maintenance.Parts(
                dependencies.ledgers(),
                root,
                started,
                limit,
                new BulkWindow(profile, memory::bulkBytes),
                spool,
                store,
                space,
                lifecycle),
            dependencies.wallClock(),
            dependencies.timers(),
            dependencies.background());
    LedgerScrub scrub =
        new LedgerScrub(
            stored,
            work,
            dependencies.wallClock(),
            dependencies.timers(),
            dependencies.background());
    Disk disk =
        new ReplicatedDisk(
            settings.dataDir(),
            store,
            started,
            limit,
            space,
            scrub,
            work::eraseDeleted,
            settings.activeBytes(),
            settings.maxFiles(profile));
    if (profile.isBatched()) {
      started.observeEntries(spool::append);
    }
    log = started;
    producers = limit;
    started.start();
    maintenance = work;
    work.start();
    scrub.start();
    return disk;
  }

  @Override
  public void shrinkCache() throws IOException {
    Objects.requireNonNull(maintenance, "this replica has not taken over").shrinkCache();
  }

  @Override
  public void beginHandover() {
    SharedLog leading = log;
    if (leading != null) {
      leading.stopPacing();
    }
  }

  @Override
  public void setStandbysLag(boolean lag) {
    ProducerLimit limit = producers;
    if (limit != null) {
      limit.setStandbysLag(lag);
    }
  }

  private void requireStandby() throws IOException {
    lifecycle.check();
    if (log != null) {
      throw new IllegalStateException("this replica has already taken over");
    }
  }

  @Override
  public long cacheSpaceBytes() throws IOException {
    return store.usableBytes();
  }

  @Override
  public ReplicaStatus status() {
    SharedLog leading = log;
    long position = leading == null ? follower.position() : leading.confirmed();
    Root.Snapshot snapshot = root.current().snapshot();
    FileUsage usage = store.usage();
    return new ReplicaStatus(
        leading != null && !lifecycle.hasEnded(),
        position,
        follower.lagEntries(),
        snapshot.exists() ? snapshot.timeMs() : 0,
        leading == null ? 0 : leading.end() - position,
        usage.cachedBytes(),
        usage.storedBytes(),
        usage.unarchivedBytes(),
        usage.files(),
        settings.maxFiles(profile));
  }

  @Override
  public synchronized void close() throws IOException {
    SharedLog leading = log;
    try (var _ = cache.lock()) {
      if (leading != null) {
        leading.close();
      }
    } finally {
      lifecycle.close();
      follower.close();
      replayer.closeFiles();
      store.close();
      spool.retain(List.of());
    }
  }
}
