package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.ZooKeeperSession;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.bookkeeper.conf.AbstractConfiguration;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.meta.MetadataClientDriver;
import org.apache.bookkeeper.meta.MetadataDrivers;
import org.apache.bookkeeper.meta.exceptions.Code;
import org.apache.bookkeeper.meta.exceptions.MetadataException;
import org.apache.bookkeeper.meta.zk.ZKMetadataClientDriver;
import org.apache.bookkeeper.stats.StatsLogger;
import org.apache.zookeeper.KeeperException;

/**
 * Gives a {@link ZooKeeperSession} to the clients that BookKeeper creates itself, as auto-recovery
 * does. BookKeeper instantiates this class.
 */
public final class SessionDriver extends ZKMetadataClientDriver {
  static void install() {
    MetadataDrivers.registerClientDriver("zk", SessionDriver.class, /* allowOverride= */ true);
  }

  /** A session whose requests wait for as long as ZooKeeper is unavailable. */
  static ZooKeeperSession connect(AbstractConfiguration<?> conf)
      throws IOException, KeeperException, InterruptedException {
    return ZooKeeperSession.open(resolveZkServers(conf), conf.getZkTimeout(), Long.MAX_VALUE);
  }

  @Override
  public synchronized MetadataClientDriver initialize(
      ClientConfiguration conf,
      ScheduledExecutorService scheduler,
      StatsLogger stats,
      Optional<Object> session)
      throws MetadataException {
    try {
      super.initialize(
          conf, scheduler, stats, session.isPresent() ? session : Optional.of(connect(conf)));
    } catch (IOException | KeeperException e) {
      throw new MetadataException(Code.METADATA_SERVICE_ERROR, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MetadataException(Code.METADATA_SERVICE_ERROR, e);
    }
    ownZKHandle = session.isEmpty();
    return this;
  }
}
