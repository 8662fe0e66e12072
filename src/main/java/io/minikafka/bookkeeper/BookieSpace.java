package io.minikafka.bookkeeper;

import static org.apache.bookkeeper.proto.BookkeeperProtocol.GetBookieInfoRequest.Flags.FREE_DISK_SPACE_VALUE;
import static org.apache.bookkeeper.proto.BookkeeperProtocol.GetBookieInfoRequest.Flags.TOTAL_DISK_CAPACITY_VALUE;

import io.minikafka.cluster.ledger.Ledgers.Space;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.BookieInfoReader.BookieInfo;
import org.apache.bookkeeper.client.api.BKException;
import org.apache.bookkeeper.net.BookieId;

/** Measures the space on the writable bookies that respond. */
final class BookieSpace {
  private BookieSpace() {}

  static Space measure(BookKeeper client, StorageOptions options) throws IOException {
    var writable = client.getMetadataClientDriver().getRegistrationClient().getWritableBookies();
    List<CompletableFuture<Optional<BookieInfo>>> requests =
        Calls.await(writable, options.callTimeoutMs()).getValue().stream()
            .map(bookie -> request(client, bookie))
            .toList();
    List<BookieInfo> bookies = new ArrayList<>();
    for (var request : requests) {
      Calls.await(request, options.callTimeoutMs()).ifPresent(bookies::add);
    }
    if (bookies.size() < options.replicas()) {
      throw new IOException("only %d storage nodes are writable".formatted(bookies.size()));
    }
    return new Space(
        fitting(
            options.replicas(), bookies.stream().mapToLong(BookieInfo::getFreeDiskSpace).toArray()),
        fitting(
            options.replicas(),
            bookies.stream().mapToLong(BookieInfo::getTotalDiskSpace).toArray()));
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

  /**
   * The bytes that fit when each needs a copy on so many different nodes. A very large node holds
   * only one copy, so the others limit it.
   */
  static long fitting(int copies, long... nodeBytes) {
    long[] ascending = Arrays.stream(nodeBytes).sorted().toArray();
    long fitting = Long.MAX_VALUE;
    for (int largest = 0; largest < copies; largest++) {
      long rest = Arrays.stream(ascending, 0, ascending.length - largest).sum();
      fitting = Math.min(fitting, rest / (copies - largest));
    }
    return fitting;
  }
}
