package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.cluster.Replica;
import io.minikafka.cluster.member.Election;
import io.minikafka.disk.Disk;
import io.minikafka.membership.ClusterClock;
import io.minikafka.membership.node.RoleWatch;
import io.minikafka.monitoring.NodeState;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Replays the log and enters the election, until this broker takes over or stops. The thread {@code
 * minikafka-standby} calls {@link #run} and {@link #retryAfter}, and is the only one that assigns
 * the fields.
 */
final class StandbyLoop {
  private static final System.Logger LOG = System.getLogger(StandbyLoop.class.getName());
  private static final long POLL_MS = 50;

  /** Each poll transfers the last entry from every holder, and reopens the busy files. */
  private static final long FOLLOW_POLL_MS = 200;

  /** Longer than between two renewals of the default lease, each of which wakes a standby. */
  private static final long IDLE_POLL_MS = 750;

  private static final long RETRY_MS = 500;

  /** Longer than a request to ZooKeeper is retried. */
  private static final int REPLAY_STALL_SESSIONS = 4;

  private static final long CLOCK_WAIT_NANOS = MILLISECONDS.toNanos(5_000);
  private static final long CHECK_INTERVAL_NANOS = MILLISECONDS.toNanos(2_000);

  /** What a broker has once it has connected. */
  record Joined(
      String adminAddress,
      ClusterStorage storage,
      Replica replica,
      ClusterRouting routing,
      TakeoverCheck check,
      SettingsAgreement agreement) {}

  private final BrokerSettings settings;
  private final ClusterMonitor monitor;
  private final ReportExchange reports;
  private final ClusterClock clock;
  private final RoleWatch replay;

  /** Empty if the broker stops first. */
  private final CompletableFuture<Optional<Disk>> takenOver = new CompletableFuture<>();

  private volatile NodeState.Standby standby;
  private volatile Optional<String> settingsConflict = Optional.empty();
  private volatile String takeoverFailure = "";
  private volatile long reachedEndNanos = System.nanoTime();

  // Touched only by the standby thread.
  private boolean caughtUp;
  private boolean announced;
  private long polledPosition;
  private String lastProblem = "";
  private long checkAtNanos = System.nanoTime();

  StandbyLoop(
      BrokerSettings settings,
      ClusterStorage.Traits traits,
      ClusterMonitor monitor,
      ReportExchange reports,
      ClusterClock clock) {
    this.settings = settings;
    this.monitor = monitor;
    this.reports = reports;
    this.clock = clock;
    this.replay = new RoleWatch(REPLAY_STALL_SESSIONS * traits.renewalsPerSession());
    this.standby = waiting("connecting to " + traits.name());
  }

  /** Starts the thread with {@code join}, which connects and calls {@link #run}. Blocks. */
  Optional<Disk> awaitTakeover(Runnable join) {
    Runnable work =
        () -> {
          try {
            join.run();
          } catch (RuntimeException | Error e) {
            takenOver.completeExceptionally(e);
          }
        };
    NodeThreads.daemon("minikafka-standby", work).start();
    try {
      return takenOver.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof StartRefused refused ? refused : e;
    }
  }

  /** Returns after the takeover or {@link #stop}. */
  void run(Joined joined, Runnable onLeaderSeen, Consumer<String> standsBy) {
    Replica opened = joined.replica;
    Election election = joined.storage.election();
    while (!takenOver.isDone()) {
      try {
        if (monitor.seesLeader()) {
          onLeaderSeen.run();
        }
        boolean reachedEnd = opened.catchUp();
        replay.performed();
        if (!reachedEnd) {
          standby = caughtUp ? standby : waiting("catching up");
          continue;
        }
        caughtUp = true;
        reachedEndNanos = System.nanoTime();
        if (System.nanoTime() - checkAtNanos >= 0 && !canLead(joined)) {
          announce(joined.adminAddress, standsBy);
          pause(RETRY_MS);
          continue;
        }
        if (election.tryAcquire()) {
          // Winning was a write, so this check sees what the last leader has stored.
          if (!canLead(joined)) {
            resign(election);
            continue;
          }
          takeOver(joined);
          return;
        }
        standby = new NodeState.Standby(true, "standing by", election.leader());
        lastProblem = "";
        takeoverFailure = monitor.seesLeader() ? "" : takeoverFailure;
        announce(joined.adminAddress, standsBy);
        awaitWork(opened, election);
      } catch (IOException e) {
        caughtUp = false;
        resign(election);
        retryAfter("cannot follow or take over the log", e);
      }
    }
  }

  private void announce(String adminAddress, Consumer<String> standsBy) {
    // After a restart, the election may still name this broker's previous process.
    Optional<String> leader = standby.leader().filter(one -> !one.equals(adminAddress));
    if (!announced && leader.isPresent()) {
      announced = true;
      standsBy.accept(leader.get());
    }
  }

  /** Polls often only while nobody leads. A watch ends the other waits if the leader is lost. */
  private void awaitWork(Replica opened, Election election) throws IOException {
    long position = opened.status().position();
    if (election.leader().isPresent()) {
      election.awaitChange(position == polledPosition ? IDLE_POLL_MS : FOLLOW_POLL_MS);
    } else {
      pause(POLL_MS);
    }
    polledPosition = position;
  }

  private boolean canLead(Joined joined) throws IOException {
    checkAtNanos = System.nanoTime();
    Optional<String> conflict = joined.agreement.check();
    settingsConflict = conflict;
    Optional<String> obstacle = joined.check.obstacle(joined.replica);
    if (obstacle.isPresent()) {
      report("This broker cannot take over: ", waiting(obstacle.get()));
      return false;
    }
    if (conflict.isPresent()) {
      // It relays its clients. A StatefulSet replaces the next pod only once this one is ready,
      // and must also roll back settings with which no broker can serve. Pod 0 is the last, and
      // waits for a leader so that the rollout cannot succeed without one.
      Optional<String> leader = joined.agreement.otherLeader();
      boolean ready =
          leader.isPresent()
              || settings.statefulsetPod().filter(pod -> !pod.endsWith("-0")).isPresent();
      report(
          "This broker cannot take over: ", new NodeState.Standby(ready, conflict.get(), leader));
      return false;
    }
    checkAtNanos = System.nanoTime() + CHECK_INTERVAL_NANOS;
    return true;
  }

  private void takeOver(Joined joined) throws IOException {
    standby = new NodeState.Standby(true, "taking over", Optional.empty());
    joined.routing.wake();
    long began = System.nanoTime();
    Disk disk;
    try {
      joined.agreement.adopt();
      joined.storage.beginTakeover();
      disk = joined.replica.takeOver();
    } catch (IOException e) {
      takeoverFailure = "its takeover failed: " + e.getMessage();
      throw e;
    }
    takeoverFailure = "";
    LOG.log(
        Level.INFO,
        "Elected as the leader; fenced and replayed the log in %d ms"
            .formatted((System.nanoTime() - began) / 1_000_000));
    awaitClock(joined.storage);
    takenOver.complete(Optional.of(disk));
  }

  /** A broker that leads right after its start must not run retention by an unchecked clock. */
  private void awaitClock(ClusterStorage storage) {
    long deadline = System.nanoTime() + CLOCK_WAIT_NANOS;
    while (!clock.isSetByStorageNodes() && !compareClocks(storage)) {
      if (System.nanoTime() - deadline > 0) {
        LOG.log(Level.WARNING, "Using this machine's clock until it can be compared with others");
        return;
      }
      pause(POLL_MS);
    }
  }

  private boolean compareClocks(ClusterStorage storage) {
    try {
      return reports.run(storage);
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot compare the clocks", e);
      return false;
    }
  }

  static NodeState.Standby waiting(String reason) {
    return new NodeState.Standby(false, reason, Optional.empty());
  }

  void retryAfter(String what, IOException e) {
    report("Retrying; ", waiting(what + ": " + e.getMessage()));
    pause(RETRY_MS);
  }

  /** Enters the state, and logs its problem unless it is the last one again. */
  private void report(String prefix, NodeState.Standby state) {
    standby = state;
    String problem = state.activity();
    if (!problem.equals(lastProblem) && !takenOver.isDone()) {
      LOG.log(Level.WARNING, prefix + problem);
    }
    lastProblem = problem;
  }

  /** Another broker may still reach the storage nodes that this one cannot. */
  static void resign(Election election) {
    try {
      election.resign();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Could not resign; the next failure tries again", e);
    }
  }

  static void pause(long ms) {
    LockSupport.parkNanos(MILLISECONDS.toNanos(ms));
  }

  void stop() {
    takenOver.complete(Optional.empty());
  }

  boolean isDone() {
    return takenOver.isDone();
  }

  /** The lease thread calls this after each renewal. */
  void checkReplay() {
    replay.check();
  }

  /** Includes what the standby thread cannot notice by itself while it follows a leader. */
  NodeState.Standby state() {
    NodeState.Standby reported = standby;
    if (reported.leader().isEmpty()) {
      return reported;
    }
    if (replay.isStalled()) {
      return new NodeState.Standby(false, "its replay of the log has stalled", reported.leader());
    }
    return monitor
        .cutOff()
        .map(reason -> new NodeState.Standby(false, reason, reported.leader()))
        .orElse(reported);
  }

  String activity() {
    return standby.activity();
  }

  Optional<String> settingsConflict() {
    return settingsConflict;
  }

  /** Why the last takeover failed, until a broker serves. The retries would otherwise hide it. */
  String takeoverFailure() {
    return takeoverFailure;
  }

  long lagMs() {
    return (System.nanoTime() - reachedEndNanos) / 1_000_000;
  }
}
