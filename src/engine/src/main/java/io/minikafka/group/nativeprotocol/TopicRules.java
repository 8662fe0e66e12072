package io.minikafka.group.nativeprotocol;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.result.GroupNews.EndReason;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.MemberState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Updates a native group when topics are created, deleted or grown. */
final class TopicRules {
  private final EventContext context;

  TopicRules(EventContext context) {
    this.context = context;
  }

  void topicsChanged(NativeGroup group, Map<String, String> changes) {
    releaseDeleted(group);
    Set<String> subscribed = new HashSet<>();
    for (NativeMember member : group.members.values()) {
      if (member.isAssignable()) {
        subscribed.addAll(member.saved.topics());
      }
    }
    changes.forEach((topic, change) -> {
      if (subscribed.contains(topic)) {
        context.begin(group).reasons.add(change);
      }
    });
    reserveOrEvict(group);
  }

  /** Evicts the members of a group whose topics outgrew the limit. Rejoining reports the limit. */
  private void reserveOrEvict(NativeGroup group) {
    long partitions = context.table.topics.partitionCount(group.subscribedTopics());
    Optional<GroupResult.Refused> refusal =
        context.capacity.checkMembers(group.name, group.growthFor(partitions));
    if (refusal.isPresent()) {
      new LeaveRules(context).evictAll(group, refusal.get());
    } else {
      group.reservedPartitions = partitions;
      context.table.reserve(group);
    }
  }

  /** Ends the ownership of deleted partitions. */
  void releaseDeleted(NativeGroup group) {
    for (NativeMember member : List.copyOf(group.members.values())) {
      List<PartitionId> gone =
          member.saved.owned().stream()
              .map(NativeMemberRecord.Owned::partition)
              .filter(context.table.topics::isDeleted)
              .toList();
      if (gone.isEmpty()) {
        continue;
      }
      context.begin(group);
      if (member.saved.state() == MemberState.AWAY) {
        context.write(member.saved.without(Set.copyOf(gone)));
      } else {
        new Rebalancer(context).release(member, gone, EndReason.TOPIC_DELETED);
        member.listChanged = true;
        group.touched.add(member);
      }
    }
  }
}
