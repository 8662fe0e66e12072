package io.minikafka.client;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which partitions a group member may read, and for how long. That time is the member's
 * <em>lease</em>. The heartbeat thread records the coordinator's assignments and renews the lease.
 * The polling thread acquires and releases partitions, and returns records only while the lease is
 * valid (invariant [I31]).
 *
 * <p>A <em>claim</em> is a partition with the fencing token under which it was assigned. {@code
 * granted} has the claims of the latest assignment, and {@code held} has the claims that the
 * polling thread has acquired. A partition only in {@code granted} must be acquired, and one only
 * in {@code held} must be released. A partition in both with different tokens was lost and assigned
 * again.
 *
 * <p>The lease expires one session timeout after the last answered heartbeat was <i>sent</i>. What
 * follows an expiry depends on which event comes first:
 *
 * <ul>
 *   <li>The polling thread checks the lease, in {@link #mayRead} or {@link #changes}. All
 *       partitions are then lost, even if the coordinator has not expired the session.
 *   <li>A late heartbeat response renews the lease, and reading continues. That is safe, because
 *       unchanged fencing tokens prove that no other member had the partitions.
 * </ul>
 */
final class Ownership {
  // Constant after construction.
  private final Timers timers;
  private final long sessionNanos;
  private final PollSignal user;
  private final PollSignal member;

  // Guarded by this.
  private final Map<TopicPartition, PartitionClaim> held = new LinkedHashMap<>();
  private Map<TopicPartition, PartitionClaim> granted = Map.of();

  /** Assigned partitions whose topic names are not yet known. */
  private List<PartitionId> nameless = List.of();

  /** Whether held and granted are known to be equal, which saves comparing them in every poll. */
  private boolean settled;

  private boolean joined;
  private boolean lost;
  private boolean mustReport;
  private long leaseEndNanos;
  private Timers.@Nullable Timer timer;
  private long generation;
  private long assignment;

  /**
   * Counts the times that the member lost all its partitions. Assignments requested before the
   * latest loss are ignored.
   */
  private long losses;

  private @Nullable MinikafkaException failure;
  private boolean failureStays;

  /**
   * @param user wakeable the polling thread
   * @param member wakeable the heartbeat thread
   */
  Ownership(Timers timers, int sessionMs, PollSignal user, PollSignal member) {
    this.timers = timers;
    this.sessionNanos = sessionMs * 1_000_000L;
    this.user = user;
    this.member = member;
  }

  /** The changes that the polling thread must apply, in this order. */
  record Changes(
      List<PartitionClaim> lost, List<PartitionClaim> revoked, List<PartitionClaim> added) {}

  /**
   * The state for one heartbeat.
   *
   * @param owned the assigned partitions, and revoked ones that are not yet released
   * @param losses the current loss count; a further loss makes this heartbeat's response obsolete
   */
  record Report(long assignment, List<PartitionId> owned, long losses, long leaseLeftNanos) {}

  // Called by the heartbeat thread.

  synchronized long losses() {
    return losses;
  }

  /** Renews the lease after the coordinator accepted a heartbeat sent at {@code sentNanos}. */
  synchronized void renew(long sentNanos) {
    if (joined) {
      leaseUntil(sentNanos + sessionNanos);
      clearTemporaryFailure();
    }
  }

  private void clearTemporaryFailure() {
    if (!failureStays) {
      failure = null;
    }
  }

  private void leaseUntil(long endNanos) {
    if (endNanos - leaseEndNanos <= 0) {
      return;
    }
    leaseEndNanos = endNanos;
    if (timer != null) {
      timer.cancel();
    }
    // Wake a blocked poll when the lease expires.
    timer = timers.after(Math.max(0, endNanos - timers.nanoTime()), user::signal);
  }

  /**
   * Records a successful join or rejoin. The caller then passes the assignment to {@link #listed}.
   */
  synchronized void joined(long sentNanos) {
    if (!joined) {
      joined = true;
      assignment = 0;
      leaseEndNanos = sentNanos;
    }
    leaseUntil(sentNanos + sessionNanos);
    clearTemporaryFailure();
    user.signal();
  }

  /**
   * Records an assignment from the coordinator.
   *
   * @param claims the partitions whose topic names are known
   * @param rest the other partitions
   * @param lossesThen the loss count when the request was sent
   * @return whether the assignment has changed
   */
  synchronized boolean listed(
      MemberAssignment memberAssignment,
      List<PartitionClaim> claims,
      List<PartitionId> rest,
      long lossesThen) {
    if (!joined || lossesThen != losses || memberAssignment.assignment() < assignment) {
      return false;
    }
    Map<TopicPartition, PartitionClaim> now = new LinkedHashMap<>();
    claims.forEach(claim -> now.put(claim.partition(), claim));
    boolean news = memberAssignment.assignment() != assignment || !now.equals(granted);
    assignment = memberAssignment.assignment();
    generation = memberAssignment.generation();
    granted = now;
    settled = false;
    nameless = List.copyOf(rest);
    if (news) {
      user.signal();
    }
    return news;
  }

  synchronized Report report() {
    mustReport = false;
    Set<PartitionId> owned = new LinkedHashSet<>(nameless);
    granted.values().forEach(claim -> owned.add(claim.id()));
    if (!lost) {
      held.values().forEach(claim -> owned.add(claim.id()));
    }
    long leaseLeftNanos = leaseEndNanos - timers.nanoTime();
    return new Report(assignment, List.copyOf(owned), losses, leaseLeftNanos);
  }

  /** Whether partitions were released since the last heartbeat. */
  synchronized boolean mustReport() {
    return mustReport;
  }

  synchronized long generation() {
    return generation;
  }

  /** Ends the membership under the current id. All partitions are lost. */
  synchronized void dismissed() {
    joined = false;
    lose();
  }

  private void lose() {
    lost = true;
    losses++;
    settled = false;
    granted = Map.of();
    nameless = List.of();
    mustReport = true;
    user.signal();
    member.signal();
  }

  /**
   * Makes the next {@code poll} throw.
   *
   * @param stays whether all later polls throw too
   */
  synchronized void tell(MinikafkaException why, boolean stays) {
    failure = why;
    failureStays = stays;
    user.signal();
  }

  /** Cancels the lease timer after the member has left. */
  synchronized void end() {
    if (timer != null) {
      timer.cancel();
    }
  }

  // Called by the polling thread.

  /**
   * @throws MinikafkaException if the heartbeat thread has reported a failure
   */
  synchronized void throwFailure() {
    MinikafkaException why = failure;
    if (why != null) {
      if (!failureStays) {
        failure = null;
      }
      throw why;
    }
  }

  synchronized Changes changes() {
    expireLease();
    lost &= !held.isEmpty();
    if (lost) {
      return new Changes(List.copyOf(held.values()), List.of(), List.of());
    }
    if (settled) {
      return new Changes(List.of(), List.of(), List.of());
    }
    List<PartitionClaim> gone = new ArrayList<>();
    List<PartitionClaim> revoked = new ArrayList<>();
    List<PartitionClaim> added = new ArrayList<>();
    for (PartitionClaim claim : held.values()) {
      PartitionClaim now = granted.get(claim.partition());
      if (now == null) {
        revoked.add(claim);
      } else if (!claim.equals(now)) {
        gone.add(claim);
      }
    }
    for (PartitionClaim claim : granted.values()) {
      if (!claim.equals(held.get(claim.partition()))) {
        added.add(claim);
      }
    }
    settled = gone.isEmpty() && revoked.isEmpty() && added.isEmpty();
    return new Changes(gone, revoked, added);
  }

  private void expireLease() {
    boolean has = !held.isEmpty() || !granted.isEmpty();
    if (!lost && joined && has && isOver()) {
      lose();
    }
  }

  private boolean isOver() {
    return timers.nanoTime() - leaseEndNanos >= 0;
  }

  /** Releases lost or revoked partitions, and triggers a heartbeat that reports them. */
  synchronized void release(List<PartitionClaim> claims) {
    settled = false;
    claims.forEach(claim -> held.remove(claim.partition(), claim));
    if (held.isEmpty()) {
      lost = false;
    }
    mustReport = true;
    member.signal();
  }

  synchronized void acquire(List<PartitionClaim> claims) {
    settled = false;
    claims.forEach(claim -> held.put(claim.partition(), claim));
  }

  /**
   * Whether records may be fetched and returned. If the lease has expired, this marks all
   * partitions as lost.
   */
  synchronized boolean mayRead() {
    expireLease();
    return !lost;
  }

  synchronized boolean holds(PartitionClaim claim) {
    return claim.equals(held.get(claim.partition())) && hasLease();
  }

  synchronized boolean hasLease() {
    return joined && !lost && !isOver();
  }

  synchronized Map<TopicPartition, PartitionClaim> held() {
    return Map.copyOf(held);
  }
}
