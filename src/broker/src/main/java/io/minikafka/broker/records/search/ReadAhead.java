package io.minikafka.broker.records.search;

import io.minikafka.broker.records.scan.OffsetReader;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.records.scan.StepTimer;
import io.minikafka.result.Result;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Copies the next matches of one partition in one pass, and holds them until their turn. The passes
 * grow while their copies are used, and shrink when one runs out of memory or time. One thread at a
 * time.
 */
final class ReadAhead {
  private static final int FIRST_COUNT = 4;
  private static final int GROWTH = 4;

  private final MatchQueue matches;
  private final long maxBytes;
  private final StepTimer timer;
  private final Function<RecordFields, RecordPreview> copier;
  private final NavigableMap<Long, RecordPreview> copies = new TreeMap<>();
  private long bytes;
  private long count = FIRST_COUNT;

  /** Whether the pass in progress has run out of memory or time. */
  private boolean limited;

  /** Whether any pass has ended early. Later ones then grow only in steps. */
  private boolean wasLimited;

  ReadAhead(
      MatchQueue matches,
      long maxBytes,
      StepTimer timer,
      Function<RecordFields, RecordPreview> copier) {
    this.matches = matches;
    this.maxBytes = maxBytes;
    this.timer = timer;
    this.copier = copier;
  }

  /**
   * Returns the copy of the next match. Null if the pass could not read it, or did not reach it.
   *
   * @param wanted the results that the search may still return
   * @param partitions how many have results left
   */
  @Nullable RecordPreview take(long offset, long wanted, int partitions) {
    if (!copies.containsKey(offset)) {
      read(offset, Math.min(count, wanted), wanted / partitions);
    }
    return remove(offset);
  }

  /**
   * @param likelyCount how many results the search will probably take from this partition
   */
  private void read(long nextOffset, long maxCount, long likelyCount) {
    List<Long> offsets = matches.nextOffsets(maxCount, offset -> !copies.containsKey(offset));
    int countBefore = copies.size();
    limited = false;
    timer.start();
    OffsetReader.readEach(
        matches.range.target,
        offsets,
        (_, record) -> record instanceof Result.Done<RecordFields>(var in) && add(in, nextOffset));
    int added = copies.size() - countBefore;
    if (limited || added < offsets.size()) {
      count = Math.max(1, added / 2);
      wasLimited = true;
    } else {
      long fitting = maxBytes * copies.size() / bytes;
      long grown = Math.max(GROWTH * count, wasLimited ? 0 : likelyCount);
      count = Math.max(1, Math.min(grown, fitting - fitting / 8));
    }
  }

  /** Returns whether the pass goes on. */
  private boolean add(RecordFields record, long nextOffset) {
    timer.beforeRecord();
    RecordPreview copy = copier.apply(record);
    copies.put(record.offset, copy);
    bytes += heapBytes(copy);
    // The next match may exceed the limit, because it is returned at once.
    while (bytes > maxBytes && farthest() != nextOffset) {
      remove(farthest());
      limited = true;
    }
    boolean late = timer.isOverAfter(record);
    limited |= late;
    // A backward search needs the end of the pass first.
    return !late && (matches.backward || !limited);
  }

  private long farthest() {
    return matches.backward ? copies.firstKey() : copies.lastKey();
  }

  private @Nullable RecordPreview remove(long offset) {
    RecordPreview copy = copies.remove(offset);
    if (copy != null) {
      bytes -= heapBytes(copy);
    }
    return copy;
  }

  private static long heapBytes(RecordPreview copy) {
    return (long) RecordPreview.HELD_BYTES + copy.heapBytes();
  }
}
