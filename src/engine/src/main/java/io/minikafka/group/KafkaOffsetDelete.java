package io.minikafka.group;

import io.minikafka.PartitionId;
import java.util.List;

/** Kafka's OffsetDelete. */
public record KafkaOffsetDelete(List<PartitionId> partitions) implements GroupRequest {
  @Override
  public void handle(EventContext context, long ticket, String group) {
    new KafkaCommits(context, ticket, group).deleteOffsets(partitions);
  }

  @Override
  public GroupEvent.Effect effect() {
    return GroupEvent.Effect.WRITE;
  }
}
