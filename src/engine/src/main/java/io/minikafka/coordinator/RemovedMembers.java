package io.minikafka.coordinator;

import io.minikafka.PartitionId;
import io.minikafka.group.Groups;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.partition.Partition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The Kafka clients that a reuse of offsets has removed from their groups. Any thread. */
public final class RemovedMembers {
  /** Limits the memory; only the latest removals matter. */
  private static final int MAX_EARLIER = 1000;

  /** Members of an earlier removal may not have joined again yet. */
  private static final long KEEP_ENDS_MS = 600_000;

  /** Hashes, because the names can be long and are no longer in the groups' memory budget. */
  private record Client(int groupHash, int clientIdHash) {}

  private final Set<Client> clients = ConcurrentHashMap.newKeySet();
  private final Set<Integer> clientIdHashes = ConcurrentHashMap.newKeySet();
  private volatile Map<PartitionId, Long> ends = Map.of();
  private long endsAtMs;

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
          clients.add(new Client(group.group().hashCode(), member.clientId().hashCode()));
          clientIdHashes.add(member.clientId().hashCode());
        }
      }
    }
  }

  /** Call it after adding members, on the coordinator's thread. */
  void noteEnds(List<Partition> partitions, long nowMs) {
    if (clients.isEmpty()) {
      return;
    }
    Map<PartitionId, Long> earlier = nowMs - endsAtMs < KEEP_ENDS_MS ? ends : Map.of();
    Map<PartitionId, Long> all = new HashMap<>();
    partitions.forEach(
        one -> all.put(one.id(), earlier.getOrDefault(one.id(), one.lastStableOffset())));
    ends = all;
    endsAtMs = nowMs;
  }

  /** Where the partition ended when the members were removed. */
  public Optional<Long> endAtRemoval(PartitionId id) {
    return Optional.ofNullable(ends.get(id));
  }

  public boolean contains(String group, String clientId) {
    return clients.contains(new Client(group.hashCode(), clientId.hashCode()));
  }

  public boolean containsClient(String clientId) {
    return clientIdHashes.contains(clientId.hashCode());
  }
}
