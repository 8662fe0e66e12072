package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupNews.EndReason;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Updates a native group when topics are created, deleted or grown. */
final class Subscriptions {
  private final Turn turn;

  Subscriptions(Turn turn) {
    this.turn = turn;
  }

  void topicsChanged(NativeGroup group, Map<String, String> changes) {
    releaseDeleted(group);
    Set<String> subscribed = new HashSet<>();
    for (Member member : group.members.values()) {
      if (member.hasSeat()) {
        subscribed.addAll(member.saved.topics());
      }
    }
    changes.forEach(
        (topic, change) -> {
          if (subscribed.contains(topic)) {
            turn.begin(group).reasons.add(change);
          }
        });
    reserveOrEvict(group);
  }

  /** Evicts the members of a group whose topics outgrew the limit. Rejoining reports the limit. */
  private void reserveOrEvict(NativeGroup group) {
    long partitions = turn.table.topics.partitionCount(group.subscribedTopics());
    Optional<GroupResult.Refused> refusal =
        turn.capacity.checkMembers(group.name, group.growthFor(partitions));
    if (refusal.isPresent()) {
      new Departures(turn).evictAll(group, refusal.get());
    } else {
      group.reservedPartitions = partitions;
      turn.table.reserve(group);
    }
  }

  /** Ends the ownership of deleted partitions. */
  void releaseDeleted(NativeGroup group) {
    for (Member member : List.copyOf(group.members.values())) {
      List<PartitionId> gone =
          member.saved.owned().stream()
              .map(GroupRecord.Owned::partition)
              .filter(turn.table.topics::isDeleted)
              .toList();
      if (gone.isEmpty()) {
        continue;
      }
      turn.begin(group);
      if (member.saved.state() == MemberState.AWAY) {
        turn.write(member.saved.without(Set.copyOf(gone)));
      } else {
        new Balance(turn).release(member, gone, EndReason.TOPIC_DELETED);
        member.listChanged = true;
        group.touched.add(member);
      }
    }
  }
}
