package io.minikafka.cluster.disk;

import static io.minikafka.cluster.format.Archive.ENTRY_BYTES;

import io.minikafka.cluster.format.Archive;
import io.minikafka.cluster.ledger.CorruptEntryException;
import io.minikafka.cluster.ledger.EntryCopies;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.Ledgers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Reads evicted files from their archive ledgers. It keeps the entries read last, because a fetch
 * reads the ends of its range before the range itself. Any thread; reads block.
 */
final class ArchiveLedgerReader {
  private static final int MAX_ENTRIES_PER_READ = 16;

  /** Limits the memory of responses, and how long they delay the shared log's confirmations. */
  private static final int MAX_READS_IN_FLIGHT = 4;

  private static final int MAX_IDLE_READERS = 32;

  private record Key(long ledger, long entry) {}

  private final Ledgers ledgers;
  private final LostBytes lost;
  private final long maxEntries;
  private final Semaphore reads = new Semaphore(MAX_READS_IN_FLIGHT, true);

  // Guarded by this, least recently used first.
  private final SequencedMap<Key, byte[]> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final SequencedMap<Long, LedgerReader> idleReaders = new LinkedHashMap<>();
  private boolean closed;

  ArchiveLedgerReader(Ledgers ledgers, LostBytes lost, long memoryBytes) {
    this.lost = lost;
    this.ledgers = ledgers;
    this.maxEntries = Math.max(1, memoryBytes / ENTRY_BYTES);
  }

  /**
   * Fills {@code target} from a position in the file, or throws.
   *
   * @param salvage whether a corrupt copy, or zeros, may stand in for an entry with no intact copy
   * @throws CorruptEntryException for such an entry otherwise
   */
  void read(Archive archive, long position, ByteBuffer target, boolean salvage) throws IOException {
    long at = archive.position() + position;
    long lastEntry = (at + target.remaining() - 1) / ENTRY_BYTES;
    while (target.hasRemaining()) {
      long first = at / ENTRY_BYTES;
      byte[] kept = kept(archive, first);
      List<byte[]> next = kept == null ? fetch(archive, first, lastEntry, salvage) : List.of(kept);
      for (byte[] entry : next) {
        int from = (int) (at % ENTRY_BYTES);
        int bytes = Math.min(target.remaining(), entry.length - from);
        if (bytes <= 0) {
          throw new IOException("ledger %d ends before byte %d".formatted(archive.ledger(), at));
        }
        target.put(entry, from, bytes);
        at += bytes;
      }
    }
  }

  synchronized void close() {
    closed = true;
    idleReaders.values().forEach(LedgerReader::close);
    idleReaders.clear();
  }

  private synchronized byte @Nullable [] kept(Archive archive, long entry) {
    return entries.get(new Key(archive.ledger(), entry));
  }

  private List<byte[]> fetch(Archive archive, long first, long last, boolean salvage)
      throws IOException {
    int count = 1;
    long until = Math.max(last, readAheadTo(archive, first));
    while (count < MAX_ENTRIES_PER_READ
        && first + count <= until
        && kept(archive, first + count) == null) {
      count++;
    }
    int wanted = (int) Math.min(count, last - first + 1);
    LedgerReader reader = takeReader(archive);
    List<byte[]> fetched;
    reads.acquireUninterruptibly();
    try {
      fetched = reader.read(first, count);
    } catch (CorruptEntryException e) {
      try (reader) {
        return bestCopies(archive, first, reader.inspect(first, wanted), salvage);
      }
    } catch (IOException | RuntimeException e) {
      // The next attempt opens the ledger again, and so learns where its copies are by then.
      reader.close();
      throw e;
    } finally {
      reads.release();
    }
    keep(archive.ledger(), reader, first, fetched);
    return fetched.subList(0, wanted);
  }

  /** A request to a bucket takes about as long for a megabyte as for one entry. */
  private long readAheadTo(Archive archive, long first) {
    if (!ledgers.profile().isBatched() || kept(archive, first - 1) == null) {
      return first;
    }
    return Math.min(first + maxEntries / 2, Math.ceilDiv(archive.ledgerBytes(), ENTRY_BYTES)) - 1;
  }

  /** These are not kept, so that a later read finds a copy that has come back. */
  private List<byte[]> bestCopies(
      Archive archive, long first, List<EntryCopies> copies, boolean salvage) throws IOException {
    List<byte[]> best = new ArrayList<>();
    for (EntryCopies entry : copies) {
      long number = first + best.size();
      if (entry.isUnavailable()) {
        throw new IOException(
            "entry %d is corrupt or missing on %s, and %s does not respond"
                .formatted(number, entry.bad(), entry.unchecked()));
      }
      lost.setLost(archive.ledger(), number, entry.isLost());
      if (entry.isLost() && !salvage) {
        throw new CorruptEntryException(
            "entry %d has no intact copy (corrupt or missing: %s)"
                .formatted(number, String.join(" and ", entry.bad())));
      }
      long bytes = Math.min(ENTRY_BYTES, archive.ledgerBytes() - number * ENTRY_BYTES);
      best.add(Arrays.copyOf(entry.bytes(), (int) bytes));
    }
    return best;
  }

  private LedgerReader takeReader(Archive archive) throws IOException {
    synchronized (this) {
      LedgerReader idle = idleReaders.remove(archive.ledger());
      if (idle != null) {
        return idle;
      }
    }
    LedgerReader opened = ledgers.open(archive.ledger());
    try {
      long found = opened.end().entries();
      long expected = Math.ceilDiv(archive.ledgerBytes(), ENTRY_BYTES);
      if (found != expected) {
        throw new IOException(
            "ledger %d has %d entries instead of %d".formatted(archive.ledger(), found, expected));
      }
      return opened;
    } catch (IOException e) {
      opened.close();
      throw e;
    }
  }

  private synchronized void keep(long ledger, LedgerReader reader, long first, List<byte[]> read) {
    for (int i = 0; i < read.size(); i++) {
      entries.put(new Key(ledger, first + i), read.get(i));
    }
    while (entries.size() > maxEntries) {
      entries.pollFirstEntry();
    }
    if (closed || idleReaders.putIfAbsent(ledger, reader) != null) {
      reader.close();
    }
    if (idleReaders.size() > MAX_IDLE_READERS) {
      idleReaders.pollFirstEntry().getValue().close();
    }
  }
}
