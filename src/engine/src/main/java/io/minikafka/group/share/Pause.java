package io.minikafka.group.share;

import io.minikafka.group.Checks;
import io.minikafka.group.EventContext;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.result.GroupResult;

/**
 * Pauses or resumes a share group. A paused group delivers nothing, but its running jobs can still
 * be renewed and settled. The pause is a hidden config. The memory limit never refuses it.
 */
public record Pause(boolean paused, boolean validateOnly) implements GroupRequest {
  /** A repeated request changes nothing, and keeps the time of the pause. */
  public record Done(boolean isChange) implements GroupResult.ProtocolResult {}

  @Override
  public void handle(EventContext context, long ticket, String name) {
    ShareGroup group = ShareGroup.known(context, ticket, name).orElse(null);
    if (group == null
        || (paused
            && Checks.refused(context, ticket, Checks.queueFormat(context.table, "a pause")))) {
      return;
    }
    boolean isChange = paused != group.config().isPaused();
    if (isChange && !validateOnly) {
      group.setPaused(context, paused);
      context.begin(group).changed.addAll(group.offsets.partitions());
    }
    context.answer(ticket, new Done(isChange));
  }

  @Override
  public GroupEvent.Effect effect() {
    return validateOnly ? GroupEvent.Effect.READ : GroupEvent.Effect.WRITE;
  }
}
