package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import java.util.List;

/** Kafka's OffsetFetch, which also returns negative offsets. No partitions means all. */
public record KafkaOffsetFetch(List<PartitionId> partitions) implements GroupRequest {
  @Override
  public void handle(EventContext context, long ticket, String group) {
    CommittedOffsets offsets = context.table.offsets(group);
    List<FetchedOffset> found =
        offsets.select(partitions).stream()
            .map(id -> new FetchedOffset(id, offsets.stored(id)))
            .toList();
    context.answer(
        ticket, new GroupResult.Offsets(found, context.table.transactions.pendingOffsets(group)));
  }

  @Override
  public GroupEvent.Effect effect() {
    return GroupEvent.Effect.READ;
  }
}
