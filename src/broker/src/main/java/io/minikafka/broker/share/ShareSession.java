package io.minikafka.broker.share;

import io.minikafka.PartitionId;
import io.minikafka.broker.fetch.SessionMemory;
import io.minikafka.group.share.Worker;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The partitions that one member of a share group fetches on one connection. They count toward the
 * {@link SessionMemory}. A session is used only on the connection's thread.
 */
public final class ShareSession extends ShareWorker {
  private static final int SESSION_BYTES = 400;

  /**
   * A partition's estimated heap, including its part of a wake-up registration and of a parked
   * fetch.
   */
  private static final int PARTITION_BYTES = 160;

  record Key(String group, String member) {}

  private final ShareSessions owner;

  /**
   * The partitions, least recently served first, so that a busy partition cannot starve the others.
   */
  final SequencedSet<PartitionId> partitions = new LinkedHashSet<>();

  private long reservedBytes;
  private int nextEpoch = 1;

  ShareSession(ShareSessions owner, String group, String member) {
    super(
        owner.connection,
        owner.fetches,
        owner.shared,
        group,
        new Worker(member, owner.connection.id()));
    this.owner = owner;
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

  private boolean resize(int partitionCount) {
    long bytes =
        SESSION_BYTES
            + 2L * (group.length() + holder.member().length())
            + (long) PARTITION_BYTES * partitionCount;
    boolean fits = shared.memory.tryResize(group, bytes - reservedBytes);
    reservedBytes = fits ? bytes : reservedBytes;
    return fits;
  }

  /** Frees the session, but keeps its record locks. */
  public void remove() {
    owner.sessions.remove(new Key(group, holder.member()), this);
    watch(Set.of());
    partitions.clear();
    shared.memory.tryResize(group, -reservedBytes);
    reservedBytes = 0;
  }

  @Override
  public void abandon() {
    remove();
    super.abandon();
  }

  @Override
  void onServed(PartitionId partition) {
    if (partitions.contains(partition)) {
      partitions.addLast(partition);
    }
  }
}
