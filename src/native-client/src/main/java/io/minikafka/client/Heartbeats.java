package io.minikafka.client;

import io.minikafka.Timers;
import io.minikafka.protocol.Heartbeat;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Schedules a group member's heartbeats. Each successful heartbeat renews the lease, the time for
 * which the member may read its partitions. Used only by the heartbeat thread.
 *
 * <p>A heartbeat is a long poll for assignment changes. A member that releases partitions meanwhile
 * sends an extra heartbeat to report them at once.
 */
final class Heartbeats {
  private static final int MAX_UNDER_WAY = 4;
  private static final int LEAST_TIMEOUT_MS = 1_000;

  /** The heartbeat interval used when a long poll returns early with an unchanged assignment. */
  private static final int EARLY_RESPONSE_INTERVAL_MS = 500;

  // Constant after construction.
  private final GroupSettings settings;
  private final int requestTimeoutMs;
  private final Timers timers;
  private final Ownership ownership;
  private final PollSignal signal;

  // Used only by the heartbeat thread.
  private final List<Sent> inFlight = new ArrayList<>();
  private int maxWaitMs;
  private long nextNanos;

  Heartbeats(
      GroupSettings settings,
      int requestTimeoutMs,
      Timers timers,
      Ownership ownership,
      PollSignal signal) {
    this.settings = settings;
    this.requestTimeoutMs = requestTimeoutMs;
    this.timers = timers;
    this.ownership = ownership;
    this.signal = signal;
  }

  private record Sent(
      Connection connection,
      CompletableFuture<MemberAssignment> answer,
      long sentNanos,
      int waitMs,
      long losses) {}

  /** Receives each assignment, and returns whether it has changed. */
  interface Reader {
    boolean listed(MemberAssignment assignment, long losses);
  }

  /** Restarts the schedule after a join. A heartbeat is due at once. */
  void joined(int serverMaxWaitMs) {
    inFlight.clear();
    maxWaitMs = Math.min(serverMaxWaitMs, settings.sessionMs() / 3);
    nextNanos = timers.nanoTime();
  }

  void clear() {
    inFlight.clear();
  }

  /** Postpones the next heartbeat until this time. */
  void pauseUntil(long untilNanos) {
    nextNanos = untilNanos;
  }

  /** Returns the nanoseconds until the next heartbeat; 0 or less if it is due. */
  long dueNanos() {
    return inFlight.isEmpty() ? nextNanos - timers.nanoTime() : Long.MAX_VALUE;
  }

  /**
   * @param urgent whether to send even if no heartbeat is due, or one is in flight
   * @return whether a heartbeat was sent
   */
  boolean send(Connection connection, GroupApi api, String member, boolean urgent) {
    if (dueNanos() > 0 && (!urgent || inFlight.size() >= MAX_UNDER_WAY)) {
      return false;
    }
    Ownership.Report now = ownership.report();
    // The response must arrive before the lease expires.
    long leaseLeftMs = Math.max(0, now.leaseLeftNanos() / 1_000_000);
    int waitMs = (int) Math.min(maxWaitMs, leaseLeftMs / 2);
    var beat =
        new Heartbeat.Request(settings.group(), member, now.assignment(), waitMs, now.owned());
    // The timeout allows for a slow broker, but leaves time to reach another broker before the
    // lease expires.
    int graceMs = Math.max(LEAST_TIMEOUT_MS, (settings.sessionMs() - waitMs) / 2);
    int timeoutMs = waitMs + Math.min(requestTimeoutMs, graceMs);
    long sentNanos = timers.nanoTime();
    CompletableFuture<MemberAssignment> answer = api.heartbeat(beat, timeoutMs);
    inFlight.add(new Sent(connection, answer, sentNanos, waitMs, now.losses()));
    answer.whenComplete((assignment, thrown) -> signal.signal());
    return true;
  }

  /**
   * Processes the responses that have arrived.
   *
   * @throws MinikafkaException if the coordinator rejected a heartbeat
   */
  void take(Reader reader) {
    for (Sent beat : List.copyOf(inFlight)) {
      if (!beat.answer().isDone()) {
        continue;
      }
      inFlight.remove(beat);
      if (beat.answer().isCompletedExceptionally()) {
        failed(beat, Failures.of(beat.answer().exceptionNow()));
        continue;
      }
      ownership.renew(beat.sentNanos());
      boolean news = reader.listed(beat.answer().resultNow(), beat.losses());
      nextNanos = nextNanos(beat, news);
    }
  }

  private void failed(Sent beat, MinikafkaException why) {
    nextNanos = timers.nanoTime();
    switch (why) {
      // After an invalid response, the connection cannot be trusted.
      case ConnectionException lost -> beat.connection().close(lost);
      default -> throw why;
    }
  }

  private long nextNanos(Sent answered, boolean news) {
    long now = timers.nanoTime();
    boolean waited = now - answered.sentNanos() >= answered.waitMs() * 500_000L;
    int pauseMs = Math.min(EARLY_RESPONSE_INTERVAL_MS, answered.waitMs());
    return news || waited ? now : answered.sentNanos() + pauseMs * 1_000_000L;
  }
}
