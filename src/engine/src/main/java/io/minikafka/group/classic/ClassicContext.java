package io.minikafka.group.classic;

import io.minikafka.group.result.GroupResult;
import io.minikafka.result.CoordinatorError;
import java.util.List;
import java.util.UUID;

/** The inputs and effects of one event. Responses are sent only after its writes are durable. */
interface ClassicContext {
  /** Monotonic time. */
  long nowMs();

  /** How long the first rebalance of an empty group waits for another member. */
  int joinWindowMs();

  /** The memory for member ids that were handed out and not used yet. */
  long maxPendingIdBytes();

  /** A value that no earlier call returned, even before a restart. */
  UUID uniqueId();

  /** Whether the group may grow by this much. If not, the request has been refused. */
  boolean admit(long ticket, int moreMembers, long moreBytes);

  void respond(long ticket, GroupResult response);

  default void respond(long ticket, CoordinatorError error) {
    respond(ticket, new GroupResult.Status(error));
  }

  /** Writes the current membership to the offsets log. */
  void save();

  /** Reports a completed rebalance, before its result is saved. */
  void rebalanced(List<String> reasons, long startedAtMs);
}
