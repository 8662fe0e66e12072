package io.minikafka.coordinator;

import io.minikafka.group.GroupSummary;
import io.minikafka.group.Groups;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The Kafka clients that a restore has removed from their groups. Any thread may read it. */
public final class RemovedMembers {
  /** Hashes, because the names can be long and are no longer in the groups' memory budget. */
  private record Client(int groupHash, int clientIdHash) {}

  private final Set<Client> clients = ConcurrentHashMap.newKeySet();

  void addAll(Groups groups, long nowMs) {
    for (GroupSummary group : groups.list()) {
      for (var member : groups.describe(group.group(), nowMs).orElseThrow().members()) {
        clients.add(new Client(group.group().hashCode(), member.clientId().hashCode()));
      }
    }
  }

  public boolean contains(String group, String clientId) {
    return clients.contains(new Client(group.hashCode(), clientId.hashCode()));
  }
}
