package io.minikafka.broker.share;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.share.ShareWatches.Watch;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.Worker;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The partitions that one member of a share group fetches on one connection. The session counts
 * toward the same memory limit as fetch sessions. It is used only on the connection's thread.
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
  final SequencedMap<PartitionId, Watch> partitions = new LinkedHashMap<>();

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
    List<PartitionId> unknown = added.stream().filter(id -> !partitions.containsKey(id)).toList();
    long growth = heapBytes(partitions.size() + unknown.size()) - reservedBytes;
    if (growth > 0 && !shared.memory.tryReserve(growth)) {
      abandon();
      return false;
    }
    reservedBytes += growth;
    for (PartitionId id : unknown) {
      partitions.computeIfAbsent(
          id, _ -> shared.watches.add(connection.data().coordinator(), group, id));
    }
    for (PartitionId id : forgotten) {
      Optional.ofNullable(partitions.remove(id)).ifPresent(shared.watches::remove);
    }
    shrinkTo(heapBytes(partitions.size()));
    return true;
  }

  private long heapBytes(int partitionCount) {
    return SESSION_BYTES
        + 2L * (group.length() + worker.member().length())
        + (long) PARTITION_BYTES * partitionCount;
  }

  private void shrinkTo(long bytes) {
    shared.memory.release(reservedBytes - bytes);
    reservedBytes = bytes;
  }

  /** Frees the session, but keeps its record locks. */
  public void remove() {
    owner.sessions.remove(new Key(group, worker.member()), this);
    partitions.values().forEach(shared.watches::remove);
    partitions.clear();
    shrinkTo(0);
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
        .ask(0, ticket -> new GroupEvent.Kafka(ticket, group, request), _ -> {});
  }
}
