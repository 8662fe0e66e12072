package io.minikafka.client;

import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Does the work of a group member that must run on the polling thread: calling the rebalance
 * listener, auto-committing, and acquiring and releasing partitions. Partitions thus change only
 * while the application is not processing records.
 *
 * <p>A revocation has a fixed order, so that the next owner starts where this member stopped
 * (invariant [I32]):
 *
 * <ol>
 *   <li>Fetching stops.
 *   <li>Auto-commit commits the offsets of the records that {@code poll} has returned.
 *   <li>The listener runs, and may commit too.
 *   <li>Once all commits have completed, the member reports the release to the broker.
 * </ol>
 */
final class Subscription implements Gate, CommittedSource {
  /** How long {@link #end} waits to leave the group. */
  private static final int LEAVE_TIMEOUT_MS = 3_000;

  // Constant after construction.
  private final GroupSettings settings;
  private final Timers timers;
  private final Assignment assignment;
  private final PollSignal pollSignal;
  private final Link link;
  private final Ownership ownership;
  private final SubscribedTopics topics;
  private final Membership membership;
  private final Commits commits;
  private final @Nullable LatestStart latest;

  // Used only by the polling thread.
  private RebalanceListener listener;
  private long autoCommittedNanos;
  private boolean leaving;
  private @Nullable MinikafkaException autoCommitFailure;

  Subscription(
      ConsumerSettings consumer,
      GroupSettings settings,
      SubscribedTopics.Wanted wanted,
      RebalanceListener listener,
      ClientRuntime runtime,
      Assignment assignment,
      PollSignal pollSignal) {
    ClientSettings client = consumer.client();
    this.settings = settings;
    this.latest =
        consumer.reset() == ResetPolicy.LATEST
            ? new LatestStart(settings, client.requestTimeoutMs())
            : null;
    this.timers = runtime.timers();
    this.assignment = assignment;
    this.pollSignal = pollSignal;
    this.listener = listener;
    this.link = new Link(client, runtime);
    PollSignal signal = new PollSignal();
    this.ownership = new Ownership(timers, settings.sessionMs(), pollSignal, signal);
    this.topics = new SubscribedTopics(timers, settings.topicRefreshMs(), wanted, latest, signal);
    CommitQueue queue = new CommitQueue(settings.group(), timers, ownership, pollSignal, signal);
    this.commits = new Commits(assignment, ownership, queue, pollSignal);
    this.membership =
        new Membership(settings, client, runtime, link, ownership, queue, topics, signal);
    this.autoCommittedNanos = timers.nanoTime();
    membership.start();
  }

  GroupSettings settings() {
    return settings;
  }

  Commits commits() {
    return commits;
  }

  /**
   * Replaces the topics and the listener. Topics in both subscriptions stay subscribed throughout.
   */
  void resubscribe(SubscribedTopics.Wanted wanted, RebalanceListener next) {
    listener = next;
    topics.want(wanted);
  }

  GroupMember member() {
    return new GroupMember(
        settings.group(),
        membership.member(),
        settings.instance(),
        ownership.generation(),
        ownership.hasLease());
  }

  @Override
  public String group() {
    return settings.group();
  }

  @Override
  public CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(
      Collection<AssignedPartition> partitions) {
    Map<TopicPartition, UUID> ids = new LinkedHashMap<>();
    partitions.forEach(state -> ids.put(state.partition(), state.id().topicId()));
    return committed(ids);
  }

  /**
   * Fetches the group's committed offsets.
   *
   * @param partitions the topic id of each partition
   */
  CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(
      Map<TopicPartition, UUID> partitions) {
    return link.retrying(api -> api.groups().committed(settings.group(), partitions));
  }

  @Override
  public Optional<LatestStart> latestStart() {
    return Optional.ofNullable(latest);
  }

  /**
   * Starts a poll. Records from earlier polls now count as processed, and may be auto-committed.
   */
  void pollBegan() {
    membership.pollBegan();
    long sinceNanos = timers.nanoTime() - autoCommittedNanos;
    boolean due = sinceNanos >= settings.autoCommitIntervalMs() * 1_000_000L;
    if (settings.autoCommit() && due && commits.isIdle() && ownership.mayRead()) {
      autoCommit(assignment.states());
    }
  }

  void pollEnded() {
    membership.pollEnded();
  }

  /**
   * Commits the changed positions. Called only before the current poll has collected any records,
   * or when leaving the group.
   */
  private void autoCommit(Collection<AssignedPartition> states) {
    Map<TopicPartition, CommittedOffset> offsets = commits.uncommitted(states);
    autoCommittedNanos = timers.nanoTime();
    if (!offsets.isEmpty()) {
      commits.async(offsets, new AutoCommitCallback());
    }
  }

  /**
   * Saves an auto-commit failure for {@code poll} to throw. If the commit failed because the member
   * lost its partitions, the rebalance listener is notified instead.
   */
  private final class AutoCommitCallback implements CommitCallback {
    @Override
    public void committed(Map<TopicPartition, CommittedOffset> offsets) {}

    @Override
    public void failed(Map<TopicPartition, CommittedOffset> offsets, MinikafkaException why) {
      boolean lost = why instanceof CommitRefusedException refusal && refusal.isLost();
      // A commit fails with a connection error only when the member's session ends. The rebalance
      // listener is notified of that too.
      boolean rejoins = why instanceof ConnectionException && !leaving;
      if (!lost && !rejoins) {
        autoCommitFailure = why;
      }
    }
  }

  @Override
  public boolean update() {
    commits.runCallbacks();
    Ownership.Changes changes = ownership.changes();
    if (!changes.lost().isEmpty()) {
      lose(changes.lost());
    }
    if (!changes.revoked().isEmpty()) {
      revoke(changes.revoked(), /* wakeable= */ true);
    }
    if (!changes.added().isEmpty()) {
      acquire(changes.added());
    }
    ownership.throwFailure();
    throwAutoCommitFailure();
    return ownership.mayRead();
  }

  @Override
  public boolean isOpen() {
    return ownership.mayRead();
  }

  /** Releases partitions that the member no longer owns. It is too late to commit for them. */
  private void lose(List<PartitionClaim> claims) {
    Set<TopicPartition> partitions = partitions(claims);
    assignment.remove(partitions);
    ownership.release(claims);
    listener.onLost(partitions);
  }

  /**
   * Releases partitions in the order that the class comment lists.
   *
   * @param wakeable whether a wake-up aborts the wait for the auto-commit
   */
  private void revoke(List<PartitionClaim> claims, boolean wakeable) {
    Set<TopicPartition> partitions = partitions(claims);
    assignment.stop(partitions);
    if (settings.autoCommit()) {
      autoCommit(partitions.stream().map(assignment::state).toList());
    }
    commits.awaitAll(wakeable);
    try {
      listener.onRevoked(partitions);
    } finally {
      commits.awaitAll(/* wakeable= */ false);
      assignment.remove(partitions);
      ownership.release(claims);
    }
  }

  private void acquire(List<PartitionClaim> claims) {
    List<AssignedPartition> states = new ArrayList<>();
    claims.forEach(claim -> states.add(new AssignedPartition(claim, this)));
    ownership.acquire(claims);
    assignment.add(states);
    listener.onAssigned(partitions(claims));
  }

  private void throwAutoCommitFailure() {
    MinikafkaException why = autoCommitFailure;
    if (why != null) {
      autoCommitFailure = null;
      throw why;
    }
  }

  /**
   * Auto-commits if enabled, releases all partitions, runs pending commit callbacks, and leaves the
   * group.
   *
   * @param keepAssignment whether a static member's partitions stay reserved for it
   */
  void end(boolean keepAssignment) {
    try {
      List<PartitionClaim> claims = List.copyOf(ownership.held().values());
      if (!claims.isEmpty()) {
        if (ownership.mayRead()) {
          leaving = true;
          revoke(claims, /* wakeable= */ false);
        } else {
          lose(claims);
        }
      }
      commits.awaitAll(/* wakeable= */ false);
    } finally {
      assignment.remove(assignment.partitions());
      membership.stop(keepAssignment && settings.isStatic(), LEAVE_TIMEOUT_MS);
    }
    throwAutoCommitFailure();
  }

  private static Set<TopicPartition> partitions(List<PartitionClaim> claims) {
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    claims.forEach(claim -> partitions.add(claim.partition()));
    return partitions;
  }
}
