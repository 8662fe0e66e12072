package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import java.util.List;
import java.util.Set;

/** A snapshot of a group for ConsumerGroupDescribe. Immutable. */
public record ConsumerGroupView(int epoch, String assignor, boolean stable, List<Entry> members) {
  public record Entry(ConsumerMember member, Set<PartitionId> target) {}
}
