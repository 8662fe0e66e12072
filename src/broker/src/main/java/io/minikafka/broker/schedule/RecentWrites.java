package io.minikafka.broker.schedule;

import io.minikafka.partition.Partition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what {@code JobChange} has appended to the schedule that was changed last. A bulk
 * change has a call for each page of a listing. Each call must read the records since that listing,
 * and would otherwise read those of all earlier pages. Thread-safe.
 *
 * <p>A lookup of versions can skip a write that changed none of them. If that write has a record
 * with one of their keys, it changed a newer job. The lookup reads the record that first replaced
 * its version, because a producer wrote it, or a write that did change the version.
 */
public final class RecentWrites {
  private static final int MAX_WRITES = 512;

  private final Deque<Write> writes = new ArrayDeque<>();
  private @Nullable Partition partition;

  /**
   * The records from offset {@code from} until before {@code to} changed only jobs from position
   * {@code first} to {@code last}.
   *
   * @param epoch the log's epoch; after a truncation, the offsets can have other records
   */
  public record Write(int epoch, long from, long to, Position first, Position last) {
    private boolean continues(Write earlier) {
      return epoch == earlier.epoch && from == earlier.to && earlier.last.isBefore(first);
    }
  }

  public synchronized void add(Partition changed, Write write) {
    if (changed != partition) {
      partition = changed;
      writes.clear();
    }
    if (!writes.isEmpty() && write.continues(writes.getLast())) {
      Write earlier = writes.removeLast();
      writes.add(new Write(write.epoch, earlier.from, write.to, earlier.first, write.last));
    } else {
      writes.add(write);
    }
    if (writes.size() > MAX_WRITES) {
      writes.removeFirst();
    }
  }

  /** The writes that changed no job from {@code first} to {@code last}, the oldest first. */
  synchronized List<Write> outside(Partition read, Position first, Position last) {
    int epoch = read.snapshot().epoch();
    return writes.stream()
        .filter(write -> read == partition && write.epoch == epoch)
        .filter(write -> write.last.isBefore(first) || last.isBefore(write.first))
        .toList();
  }
}
