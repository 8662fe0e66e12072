package io.minikafka.net.memory;

import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The frames that wait for memory. The oldest and the shortest frames take turns, and get equally
 * many bytes. No frame thus starves, and a short one does not wait for a backlog of long ones.
 *
 * <p>Of similarly short frames, the newest counts as the shortest. If the wait exceeds the clients'
 * timeouts, the oldest frames have all been abandoned, and only the newest can still succeed.
 *
 * <p>Guarded by the lock of {@link NetMemory}, except for {@link #size}.
 */
final class FrameQueue {
  private static final Comparator<Reservation> BY_AGE =
      Comparator.comparingLong(Reservation::arrival);

  private final SortedSet<Reservation> oldestFirst = new TreeSet<>(BY_AGE);
  private final SortedSet<Reservation> shortestFirst =
      new TreeSet<>(
          Comparator.<Reservation>comparingLong(waiting -> Long.highestOneBit(waiting.bytes()))
              .thenComparing(BY_AGE.reversed()));
  private volatile int size;

  /** How many more bytes the oldest frames have got than the shortest. */
  private long leadBytes;

  int size() {
    return size;
  }

  void add(Reservation waiting) {
    leadBytes = size == 0 ? 0 : leadBytes;
    oldestFirst.add(waiting);
    shortestFirst.add(waiting);
    size = oldestFirst.size();
  }

  /** Returns false if the frame is not in the queue. */
  boolean remove(Reservation waiting) {
    oldestFirst.remove(waiting);
    size = oldestFirst.size();
    return shortestFirst.remove(waiting);
  }

  /** The queue must not be empty. */
  Reservation removeNext() {
    boolean oldestIsNext = leadBytes <= 0;
    Reservation next = (oldestIsNext ? oldestFirst : shortestFirst).first();
    leadBytes += oldestIsNext ? next.bytes() : -next.bytes();
    remove(next);
    return next;
  }
}
