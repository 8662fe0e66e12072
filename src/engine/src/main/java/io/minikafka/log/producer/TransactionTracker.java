package io.minikafka.log.producer;

import io.minikafka.kafkabatch.GapBatch;
import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.log.file.TransactionFiles.Aborted;
import io.minikafka.log.file.TransactionFiles.Chunk;
import io.minikafka.log.file.TransactionFiles.Snapshot;
import io.minikafka.partition.OpenTransaction;
import io.minikafka.partition.TransactionIndex.InDoubt;
import io.minikafka.record.BatchMarker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The transactions of one log, derived from its batch headers. An outcome counts only once it is
 * durable, so no crash invalidates a snapshot. Thread-safe; never blocks.
 *
 * <p>Recovery replays the headers after the snapshot, or the whole log if one of the index's files
 * is missing or corrupt. If the replay meets a corrupt range, the transactions that are open there
 * have no known outcome, and committed reads fail from their start. After a repair, their records
 * before the range count as aborted.
 *
 * <p>Before a repair, the coordinator durably aborts the partition's undecided transactions. Of
 * those that are still open in the log afterwards, a skip aborts the ones that began before its
 * end, and a truncation aborts all.
 */
public final class TransactionTracker {
  /** Limits the aborted transactions in memory. */
  private static final int SAVE_AFTER_ABORTS = 32;

  /** Limits the batch headers that are replayed after a crash. */
  private static final int SAVE_AFTER_BATCHES = 10_000;

  /** By producer id, oldest first. */
  private final Map<Long, OpenTransaction> open = new LinkedHashMap<>();

  /** Transactions whose control batch is not durable yet. */
  private final Deque<Ending> ending = new ArrayDeque<>(2);

  private final List<InDoubt> inDoubt;
  private List<Aborted> unsaved = new ArrayList<>();
  private List<Chunk> chunks;
  private long end;
  private long durable;
  private long savedEnd;
  private long committedRecordsEnd;
  private long seenLogStart;
  private long deletedRecordsEnd;

  // Since the last attempt to save.
  private int batches;
  private int aborts;

  private volatile long firstUnstable;
  private volatile long lastAborted;

  private record Ending(OpenTransaction transaction, long controlOffset, boolean commit) {}

  /** A snapshot, and the aborted transactions that its chunks lack. */
  public record Pending(Snapshot snapshot, List<Aborted> unsaved) {}

  public TransactionTracker(Snapshot saved) {
    saved.open().forEach(transaction -> open.put(transaction.producerId(), transaction));
    inDoubt = new ArrayList<>(saved.inDoubt());
    chunks = saved.chunks();
    end = saved.end();
    durable = end;
    savedEnd = end;
    committedRecordsEnd = saved.committedRecordsEnd();
    lastAborted = chunks.isEmpty() ? -1 : chunks.getLast().lastOffset();
    firstUnstable = oldestOpen();
  }

  /** The offset after the last batch that was applied. */
  public synchronized long end() {
    return end;
  }

  /** Applies any batch of the log, unless it is already included. */
  public synchronized void apply(BatchMarker header) {
    long offset = header.baseOffset();
    if (offset + header.span() <= end) {
      return;
    }
    end = offset + header.span();
    batches++;
    long id = header.producerId();
    int flags = TransactionFlags.of(header);
    if (flags == 0) {
      committedRecordsEnd = GapBatch.isGap(header) ? committedRecordsEnd : end;
    } else if (flags == TransactionFlags.DATA) {
      OpenTransaction known = open.get(id);
      open.put(
          id,
          new OpenTransaction(
              id,
              header.producerEpoch(),
              known == null ? offset : known.firstOffset(),
              known == null ? header.appendTime() : known.startedMs(),
              end));
      if (offset < firstUnstable) {
        firstUnstable = offset;
      }
    } else {
      OpenTransaction ended = open.remove(id);
      if (ended != null) {
        ending.add(new Ending(ended, offset, flags == TransactionFlags.COMMIT));
      }
    }
  }

  /** Skips offsets that compaction has emptied. */
  public synchronized void skipTo(long offset) {
    end = Math.max(end, offset);
  }

  /**
   * Skips unreadable offsets. They may hold the abort of any open transaction, which its producer's
   * next commit must not reveal, so all of them count as aborted.
   */
  public synchronized void loseTo(long offset) {
    if (offset > end && !open.isEmpty()) {
      inDoubt.add(new InDoubt(oldestOpen(), end, offset));
      open.values().forEach(transaction -> ending.add(new Ending(transaction, end, false)));
      open.clear();
    }
    skipTo(offset);
  }

  /** Returns whether the first unstable offset rose. */
  public synchronized boolean advance(long durableOffset) {
    durable = Math.max(durable, Math.min(durableOffset, end));
    while (!ending.isEmpty() && ending.element().controlOffset < durable) {
      Ending ended = ending.remove();
      OpenTransaction transaction = ended.transaction;
      if (ended.commit) {
        committedRecordsEnd = Math.max(committedRecordsEnd, transaction.nextOffset());
      } else {
        unsaved.add(
            new Aborted(transaction.producerId(), transaction.firstOffset(), ended.controlOffset));
        lastAborted = ended.controlOffset;
        aborts++;
      }
    }
    long first = oldestOpen();
    for (Ending ended : ending) {
      first = Math.min(first, ended.transaction.firstOffset());
    }
    boolean rose = first > firstUnstable;
    firstUnstable = first;
    return rose;
  }

  private long oldestOpen() {
    return open.isEmpty() ? Long.MAX_VALUE : open.values().iterator().next().firstOffset();
  }

  public long firstUnstable() {
    return firstUnstable;
  }

  public long lastAborted() {
    return lastAborted;
  }

  public synchronized long committedRecordsEnd() {
    return committedRecordsEnd;
  }

  /** Call it before new batches are applied, which hide where the deleted records ended. */
  public synchronized void onLogStart(long start) {
    if (start > seenLogStart) {
      seenLogStart = start;
      deletedRecordsEnd = Math.min(start, committedRecordsEnd);
    }
  }

  public synchronized long deletedRecordsEnd(long start) {
    onLogStart(start);
    return Math.min(start, deletedRecordsEnd);
  }

  public synchronized List<OpenTransaction> open() {
    return List.copyOf(open.values());
  }

  public synchronized Optional<OpenTransaction> open(long producerId) {
    return Optional.ofNullable(open.get(producerId));
  }

  public synchronized List<InDoubt> inDoubt() {
    return List.copyOf(inDoubt);
  }

  /** Visits the aborted transactions in memory, and returns the chunks that hold all others. */
  public synchronized List<Chunk> visitAborted(Consumer<Aborted> visitor) {
    unsaved.forEach(visitor);
    return chunks;
  }

  /** Whether a chunk ends below the offset. */
  public synchronized boolean hasChunkBelow(long offset) {
    return !chunks.isEmpty() && chunks.getFirst().lastOffset() < offset;
  }

  /** Compares names, because the chunk may have been extended. */
  public synchronized boolean hasChunk(Chunk chunk) {
    return chunks.stream().anyMatch(one -> one.name() == chunk.name());
  }

  public synchronized boolean isSaveDue() {
    return aborts >= SAVE_AFTER_ABORTS || batches >= SAVE_AFTER_BATCHES;
  }

  public synchronized int unsavedBatches() {
    return batches;
  }

  public synchronized long savedEnd() {
    return savedEnd;
  }

  /** The state as of the durable offset. */
  public synchronized Pending beginSave(long logStart) {
    batches = 0;
    aborts = 0;
    inDoubt.removeIf(doubt -> doubt.corruptTo() <= logStart);
    List<OpenTransaction> unstable =
        Stream.concat(ending.stream().map(Ending::transaction), open.values().stream())
            .filter(one -> one.firstOffset() < durable)
            .sorted(Comparator.comparingLong(OpenTransaction::firstOffset))
            .map(one ->
                new OpenTransaction(
                    one.producerId(),
                    one.epoch(),
                    one.firstOffset(),
                    one.startedMs(),
                    Math.min(one.nextOffset(), durable)))
            .toList();
    return new Pending(
        new Snapshot(durable, Math.min(committedRecordsEnd, durable), unstable, chunks, inDoubt()),
        List.copyOf(unsaved));
  }

  public synchronized void saved(Pending pending, List<Chunk> written) {
    unsaved = new ArrayList<>(unsaved.subList(pending.unsaved.size(), unsaved.size()));
    chunks = List.copyOf(written);
    savedEnd = pending.snapshot.end();
  }
}
