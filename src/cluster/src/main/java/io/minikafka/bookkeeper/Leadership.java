package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.cluster.member.Election;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The election among a cluster's brokers, and the leader's read lease. Writes need neither: fencing
 * protects them.
 *
 * <p>The ephemeral znode {@code leader} keeps other brokers out. The persistent znode {@code term}
 * names the last winner. One transaction, conditional on the version of {@code term}, writes both.
 * A renewal repeats it, so it also works in a new session. A leader therefore outlasts a ZooKeeper
 * outage, unless another broker has won in the meantime.
 *
 * <p>The lease lasts two thirds of the session timeout from <i>sending</i> a renewal that succeeds.
 * The session does not protect it: ZooKeeper can expire one just after a write. So a broker
 * replaces another only after it has itself seen {@code term} unchanged for longer than the lease
 * stored there. A standby has usually waited that long when the session expires. A leader that
 * resigns empties {@code term}, and its successor need not wait.
 *
 * <p>{@link #holdsLease} and {@link #leader} never block; the other methods do. Any thread.
 */
public final class Leadership implements Election {
  static final String TERM = "/term";

  private final ZooKeeper zk;
  private final String termPath;
  private final String leaderPath;
  private final byte[] address;
  private final String token = UUID.randomUUID().toString();
  private final LongSupplier nanoClock;

  private final Semaphore changes = new Semaphore(0);
  private final Watcher watcher = _ -> changes.release();

  // Guarded by this.
  private int seenVersion = -1;
  private long seenNanos;

  private volatile boolean elected;
  private volatile boolean ended;
  private volatile long leaseEndNanos;
  private volatile Optional<String> leader = Optional.empty();

  /** The content of {@code term}: empty, or the lease in milliseconds, a space and the winner. */
  private record Term(String winner, long leaseMs, int version) {}

  Leadership(ZooKeeper zk, String shardPath, String address, LongSupplier nanoClock) {
    this.zk = zk;
    this.termPath = shardPath + TERM;
    this.leaderPath = shardPath + "/leader";
    this.address = address.getBytes(UTF_8);
    this.nanoClock = nanoClock;
  }

  @Override
  public synchronized boolean tryAcquire() throws IOException {
    changes.drainPermits();
    return claim(true);
  }

  @Override
  public void awaitChange(long timeoutMs) throws IOException {
    try {
      var _ = changes.tryAcquire(timeoutMs, MILLISECONDS);
    } catch (InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public synchronized boolean renew() throws IOException {
    return !elected || claim(false);
  }

  private boolean claim(boolean mayReplace) throws IOException {
    try {
      Watcher watching = mayReplace ? watcher : null;
      Term term = readTerm(watching);
      // A lower version means that ZooKeeper was restored, and the log may have lost its end.
      boolean own = term.winner.equals(token) && term.version >= seenVersion;
      boolean mayBeLeased = mayBeLeased(term);
      Optional<String> holder = readLeader(watching);
      leader = own ? Optional.empty() : holder;
      if (!own && (holder.isPresent() || mayBeLeased || !mayReplace)) {
        elected = false;
        return false;
      }
      long leaseMs = zk.getSessionTimeout() * 2L / 3;
      List<Op> transaction = new ArrayList<>();
      transaction.add(Op.setData(termPath, (leaseMs + " " + token).getBytes(UTF_8), term.version));
      if (holder.isPresent()) {
        // It may belong to an earlier session of this broker, which is about to expire.
        transaction.add(Op.delete(leaderPath, -1));
      }
      transaction.add(
          Op.create(leaderPath, address, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
      long sentNanos = nanoClock.getAsLong();
      zk.multi(transaction);
      leaseEndNanos = sentNanos + MILLISECONDS.toNanos(leaseMs);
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

  private Term readTerm(@Nullable Watcher watching) throws KeeperException, InterruptedException {
    Stat stat = new Stat();
    String[] fields = new String(zk.getData(termPath, watching, stat), UTF_8).split(" ", 2);
    return fields.length < 2
        ? new Term("", 0, stat.getVersion())
        : new Term(fields[1], Long.parseLong(fields[0]), stat.getVersion());
  }

  /** Adds a tenth for clocks that run at different rates. */
  private boolean mayBeLeased(Term term) {
    long now = nanoClock.getAsLong();
    if (term.version != seenVersion) {
      seenVersion = term.version;
      seenNanos = now;
    }
    return now - seenNanos < MILLISECONDS.toNanos(term.leaseMs + term.leaseMs / 10);
  }

  private Optional<String> readLeader(@Nullable Watcher watching)
      throws KeeperException, InterruptedException {
    try {
      return Optional.of(new String(zk.getData(leaderPath, watching, null), UTF_8));
    } catch (KeeperException.NoNodeException e) {
      return Optional.empty();
    }
  }

  @Override
  public synchronized void resign() throws IOException {
    elected = false;
    try {
      Term term = readTerm(null);
      if (term.winner.equals(token)) {
        zk.multi(
            List.of(Op.setData(termPath, new byte[0], term.version), Op.delete(leaderPath, -1)));
      }
    } catch (KeeperException.NoNodeException | KeeperException.BadVersionException _) {
      // The session has expired, so the others only wait for the lease.
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  @Override
  public void endLease() {
    ended = true;
  }

  @Override
  public boolean holdsLease() {
    return elected && !ended && nanoClock.getAsLong() - leaseEndNanos < 0;
  }

  @Override
  public Optional<String> leader() {
    return leader;
  }
}
