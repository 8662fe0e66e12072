package io.minikafka.broker.fetch;

import io.minikafka.Timers.Timer;
import io.minikafka.broker.api.BufferPool.Loan;
import io.minikafka.broker.api.BufferPool.Spare;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.kafkabatch.OutputBuffer;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.RecordCursor;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the next records of a Kafka batch for fetches of one record. Each fetch would otherwise
 * read, verify and decompress the whole batch. Thread-safe.
 *
 * <p>The records are native entries with their own checksums, in spare memory. They are dropped
 * when the last one is taken, when the memory is needed, or after a few seconds. A fetch that does
 * not find its record here reads the log.
 */
final class UnpackedRecords {
  /** How much of a batch a fetch unpacks. */
  static final int MAX_BYTES = 128 << 10;

  /** Limits the heap, and the time to find a range. */
  private static final int MAX_RANGES = 256;

  private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The oldest first. */
  private final SequencedMap<Range, Kept> ranges = new LinkedHashMap<>();

  private boolean stopped;

  /**
   * Everything that decides which record an offset has.
   *
   * @param partition compared by identity, so a re-created topic is another source
   * @param revision from before the read; see {@link Partition#revision}
   */
  record Source(Partition partition, int revision, Isolation isolation) {}

  private record Range(Source source, long from, long to) {}

  private record Kept(Loan entries, Spare memory, Timer expiry) {
    void release() {
      expiry.cancel();
      entries.release();
      memory.close();
    }
  }

  /** Returns a copy of the entry at this offset, or of the next one if compaction removed it. */
  Optional<ReadResult> take(Source source, long offset) {
    PartitionStore.Snapshot now = source.partition.snapshot();
    if (now.isOffline() || offset < now.start()) {
      return Optional.empty();
    }
    Range range;
    ReadResult.Entries entry;
    synchronized (this) {
      range = find(source, offset).orElse(null);
      Kept kept = range == null ? null : ranges.get(range);
      if (range == null || kept == null) {
        return Optional.empty();
      }
      entry = copy(FetchedRecords.content(kept.entries), offset);
    }
    if (entry.nextOffset() == range.to) {
      drop(range);
    }
    return Optional.of(entry);
  }

  private static ReadResult.Entries copy(ByteBuffer entries, long offset) {
    RecordCursor cursor = seek(entries, offset);
    int bytes = cursor.end() - cursor.position();
    var out = new OutputBuffer(bytes);
    out.write(entries, cursor.position(), bytes);
    return new ReadResult.Entries(new ExpandedRecords(out), cursor.nextOffset());
  }

  /**
   * Truncates the result of a read at {@code offset} to its first record, and keeps the others.
   *
   * @param end the offset after the records
   */
  ReadResult keepRest(DataPlane data, Source source, long offset, ExpandedRecords read, long end) {
    ByteBuffer entries = read.content().order(ByteOrder.LITTLE_ENDIAN);
    try {
      RecordCursor first = seek(entries, offset);
      var rest = new Range(source, first.nextOffset(), end);
      if (rest.from < end) {
        keep(data, rest, entries.position(first.end()).slice());
        read.out().truncate(first.end());
      }
      return new ReadResult.Entries(read, rest.from);
    } catch (RuntimeException | Error e) {
      read.release();
      throw e;
    }
  }

  private static RecordCursor seek(ByteBuffer entries, long offset) {
    var cursor = new RecordCursor(entries, 0, entries.limit());
    while (cursor.next()) {
      if (cursor.type() != RecordCursor.EntryType.BATCH_HEADER && cursor.nextOffset() > offset) {
        return cursor;
      }
    }
    throw new IllegalStateException("the unpacked records end before offset " + offset);
  }

  private void keep(DataPlane data, Range range, ByteBuffer entries) {
    // The pool is never called under the lock, because it can call back.
    Spare memory = data.pool().reserveSpare(entries.limit(), () -> drop(range)).orElse(null);
    if (memory == null) {
      dropOldest();
      return;
    }
    Loan loan;
    try {
      loan = memory.take(entries.limit());
    } catch (RuntimeException | Error e) {
      memory.close();
      throw e;
    }
    loan.buffer().put(entries);
    var kept = new Kept(loan, memory, data.timers().after(EXPIRY_NANOS, () -> drop(range)));
    if (!add(range, kept)) {
      kept.release();
    }
  }

  /** Concurrent fetches can unpack the same records. */
  private synchronized boolean add(Range range, Kept kept) {
    boolean adds =
        !stopped && ranges.size() < MAX_RANGES && find(range.source, range.from).isEmpty();
    if (adds) {
      ranges.put(range, kept);
    }
    return adds;
  }

  private Optional<Range> find(Source source, long offset) {
    return ranges.keySet().stream()
        .filter(range -> range.from <= offset && offset < range.to && range.source.equals(source))
        .findAny();
  }

  /** Makes space for the next fetch, because a retried job leaves records that no fetch takes. */
  private void dropOldest() {
    all().stream().findFirst().ifPresent(this::drop);
  }

  private void drop(Range range) {
    Kept kept;
    synchronized (this) {
      kept = ranges.remove(range);
    }
    if (kept != null) {
      kept.release();
    }
  }

  private synchronized List<Range> all() {
    return List.copyOf(ranges.keySet());
  }

  /** Frees the memory, and keeps no more records. */
  void stop() {
    synchronized (this) {
      stopped = true;
    }
    all().forEach(this::drop);
  }
}
