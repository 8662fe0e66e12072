package io.minikafka.bookkeeper;

import io.minikafka.bookkeeper.EntryCopy.State;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.cluster.ledger.EntryCopies;
import io.minikafka.cluster.ledger.NoSuchLedgerException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.zk.ZKMetadataDriverBase;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.zookeeper.KeeperException;

/**
 * Reads entries from every bookie that should hold them.
 *
 * <p>A copy counts as bad only if it fails twice. The second read follows a fresh look at the
 * ledger's metadata and the refilling nodes, so a copy that has moved, was deleted or has not
 * arrived yet is not reported.
 */
record CopyInspector(BookKeeper client, long ledger, long timeoutMs) {
  /**
   * @param members the bookies that have not been removed from the cluster
   * @param arePeers false in an existing BookKeeper installation
   */
  private record Nodes(Set<BookieId> members, List<String> refilling, boolean arePeers) {
    static final Nodes UNUSED = new Nodes(Set.of(), List.of(), false);

    String name(BookieId bookie) {
      String id = bookie.getId();
      return Peer.ofBookie(id).filter(_ -> arePeers).map(Peer::toString).orElse(id);
    }
  }

  static Znodes znodes(BookKeeper client) {
    return new Znodes(((ZKMetadataDriverBase) client.getMetadataClientDriver()).getZk());
  }

  List<EntryCopies> inspect(LedgerMetadata known, long first, int count) throws IOException {
    List<List<EntryCopy>> entries = read(known, first, count);
    if (entries.stream().flatMap(List::stream).allMatch(copy -> copy.state() == State.INTACT)) {
      return entries.stream().map(copies -> summary(copies, Nodes.UNUSED)).toList();
    }
    Nodes nodes = nodes();
    return read(metadata(), first, count).stream().map(copies -> summary(copies, nodes)).toList();
  }

  /** The write quorum is the whole ensemble. */
  private List<List<EntryCopy>> read(LedgerMetadata metadata, long first, int count)
      throws IOException {
    BookieClient bookies = client.getClientCtx().getBookieClient();
    List<List<CompletableFuture<EntryCopy>>> requests = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long entry = first + i;
      requests.add(
          metadata.getEnsembleAt(entry).stream()
              .map(bookie -> EntryCopy.read(bookies, bookie, ledger, entry))
              .toList());
    }
    var all = requests.stream().flatMap(List::stream).toArray(CompletableFuture<?>[]::new);
    Calls.await(CompletableFuture.allOf(all), timeoutMs);
    return requests.stream()
        .map(copies -> copies.stream().map(CompletableFuture::join).toList())
        .toList();
  }

  private static EntryCopies summary(List<EntryCopy> copies, Nodes nodes) {
    int intact = (int) copies.stream().filter(copy -> copy.state() == State.INTACT).count();
    List<String> bad = new ArrayList<>();
    List<String> unchecked = new ArrayList<>();
    for (EntryCopy copy : copies) {
      boolean mayStillArrive =
          switch (copy.state()) {
            case INTACT, CORRUPT -> false;
            case MISSING -> intact > 0 && nodes.refilling.contains(copy.bookie().getId());
            case UNKNOWN -> nodes.members.contains(copy.bookie());
          };
      if (copy.state() != State.INTACT) {
        (mayStillArrive ? unchecked : bad).add(nodes.name(copy.bookie()));
      }
    }
    EntryCopy best =
        copies.stream()
            .min(
                Comparator.comparing(EntryCopy::state)
                    .thenComparingInt(copy -> -copy.stored().length))
            .orElseThrow();
    return new EntryCopies(best.payload(), intact, bad, unchecked);
  }

  private Nodes nodes() throws IOException {
    Znodes znodes = znodes(client);
    var members = client.getMetadataClientDriver().getRegistrationClient().getAllBookies();
    try {
      return new Nodes(
          Calls.await(members, timeoutMs).getValue(),
          znodes.children(Peer.REFILLING_PATH),
          znodes.text(Peer.VOTERS_PATH).isPresent());
    } catch (KeeperException | InterruptedException e) {
      throw Calls.failure(e);
    }
  }

  private LedgerMetadata metadata() throws IOException {
    try {
      return Calls.await(client.getLedgerMetadata(ledger), timeoutMs);
    } catch (IOException e) {
      throw Calls.isNoSuchLedger(e) ? new NoSuchLedgerException(ledger) : e;
    }
  }
}
