package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import org.apache.bookkeeper.bookie.BookieImpl;
import org.apache.bookkeeper.bookie.BookieResources;
import org.apache.bookkeeper.bookie.LedgerDirsManager;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.bookie.UncleanShutdownDetectionImpl;
import org.apache.bookkeeper.bookie.datainteg.DataIntegrityCookieValidation;
import org.apache.bookkeeper.common.allocator.ByteBufAllocatorWithOomHandler;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.discover.BookieServiceInfo;
import org.apache.bookkeeper.discover.BookieServiceInfoUtils;
import org.apache.bookkeeper.meta.AbstractZkLedgerManagerFactory;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.meta.ZkLayoutManager;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.replication.AutoRecoveryMain;
import org.apache.bookkeeper.server.Main;
import org.apache.bookkeeper.server.conf.BookieConfiguration;
import org.apache.bookkeeper.server.service.BookieService;
import org.apache.bookkeeper.stats.NullStatsLogger;
import org.apache.bookkeeper.util.DiskChecker;
import org.apache.bookkeeper.util.ZkUtils;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;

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

  private final ServerConfiguration conf;
  private final ZooKeeperSession zk;
  private final Refill refill;
  private final BookieService service;
  private final boolean startedIncomplete;
  private volatile @Nullable AutoRecoveryMain autoRecovery;

  /** Starts the bookie. A wiped one first fences the open ledgers that it was part of. */
  Bookie(ServerConfiguration conf, Consumer<String> failed) throws Exception {
    this.conf = conf;
    SessionDriver.install();
    zk = connect(conf);
    Registration registration = new Registration(conf, zk);
    var layout = new ZkLayoutManager(zk, ClusterMetadata.LEDGERS, ZkUtils.getACLs(conf));
    LedgerManager ledgers =
        AbstractZkLedgerManagerFactory.newLedgerManagerFactory(conf, layout).newLedgerManager();
    DiskChecker disks = BookieResources.createDiskChecker(conf);
    LedgerDirsManager dirs =
        BookieResources.createLedgerDirsManager(conf, disks, NullStatsLogger.INSTANCE);
    LedgerDirsManager indexDirs =
        BookieResources.createIndexDirsManager(conf, disks, NullStatsLogger.INSTANCE, dirs);
    ByteBufAllocatorWithOomHandler allocator = BookieResources.createAllocator(conf);
    LedgerStorage storage =
        BookieResources.createLedgerStorage(
            conf, ledgers, dirs, indexDirs, NullStatsLogger.INSTANCE, allocator);

    BookieId id = BookieImpl.getBookieId(conf);
    refill = new Refill(id, ledgers, storage);
    new DataIntegrityCookieValidation(conf, registration, refill.preBootCheck())
        .checkCookies(Main.storageDirectoriesFromConf(conf));
    startedIncomplete = refill.isNeeded();
    RefillMarker marker = new RefillMarker(zk, id.toString());
    if (startedIncomplete) {
      marker.set();
    }

    BookieServiceInfo info = BookieServiceInfoUtils.buildLegacyBookieServiceInfo(id.toString());
    service =
        new BookieService(
            new BookieConfiguration(conf),
            new BookieImpl(
                conf,
                registration,
                storage,
                disks,
                dirs,
                indexDirs,
                NullStatsLogger.INSTANCE,
                allocator,
                () -> info),
            NullStatsLogger.INSTANCE,
            allocator,
            new UncleanShutdownDetectionImpl(dirs));
    service.setExceptionHandler(
        (_, e) -> failed.accept("the bookie failed: " + NodeLog.rootCause(e)));
    service.start();
    if (!service.getServer().isRunning()) {
      throw new NodeFailure("the bookie did not start; see the log above, or use --verbose");
    }
    // Also when it is complete: an earlier process may have ended before it cleared the marker.
    Thread.ofPlatform().daemon().name("minikafka-refill").start(() -> refill(marker, failed));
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

  private void refill(RefillMarker marker, Consumer<String> failed) {
    try {
      refill.run(new ClientConfiguration(conf), zk);
      marker.clear();
    } catch (Exception | Error e) {
      failed.accept("the refill failed: " + NodeLog.rootCause(e));
    }
  }

  /** Starts auto-recovery unless it is running. Blocks while ZooKeeper is unavailable. */
  void ensureAutoRecovery() throws InterruptedException {
    AutoRecoveryMain current = autoRecovery;
    if (current != null && current.isAutoRecoveryRunning()) {
      return;
    }
    try {
      AutoRecoveryMain next = new AutoRecoveryMain(conf);
      autoRecovery = next;
      next.start();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      LOG.log(Level.DEBUG, "Auto-recovery did not start", e);
    }
  }

  boolean startedIncomplete() {
    return startedIncomplete;
  }

  /** Whether it was wiped and still lacks some of its data. */
  boolean isRefilling() throws IOException {
    return refill.isNeeded();
  }

  boolean isReadOnly() {
    return service.getServer().getBookie().isReadOnly();
  }

  void stop() {
    AutoRecoveryMain current = autoRecovery;
    if (current != null) {
      current.shutdown();
    }
    try {
      // A refill would write to the closed storage. An abrupt end is safe.
      if (!refill.isNeeded()) {
        service.close();
      }
      zk.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "The bookie did not stop in order", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
