package io.minikafka.client;

import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.protocol.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends a group member's commits in order. Only one request is in flight, so no commit overtakes
 * another (invariant [I33]), even when it is resent on a new connection. Resending is harmless,
 * because the offsets are the same. Commits that queue up during one request share the next
 * request.
 *
 * <p>The polling thread adds commits, and waits while {@link #isFull}. The heartbeat thread sends
 * them. The reader thread settles them, which means that it records their final outcome. Commits
 * for partitions that the member no longer owns are rejected locally.
 */
final class CommitQueue {
  private static final int MAX_WAITING = 1_000;
  private static final long RETRY_NANOS = 100_000_000;

  // Constant after construction.
  private final String group;
  private final Timers timers;
  private final Ownership ownership;
  private final PollSignal user;
  private final PollSignal member;

  // Guarded by this.
  private final ArrayDeque<Commit> waiting = new ArrayDeque<>();
  private List<Commit> sent = List.of();

  /**
   * How many commits at the head must be sent singly, because their combined request was rejected.
   */
  private int alone;

  private long notBeforeNanos;
  private boolean doubtful;
  private boolean refused;

  CommitQueue(
      String group, Timers timers, Ownership ownership, PollSignal user, PollSignal member) {
    this.group = group;
    this.timers = timers;
    this.ownership = ownership;
    this.user = user;
    this.member = member;
    this.notBeforeNanos = timers.nanoTime();
  }

  static final class Commit {
    private final Map<PartitionClaim, CommittedOffset> offsets;

    // Guarded by the queue.
    private boolean tried;
    private boolean settled;
    private @Nullable MinikafkaException failure;

    private Commit(Map<PartitionClaim, CommittedOffset> offsets) {
      this.offsets = offsets;
    }
  }

  // Called by the polling thread.

  /**
   * Queues a commit of one offset per claim. A claim is a partition together with the fencing token
   * that the member held when it read the records.
   */
  synchronized Commit add(Map<PartitionClaim, CommittedOffset> offsets) {
    Commit commit = new Commit(Map.copyOf(offsets));
    if (offsets.isEmpty()) {
      commit.settled = true;
    } else {
      waiting.add(commit);
      member.signal();
    }
    return commit;
  }

  synchronized boolean isFull() {
    return waiting.size() + sent.size() >= MAX_WAITING;
  }

  /** Whether no commit is queued or in flight. */
  synchronized boolean isIdle() {
    return waiting.isEmpty() && sent.isEmpty();
  }

  synchronized boolean isSettled(Commit commit) {
    return commit.settled;
  }

  /** Returns the failure, or empty if the commit is stored or still pending. */
  synchronized Optional<MinikafkaException> failure(Commit commit) {
    return Optional.ofNullable(commit.failure);
  }

  /** Fails the commits whose partitions were lost or whose session has expired. */
  synchronized void refuseLost() {
    waiting.removeIf(commit -> commit.settled || refusedHere(commit));
    if (!ownership.hasLease()) {
      for (Commit commit : sent) {
        if (!commit.settled) {
          settle(commit, unanswered(commit));
        }
      }
      sent = List.of();
    }
  }

  private boolean refusedHere(Commit commit) {
    for (PartitionClaim claim : commit.offsets.keySet()) {
      if (!ownership.holds(claim)) {
        settle(commit, commit.tried ? unanswered(commit) : notOwned(claim.partition()));
        return true;
      }
    }
    return false;
  }

  CommitRefusedException notOwned(TopicPartition partition) {
    boolean leased = ownership.hasLease();
    return new CommitRefusedException(
        leased ? ErrorCode.NOT_OWNER : ErrorCode.UNKNOWN_MEMBER,
        "the commit of %s was not sent to group %s: %s"
            .formatted(
                partition,
                group,
                leased
                    ? "this member does not own the partition"
                    : "this member's session has expired"));
  }

  private ConnectionException unanswered(Commit commit) {
    return new ConnectionException(
        "the commit of %s was sent to group %s, but the session ended before the response: it may be stored"
            .formatted(
                commit.offsets.keySet().stream().map(PartitionClaim::partition).toList(), group),
        null);
  }

  private void settle(Commit commit, @Nullable MinikafkaException failure) {
    commit.settled = true;
    commit.failure = failure;
    user.signal();
  }

  // Called by the heartbeat thread.

  /**
   * Sends the queued commits, unless a request is in flight. Any request on an earlier connection
   * has already failed by the time of this call.
   */
  void send(Connection connection, GroupApi api, String id) {
    List<Commit> batch = new ArrayList<>();
    Map<PartitionClaim, CommittedOffset> offsets = new LinkedHashMap<>();
    synchronized (this) {
      refuseLost();
      if (!sent.isEmpty() || waiting.isEmpty() || pauseNanos() > 0) {
        return;
      }
      int most = alone > 0 ? 1 : waiting.size();
      alone = Math.max(0, alone - 1);
      while (batch.size() < most) {
        Commit next = waiting.remove();
        next.tried = true;
        batch.add(next);
        offsets.putAll(next.offsets);
      }
      sent = batch;
    }
    api.commit(group, id, offsets)
        .whenComplete((done, thrown) ->
            answered(batch, thrown == null ? null : Failures.of(thrown), connection));
  }

  /** Returns the remaining retry delay; 0 or less if there is none. */
  synchronized long pauseNanos() {
    return notBeforeNanos - timers.nanoTime();
  }

  private synchronized void answered(
      List<Commit> batch, @Nullable MinikafkaException why, Connection connection) {
    if (sent == batch) {
      sent = List.of();
    }
    switch (why) {
      case ConnectionException lost -> {
        // If the client closed the connection, the request may still be in transit and arrive
        // later.
        doubtful |= connection.wasGivenUp();
        again(batch);
      }
      case ServerException refusal when refusal.isTransient() -> {
        notBeforeNanos = timers.nanoTime() + RETRY_NANOS;
        again(batch);
      }
      case MinikafkaException refusal when batch.size() > 1 && mayBeOfOne(refusal) -> {
        // Nothing was stored. Resend the commits singly to find the invalid one.
        batch.forEach(commit -> commit.tried = false);
        alone = batch.size();
        again(batch);
      }
      case null, default -> {
        refused |= why instanceof CommitRefusedException refusal && refusal.isLost();
        for (Commit commit : batch) {
          if (!commit.settled) {
            settle(commit, why);
          }
        }
      }
    }
    member.signal();
    user.signal();
  }

  private void again(List<Commit> batch) {
    for (Commit commit : batch.reversed()) {
      if (!commit.settled) {
        waiting.addFirst(commit);
      }
    }
  }

  private static boolean mayBeOfOne(MinikafkaException why) {
    return why instanceof CommitRefusedException
        || why instanceof ServerException refusal && refusal.error() == ErrorCode.MESSAGE_TOO_LARGE;
  }

  /**
   * Returns whether the client has closed a connection with a commit in flight, and clears that
   * flag. Such a commit may still reach the broker and overwrite a later commit, unless the member
   * rejoins with a new id and new fencing tokens.
   */
  synchronized boolean takeAbandonedCommit() {
    boolean doubt = doubtful;
    doubtful = false;
    return doubt;
  }

  /** Whether a commit was rejected for lost ownership since the last {@link #takeRefusal}. */
  synchronized boolean hasRefusal() {
    return refused;
  }

  synchronized void takeRefusal() {
    refused = false;
  }
}
