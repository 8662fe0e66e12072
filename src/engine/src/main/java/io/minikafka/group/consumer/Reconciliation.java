package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Moves one member toward its target. A member enters the group's epoch only after it has released
 * everything outside its target. It gets a partition only when no other member owns it.
 *
 * @param reported the partitions that the member says it owns; null if it did not say
 */
record Reconciliation(ConsumerMembership group, @Nullable Set<PartitionId> reported) {
  /** Stores the member's next state and renews its session. */
  ConsumerMember advance(ConsumerContext context, ConsumerMember member) {
    ConsumerMember next = next(member, context.rebalance());
    if (!next.equals(member)) {
      context.save(next);
      group.session(next).revokeByMs = Long.MAX_VALUE; // Each revocation gets the full timeout.
    }
    group.renew(next, context.nowMs());
    return next;
  }

  private ConsumerMember next(ConsumerMember member, int groupEpoch) {
    if (!hasReleased(member.revoking().keySet())
        || (member.epoch() == groupEpoch && group.hasReachedTarget(member))) {
      return member;
    }
    Set<PartitionId> target = group.target(member);
    Map<PartitionId, Integer> assigned = new HashMap<>();
    Map<PartitionId, Integer> revoking = new HashMap<>();
    member
        .assigned()
        .forEach((id, since) -> (target.contains(id) ? assigned : revoking).put(id, since));
    if (!hasReleased(revoking.keySet())) {
      return member.with(member.epoch(), assigned, revoking);
    }
    for (PartitionId partition : target) {
      if (!group.isOwned(partition) || member.revoking().containsKey(partition)) {
        assigned.put(partition, groupEpoch);
      }
    }
    return member.with(groupEpoch, assigned, Map.of());
  }

  private boolean hasReleased(Set<PartitionId> partitions) {
    return partitions.isEmpty() || (reported != null && Collections.disjoint(reported, partitions));
  }
}
