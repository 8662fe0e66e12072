package io.minikafka.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/**
 * The fetched records that {@code poll} has not yet returned, followed by the partitions' errors.
 * Used only by the polling thread.
 */
final class FetchBuffer {
  private final ArrayDeque<FetchedPart> parts = new ArrayDeque<>();
  private final ArrayDeque<Failed> failed = new ArrayDeque<>();

  /** A partition's error, which is thrown after the records before it have been returned. */
  private record Failed(AssignedPartition state, int generation, MinikafkaException why) {}

  /** Keeps only the records and errors of the given partitions. */
  void retain(Collection<AssignedPartition> partitions) {
    parts.removeIf(part -> !partitions.contains(part.state()));
    failed.removeIf(failure -> !partitions.contains(failure.state()));
  }

  void add(FetchedPart part) {
    parts.add(part);
  }

  /** Whether there are no records to return now. */
  boolean isEmpty() {
    return parts.stream().allMatch(part -> part.state().isPaused());
  }

  /**
   * Discards the rest of the previous response. Only records of paused partitions are left, and
   * they are fetched again later.
   */
  void dropPaused() {
    parts.forEach(FetchedPart::giveBack);
    parts.clear();
  }

  /** Queues an error. A later seek or refetch of the partition cancels the error. */
  void addFailure(AssignedPartition state, MinikafkaException why) {
    failed.add(new Failed(state, state.generation(), why));
  }

  boolean hasFailed(AssignedPartition state) {
    for (Failed failure : failed) {
      if (failure.state() == state) {
        return true;
      }
    }
    return false;
  }

  /** Throws the first error that still applies. */
  void throwFailure() {
    while (true) {
      Failed failure = failed.poll();
      if (failure == null) {
        return;
      }
      // A paused partition's error is dropped, because the next fetch of the partition repeats it.
      if (failure.generation() == failure.state().generation() && !failure.state().isPaused()) {
        if (failure.why() instanceof LogTruncatedException truncated) {
          // Keeping the position would skip the new records at the truncated offsets.
          AssignedPartition state = failure.state();
          state.seek(new StartPoint.At(Math.min(state.position(), truncated.validTo())));
        }
        throw failure.why();
      }
    }
  }

  /**
   * Fills {@code out} up to {@code max} records, and advances the positions past them. If anything
   * throws, such as a {@link LossListener}, no position moves and the records are fetched again.
   *
   * @return false if corrupt data was found, which makes the fetch in flight obsolete
   */
  boolean drainTo(List<ConsumerRecord> out, int max) {
    List<FetchedPart> drained = new ArrayList<>();
    boolean returned = false;
    try {
      boolean good = drainTo(out, max, drained);
      returned = true;
      return good;
    } finally {
      if (!returned) {
        drained.forEach(FetchedPart::giveBack);
      }
    }
  }

  private boolean drainTo(List<ConsumerRecord> out, int max, List<FetchedPart> drained) {
    Iterator<FetchedPart> rest = parts.iterator();
    while (out.size() < max && rest.hasNext()) {
      FetchedPart part = rest.next();
      if (part.isStale()) {
        rest.remove();
        continue;
      }
      if (part.state().isPaused()) {
        continue;
      }
      drained.add(part);
      try {
        if (part.drainTo(out, max)) {
          rest.remove();
        }
      } catch (CorruptDataException e) {
        rest.remove();
        drained.forEach(FetchedPart::returned);
        // Prefetched records must not be returned ahead of the corrupt one.
        part.state().refetchChecked();
        failed.addFirst(new Failed(part.state(), part.state().generation(), e));
        return false;
      }
    }
    drained.forEach(FetchedPart::returned);
    return true;
  }
}
