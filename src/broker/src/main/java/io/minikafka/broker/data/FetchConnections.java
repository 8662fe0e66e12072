package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Position;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The open Kafka connections that have fetched, and how far each has read. Most clients commit on
 * another connection. The offsets are kept before a loss too, because a paused consumer does not
 * send its offset again. Stale offsets are kept for the client, so that they outlast a reconnect.
 *
 * <p>A connection is changed on its own thread, and read on any.
 */
final class FetchConnections {
  /** About 2 MiB for all connections. */
  static final int MAX_OFFSETS = 20_000;

  private final Map<Client, Set<ConnectionPositions>> byClient = new ConcurrentHashMap<>();
  private final Semaphore freeOffsets = new Semaphore(MAX_OFFSETS);

  private final AtomicLong highestEvicted = new AtomicLong();

  /** About 2 MiB. */
  private final Map<Reader, Long> staleOffsets =
      BoundedMaps.map(MAX_OFFSETS, offset -> highestEvicted.accumulateAndGet(offset, Math::max));

  private record Reader(Client client, PartitionId partition) {}

  void add(Client client, ConnectionPositions connection) {
    for (Client key : List.of(client, client.wholeHost())) {
      byClient.compute(
          key,
          (_, others) -> {
            Set<ConnectionPositions> all = others == null ? ConcurrentHashMap.newKeySet(1) : others;
            all.add(connection);
            return all;
          });
    }
  }

  void remove(Client client, ConnectionPositions connection) {
    for (Client key : List.of(client, client.wholeHost())) {
      byClient.computeIfPresent(
          key, (_, all) -> all.remove(connection) && all.isEmpty() ? null : all);
    }
    connection.closed = true;
    freeOffsets.release(connection.nextOffsets.size());
    connection.nextOffsets.clear();
  }

  void setNextOffset(ConnectionPositions connection, TopicPartition partition, long offset) {
    if (connection.closed || connection.nextOffsets.replace(partition, offset) != null) {
      return;
    }
    if (freeOffsets.tryAcquire()) {
      connection.nextOffsets.put(partition, offset);
    } else {
      connection.highestUntracked = Math.max(connection.highestUntracked, offset);
    }
  }

  List<ConnectionPositions> of(Client client) {
    return List.copyOf(byClient.getOrDefault(client, Set.of()));
  }

  List<ConnectionPositions> all() {
    return byClient.values().stream().flatMap(Set::stream).distinct().toList();
  }

  void addStaleOffset(Client client, PartitionId id, long offset) {
    for (Client key : List.of(client, client.wholeHost())) {
      staleOffsets.merge(new Reader(key, id), offset, Math::max);
    }
  }

  /** The highest offset of a lost history that the client's application may still use, or 0. */
  long staleOffset(Client client, PartitionId id) {
    return Math.max(staleOffsets.getOrDefault(new Reader(client, id), 0L), highestEvicted.get());
  }

  void saveTo(List<Position> all) {
    staleOffsets.forEach(
        (key, offset) -> all.add(new Position(Kind.STALE, key.client, key.partition, 0, offset)));
  }

  /** Frees what only the check after a loss needs. */
  void clearChecks() {
    staleOffsets.clear();
    highestEvicted.set(0);
    for (ConnectionPositions connection : all()) {
      connection.verified.clear();
      connection.resetting.clear();
    }
  }
}
