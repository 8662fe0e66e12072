package io.minikafka.client;

import io.minikafka.TopicPartition;
import io.minikafka.client.CommitQueue.Commit;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Builds commits from the consumer's positions, waits for them, and runs their callbacks. Used only
 * by the polling thread.
 */
final class Commits {
  private final Assignment assignment;
  private final Ownership ownership;
  private final CommitQueue queue;
  private final PollSignal pollSignal;

  /** The commits whose outcome has not yet been applied to their partitions, in order. */
  private final ArrayDeque<Made> made = new ArrayDeque<>();

  /** The commits whose callbacks have not yet run, in order. */
  private final ArrayDeque<PendingCallback> pendingCallbacks = new ArrayDeque<>();

  Commits(Assignment assignment, Ownership ownership, CommitQueue queue, PollSignal pollSignal) {
    this.assignment = assignment;
    this.ownership = ownership;
    this.queue = queue;
    this.pollSignal = pollSignal;
  }

  private record Made(Commit commit, Map<AssignedPartition, CommittedOffset> offsets) {}

  private record PendingCallback(
      Commit commit, Map<TopicPartition, CommittedOffset> offsets, CommitCallback callback) {}

  /** Returns all known positions. */
  Map<TopicPartition, CommittedOffset> positions() {
    Map<TopicPartition, CommittedOffset> offsets = new LinkedHashMap<>();
    for (AssignedPartition state : assignment.states()) {
      if (state.isResolved()) {
        offsets.put(state.partition(), state.toCommit());
      }
    }
    return offsets;
  }

  /**
   * Returns the positions that are not known to be committed. A position whose commit is still in
   * flight is included.
   */
  Map<TopicPartition, CommittedOffset> uncommitted(Collection<AssignedPartition> states) {
    noteSettled();
    Map<TopicPartition, CommittedOffset> offsets = new LinkedHashMap<>();
    for (AssignedPartition state : states) {
      if (state.isUncommitted()) {
        offsets.put(state.partition(), state.toCommit());
      }
    }
    return offsets;
  }

  /**
   * Commits and waits until the offsets are stored.
   *
   * @throws CommitRefusedException if the commit was rejected
   * @throws WakeupException if woken; the commit may still be stored
   */
  void sync(Map<TopicPartition, CommittedOffset> offsets) {
    Commit commit = add(offsets);
    await(() -> queue.isSettled(commit), true);
    runCallbacks();
    Optional<MinikafkaException> failure = queue.failure(commit);
    if (failure.isPresent()) {
      failure.get().addSuppressed(new Failures.CallerTrace());
      throw failure.get();
    }
  }

  /** Queues a commit. A later {@link #runCallbacks} runs the callback. */
  void async(Map<TopicPartition, CommittedOffset> offsets, CommitCallback callback) {
    await(() -> !queue.isFull(), true);
    Commit commit = add(offsets);
    pendingCallbacks.add(new PendingCallback(commit, offsets, callback));
  }

  private Commit add(Map<TopicPartition, CommittedOffset> offsets) {
    noteSettled();
    Map<TopicPartition, PartitionClaim> held = ownership.held();
    Map<PartitionClaim, CommittedOffset> claims = new LinkedHashMap<>();
    offsets.forEach((partition, offset) -> {
      PartitionClaim claim = held.get(partition);
      if (claim == null) {
        throw queue.notOwned(partition);
      }
      claims.put(claim, assignment.state(partition).withEpoch(offset));
    });
    Map<AssignedPartition, CommittedOffset> states = new LinkedHashMap<>();
    offsets.forEach((partition, offset) -> states.put(assignment.state(partition), offset));
    Commit commit = queue.add(claims);
    made.add(new Made(commit, states));
    return commit;
  }

  /**
   * Updates each partition's state with the outcome of its completed commits. This is separate from
   * running the callbacks, which {@link Consumer#wakeup} or a throwing callback can abort.
   */
  private void noteSettled() {
    for (Made first = made.peek();
        first != null && queue.isSettled(first.commit());
        first = made.peek()) {
      made.remove();
      boolean stored = queue.failure(first.commit()).isEmpty();
      first
          .offsets()
          .forEach((state, offset) -> {
            if (stored) {
              state.committed(offset.offset());
            } else {
              state.commitFailed();
            }
          });
    }
  }

  /** Runs the callbacks of completed commits, in commit order. */
  void runCallbacks() {
    for (PendingCallback first = pendingCallbacks.peek();
        first != null && queue.isSettled(first.commit());
        first = pendingCallbacks.peek()) {
      pendingCallbacks.remove();
      Optional<MinikafkaException> failure = queue.failure(first.commit());
      if (failure.isPresent()) {
        first.callback().failed(first.offsets(), failure.get());
      } else {
        first.callback().committed(first.offsets());
      }
    }
  }

  /**
   * Waits until all commits have completed, and runs their callbacks.
   *
   * @param wakeable whether a wake-up aborts the wait
   */
  void awaitAll(boolean wakeable) {
    await(queue::isIdle, wakeable);
    runCallbacks();
  }

  boolean isIdle() {
    return queue.isIdle();
  }

  /** Waits without a timeout, because all pending commits fail when the session expires. */
  private void await(BooleanSupplier condition, boolean wakeable) {
    while (true) {
      queue.refuseLost();
      if (condition.getAsBoolean()) {
        return;
      }
      if (wakeable) {
        pollSignal.throwIfWoken();
        pollSignal.await(Long.MAX_VALUE);
      } else {
        pollSignal.awaitSignal();
      }
    }
  }
}
