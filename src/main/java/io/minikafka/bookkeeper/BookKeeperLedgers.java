package io.minikafka.bookkeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.NoSuchLedgerException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.client.api.WriteHandle;
import org.apache.bookkeeper.meta.LedgerManager.LedgerRangeIterator;

/**
 * {@link Ledgers} on BookKeeper. A tag in each ledger's metadata names its cluster.
 *
 * <p>The ensemble, the write quorum and the ack quorum are equal. With a larger write quorum, the
 * entries for a slow bookie would queue up in the broker's memory.
 */
final class BookKeeperLedgers implements Ledgers {
  private static final String TAG = "minikafka";

  /** A refilled bookie knows a ledger's password only if it is empty. */
  private static final byte[] PASSWORD = new byte[0];

  /** Metadata requests in flight; lease renewals queue behind them. */
  private static final int LIST_BATCH = 100;

  private final BookKeeper client;
  private final StorageOptions options;
  private final byte[] tag;
  private final long timeoutMs;

  BookKeeperLedgers(BookKeeper client, StorageOptions options) {
    this.client = client;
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
        handle, client.getMainWorkerPool().chooseThread(handle.getId()), timeoutMs);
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

  /** Does not use the client's own listing, which in 4.17.3 ends after the first 10,000 IDs. */
  @Override
  public Set<Long> list() throws IOException {
    Set<Long> own = new HashSet<>();
    LedgerRangeIterator ranges = client.getLedgerManager().getLedgerRanges(timeoutMs);
    while (ranges.hasNext()) {
      for (List<Long> batch : Iterables.partition(ranges.next().getLedgers(), LIST_BATCH)) {
        addOwn(batch, own);
      }
    }
    return own;
  }

  private void addOwn(List<Long> ids, Set<Long> own) throws IOException {
    Map<Long, CompletableFuture<LedgerMetadata>> reads = new HashMap<>();
    ids.forEach(id -> reads.put(id, client.getLedgerMetadata(id)));
    for (var read : reads.entrySet()) {
      try {
        LedgerMetadata metadata = Calls.await(read.getValue(), timeoutMs);
        if (Arrays.equals(tag, metadata.getCustomMetadata().get(TAG))) {
          own.add(read.getKey());
        }
      } catch (IOException e) {
        if (!Calls.isNoSuchLedger(e)) {
          throw e;
        }
      }
    }
  }

  @Override
  public void delete(long id) throws IOException {
    try {
      Calls.await(client.newDeleteLedgerOp().withLedgerId(id).execute(), timeoutMs);
    } catch (IOException e) {
      if (!Calls.isNoSuchLedger(e)) {
        throw e;
      }
    }
  }

  @Override
  public Space space() throws IOException {
    return BookieSpace.measure(client, options);
  }
}
