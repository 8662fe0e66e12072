package io.minikafka.broker.share;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.fetch.SessionMemory;
import io.minikafka.broker.share.ShareWatches.Watch;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.Worker;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The partitions that one member of a share group fetches on one connection. They count toward the
 * {@link SessionMemory}. An HTTP request's session has no partitions, and only watches its topic. A
 * session is used only on the connection's thread.
 */
public final class ShareSession {
  private static final int SESSION_BYTES = 400;

  /**
   * A partition's estimated heap, including its part of a wake-up registration and of a parked
   * fetch.
   */
  private static final int PARTITION_BYTES = 160;

  record Key(String group, String member) {}

  final ShareSessions owner;
  final Session connection;
  final String group;
  final Worker worker;

  /**
   * The partitions, least recently served first, so that a busy partition cannot starve the others.
   */
  final SequencedSet<PartitionId> partitions = new LinkedHashSet<>();

  final Map<UUID, Watch> watches = new HashMap<>();

  private final ShareFetches shared;
  private long reservedBytes;
  private int nextEpoch = 1;
  private boolean abandoned;

  ShareSession(ShareSessions owner, String group, Worker worker) {
    this.owner = owner;
    this.connection = owner.connection;
    this.group = group;
    this.worker = worker;
    this.shared = owner.shared;
  }

  /** Advances the session epoch, or returns false if {@code epoch} is not the expected one. */
  public boolean advance(int epoch) {
    if (epoch != nextEpoch) {
      return false;
    }
    nextEpoch = nextEpoch % Integer.MAX_VALUE + 1;
    return true;
  }

  /**
   * Adds and removes partitions. If the session would exceed the memory limit, closes it and
   * returns false.
   */
  public boolean update(Collection<PartitionId> added, Collection<PartitionId> forgotten) {
    int unknown = (int) added.stream().filter(id -> !partitions.contains(id)).count();
    if (!resize(partitions.size() + unknown)) {
      abandon();
      return false;
    }
    if (partitions.addAll(added) || !forgotten.isEmpty()) {
      forgotten.forEach(partitions::remove);
      watch(partitions.stream().map(PartitionId::topicId).collect(Collectors.toSet()));
    }
    return resize(partitions.size());
  }

  /** Replaces the topics whose new records wake the group. */
  void watch(Set<UUID> topics) {
    for (UUID topic : topics) {
      watches.computeIfAbsent(
          topic, _ -> shared.watches.add(connection.data().coordinator(), group, topic));
    }
    for (UUID topic : List.copyOf(watches.keySet())) {
      if (!topics.contains(topic)) {
        shared.watches.remove(Objects.requireNonNull(watches.remove(topic)));
      }
    }
  }

  private boolean resize(int partitionCount) {
    long bytes =
        SESSION_BYTES
            + 2L * (group.length() + worker.member().length())
            + (long) PARTITION_BYTES * partitionCount;
    boolean fits = shared.memory.tryResize(group, bytes - reservedBytes);
    reservedBytes = fits ? bytes : reservedBytes;
    return fits;
  }

  /** Frees the session, but keeps its record locks. */
  public void remove() {
    owner.sessions.remove(new Key(group, worker.member()), this);
    watch(Set.of());
    partitions.clear();
    shared.memory.tryResize(group, -reservedBytes);
    reservedBytes = 0;
  }

  /** Frees the session and releases its locks. */
  void abandon() {
    abandoned = true;
    remove();
    tell(new ShareRequest.Fetch(worker, Map.of(), ShareRequest.Demand.NONE, true));
  }

  boolean isAbandoned() {
    return abandoned;
  }

  void stopWaiting() {
    tell(new ShareRequest.StopWaiting(worker));
  }

  /**
   * Sends a request and ignores the response. If an overloaded coordinator drops the request,
   * nothing stays blocked: record locks expire, and a waiting fetch times out.
   */
  void tell(ShareRequest request) {
    connection
        .data()
        .coordinator()
        .ask(0, ticket -> new GroupEvent.Request(ticket, group, request), _ -> {});
  }
}
