package io.minikafka.registry;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What a caller may do. The empty subject stands for the whole registry. Never blocks. */
public interface SubjectAccess {
  SubjectAccess ALL = (_, _) -> true;

  /** What a call does to a subject. */
  enum Action {
    READ,
    REGISTER,
    DELETE,
    CONFIGURE
  }

  /** Who it is, for the log of changes. */
  default String name() {
    return "the broker";
  }

  /** Runs a change of a subject as {@link Audit#change} does. */
  default <T> CompletableFuture<Result<T>> audit(
      AuditAction action,
      String subject,
      Function<Audit.Change, CompletableFuture<Result<T>>> body) {
    return body.apply(Audit.Change.IGNORED);
  }

  /** The text under which {@link SharedSubjects} remembers the caller. */
  default String user() {
    return "";
  }

  /** Whether this is an earlier {@link #user} of the caller, whose groups may have changed. */
  default boolean isUser(String stored) {
    return stored.equals(user());
  }

  /** Decides by the name, without logging. {@link Visibility#allows} has the whole rule. */
  boolean allows(Action action, String subject);

  /**
   * Whether the right also needs the same right on a subject that refers to this one, if any does.
   */
  default boolean followsReferrers(Action action, String subject) {
    return false;
  }

  /** Whether the caller may use a version whose text it sends, without a right on the subject. */
  default boolean mayPresent(Action action, String subject) {
    return false;
  }

  /** Like {@link #mayPresent}, but false if an ACL reserves the subject for others. */
  default boolean mayShare(Action action, String subject) {
    return false;
  }

  /** Whether the caller reads a topic to which the producer may write records of the subject. */
  default boolean readsRecordsOf(String producer, String subject) {
    return false;
  }

  /** Whether the caller reads a topic to which the broker copies records of the subject's topic. */
  default boolean readsCopiesOf(String subject) {
    return false;
  }

  /** Whether the producer is limited to certain topics, and the caller has the right on none. */
  default boolean lacksTopicsOf(String producer, Action action, String subject) {
    return false;
  }

  /** The error for a missing right; may log it. */
  default Refusal deny(Action action, String subject) {
    return Refusal.of(BrokerError.FORBIDDEN, "Not authorized to " + action);
  }
}
