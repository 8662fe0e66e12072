package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * The election among a cluster's brokers, and the leader's read lease. Writes need neither: fencing
 * protects them.
 *
 * <p>The ephemeral znode {@code leader} keeps other brokers out. The persistent znode {@code term}
 * names the last winner. One transaction, conditional on the version of {@code term}, writes both.
 * A renewal repeats it, so it also works in a new session. A leader therefore outlasts a ZooKeeper
 * outage, unless another broker has won in the meantime.
 *
 * <p>ZooKeeper keeps {@code leader} for a session timeout after it last heard from the broker. The
 * lease lasts two thirds of that from <i>sending</i> a renewal that succeeds. The last third covers
 * clock drift and the delay with which ZooKeeper's followers report activity.
 *
 * <p>{@link #holdsLease} and {@link #leader} never block; the other methods do. Any thread.
 */
public final class Leadership {
  static final String TERM = "/term";

  private final ZooKeeper zk;
  private final String termPath;
  private final String leaderPath;
  private final byte[] address;
  private final byte[] token = UUID.randomUUID().toString().getBytes(UTF_8);
  private final LongSupplier nanoClock;

  private volatile boolean elected;
  private volatile boolean ended;
  private volatile long leaseEndNanos;
  private volatile Optional<String> leader = Optional.empty();

  Leadership(ZooKeeper zk, String shardPath, String address, LongSupplier nanoClock) {
    this.zk = zk;
    this.termPath = shardPath + TERM;
    this.leaderPath = shardPath + "/leader";
    this.address = address.getBytes(UTF_8);
    this.nanoClock = nanoClock;
  }

  /** Becomes the leader unless there is one. The winner must call {@link #renew} from then on. */
  public synchronized boolean tryAcquire() throws IOException {
    return claim(true);
  }

  /**
   * Extends the lease of an elected broker. Call it several times per lease.
   *
   * @return false if another broker has won an election since; this one must then end
   * @throws IOException if the lease was not extended; a later call may succeed
   */
  public synchronized boolean renew() throws IOException {
    return !elected || claim(false);
  }

  private boolean claim(boolean mayReplace) throws IOException {
    try {
      Stat term = new Stat();
      boolean own = Arrays.equals(token, zk.getData(termPath, false, term));
      Optional<String> holder = readLeader();
      leader = own ? Optional.empty() : holder;
      if (!own && (holder.isPresent() || !mayReplace)) {
        elected = false;
        return false;
      }
      List<Op> transaction = new ArrayList<>();
      transaction.add(Op.setData(termPath, token, term.getVersion()));
      if (holder.isPresent()) {
        // It may belong to an earlier session of this broker, which is about to expire.
        transaction.add(Op.delete(leaderPath, -1));
      }
      transaction.add(
          Op.create(leaderPath, address, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
      long sentNanos = nanoClock.getAsLong();
      zk.multi(transaction);
      leaseEndNanos = sentNanos + MILLISECONDS.toNanos(zk.getSessionTimeout()) * 2 / 3;
      elected = true;
      return true;
    } catch (KeeperException.BadVersionException | KeeperException.NodeExistsException e) {
      // Another broker was faster, or a retry ran into its own first attempt. The next call knows.
      if (mayReplace) {
        return false;
      }
      throw Calls.failure(e);
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  private Optional<String> readLeader() throws KeeperException, InterruptedException {
    try {
      return Optional.of(new String(zk.getData(leaderPath, false, null), UTF_8));
    } catch (KeeperException.NoNodeException e) {
      return Optional.empty();
    }
  }

  /** Lets another broker try, after a takeover has failed. */
  public synchronized void resign() throws IOException {
    elected = false;
    try {
      Stat term = new Stat();
      if (Arrays.equals(token, zk.getData(termPath, false, term))) {
        zk.multi(List.of(Op.check(termPath, term.getVersion()), Op.delete(leaderPath, -1)));
      }
    } catch (KeeperException.NoNodeException | KeeperException.BadVersionException _) {
      // The session has expired, which has the same effect.
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** Gives up the lease for good. Call it before the session is closed. Never blocks. */
  public void endLease() {
    ended = true;
  }

  /** Whether no other broker can be the leader at this moment. */
  public boolean holdsLease() {
    return elected && !ended && nanoClock.getAsLong() - leaseEndNanos < 0;
  }

  /** The admin address of the other broker that was last seen to lead. */
  public Optional<String> leader() {
    return leader;
  }
}
