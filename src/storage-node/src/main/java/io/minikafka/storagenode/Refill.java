package io.minikafka.storagenode;

import com.google.common.collect.Iterables;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.RequestTimeouts;
import io.minikafka.codec.MalformedException;
import io.minikafka.storagenode.DataLoss.Gap;
import io.minikafka.storagenode.repair.LedgerCopier;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.bookkeeper.bookie.Bookie.NoLedgerException;
import org.apache.bookkeeper.bookie.BookieException;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.bookie.LedgerStorage.StorageState;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.versioning.Version;
import org.apache.bookkeeper.versioning.Versioned;
import org.apache.zookeeper.KeeperException;

/**
 * Compares this bookie's ledgers with the other holders' and copies what it lacks. That is needed
 * when the disk is <i>outdated</i> (empty, or behind its {@link WriteCounter}), and after every
 * unclean stop, because a snapshot from the last second before it looks the same.
 *
 * <p>Metadata gives the end of a closed ledger. An open one ends at the first entry that a holder
 * denies. If no holder is sure, as after a power failure, it ends at the first entry that none has;
 * but only a bookie that is not outdated may conclude that. The others follow it, or need the
 * operator's consent.
 *
 * <p>Progress is not stored. The outdated flag and the unclean stop remain until the end, so a
 * restart checks everything again. One thread runs it; the getters are for any thread.
 */
final class Refill {
  private static final System.Logger LOG = System.getLogger(Refill.class.getName());
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final int METADATA_READS_IN_FLIGHT = 100;
  private static final long NO_TIMEOUT = 0;

  /** Another holder needs a moment to finish its own check. */
  private static final int PASSES_BEFORE_REPORT = 5;

  private final BookieId self;
  private final LedgerManager ledgers;
  private final LedgerStorage storage;
  private final NodeZnodes znodes;
  private final Consent consent;
  private final PeerWait peerWait;
  private final DataLoss loss;
  private final Map<Long, Versioned<LedgerMetadata>> unchecked = new ConcurrentHashMap<>();

  // The findings of the current pass.
  private final List<Gap> gaps = new ArrayList<>();
  private final Set<String> awaited = new TreeSet<>();

  private boolean outdated;
  private volatile int passesWithGaps;
  private String obstacle = "";
  private long copied;
  private long corrupt;

  Refill(
      LedgerManager ledgers,
      LedgerStorage storage,
      NodeZnodes znodes,
      Consent consent,
      PeerWait peerWait) {
    this.self = BookieId.parse(znodes.bookieId());
    this.ledgers = ledgers;
    this.storage = storage;
    this.znodes = znodes;
    this.consent = consent;
    this.peerWait = peerWait;
    this.loss = new DataLoss(znodes.zk(), ledgers);
  }

  void markOutdated() throws IOException {
    storage.setStorageStateFlag(StorageState.NEEDS_INTEGRITY_CHECK);
  }

  boolean isOutdated() throws IOException {
    return storage.getStorageStateFlags().contains(StorageState.NEEDS_INTEGRITY_CHECK);
  }

  boolean isUnchecked(long ledger) {
    return unchecked.containsKey(ledger);
  }

  int uncheckedLedgers() {
    return unchecked.size();
  }

  /** Finds this bookie's ledgers. Call it before the bookie starts. */
  void prepare() throws IOException, KeeperException, InterruptedException, ExecutionException {
    outdated = isOutdated();
    znodes.markRefilling("");
    for (var ranges = ledgers.getLedgerRanges(NO_TIMEOUT); ranges.hasNext(); ) {
      for (var batch : Iterables.partition(ranges.next().getLedgers(), METADATA_READS_IN_FLIGHT)) {
        Map<Long, CompletableFuture<Versioned<LedgerMetadata>>> reads = new HashMap<>();
        batch.forEach(ledger -> reads.put(ledger, ledgers.readLedgerMetadata(ledger)));
        for (var read : reads.entrySet()) {
          var own = await(read.getValue()).filter(found -> namesThisBookie(found.getValue()));
          if (own.isPresent()) {
            unchecked.put(read.getKey(), own.get());
            prepare(read.getKey(), own.get().getValue());
          }
        }
      }
    }
  }

  private void prepare(long ledger, LedgerMetadata metadata) throws IOException {
    if (!storage.ledgerExists(ledger)) {
      storage.setMasterKey(ledger, new byte[0]);
    }
    // Left by an unfinished refill of release 0.3.0.
    if (storage.hasLimboState(ledger)) {
      storage.clearLimboState(ledger);
    }
    // The disk may have lost a fence. A recovery changes the state before it fences.
    if (metadata.getState() != LedgerMetadata.State.OPEN) {
      storage.setFenced(ledger);
    }
  }

  private boolean namesThisBookie(LedgerMetadata metadata) {
    return metadata.getAllEnsembles().values().stream().anyMatch(ids -> ids.contains(self));
  }

  /** Empty if the ledger was deleted. */
  private static Optional<Versioned<LedgerMetadata>> await(
      CompletableFuture<Versioned<LedgerMetadata>> read)
      throws InterruptedException, ExecutionException {
    try {
      return Optional.of(read.get());
    } catch (ExecutionException e) {
      if (e.getCause() instanceof BKException.BKNoSuchLedgerExistsOnMetadataServerException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns when the bookie has all its data. Waits for sources that are down. */
  void run(ClientConfiguration conf) throws InterruptedException {
    LOG.log(
        outdated ? Level.WARNING : Level.INFO,
        outdated
            ? "Refilling: copying this node's data from the other nodes"
            : "Checking: comparing this node's data with the other nodes after an unclean stop");
    String lastFailure = "";
    while (true) {
      try (BookKeeper client = new BookKeeper(conf, znodes.zk())) {
        RequestTimeouts.moveToIoThread(client.getClientCtx().getBookieClient());
        while (!checkAll(client.getClientCtx().getBookieClient())) {
          Thread.sleep(RETRY);
        }
        storage.flush();
        storage.clearStorageStateFlag(StorageState.NEEDS_INTEGRITY_CHECK);
        break;
      } catch (IOException
          | BKException
          | BookieException
          | KeeperException
          | MalformedException
          | ExecutionException e) {
        if (!lastFailure.equals(NodeLog.rootCause(e))) {
          lastFailure = NodeLog.rootCause(e);
          LOG.log(Level.WARNING, "The refill will be retried: " + lastFailure);
        }
        Thread.sleep(RETRY);
      }
    }
    LOG.log(
        corrupt == 0 ? Level.INFO : Level.ERROR,
        (outdated ? "Refilled" : "Checked")
            + (corrupt == 0
                ? ": this node has all its data; entries copied: " + copied
                : ", but no node has an intact copy of %d of the entries; run minikafka log verify"
                    .formatted(corrupt)));
  }

  /** One pass. Open ledgers go first, because a takeover may wait for them. */
  boolean checkAll(BookieClient client)
      throws IOException,
          BookieException,
          KeeperException,
          InterruptedException,
          ExecutionException {
    gaps.clear();
    awaited.clear();
    List<Long> order = new ArrayList<>(unchecked.keySet());
    order.sort(
        Comparator.comparing((Long ledger) -> metadata(ledger).isClosed())
            .thenComparing(Comparator.reverseOrder()));
    for (long ledger : order) {
      try {
        if (check(client, ledger)) {
          unchecked.remove(ledger);
        }
      } catch (NoLedgerException _) {
        prepareAgain(ledger);
      }
    }
    int earlier = passesWithGaps;
    passesWithGaps = gaps.isEmpty() || !awaited.isEmpty() ? 0 : earlier + 1;
    report(hasLostData() ? resolveGaps() : waiting());
    return unchecked.isEmpty();
  }

  /**
   * Garbage collection has removed the ledger: it was deleted, or its copies here were replaced.
   */
  private void prepareAgain(long ledger)
      throws IOException, InterruptedException, ExecutionException {
    var own =
        await(ledgers.readLedgerMetadata(ledger)).filter(now -> namesThisBookie(now.getValue()));
    if (own.isPresent()) {
      unchecked.put(ledger, own.get());
      prepare(ledger, own.get().getValue());
    } else {
      unchecked.remove(ledger);
    }
  }

  private LedgerMetadata metadata(long ledger) {
    return Objects.requireNonNull(unchecked.get(ledger)).getValue();
  }

  private boolean check(BookieClient client, long ledger)
      throws IOException,
          BookieException,
          KeeperException,
          InterruptedException,
          ExecutionException {
    LedgerMetadata metadata = metadata(ledger);
    LedgerCopier.Result result = copy(client, ledger, false);
    if (result instanceof LedgerCopier.Missing && loss.isAccepted(ledger)) {
      result = copy(client, ledger, true);
    }
    if (result instanceof LedgerCopier.Complete) {
      return true;
    }
    var current = await(ledgers.readLedgerMetadata(ledger));
    if (current.isEmpty()) {
      return true;
    }
    var checked = Objects.requireNonNull(unchecked.put(ledger, current.get()));
    if (checked.getVersion().compare(current.get().getVersion()) != Version.Occurred.CONCURRENTLY) {
      return check(client, ledger);
    }
    long trustedFrom = outdated ? Long.MAX_VALUE : LedgerCopier.openFrom(metadata);
    if (result instanceof LedgerCopier.Missing(long entry) && entry < trustedFrom) {
      gaps.add(new Gap(ledger, metadata, entry));
      return false;
    }
    if (result instanceof LedgerCopier.Unreachable(long entry, BookieId bookie)) {
      String address = address(bookie);
      if (entry >= trustedFrom && isStarting(bookie)) {
        peerWait.restart();
      }
      if (entry < trustedFrom || !peerWait.isOver()) {
        awaited.add(address);
        return false;
      }
      LOG.log(
          Level.WARNING,
          "Trusting this node's copy of the open ledger %d, because %s does not respond"
              .formatted(ledger, address));
    }
    return true;
  }

  private LedgerCopier.Result copy(BookieClient client, long ledger, boolean skipMissing)
      throws IOException, BookieException, KeeperException, InterruptedException {
    LedgerCopier copier = new LedgerCopier(self, storage, client, ledger, metadata(ledger));
    LedgerCopier.Result result = copier.copy(skipMissing);
    copied += copier.copied();
    corrupt += copier.corrupt();
    if (copier.corruptSource().isPresent()) {
      loss.reportCorrupt(ledger, metadata(ledger), address(copier.corruptSource().get()));
    }
    // The copies bypass the journal, and another node may soon rely on this end of the ledger.
    if (copier.copied() > 0 && !metadata(ledger).isClosed()) {
      storage.flush();
    }
    return result;
  }

  /** A voter's ZooKeeper runs while its bookie replays the journal. */
  private static boolean isStarting(BookieId bookie) {
    return Peer.ofBookie(bookie.getId())
        .filter(peer -> peer.probe(Optional.empty()).isEmpty())
        .isPresent();
  }

  private static String address(BookieId bookie) {
    return Peer.ofBookie(bookie.getId()).map(Peer::toString).orElse(bookie.getId());
  }

  private String waiting() {
    consent.withdraw();
    return awaited.isEmpty()
        ? ""
        : "waits for %s, which may have entries that it lacks; start that node, with an empty directory if its disk is lost"
            .formatted(String.join(" and ", awaited));
  }

  private String resolveGaps()
      throws IOException, KeeperException, InterruptedException, ExecutionException {
    boolean brokersRun = loss.needsBrokersStopped(gaps);
    String text = loss.describe(gaps);
    if (brokersRun) {
      consent.withdraw();
      return text + ". See docs/recover/cluster.md; to accept the loss, first stop all brokers";
    }
    if (consent.isGiven(text)) {
      loss.accept(gaps);
    }
    return consent.request().orElse("");
  }

  private void report(String next) throws KeeperException, InterruptedException {
    if (!next.equals(obstacle)) {
      znodes.markRefilling(next);
      obstacle = next;
      if (!next.isEmpty() && consent.request().isEmpty()) {
        LOG.log(Level.WARNING, "This node " + next);
      }
    }
  }

  /** Whether only the operator can end the refill. */
  boolean hasLostData() {
    return passesWithGaps >= PASSES_BEFORE_REPORT;
  }
}
