package io.minikafka.client;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.protocol.JoinGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs the group protocol for one member, which joins, heartbeats, sends commits, rejoins after an
 * eviction, and leaves. This work has its own connection and heartbeat thread, so neither a large
 * fetch nor slow record processing lets the session expire. The thread is a platform thread,
 * because CPU-bound virtual threads could starve a virtual one.
 *
 * <p>The member joins at the first poll, and keeps its id across lost connections and broker
 * restarts. If the application does not poll for {@code pollIntervalMs}, the member leaves the
 * group until the next poll. Membership ends permanently with {@link #stop}, or when another
 * process joins with the same static instance name.
 */
final class Membership {
  /** The timeout for leaving the group. Leaving is skipped if the broker is unreachable. */
  private static final int LEAVE_TIMEOUT_MS = 2_000;

  // Constant after construction.
  private final GroupSettings settings;
  private final Timers timers;
  private final Link link;
  private final Ownership ownership;
  private final CommitQueue commits;
  private final SubscribedTopics topics;
  private final Heartbeats heartbeats;
  private final MemberWait wait;
  private final PollSignal signal;
  private final Thread thread;

  // Written by the polling thread.
  private volatile boolean polling;
  private volatile long polledNanos;
  private volatile boolean keepSeat;

  /** Whether the application polls often enough to stay in the group. Written by both threads. */
  private volatile boolean wanted;

  // Used only by the heartbeat thread.
  private final Backoff backoff;
  private List<String> joinedTopics = List.of();
  private boolean isIn;
  private boolean isEnded;
  private @Nullable Listed unresolved;

  /**
   * The member id, or empty outside the group. The client chooses it before joining. Written by the
   * heartbeat thread.
   */
  private volatile String member = "";

  Membership(
      GroupSettings settings,
      ClientSettings client,
      ClientRuntime runtime,
      Link link,
      Ownership ownership,
      CommitQueue commits,
      SubscribedTopics topics,
      PollSignal signal) {
    this.settings = settings;
    this.timers = runtime.timers();
    this.link = link;
    this.ownership = ownership;
    this.commits = commits;
    this.topics = topics;
    this.heartbeats =
        new Heartbeats(settings, client.requestTimeoutMs(), timers, ownership, signal);
    this.wait = new MemberWait(timers, signal);
    this.signal = signal;
    this.backoff = new Backoff(client.backoffMs(), client.maxBackoffMs());
    this.thread = runtime.threads().newThread(this::run);
  }

  /** An assignment with topic ids whose names are not yet known. */
  private record Listed(MemberAssignment assignment, long losses) {}

  void start() {
    thread.start();
  }

  String member() {
    return member;
  }

  // Called by the polling thread.

  void pollBegan() {
    polling = true;
    if (!wanted) {
      wanted = true;
      signal.signal();
    }
  }

  void pollEnded() {
    polledNanos = timers.nanoTime();
    polling = false;
  }

  /** Leaves the group, waiting for at most {@code maxWaitMs}. */
  void stop(boolean keepingSeat, long maxWaitMs) {
    keepSeat = keepingSeat;
    wait.stop();
    boolean interrupted = false;
    boolean waited = false;
    while (!waited) {
      try {
        thread.join(Duration.ofMillis(maxWaitMs));
        waited = true;
      } catch (InterruptedException e) {
        // Keep waiting. Unless the member leaves, its partitions are not reassigned until its
        // session expires.
        interrupted = true;
      }
    }
    // Closing the link ends any remaining wait of the heartbeat thread.
    link.close();
    ownership.end();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  // Run by the heartbeat thread.

  private void run() {
    try {
      while (!wait.isStopping()) {
        update();
      }
    } catch (MemberWait.Stopped e) {
      // This is a normal stop.
    }
    leaveGroup();
  }

  private void update() {
    if (isEnded || !wanted) {
      wait.forWork();
      return;
    }
    Session session = link.current().orElse(null);
    try {
      if (session == null) {
        session = wait.forAnswer(link.session());
      }
      turn(session, session.api().groups());
    } catch (ServerException e) {
      refused(e);
    } catch (ConnectionException e) {
      if (session == null) {
        ownership.tell(e, false);
      } else {
        // After an invalid response, the connection cannot be trusted.
        session.connection().close(e);
      }
    }
  }

  private void turn(Session session, GroupApi api) {
    if (isUserGone()) {
      leaveTheStuckUser(api);
      return;
    }
    if (topics.dueNanos() <= 0) {
      topics.learn(wait.forAnswer(topics.ask(session)));
      listAgain();
    }
    if (isIn && commits.takeAbandonedCommit()) {
      startAgain(api, settings.isStatic());
    } else if (isIn && topics.topics().isEmpty()) {
      startAgain(api, false);
    }
    if (mustJoin()) {
      join(api);
    }
    if (isIn) {
      heartbeats.take(this::listed);
      commits.send(session.connection(), api, member);
      boolean urgent = ownership.mustReport() || commits.hasRefusal();
      if (heartbeats.send(session.connection(), api, member, urgent)) {
        commits.takeRefusal();
      }
    }
    waitForWork(session);
  }

  private boolean mustJoin() {
    return !topics.topics().isEmpty() && !(isIn && joinedTopics.equals(topics.topics()));
  }

  private void join(GroupApi api) {
    if (member.isEmpty()) {
      // A client-chosen id is kept until the broker rejects it. A join whose response was lost is
      // therefore retried as the same member.
      member = UUID.randomUUID().toString();
    }
    List<String> names = topics.topics();
    long losses = ownership.losses();
    long sentNanos = timers.nanoTime();
    MemberAssignment assignment = wait.forAnswer(api.join(settings, member, names));
    isIn = true;
    joinedTopics = names;
    heartbeats.joined(assignment.maxWaitMs());
    ownership.joined(sentNanos);
    listed(assignment, losses);
  }

  /** Applies an assignment, and returns whether it has changed. */
  private boolean listed(MemberAssignment assignment, long losses) {
    backoff.reset();
    List<PartitionClaim> claims = new ArrayList<>();
    List<PartitionId> nameless = new ArrayList<>();
    for (JoinGroup.Granted granted : assignment.granted()) {
      String name = topics.name(granted.topic()).orElse("");
      if (name.isEmpty()) {
        nameless.add(new PartitionId(granted.topic(), granted.partition()));
      } else {
        TopicPartition partition = new TopicPartition(name, granted.partition());
        claims.add(new PartitionClaim(partition, granted.topic(), granted.grant()));
      }
    }
    unresolved = null;
    if (!nameless.isEmpty()) {
      unresolved = new Listed(assignment, losses);
      topics.sawUnknownId();
    }
    return ownership.listed(assignment, claims, nameless, losses);
  }

  private void listAgain() {
    Listed again = unresolved;
    if (again != null) {
      listed(again.assignment(), again.losses());
    }
  }

  private void refused(ServerException refusal) {
    switch (refusal.error()) {
      case UNKNOWN_MEMBER, REBALANCE_IN_PROGRESS, ILLEGAL_GENERATION -> {
        boolean wasIn = isIn;
        forget();
        if (!wasIn) {
          pause();
        }
      }
      case FENCED_INSTANCE -> {
        isEnded = true;
        forget();
        ownership.tell(
            new FencedInstanceException(
                "group %s: fenced by another process that joined as instance %s"
                    .formatted(settings.group(), settings.instance())),
            true);
      }
      case NOT_LEADER, THROTTLED, SHUTTING_DOWN -> pause();
      default -> {
        ownership.tell(refusal, false);
        pause();
      }
    }
  }

  /** Discards the member's id and assigned partitions. */
  private void forget() {
    member = "";
    isIn = false;
    unresolved = null;
    heartbeats.clear();
    ownership.dismissed();
  }

  /** Leaves the group, so that the next join has a new id and new fencing tokens. */
  private void startAgain(GroupApi api, boolean keepingSeat) {
    String last = member;
    forget();
    wait.forAnswer(api.leave(settings.group(), last, keepingSeat));
  }

  private boolean isUserGone() {
    long limitNanos = settings.pollIntervalMs() * 1_000_000L;
    return !polling && timers.nanoTime() - polledNanos >= limitNanos;
  }

  private void leaveTheStuckUser(GroupApi api) {
    wanted = false;
    if (polling) {
      // The application has just resumed polling.
      wanted = true;
    } else if (!member.isEmpty()) {
      startAgain(api, false);
    }
  }

  private void leaveGroup() {
    try {
      long deadlineNanos = timers.nanoTime() + LEAVE_TIMEOUT_MS * 1_000_000L;
      if (member.isEmpty()) {
        return;
      }
      Session session = wait.forAnswer(link.sessionAtOnce(), deadlineNanos);
      wait.forAnswer(
          session.api().groups().leave(settings.group(), member, keepSeat), deadlineNanos);
    } catch (MinikafkaException | MemberWait.Stopped e) {
      // The broker will expire the session instead.
    }
  }

  private void pause() {
    long untilNanos = timers.nanoTime() + backoff.afterFailureMs() * 1_000_000L;
    heartbeats.pauseUntil(untilNanos);
    while (!wait.isStopping() && timers.nanoTime() - untilNanos < 0) {
      wait.until(untilNanos);
    }
  }

  /** Waits until periodic work is due, a response arrives, or another thread signals. */
  private void waitForWork(Session session) {
    // An earlier wait for a response may have consumed the stop signal.
    if (!session.connection().isOpen() || wait.isStopping()) {
      return;
    }
    long limitNanos = settings.pollIntervalMs() * 1_000_000L;
    long timeoutNanos = polling ? limitNanos / 4 : polledNanos + limitNanos - timers.nanoTime();
    long waitNanos = Math.min(topics.dueNanos(), timeoutNanos);
    if (isIn) {
      waitNanos = Math.min(waitNanos, heartbeats.dueNanos());
    }
    if (commits.pauseNanos() > 0) {
      waitNanos = Math.min(waitNanos, commits.pauseNanos());
    }
    wait.until(timers.nanoTime() + waitNanos);
  }
}
