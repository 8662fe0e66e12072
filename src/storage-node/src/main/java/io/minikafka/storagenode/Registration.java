package io.minikafka.storagenode;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.apache.bookkeeper.bookie.BookieException;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.discover.BookieServiceInfo;
import org.apache.bookkeeper.discover.ZKRegistrationManager;
import org.apache.bookkeeper.net.BookieId;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Registers the bookie in ZooKeeper, however often the connection or the session is lost meanwhile.
 * A failed registration would end the process, and with it a ZooKeeper peer.
 */
final class Registration extends ZKRegistrationManager {
  private static final Duration POLL = Duration.ofMillis(100);

  private final ZooKeeper zk;

  Registration(ServerConfiguration conf, ZooKeeper zk) {
    super(conf, zk);
    this.zk = zk;
  }

  @Override
  public void registerBookie(BookieId id, boolean readOnly, BookieServiceInfo info)
      throws BookieException {
    while (true) {
      try {
        super.registerBookie(id, readOnly, info);
        return;
      } catch (BookieException e) {
        if (!(e.getCause() instanceof KeeperException.NodeExistsException)) {
          throw e;
        }
        // A retry ran into its own first attempt. Only a success makes BookKeeper renew it later.
        unregisterBookie(id, readOnly);
      }
    }
  }

  /** Waits until an earlier session's znode is gone. A watch would end with the current session. */
  @Override
  protected boolean checkRegNodeAndWaitExpired(String path) throws IOException {
    try {
      while (true) {
        Stat registered = zk.exists(path, false);
        if (registered == null || registered.getEphemeralOwner() == zk.getSessionId()) {
          return registered != null;
        }
        Thread.sleep(POLL);
      }
    } catch (KeeperException e) {
      throw new IOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }
}
