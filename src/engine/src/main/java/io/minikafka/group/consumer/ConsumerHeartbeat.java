package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A validated ConsumerGroupHeartbeat. Null fields, an empty rack and a negative rebalance timeout
 * mean "unchanged". The sender's session timeout is ignored: the group's config sets it.
 *
 * @param visible whether the sender may describe a topic
 */
public record ConsumerHeartbeat(
    ConsumerMember.Client sender,
    int epoch,
    @Nullable List<String> topics,
    @Nullable String regex,
    @Nullable String assignor,
    @Nullable Set<PartitionId> owned,
    Predicate<String> visible)
    implements GroupRequest {
  // Special values of the epoch.
  public static final int JOIN = 0;
  public static final int LEAVE = -1;
  public static final int LEAVE_TEMPORARILY = -2;

  @Override
  public void handle(EventContext context, long ticket, String group) {
    context.answer(ticket, ConsumerGroup.heartbeat(context, group, this));
  }

  @Override
  public GroupEvent.Effect effect() {
    return epoch > 0 ? GroupEvent.Effect.MAY_WRITE : GroupEvent.Effect.WRITE;
  }

  /** Clients send every field when they join and after a request has failed. */
  public boolean isFull() {
    return sender.rebalanceMs() >= 0 && (topics != null || regex != null) && owned != null;
  }
}
