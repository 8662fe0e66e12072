package io.minikafka.bookkeeper.peer;

import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.bookkeeper.meta.CleanupLedgerManager;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * The ledgers whose znodes a broker up to release 0.7.0 named with the digits of its locale, where
 * BookKeeper no longer finds them. A broker renames them when it connects. Storage nodes are
 * upgraded while the old broker still uses those names, so they only keep the entries.
 *
 * @param root BookKeeper's root in ZooKeeper, with ledgers such as {@code 00/0000/L0001}
 */
public record LocalizedLedgers(ZooKeeper zk, String root) {
  private static final Pattern OTHER_DIGIT = Pattern.compile("[\\p{Nd}&&[^0-9]]");

  /** Each ledger moves atomically, so another call completes one that failed. Blocks. */
  public void renameAll() throws KeeperException, InterruptedException, IOException {
    for (String name : topLevel()) {
      rename(root, root, name);
    }
  }

  /** A view for a bookie's garbage collector, which deletes every ledger that is not listed. */
  public LedgerManager protect(LedgerManager ledgers) {
    return new CleanupLedgerManager(ledgers) {
      @Override
      public LedgerRangeIterator getLedgerRanges(long timeoutMs) {
        requireNone();
        return super.getLedgerRanges(timeoutMs);
      }
    };
  }

  /** After an exception, the collector tries again in its next round. */
  private void requireNone() {
    try {
      if (!topLevel().isEmpty()) {
        String problem =
            "Some ledgers are named with a locale's digits; no space is freed until an upgraded broker starts";
        System.getLogger(LocalizedLedgers.class.getName())
            .log(System.Logger.Level.WARNING, problem);
        throw new IllegalStateException(problem);
      }
    } catch (KeeperException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private List<String> topLevel() throws KeeperException, InterruptedException {
    return zk.getChildren(root, false).stream().filter(OTHER_DIGIT.asPredicate()).toList();
  }

  private void rename(String fromParent, String toParent, String name)
      throws KeeperException, InterruptedException, IOException {
    String from = fromParent + "/" + name;
    String to =
        toParent
            + "/"
            + OTHER_DIGIT
                .matcher(name)
                .replaceAll(digit -> String.valueOf(Integer.parseInt(digit.group())));
    try {
      if (name.startsWith("L")) {
        Stat stat = new Stat();
        byte[] metadata = zk.getData(from, false, stat);
        zk.multi(
            List.of(
                Op.delete(from, stat.getVersion()),
                Op.create(to, metadata, OPEN_ACL_UNSAFE, PERSISTENT)));
      } else {
        createParent(to);
        for (String child : zk.getChildren(from, false)) {
          rename(from, to, child);
        }
        zk.delete(from, -1);
      }
    } catch (KeeperException.NoNodeException _) {
      // Another broker was faster.
    } catch (KeeperException.NodeExistsException e) {
      throw new IOException("the znodes %s and %s describe the same ledger".formatted(from, to), e);
    }
  }

  private void createParent(String path) throws KeeperException, InterruptedException {
    try {
      zk.create(path, new byte[0], OPEN_ACL_UNSAFE, PERSISTENT);
    } catch (KeeperException.NodeExistsException _) {
      // It has other ledgers already.
    }
  }
}
