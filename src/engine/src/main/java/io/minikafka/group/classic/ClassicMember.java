package io.minikafka.group.classic;

import io.minikafka.group.result.GroupResult;
import io.minikafka.result.CoordinatorError;
import java.util.OptionalLong;

/** A member's session and its waiting request. */
final class ClassicMember {
  /** Changed through {@link Roster#update}, which counts its memory. */
  MemberMetadata metadata;

  long heardAtMs;

  /** Whether it has yet to request the assignment of the current generation. */
  boolean owesSync;

  /** A JoinGroup while the group prepares a rebalance, a SyncGroup while it completes one. */
  private OptionalLong ticket = OptionalLong.empty();

  ClassicMember(MemberMetadata metadata, long nowMs) {
    this.metadata = metadata;
    this.heardAtMs = nowMs;
  }

  String id() {
    return metadata.id();
  }

  boolean isStatic() {
    return !metadata.instance().isEmpty();
  }

  boolean isWaiting() {
    return ticket.isPresent();
  }

  /** A waiting member cannot send heartbeats, so its session does not expire. */
  long expiresAtMs() {
    return isWaiting() ? Long.MAX_VALUE : heardAtMs + metadata.sessionMs();
  }

  /** Parks a request. One that the client has given up on is failed first. */
  void park(ClassicContext context, long newTicket) {
    fail(context, CoordinatorError.REBALANCE_IN_PROGRESS);
    ticket = OptionalLong.of(newTicket);
  }

  /** Completes the waiting request, if any, and restarts the session with it. */
  void respond(ClassicContext context, GroupResult response) {
    if (ticket.isPresent()) {
      context.respond(ticket.getAsLong(), response);
      ticket = OptionalLong.empty();
      heardAtMs = context.nowMs();
    }
  }

  void fail(ClassicContext context, CoordinatorError error) {
    respond(context, new GroupResult.Status(error));
  }
}
