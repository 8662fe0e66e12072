package io.minikafka.bookkeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.bookkeeper.proto.BookkeeperProtocol.GetBookieInfoRequest.Flags.FREE_DISK_SPACE_VALUE;
import static org.apache.bookkeeper.proto.BookkeeperProtocol.GetBookieInfoRequest.Flags.TOTAL_DISK_CAPACITY_VALUE;

import io.minikafka.cluster.ledger.Ledgers.Space;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookieInfoReader.BookieInfo;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.bookkeeper.net.BookieId;

/**
 * Measures the bookies and the ledgers for the {@link SpaceRule}, and tells the placement policy.
 * The leader's admission of writes and the cluster's status share one instance. Any thread.
 */
final class BookieSpace {
  /** A scan of the ledgers is reused for this many times its duration, within the limit. */
  private static final int SCAN_REUSE_FACTOR = 50;

  /** The same once three quarters are used, when deletions should show soon. */
  private static final int TIGHT_SCAN_REUSE_FACTOR = 10;

  /** Unless space is tight. Otherwise an idle cluster would mostly scan. */
  private static final long MIN_SCAN_REUSE_NANOS = SECONDS.toNanos(10);

  private static final long MAX_SCAN_REUSE_NANOS = SECONDS.toNanos(60);
  private static final long REUSE_NANOS = MILLISECONDS.toNanos(500);

  private final BookKeeper client;
  private final StorageOptions options;
  private final LongAdder appendedBytes = new LongAdder();
  private volatile Optional<Space> latest = Optional.empty();

  // Guarded by this.
  private Map<Set<BookieId>, Long> stored = Map.of();
  private long appendedBytesAtScan;
  private long scannedNanos;
  private long scanDurationNanos;
  private long measuredNanos;

  BookieSpace(BookKeeper client, StorageOptions options) {
    this.client = client;
    this.options = options;
  }

  /** Counts an entry that the last scan has not seen. Never blocks. */
  void appended(int bytes) {
    appendedBytes.add(bytes);
  }

  /** Never blocks. */
  Optional<Space> latest() {
    return latest;
  }

  /** Empty if too few bookies are writable and respond. */
  synchronized Optional<Space> measure() throws IOException {
    if (latest.isPresent() && System.nanoTime() - measuredNanos < REUSE_NANOS) {
      return latest;
    }
    var registry = client.getMetadataClientDriver().getRegistrationClient();
    Map<BookieId, BookieInfo> writable = volumes(await(registry.getWritableBookies()).getValue());
    client.getClientCtx().getPlacementPolicy().updateBookieInfo(writable);
    if (writable.size() < options.replicas()) {
      return Optional.empty();
    }
    Set<BookieId> lost = new HashSet<>(await(registry.getAllBookies()).getValue());
    lost.removeAll(writable.keySet());
    Space space = space(writable, lost);
    if (latest.isEmpty() || isScanDue(space)) {
      scan();
      space = space(writable, lost);
    }
    latest = Optional.of(space);
    measuredNanos = System.nanoTime();
    return latest;
  }

  private Map<BookieId, BookieInfo> volumes(Set<BookieId> bookies) throws IOException {
    Map<BookieId, CompletableFuture<Optional<BookieInfo>>> requests = new HashMap<>();
    bookies.forEach(bookie -> requests.put(bookie, request(client, bookie)));
    Map<BookieId, BookieInfo> volumes = new HashMap<>();
    for (var request : requests.entrySet()) {
      await(request.getValue()).ifPresent(volume -> volumes.put(request.getKey(), volume));
    }
    return volumes;
  }

  private synchronized Space space(Map<BookieId, BookieInfo> writable, Set<BookieId> lost) {
    return new SpaceRule(options.replicas(), writable, lost, stored, recentBytes()).space();
  }

  private synchronized long recentBytes() {
    return appendedBytes.sum() - appendedBytesAtScan;
  }

  private synchronized boolean isScanDue(Space space) {
    // The rule assumes the worst about recent entries, which must not be why writes are refused.
    if (recentBytes() > Math.max(space.freeBytes() / 2, space.totalBytes() / 100)) {
      return true;
    }
    long reuseNanos =
        space.freeBytes() < space.totalBytes() / 4
            ? scanDurationNanos * TIGHT_SCAN_REUSE_FACTOR
            : Math.max(scanDurationNanos * SCAN_REUSE_FACTOR, MIN_SCAN_REUSE_NANOS);
    return System.nanoTime() - scannedNanos > Math.min(reuseNanos, MAX_SCAN_REUSE_NANOS);
  }

  private synchronized void scan() throws IOException {
    long began = System.nanoTime();
    long appended = appendedBytes.sum();
    stored = LedgerSizes.byHolders(client, options.callTimeoutMs());
    appendedBytesAtScan = appended;
    scannedNanos = System.nanoTime();
    scanDurationNanos = scannedNanos - began;
  }

  private <T> T await(CompletableFuture<T> call) throws IOException {
    return Calls.await(call, options.callTimeoutMs());
  }

  /** Empty if the bookie does not respond. */
  static CompletableFuture<Optional<BookieInfo>> request(BookKeeper client, BookieId bookie) {
    CompletableFuture<Optional<BookieInfo>> response = new CompletableFuture<>();
    client
        .getClientCtx()
        .getBookieClient()
        .getBookieInfo(
            bookie,
            TOTAL_DISK_CAPACITY_VALUE | FREE_DISK_SPACE_VALUE,
            (code, info, _) ->
                response.complete(
                    code == BKException.Code.OK ? Optional.of(info) : Optional.empty()),
            null);
    return response;
  }
}
