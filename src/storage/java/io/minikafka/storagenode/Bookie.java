package io.minikafka.storagenode;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import org.apache.bookkeeper.bookie.BookieResources;
import org.apache.bookkeeper.bookie.LedgerStorage.StorageState;
import org.apache.bookkeeper.common.component.ComponentInfoPublisher;
import org.apache.bookkeeper.common.component.LifecycleComponentStack;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.discover.ZKRegistrationManager;
import org.apache.bookkeeper.meta.MetadataBookieDriver;
import org.apache.bookkeeper.meta.zk.ZKMetadataDriverBase;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.bookkeeper.replication.AutoRecoveryMain;
import org.apache.bookkeeper.server.EmbeddedServer;
import org.apache.bookkeeper.server.conf.BookieConfiguration;
import org.apache.bookkeeper.stats.NullStatsLogger;
import org.jspecify.annotations.Nullable;

/**
 * This node's bookie, and its share of the auto-recovery that replaces the copies of lost nodes.
 *
 * <p>By default, both end the process after ZooKeeper was unavailable for a few seconds. Here that
 * would also end a ZooKeeper peer, on every node at once. So both outlast an expired session.
 */
final class Bookie {
  private static final System.Logger LOG = System.getLogger(Bookie.class.getName());

  /** For the registration of an earlier session to expire; by default exactly one timeout. */
  private static final int REGISTRATION_WAIT_MS = 600_000;

  private final ServerConfiguration conf;
  private final MetadataBookieDriver metadata;
  private final LifecycleComponentStack components;
  private final BookieServer server;
  private final boolean startedIncomplete;
  private volatile @Nullable AutoRecoveryMain autoRecovery;

  /** Starts the bookie. A wiped one first fences the open ledgers that it was part of. */
  Bookie(ServerConfiguration conf, Consumer<String> failed) throws Exception {
    this.conf = conf;
    metadata = BookieResources.createMetadataDriver(conf, NullStatsLogger.INSTANCE);
    ServerConfiguration registration = new ServerConfiguration(conf);
    registration.setZkTimeout(REGISTRATION_WAIT_MS);
    EmbeddedServer embedded =
        EmbeddedServer.builder(new BookieConfiguration(conf))
            .metadataDriver(metadata)
            .registrationManager(
                new ZKRegistrationManager(registration, ((ZKMetadataDriverBase) metadata).getZk()))
            .build();
    server = embedded.getBookieService().getServer();
    startedIncomplete = isRefilling();
    components = embedded.getLifecycleComponentStack();
    components.setExceptionHandler(
        (_, e) -> failed.accept("the bookie failed: " + NodeLog.rootCause(e)));
    components.publishInfo(new ComponentInfoPublisher());
    components.start();
    if (!server.isRunning()) {
      throw new NodeFailure("the bookie did not start; see the log above, or use --verbose");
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
    return server
        .getBookie()
        .getLedgerStorage()
        .getStorageStateFlags()
        .contains(StorageState.NEEDS_INTEGRITY_CHECK);
  }

  boolean isReadOnly() {
    return server.getBookie().isReadOnly();
  }

  void stop() {
    AutoRecoveryMain current = autoRecovery;
    if (current != null) {
      current.shutdown();
    }
    components.close();
    metadata.close();
  }
}
