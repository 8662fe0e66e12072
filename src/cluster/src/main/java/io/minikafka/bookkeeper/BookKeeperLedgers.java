package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bookkeeper.peer.FreeSpacePlacement;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.NoSuchLedgerException;
import io.minikafka.cluster.ledger.ScrubStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.client.api.WriteHandle;

/**
 * {@link Ledgers} on BookKeeper. A tag in each ledger's metadata names its cluster.
 *
 * <p>The ensemble, the write quorum and the ack quorum are equal. With a larger write quorum, the
 * entries for a slow bookie would queue up in the broker's memory.
 */
final class BookKeeperLedgers implements Ledgers {
  static final String TAG = "minikafka";

  /** A refilled bookie knows a ledger's password only if it is empty. */
  private static final byte[] PASSWORD = new byte[0];

  private final BookKeeper client;
  private final StorageOptions options;
  private final BookieSpace space;
  private final byte[] tag;
  private final long timeoutMs;

  BookKeeperLedgers(BookKeeper client, StorageOptions options, BookieSpace space) {
    this.client = client;
    this.space = space;
    this.options = options;
    tag = options.shardPath().getBytes(UTF_8);
    timeoutMs = options.callTimeoutMs();
  }

  @Override
  public LedgerWriter create() throws IOException {
    CompletableFuture<WriteHandle> created =
        client
            .newCreateLedgerOp()
            .withEnsembleSize(options.replicas())
            .withWriteQuorumSize(options.replicas())
            .withAckQuorumSize(options.replicas())
            .withDigestType(DigestType.CRC32C)
            .withPassword(PASSWORD)
            .withCustomMetadata(Map.of(TAG, tag))
            .execute();
    WriteHandle handle = Calls.await(created, timeoutMs, BookKeeperReader::release);
    return new BookKeeperWriter(
        handle,
        (FreeSpacePlacement) client.getClientCtx().getPlacementPolicy(),
        client.getMainWorkerPool().chooseThread(handle.getId()),
        timeoutMs,
        space::appended);
  }

  @Override
  public LedgerReader open(long id) throws IOException {
    return new BookKeeperReader(open(id, false), client, timeoutMs);
  }

  @Override
  public LedgerReader fence(long id) throws IOException {
    BookKeeperReader.release(open(id, true));
    // A handle that was opened with recovery would not notice when the copies move to other nodes.
    return open(id);
  }

  private ReadHandle open(long id, boolean recover) throws IOException {
    CompletableFuture<ReadHandle> opened =
        client
            .newOpenLedgerOp()
            .withLedgerId(id)
            .withRecovery(recover)
            .withDigestType(DigestType.CRC32C)
            .withPassword(PASSWORD)
            .execute();
    try {
      return Calls.await(opened, timeoutMs, BookKeeperReader::release);
    } catch (IOException e) {
      throw Calls.isNoSuchLedger(e) ? new NoSuchLedgerException(id) : e;
    }
  }

  @Override
  public Set<Long> list() throws IOException {
    Set<Long> own = new HashSet<>();
    LedgerScan.forEach(
        client,
        timeoutMs,
        (id, ledger) -> {
          if (Arrays.equals(tag, ledger.getCustomMetadata().get(TAG))) {
            own.add(id);
          }
        });
    return own;
  }

  @Override
  public void delete(long id) throws IOException {
    awaitDeletion(client.newDeleteLedgerOp().withLedgerId(id).execute(), timeoutMs);
  }

  static void awaitDeletion(CompletableFuture<Void> deletion, long timeoutMs) throws IOException {
    try {
      Calls.await(deletion, timeoutMs);
    } catch (IOException e) {
      if (!Calls.isNoSuchLedger(e)) {
        throw e;
      }
    }
  }

  @Override
  public ScrubStore scrubStore() {
    return new ZooKeeperScrubStore(client, options.shardPath());
  }

  @Override
  public Space space() throws IOException {
    return space.measure().orElseThrow(() -> new IOException("too few storage nodes are writable"));
  }

  @Override
  public Optional<Space> latestSpace() {
    return space.latest();
  }
}
