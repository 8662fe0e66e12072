package io.minikafka.audit;

import io.minikafka.partition.Partition;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the events of one partition, newest first. Blocks; one thread. */
final class ReverseScan {
  /** A log can only be read forwards, so this many events are read at a time. */
  private static final int WINDOW = 32;

  private static final int READ_BYTES = 16 << 10;

  private final Partition partition;
  private final Consumer<String> problems;
  private final Deque<Stored> window = new ArrayDeque<>();
  private long start;

  /** The offset of the first event that is needed. */
  private long first;

  /** The offsets from here on have been read. */
  private long end;

  /** The first offset of the window that is being read, or of the gap in which it begins. */
  private long windowStart;

  private record Stored(long offset, AuditEvent event) {}

  /**
   * @param end the offset after the first event to return
   * @param sinceMs no event before this time is needed
   * @param problems told about the events that cannot be read
   */
  ReverseScan(Partition partition, long end, long sinceMs, Consumer<String> problems) {
    this.partition = partition;
    this.problems = problems;
    this.end = Math.min(end, partition.highWatermark());
    this.start = partition.snapshot().start();
    if (partition.snapshot().isOffline()) {
      report("is offline: " + partition.snapshot().offline());
    }
    try {
      if (sinceMs > 0) {
        long found = partition.offsetForTime(sinceMs).offset();
        first = found < 0 ? partition.highWatermark() : found;
        // If the offset before it is lost or corrupt, its event may be a needed one.
        start = Math.max(start, first - 1);
      }
    } catch (IOException _) {
      // The scan then reads everything, and reports what it cannot.
    }
  }

  /** The {@code end} of a scan that continues this one. */
  long position() {
    return window.isEmpty() ? end : window.getLast().offset + 1;
  }

  Optional<AuditEvent> peek() {
    while (window.isEmpty() && end > start) {
      windowStart = Math.max(start, end - WINDOW);
      for (long offset = windowStart; offset < end; ) {
        offset = read(offset);
      }
      end = windowStart;
    }
    return Optional.ofNullable(window.peekLast()).map(Stored::event);
  }

  /** Call only if {@link #peek} has found an event. */
  AuditEvent take() {
    return window.removeLast().event;
  }

  /** Returns the offset to continue from. */
  private long read(long offset) {
    try {
      return switch (partition.read(offset, READ_BYTES, true)) {
        case ReadResult.Entries entries -> decode(entries, offset);
        case ReadResult.Damaged(long from, long to) -> {
          report("is corrupt from offset %d to %d".formatted(from, to - 1));
          yield Math.max(to, offset + 1);
        }
        // Retention has deleted it.
        case ReadResult.OutOfRange(long first, long _) -> Math.max(first, offset + 1);
        case ReadResult.Offline(String reason) -> {
          report("is offline: " + reason);
          yield end;
        }
      };
    } catch (IOException | CorruptEntryException e) {
      report("cannot be read: " + e.getMessage());
      return offset + 1;
    }
  }

  private long decode(ReadResult.Entries entries, long from)
      throws IOException, CorruptEntryException {
    ByteBuffer bytes = ByteBuffer.allocate(entries.blob().length()).order(ByteOrder.LITTLE_ENDIAN);
    try {
      entries.blob().copyTo(bytes);
    } finally {
      entries.blob().release();
    }
    var reader = new RecordReader(bytes.flip(), from, Long.MAX_VALUE, this::reportLost);
    long next = from;
    try {
      for (RecordView record = reader.next();
          record != null && record.offset() < end;
          record = reader.next()) {
        if (record.offset() >= first) {
          byte[] json = record.value().orElseThrow().toArray();
          window.add(new Stored(record.offset(), EventJson.read(json)));
        }
        next = record.offset() + 1;
      }
      if (next == from && bytes.limit() > 0) {
        windowStart = Math.min(windowStart, bytes.getLong(Entry.OFFSET));
        next = entries.nextOffset();
      }
    } catch (IOException | CorruptEntryException e) {
      if (next == from) {
        throw e;
      }
      // The next read begins with the unreadable event, and reports it.
    }
    return Math.max(next, from + 1);
  }

  /** A read can begin inside the gap, so only its end gives the same text each time. */
  private void reportLost(long from, long to) {
    if (from < end) {
      report("lacks the events that a repair removed before offset " + to);
    }
  }

  private void report(String problem) {
    problems.accept(
        "partition %d of the audit trail %s".formatted(partition.id().partition(), problem));
  }
}
