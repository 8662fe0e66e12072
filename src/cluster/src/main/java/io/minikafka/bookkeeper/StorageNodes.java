package io.minikafka.bookkeeper;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.ReportZnodes;
import io.minikafka.cluster.format.Root;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.LedgerTotal;
import io.minikafka.membership.StorageNodeStatus;
import io.minikafka.membership.StorageNodeStatus.State;
import io.minikafka.membership.StorageStatus;
import io.minikafka.membership.node.NodeReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookieInfoReader.BookieInfo;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.replication.ReplicationException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Inspects and removes storage nodes. A node is a member while ZooKeeper has its cookie. Blocks;
 * one thread.
 */
public final class StorageNodes {
  /** A scan of the ledgers is reused for this many times its duration. */
  private static final int SCAN_REUSE_FACTOR = 10;

  private final ZooKeeper zk;
  private final Znodes znodes;
  private final BookKeeper client;
  private final StorageOptions options;

  /** By address, as of the last {@link #status}. */
  private final Map<String, String> bookieIds = new HashMap<>();

  private MissingCopies lastScan = new MissingCopies(Set.of());
  private long rescanAtNanos;

  StorageNodes(ZooKeeper zk, BookKeeper client, StorageOptions options) {
    this.zk = zk;
    this.znodes = new Znodes(zk);
    this.client = client;
    this.options = options;
  }

  /** Fails at once without a connection to ZooKeeper, where a request would be retried. */
  public void requireConnection() throws IOException {
    if (!zk.getState().isConnected()) {
      throw new IOException(Peer.diagnose(options.peers(), options.tls()));
    }
  }

  /** By address. Any thread. */
  public Map<String, NodeReport> reports() throws IOException {
    try {
      Map<String, NodeReport> found = new HashMap<>();
      new ReportZnodes(zk, ReportZnodes.STORAGE_NODES)
          .read()
          .forEach((id, entry) -> found.put(address(id), entry.report()));
      return found;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  private static String address(String bookieId) {
    return Peer.ofBookie(bookieId).map(Peer::toString).orElse(bookieId);
  }

  /**
   * @param nowMs by ZooKeeper's clock
   */
  public StorageStatus status(long nowMs) throws IOException {
    try {
      Map<String, State> states = registrations();
      Map<String, Capacity> volumes = volumes(states);
      // Read last: a wiped node marks itself before it registers.
      List<String> refilling = znodes.children(Peer.REFILLING_PATH);
      states.replaceAll((id, state) ->
          !volumes.containsKey(id)
              ? State.MISSING
              : refilling.contains(id) ? State.REFILLING : state);
      List<String> notices = markUnready(states, nowMs);
      notices.addAll(notices(refilling));
      return status(states, volumes, znodes.text(Peer.VOTERS_PATH).map(Peer::parseAll), notices);
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /** Returns the reasons. A plain bookie has no report, and counts. */
  private List<String> markUnready(Map<String, State> states, long nowMs) throws IOException {
    Map<String, NodeReport> reports = reports();
    List<String> reasons = new ArrayList<>();
    for (var node : states.entrySet()) {
      String address = address(node.getKey());
      Optional<String> problem =
          Optional.ofNullable(reports.get(address)).flatMap(report -> report.problem(nowMs));
      if (problem.isPresent() && node.getValue() == State.UP) {
        node.setValue(State.UNREADY);
        reasons.add("storage node " + address + " " + problem.get());
      }
    }
    return reasons;
  }

  private List<String> notices(List<String> refilling)
      throws KeeperException, InterruptedException {
    List<String> notices = new ArrayList<>();
    for (String id : refilling.stream().sorted().toList()) {
      String address = address(id);
      znodes
          .text(Peer.REFILLING_PATH + "/" + id)
          .filter(obstacle -> !obstacle.isEmpty())
          .ifPresent(obstacle -> notices.add("storage node " + address + " " + obstacle));
    }
    if (hasLostItsSnapshot()) {
      notices.add(
          "snapshot of this cluster is lost, so no broker can take over; see docs/recover/cluster.md");
    }
    return notices;
  }

  private boolean hasLostItsSnapshot() throws KeeperException, InterruptedException {
    List<String> lost = znodes.children(Peer.LOST_PATH);
    if (lost.isEmpty()) {
      return false;
    }
    try {
      Root root = Root.decode(zk.getData(options.shardPath() + "/root", false, null));
      return lost.contains(Long.toString(root.snapshot().ledger()));
    } catch (KeeperException.NoNodeException _) {
      return false;
    }
  }

  /**
   * @param voters empty in an existing BookKeeper installation
   */
  private StorageStatus status(
      Map<String, State> states,
      Map<String, Capacity> volumes,
      Optional<List<Peer>> voters,
      List<String> notices)
      throws IOException, KeeperException, InterruptedException {
    MissingCopies copies = missingCopies(states);
    List<StorageNodeStatus> nodes = new ArrayList<>();
    bookieIds.clear();
    states.forEach((id, state) -> {
      Optional<Peer> peer = voters.flatMap(_ -> Peer.ofBookie(id));
      String address = peer.map(Peer::toString).orElse(id);
      bookieIds.put(address, id);
      nodes.add(
          new StorageNodeStatus(
              address,
              state,
              peer.filter(voters.orElse(List.of())::contains).isPresent(),
              Optional.ofNullable(volumes.get(id)),
              copies.byBookie.getOrDefault(id, LedgerTotal.NONE)));
    });
    return new StorageStatus(
        nodes,
        copies.underReplicated,
        copies.unavailable,
        copies.mostCopies,
        notices,
        AbandonedClusters.otherIds(znodes, options));
  }

  private Map<String, State> registrations() throws KeeperException, InterruptedException {
    Map<String, State> states = new TreeMap<>();
    znodes.children(path("cookies")).forEach(id -> states.put(id, State.MISSING));
    znodes.children(path("available")).forEach(id -> states.replace(id, State.UP));
    znodes.children(path("available/readonly")).forEach(id -> states.replace(id, State.READ_ONLY));
    return states;
  }

  /** Asks each registered node, because a registration outlasts its process by a few seconds. */
  private Map<String, Capacity> volumes(Map<String, State> states) throws IOException {
    Map<String, CompletableFuture<Optional<BookieInfo>>> requests = new HashMap<>();
    states.forEach((id, state) -> {
      if (state != State.MISSING) {
        requests.put(id, BookieSpace.request(client, BookieId.parse(id)));
      }
    });
    Map<String, Capacity> volumes = new HashMap<>();
    for (var request : requests.entrySet()) {
      Calls.await(request.getValue(), options.callTimeoutMs())
          .map(info -> new Capacity(info.getFreeDiskSpace(), info.getTotalDiskSpace()))
          .ifPresent(volume -> volumes.put(request.getKey(), volume));
    }
    return volumes;
  }

  /** Reads no ledgers while every node has its data. */
  private MissingCopies missingCopies(Map<String, State> states) throws IOException {
    Set<String> lost = new HashSet<>(states.keySet());
    lost.removeIf(id -> states.getOrDefault(id, State.MISSING).hasItsData());
    long began = System.nanoTime();
    if (lost.isEmpty()) {
      lastScan = new MissingCopies(lost);
    } else if (!lost.equals(lastScan.lost) || began - rescanAtNanos > 0) {
      MissingCopies scan = new MissingCopies(lost);
      LedgerScan.forEach(client, options.callTimeoutMs(), (_, ledger) -> scan.add(ledger));
      lastScan = scan;
      rescanAtNanos = began + (System.nanoTime() - began) * SCAN_REUSE_FACTOR;
    }
    return lastScan;
  }

  /**
   * Makes auto-recovery replace the copies of all missing nodes now, instead of after its delay.
   */
  public void recoverNow() throws IOException {
    try (var recovery = client.getLedgerManagerFactory().newLedgerUnderreplicationManager()) {
      // BookKeeper's signal for an audit: the delay is set to the value that it already has.
      recovery.setLostBookieRecoveryDelay(recovery.getLostBookieRecoveryDelay());
    } catch (ReplicationException e) {
      throw new IOException("BookKeeper's auto-recovery is not running: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  /**
   * Deletes the cookie of a node from the last {@link #status}. No ledger may need the node: if it
   * joined again with an empty disk, it would deny entries that it once held.
   *
   * @return false if the node is still, or again, registered
   */
  public boolean remove(StorageNodeStatus node) throws IOException {
    String id = bookieIds.getOrDefault(node.address(), node.address());
    List<Op> transaction = new ArrayList<>();
    for (String registration : List.of(path("available/" + id), path("available/readonly/" + id))) {
      // ZooKeeper has no other way to require that a znode is absent.
      transaction.add(
          Op.create(registration, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
      transaction.add(Op.delete(registration, -1));
    }
    transaction.add(Op.delete(path("cookies/" + id), -1));
    try {
      zk.multi(transaction);
      znodes.delete(Peer.REFILLING_PATH + "/" + id);
      return true;
    } catch (KeeperException.NodeExistsException _) {
      return false;
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  private String path(String name) {
    return options.ledgersPath() + "/" + name;
  }
}
