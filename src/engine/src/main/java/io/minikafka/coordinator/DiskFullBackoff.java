package io.minikafka.coordinator;

import io.minikafka.coordinator.GroupReply.Failed;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupEvent.Effect;
import io.minikafka.group.Groups;
import io.minikafka.group.nativeprotocol.NativeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the backoff after a full disk has refused an append to the offsets log. Nothing was
 * written, so the groups in memory are ahead of the log and must be reloaded. Requests wait for the
 * reload, except atomic writes (changes that must be written as one batch). For {@link
 * Runner#RETRY_MS} after the failure, write requests are refused at once, because another failed
 * append would reload the whole log and fail pending requests again.
 *
 * <p>Only the current round (batch of events) of the {@link Runner} accesses this class.
 */
final class DiskFullBackoff {
  private final List<CoordinatorEvent> deferred = new ArrayList<>();
  private Optional<Failed> refusal = Optional.empty();
  private long refusedAtNanos;
  private Optional<Groups.Run> run = Optional.empty();
  private boolean isReading;
  private boolean isReadable;

  /**
   * Starts the backoff, just before the reload.
   *
   * @param given the counters that generate IDs, taken from the in-memory state that the reload
   *     replaces
   * @param again the requests to retry after the reload
   */
  void refused(
      Failed failed, Groups.Run given, List<? extends CoordinatorEvent> again, long nowNanos) {
    deferred.addAll(again);
    refusal = Optional.of(failed);
    refusedAtNanos = nowNanos;
    run = Optional.of(given);
    isReading = true;
  }

  /** Returns the ID counters that the reloaded groups continue from; empty to start new ones. */
  Optional<Groups.Run> run() {
    return run;
  }

  /** Discards the ID counters, because the log's contents are uncertain. */
  void forgetRun() {
    run = Optional.empty();
    isReadable = false;
  }

  /**
   * Enters read-only mode: the groups are loaded, but the disk is too full for the records that the
   * coordinator appends after each load.
   */
  void readOnly() {
    isReadable = true;
  }

  boolean isReadable() {
    return isReadable;
  }

  /** Leaves read-only mode. */
  void served() {
    isReadable = false;
  }

  /** Defers the event if it should wait for a reload, and returns whether it did. */
  boolean tryDefer(CoordinatorEvent event) {
    // Atomic writes, such as commits, are never deferred: the connection's next commit could
    // overtake a deferred one.
    boolean ordered =
        event instanceof CoordinatorEvent.Ask ask && ask.event().effect() == Effect.ATOMIC_WRITE;
    return isReading && !ordered && deferred.add(event);
  }

  /** Drops the deferred requests of a closed connection. */
  void forget(long connection) {
    deferred.removeIf(
        event -> event instanceof CoordinatorEvent.Ask ask && ask.connection() == connection);
  }

  /** Ends the reload, successful or not, and returns the deferred events. */
  List<CoordinatorEvent> ended() {
    isReading = false;
    List<CoordinatorEvent> back = List.copyOf(deferred);
    deferred.clear();
    return back;
  }

  /** Returns the refusal for a write request during the backoff; otherwise empty. */
  Optional<Failed> refuses(GroupEvent event, long nowNanos) {
    if (nowNanos - refusedAtNanos >= TimeUnit.MILLISECONDS.toNanos(Runner.RETRY_MS)) {
      refusal = Optional.empty();
    }
    return refusal.filter(
        failed -> event.effect() == Effect.WRITE || event.effect() == Effect.ATOMIC_WRITE);
  }

  /**
   * Whether the request had no part in the refused append: it is a read, or a native heartbeat that
   * was already waiting.
   *
   * @param asked the request IDs of the round whose append failed
   */
  static boolean isBystander(CoordinatorEvent.Ask ask, Set<Long> asked) {
    return ask.event().effect() == Effect.READ
        || (ask.event() instanceof NativeRequest.Heartbeat && !asked.contains(ask.ticket()));
  }

  /** Whether the groups are read-only and the event is a read. */
  boolean serves(GroupEvent event) {
    return isReadable && event.effect() == Effect.READ;
  }
}
