package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.transaction.PartitionOffset;
import java.util.List;

/** Kafka's OffsetCommit. The generation is negative if the sender is not a member. */
public record KafkaCommit(MemberIdentity sender, int generation, List<PartitionOffset> offsets)
    implements GroupRequest {
  public List<PartitionId> partitions() {
    return offsets.stream().map(PartitionOffset::partition).toList();
  }

  @Override
  public void handle(EventContext context, long ticket, String group) {
    new KafkaCommits(context, ticket, group).commit(this);
  }

  @Override
  public GroupEvent.Effect effect() {
    return GroupEvent.Effect.ATOMIC_WRITE;
  }
}
