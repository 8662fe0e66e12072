package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.LocalizedLedgers;
import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import io.minikafka.membership.node.StorageRoles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.bookkeeper.bookie.BookieImpl;
import org.apache.bookkeeper.bookie.BookieResources;
import org.apache.bookkeeper.bookie.LedgerDirsManager;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.bookie.UncleanShutdownDetectionImpl;
import org.apache.bookkeeper.bookie.datainteg.DataIntegrityCheck;
import org.apache.bookkeeper.bookie.datainteg.DataIntegrityCookieValidation;
import org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage;
import org.apache.bookkeeper.common.allocator.ByteBufAllocatorWithOomHandler;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.discover.BookieServiceInfo;
import org.apache.bookkeeper.discover.BookieServiceInfoUtils;
import org.apache.bookkeeper.meta.AbstractZkLedgerManagerFactory;
import org.apache.bookkeeper.meta.LedgerIdGenerator;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.meta.LedgerManagerFactory;
import org.apache.bookkeeper.meta.ZkLayoutManager;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.GenericCallbackFuture;
import org.apache.bookkeeper.server.Main;
import org.apache.bookkeeper.server.conf.BookieConfiguration;
import org.apache.bookkeeper.server.service.BookieService;
import org.apache.bookkeeper.stats.NullStatsLogger;
import org.apache.bookkeeper.util.BookKeeperConstants;
import org.apache.bookkeeper.util.DiskChecker;
import org.apache.bookkeeper.util.ZkUtils;
import org.apache.zookeeper.KeeperException;

/**
 * This node's bookie, and its share of the auto-recovery that replaces the copies of lost nodes.
 *
 * <p>By default, both end the process after ZooKeeper was unavailable for a few seconds. Here that
 * would also end a ZooKeeper peer, on every node at once. So both outlast an expired session.
 *
 * <p>The parts are those of BookKeeper's {@code EmbeddedServer}, which cannot take a {@link
 * Refill}.
 */
final class Bookie {
  private static final System.Logger LOG = System.getLogger(Bookie.class.getName());
  private static final Duration COUNTER_INTERVAL = Duration.ofSeconds(1);

  /** The parts of the storage node that the bookie uses. */
  record Node(
      NodeDirectory directory,
      WriteCounter counter,
      Consent consent,
      PeerWait peerWait,
      WriteStats writes,
      StorageRoles roles,
      Optional<PeerTls> tls) {}

  /** The ledgers on this bookie, and those that it has yet to check. */
  record Usage(int ledgers, int unchecked) {}

  private final ServerConfiguration conf;
  private final ZooKeeperSession zk;
  private final Refill refill;
  private final BookieService service;
  private final Node node;
  private final NodeZnodes znodes;
  private final LedgerStorage storage;
  private final AutoRecovery autoRecovery;
  private final List<RoleProbe> probes;
  private volatile boolean refilling;

  /** Starts the bookie. If it may lack entries, it refills in the background. */
  Bookie(ServerConfiguration conf, Node node, Consumer<String> failed) throws Exception {
    this.node = node;
    this.conf = conf;
    SessionDriver.install();
    zk = connect(conf);
    autoRecovery = new AutoRecovery(conf, zk);
    Registration registration = new Registration(conf, zk);
    var layout = new ZkLayoutManager(zk, ClusterMetadata.LEDGERS, ZkUtils.getACLs(conf));
    LedgerManagerFactory metadata =
        AbstractZkLedgerManagerFactory.newLedgerManagerFactory(conf, layout);
    LedgerManager ledgers = metadata.newLedgerManager();
    DiskChecker disks = BookieResources.createDiskChecker(conf);
    LedgerDirsManager dirs =
        BookieResources.createLedgerDirsManager(conf, disks, NullStatsLogger.INSTANCE);
    LedgerDirsManager indexDirs =
        BookieResources.createIndexDirsManager(conf, disks, NullStatsLogger.INSTANCE, dirs);
    ByteBufAllocatorWithOomHandler allocator = BookieResources.createAllocator(conf);
    storage =
        BookieResources.createLedgerStorage(
            conf,
            new LocalizedLedgers(zk, ClusterMetadata.LEDGERS).protect(ledgers),
            dirs,
            indexDirs,
            NullStatsLogger.INSTANCE,
            allocator);
    WriteCacheLock.install(storage);

    BookieId id = BookieImpl.getBookieId(conf);
    znodes = new NodeZnodes(zk, id.toString());
    refill = new Refill(ledgers, storage, znodes, node.consent, node.peerWait);
    List<File> directories = Main.storageDirectoriesFromConf(conf);
    long knownCounter = znodes.counter();
    if (isOutdated(directories, knownCounter)) {
      refill.markOutdated();
    }
    if (node.counter.value() > knownCounter + 1) {
      skipUsedLedgerIds(metadata.newLedgerIdGenerator());
    }
    var shutdown = new UncleanShutdownDetectionImpl(dirs);
    refilling = refill.isOutdated() || shutdown.lastShutdownWasUnclean();
    if (refilling) {
      refill.prepare();
    }
    // A cookie has the directory's path. One that only names another path is simply replaced.
    new DataIntegrityCookieValidation(conf, registration, new NoCheck()).checkCookies(directories);
    // From here on, a snapshot of the disk shows an unclean stop, and an earlier one a low counter.
    shutdown.registerStartUp();
    node.directory.restrictAccess();
    node.directory.fsyncStartupFiles();
    znodes.setCounter(node.counter.raise(knownCounter));

    BookieServiceInfo info = BookieServiceInfoUtils.buildLegacyBookieServiceInfo(id.toString());
    Optional<EntryStore> entries = ((NodeStorage) storage).entryStore();
    Optional<JournalBypass> bypass = entries.map(JournalBypass::new);
    bypass.ifPresent(writer -> writer.start(failed));
    new NodeReporter(znodes, node.roles, node.tls).start();
    var bookie =
        new GuardedBookie(
            conf,
            registration,
            new GuardedBookie.Parts(storage, disks, dirs, indexDirs, allocator, bypass),
            info,
            refill::isUnchecked,
            node.writes,
            node.roles);
    service =
        new BookieService(
            new BookieConfiguration(conf), bookie, NullStatsLogger.INSTANCE, allocator, shutdown);
    service.setExceptionHandler(
        (_, e) -> failed.accept("the bookie failed: " + NodeLog.rootCause(e)));
    service.start();
    if (!service.getServer().isRunning()) {
      throw new NodeFailure("the bookie did not start; see the log above, or use --verbose");
    }
    if (entries.isPresent() && conf.getMajorCompactionInterval() > 0) {
      new DeletedEntryPurge(bookie, entries.get()).start(conf.getMajorCompactionInterval());
    }
    Thread.ofPlatform().daemon().name("minikafka-refill").start(() -> refill(failed));
    Thread.ofPlatform().daemon().name("minikafka-counter").start(() -> countWrites(failed));
    probes =
        List.of(
            new RoleProbe("write", node.roles.writes(), () -> probeWrite(bookie)),
            new RoleProbe("read", node.roles.reads(), bookie::probeRead));
    probes.forEach(RoleProbe::start);
  }

  /** Waits for everything that a write depends on. A real entry would need a ledger and space. */
  private void probeWrite(GuardedBookie bookie) throws IOException, InterruptedException {
    node.counter.rewrite();
    bookie.probeJournal();
    ((NodeStorage) storage).entryStore().ifPresent(EntryStore::awaitFlush);
  }

  /** Whether this node has joined before, and its disk is empty or went back in time. */
  private boolean isOutdated(List<File> directories, long knownCounter)
      throws KeeperException, InterruptedException {
    if (zk.exists(ClusterMetadata.LEDGERS + "/cookies/" + znodes.bookieId(), false) == null) {
      return false;
    }
    if (!directories.stream()
        .allMatch(
            directory -> new File(directory, BookKeeperConstants.VERSION_FILENAME).exists())) {
      return true;
    }
    boolean restored = node.counter.value() < knownCounter;
    if (restored) {
      LOG.log(
          Level.WARNING,
          "The data directory went back in time: its write counter is %d, but was %d"
              .formatted(node.counter.value(), knownCounter));
    }
    return restored;
  }

  /** ZooKeeper went back in time. A new ledger must not get the ID of one on this disk. */
  private void skipUsedLedgerIds(LedgerIdGenerator ids) throws Exception {
    long highest = -1;
    for (long ledger : storedLedgers()) {
      highest = Math.max(highest, ledger);
    }
    GenericCallbackFuture<Long> next;
    do {
      next = new GenericCallbackFuture<>();
      ids.generateLedgerId(next);
    } while (next.get() < highest);
  }

  /** Takes the place of BookKeeper's check, which {@link Refill} replaces. */
  private static final class NoCheck implements DataIntegrityCheck {
    @Override
    public CompletableFuture<Void> runPreBootCheck(String reason) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean needsFullCheck() {
      return false;
    }

    @Override
    public CompletableFuture<Void> runFullCheck() {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** The quorum that the node has just seen can be lost again, as when another node starts. */
  private static ZooKeeperSession connect(ServerConfiguration conf) throws Exception {
    while (true) {
      try {
        return SessionDriver.connect(conf);
      } catch (KeeperException.ConnectionLossException e) {
        LOG.log(Level.WARNING, "Waiting for ZooKeeper");
      }
    }
  }

  private void refill(Consumer<String> failed) {
    try {
      if (refilling) {
        refill.run(new ClientConfiguration(conf));
      }
      node.counter.markChecked();
      refilling = false;
      // Also when it was complete: an earlier process may have ended just before this.
      znodes.clearRefilling();
    } catch (Exception | Error e) {
      failed.accept("the refill failed: " + NodeLog.rootCause(e));
    }
  }

  private void countWrites(Consumer<String> failed) {
    try {
      for (long counted = 0; ; Thread.sleep(COUNTER_INTERVAL)) {
        long entries = node.writes.entries().sum();
        if (entries != counted) {
          counted = entries;
          znodes.setCounter(node.counter.raise(0));
        }
      }
    } catch (Exception | Error e) {
      failed.accept("the write counter cannot be stored: " + NodeLog.rootCause(e));
    }
  }

  /** Call every few seconds. Blocks while ZooKeeper is unavailable. */
  void ensureAutoRecovery() throws InterruptedException {
    autoRecovery.poll();
  }

  /** Whether it may still lack some of its data. */
  boolean isRefilling() {
    return refilling;
  }

  boolean hasLostData() {
    return refill.hasLostData();
  }

  boolean hasQuorum() {
    return zk.getState().isConnected();
  }

  private List<Long> storedLedgers() throws IOException {
    List<Long> stored = new ArrayList<>();
    for (var directory : ((DbLedgerStorage) storage).getLedgerStorageList()) {
      directory.getActiveLedgersInRange(0, Long.MAX_VALUE).forEach(stored::add);
    }
    return stored;
  }

  Usage usage() {
    try {
      return new Usage(storedLedgers().size(), refill.uncheckedLedgers());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean isReadOnly() {
    return service.getServer().getBookie().isReadOnly();
  }

  void stop() {
    autoRecovery.stop();
    probes.forEach(RoleProbe::stop);
    try {
      // A refill would write to the closed storage. After an abrupt end, it runs again.
      if (!refilling) {
        service.close();
      }
      zk.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
