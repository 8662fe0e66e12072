package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What {@link StalePositions} knows about one connection. Any thread. */
public final class ConnectionPositions {
  /**
   * A position that is valid in a leader epoch.
   *
   * @param offset of the last fetch
   * @param next the offset after that fetch's records
   * @param highest the highest {@code next} so far
   */
  record Verified(int epoch, long offset, long next, long highest) {}

  final Map<PartitionId, Verified> verified = new ConcurrentHashMap<>();

  /** The leader epoch in which each partition has passed {@link StalePositions#divergence}. */
  final Map<PartitionId, Integer> nativeEpochs = new ConcurrentHashMap<>();

  /** Where the client would fetch next. By name, because a restored topic has a new ID. */
  final Map<TopicPartition, Long> nextOffsets = new ConcurrentHashMap<>();

  /** The highest offset that did not fit in {@link #nextOffsets}. */
  volatile long highestUntracked;

  /** What {@link PausedConsumers} cannot derive from {@link #nextOffsets} and the recent losses. */
  final Map<PartitionId, Position> paused = new ConcurrentHashMap<>();

  volatile boolean closed;

  /** The partitions that were refused, and have not been fetched since. */
  final Map<PartitionId, Refusal> resetting = new ConcurrentHashMap<>();

  final Map<PartitionId, Long> refusedCommits = new ConcurrentHashMap<>();

  /** Null until the first Kafka fetch. */
  volatile @Nullable Client client;

  volatile long firstFetchNanos;

  /** The epochs at the last Kafka fetch; null if the next one must send all positions. */
  volatile @Nullable LeaderEpochs epochs;

  final ClientIdentity identity = new ClientIdentity();

  /** It has fetched without a leader epoch, or with an outdated one. */
  volatile boolean lackedEpoch;

  ConnectionPositions() {}

  public ClientIdentity identity() {
    return identity;
  }

  static TopicPartition name(Locator.Target target) {
    return new TopicPartition(target.topic().name(), target.number());
  }

  /** Returns 0 if the connection has not fetched the partition. */
  long nextOffset(TopicPartition partition) {
    return nextOffsets.getOrDefault(partition, highestUntracked);
  }

  /**
   * False if an unexplained offset is probably a new consumer's seek. Even a validating library
   * validates only a position that follows a record.
   */
  boolean mayBeStale(Loss loss) {
    return !identity.validatesEpochs()
        || lackedEpoch
        || firstFetchNanos - loss.atNanos().orElse(firstFetchNanos) < 0;
  }

  Optional<Verified> verified(PartitionId id, int epoch) {
    return Optional.ofNullable(verified.get(id)).filter(found -> found.epoch == epoch);
  }

  boolean mayHaveReached(TopicPartition partition, long offset) {
    return offset <= nextOffset(partition);
  }

  boolean isVerifiedSince(Loss loss) {
    return verified(loss.partition(), loss.epoch()).isPresent();
  }

  boolean hasReachedSince(Loss loss, long offset) {
    return verified(loss.partition(), loss.epoch()).filter(at -> offset <= at.highest).isPresent();
  }

  void onFetch(PartitionId id, int epoch, long offset, long next) {
    long highest = Math.max(next, verified(id, epoch).map(Verified::highest).orElse(0L));
    verified.put(id, new Verified(epoch, offset, next, highest));
  }
}
