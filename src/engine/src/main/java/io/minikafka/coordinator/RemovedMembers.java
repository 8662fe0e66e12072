package io.minikafka.coordinator;

import io.minikafka.directory.RecentLosses.Member;
import io.minikafka.directory.RecentLosses.Removal;
import io.minikafka.group.Groups;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.partition.Partition;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The Kafka clients that a reuse of offsets has removed from their groups. Any thread. */
public final class RemovedMembers {
  /** Limits the memory; only the latest removals matter. */
  private static final int MAX_EARLIER = 1000;

  private final Set<Member> clients = ConcurrentHashMap.newKeySet();
  private final Set<Integer> clientIdHashes = ConcurrentHashMap.newKeySet();

  void addAll(Groups groups, long nowMs) {
    addSubscribers(groups, _ -> true, nowMs);
  }

  void addSubscribers(Groups groups, Predicate<String> topics, long nowMs) {
    if (clients.size() > MAX_EARLIER) {
      clients.clear();
      clientIdHashes.clear();
    }
    for (GroupSummary group : groups.list()) {
      for (var member : groups.describe(group.group(), nowMs).orElseThrow().members()) {
        if (member.topics().stream().anyMatch(topics)) {
          clients.add(Member.of(group.group(), member.clientId()));
          clientIdHashes.add(member.clientId().hashCode());
        }
      }
    }
  }

  Removal withEnds(List<Partition> partitions) {
    return new Removal(
        Set.copyOf(clients),
        partitions.stream()
            .filter(partition -> !partition.snapshot().isOffline())
            .collect(Collectors.toMap(Partition::id, Partition::lastStableOffset)));
  }

  public boolean containsClient(String clientId) {
    return clientIdHashes.contains(clientId.hashCode());
  }
}
