package io.minikafka.storagenode.repair;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.bookkeeper.bookie.BookieException;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BKException.Code;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.checksum.DigestManager;

/**
 * Copies the entries of one ledger that this bookie should have and lacks. It does not fence, so
 * the ledger's writer goes on. Blocks; one thread.
 */
public final class LedgerCopier {
  /** About 8 MiB, which a source can queue for one connection without blocking. */
  private static final int ENTRIES_IN_FLIGHT = 32;

  /** How far the copy got. */
  public sealed interface Result {}

  /** This bookie has every acknowledged entry that it should have. */
  public record Complete() implements Result {}

  /** Only a bookie that does not respond may have the entry. */
  public record Unreachable(long entry, BookieId bookie) implements Result {}

  /** Every holder has responded, and none has the entry. */
  public record Missing(long entry) implements Result {}

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Response(BookieId bookie, int code, byte[] entry) {
    boolean denies() {
      return code == Code.NoSuchEntryException || code == Code.NoSuchLedgerExistsException;
    }

    /** The bookie has not checked the ledger yet, or cannot read its disk. */
    boolean isUnsure() {
      return code == Code.DataUnknownException || code == Code.ReadException;
    }
  }

  private final BookieId self;
  private final LedgerStorage storage;
  private final BookieClient client;
  private final long ledger;
  private final LedgerMetadata metadata;
  private long copied;
  private long corrupt;
  private Optional<BookieId> corruptSource = Optional.empty();

  public LedgerCopier(
      BookieId self, LedgerStorage storage, BookieClient client, long ledger, LedgerMetadata meta) {
    this.self = self;
    this.storage = storage;
    this.client = client;
    this.ledger = ledger;
    this.metadata = meta;
  }

  /** The first entry that may or may not have been acknowledged. */
  public static long openFrom(LedgerMetadata metadata) {
    return metadata.isClosed() ? Long.MAX_VALUE : metadata.getAllEnsembles().lastKey();
  }

  public long copied() {
    return copied;
  }

  /** The copied entries of which no holder had an intact copy. */
  public long corrupt() {
    return corrupt;
  }

  /** A holder whose copy of an entry was corrupt or unreadable. */
  public Optional<BookieId> corruptSource() {
    return corruptSource;
  }

  /**
   * @param skipMissing whether to go on after an entry that no holder has
   */
  public Result copy(boolean skipMissing) throws IOException, BookieException {
    long end = end();
    for (long next = 0; next < end; ) {
      Map<Long, CompletableFuture<Response>> reads = new LinkedHashMap<>();
      for (; next < end && reads.size() < ENTRIES_IN_FLIGHT; next++) {
        if (holders(next).contains(self) && !storage.entryExists(ledger, next)) {
          reads.put(next, read(sources(next).getFirst(), next));
        }
      }
      for (var read : reads.entrySet()) {
        long entry = read.getKey();
        List<Response> failures = store(entry, read.getValue().join());
        if (failures.isEmpty()) {
          continue;
        }
        boolean open = entry >= openFrom(metadata);
        // Every holder confirms an entry before it is acknowledged, and they are confirmed in
        // order.
        if (open && failures.stream().anyMatch(Response::denies)) {
          return new Complete();
        }
        for (Response failure : failures) {
          if (!failure.denies() && !failure.isUnsure()) {
            return new Unreachable(entry, failure.bookie);
          }
        }
        if (open || !skipMissing) {
          return skipMissing ? new Complete() : new Missing(entry);
        }
      }
    }
    return new Complete();
  }

  private long end() {
    if (metadata.isClosed()) {
      return metadata.getLastEntryId() + 1;
    }
    var last = metadata.getAllEnsembles().lastEntry();
    return last.getValue().contains(self) ? Long.MAX_VALUE : last.getKey();
  }

  /** BookKeeper's round-robin distribution. */
  private List<BookieId> holders(long entry) {
    List<BookieId> ensemble = metadata.getEnsembleAt(entry);
    return IntStream.range(0, metadata.getWriteQuorumSize())
        .mapToObj(i -> ensemble.get((int) ((entry + i) % ensemble.size())))
        .toList();
  }

  /** With a single copy, this bookie asks itself and learns that the entry is missing. */
  private List<BookieId> sources(long entry) {
    List<BookieId> others = holders(entry).stream().filter(id -> !id.equals(self)).toList();
    return others.isEmpty() ? List.of(self) : others;
  }

  /** Tries each source in turn. Returns all their responses if the entry was not stored. */
  private List<Response> store(long entry, Response first) throws IOException, BookieException {
    List<Response> failures = new ArrayList<>();
    for (BookieId source : sources(entry)) {
      Response response = failures.isEmpty() ? first : read(source, entry).join();
      if (response.code == Code.OK && isIntact(entry, response.entry)) {
        return add(response);
      }
      if (response.code == Code.OK || response.code == Code.ReadException) {
        corruptSource = Optional.of(source);
      }
      failures.add(response);
    }
    if (failures.stream().allMatch(r -> r.code == Code.OK || r.denies() || r.isUnsure())) {
      for (Response response : failures) {
        // Brokers report a corrupt entry by its offsets. A missing one would block the refill.
        if (response.code == Code.OK) {
          corrupt++;
          return add(response);
        }
      }
    }
    failures.removeIf(response -> response.code == Code.OK);
    return failures;
  }

  private List<Response> add(Response response) throws IOException, BookieException {
    storage.addEntry(Unpooled.wrappedBuffer(response.entry));
    copied++;
    return List.of();
  }

  private boolean isIntact(long entry, byte[] bytes) throws IOException {
    var type = BookKeeper.DigestType.fromApiDigestType(metadata.getDigestType());
    try {
      DigestManager.instantiate(
              ledger,
              metadata.getPassword(),
              BookKeeper.DigestType.toProtoDigestType(type),
              ByteBufAllocator.DEFAULT,
              /* useV2Protocol= */ false)
          .verifyDigestAndReturnData(entry, Unpooled.wrappedBuffer(bytes));
      return true;
    } catch (BKException.BKDigestMatchException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private CompletableFuture<Response> read(BookieId source, long entry) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    client.readEntry(
        source,
        ledger,
        entry,
        (int code, long _, long _, ByteBuf bytes, Object _) ->
            response.complete(
                new Response(
                    source, code, code == Code.OK ? ByteBufUtil.getBytes(bytes) : new byte[0])),
        null,
        BookieProtocol.FLAG_NONE);
    return response;
  }
}
