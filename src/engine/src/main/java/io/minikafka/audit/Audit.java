package io.minikafka.audit;

import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Where the broker reports who did what. The default methods are those of a broker whose audit is
 * off. Any thread; no method blocks.
 *
 * <p>Never pass a secret, a record's content or an error message, which may quote either.
 */
public interface Audit {
  Audit OFF = new Audit() {};

  /** A change in progress. */
  interface Change {
    /** For a change that is only validated, or when the audit is off. */
    Change IGNORED = new Change() {};

    /** False if nothing is recorded, so that old values need not be looked up. */
    default boolean isRecorded() {
      return false;
    }

    /** Adds an event. Call it once something has changed, and before the change completes. */
    default void applied(Consumer<EventDraft> describe) {}
  }

  /** Whether events are recorded now. */
  default boolean isEnabled() {
    return false;
  }

  /** The error, such as {@code disk-full}, that has kept events from being written until now. */
  default Optional<String> writeError() {
    return Optional.empty();
  }

  /**
   * Runs a change on this thread, and completes once its events are durable. A change that reports
   * none, because everything was as requested, leaves no trace. A refused one is counted.
   *
   * <p>Cancelling the result does not withdraw a recorded change, because a client could otherwise
   * avoid its event by disconnecting.
   *
   * @return {@link BrokerError#STORAGE_FAILED} if an event cannot be written, unless the disk is
   *     full; the message says whether the change was applied
   */
  default <T> CompletableFuture<Result<T>> change(
      Caller caller,
      AuditAction action,
      String resource,
      boolean validateOnly,
      Function<Change, CompletableFuture<Result<T>>> body) {
    return body.apply(Change.IGNORED);
  }

  /** Like the other form, for a change that has one event unless it is refused. */
  default <T> CompletableFuture<Result<T>> change(
      Caller caller,
      AuditAction action,
      String resource,
      boolean validateOnly,
      Supplier<CompletableFuture<Result<T>>> call,
      BiConsumer<EventDraft, T> describe) {
    return change(
        caller,
        action,
        resource,
        validateOnly,
        change ->
            call.get()
                .thenApply(result -> {
                  if (result instanceof Result.Done<T>(T value)) {
                    change.applied(event -> describe.accept(event, value));
                  }
                  return result;
                }));
  }

  /**
   * Records a read, a login or a request that may be an application's. Completes once the event is
   * durable, but also if it cannot be written in time: an operator must be able to log in and save
   * the data of a failing broker, and applications must keep running.
   */
  default CompletableFuture<Void> access(
      Caller caller, AuditAction action, String resource, Consumer<EventDraft> describe) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Counts something that a client can repeat without limit. A summary is written later.
   *
   * @param topic empty if the resource is the topic, or there is none
   */
  default void count(
      Caller caller, AuditAction action, String resource, String topic, BrokerError result) {}

  /** True once for each connection, action and resource, and again after a long disuse. */
  default boolean isFirstOnConnection(Caller caller, AuditAction action, String resource) {
    return false;
  }

  /** Writes the pending summaries, so that a reader sees them. Never fails. */
  default CompletableFuture<Void> flush() {
    return CompletableFuture.completedFuture(null);
  }
}
