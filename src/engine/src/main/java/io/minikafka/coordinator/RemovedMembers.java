package io.minikafka.coordinator;

import io.minikafka.group.Groups;
import io.minikafka.group.result.GroupSummary;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The Kafka clients that a reuse of offsets has removed from their groups. Any thread. */
public final class RemovedMembers {
  /** Limits the memory; only the latest removals matter. */
  private static final int MAX_EARLIER = 1000;

  /** Hashes, because the names can be long and are no longer in the groups' memory budget. */
  private record Client(int groupHash, int clientIdHash) {}

  private final Set<Client> clients = ConcurrentHashMap.newKeySet();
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
          clients.add(new Client(group.group().hashCode(), member.clientId().hashCode()));
          clientIdHashes.add(member.clientId().hashCode());
        }
      }
    }
  }

  public boolean contains(String group, String clientId) {
    return clients.contains(new Client(group.hashCode(), clientId.hashCode()));
  }

  public boolean containsClient(String clientId) {
    return clientIdHashes.contains(clientId.hashCode());
  }
}
