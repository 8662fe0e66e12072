package io.minikafka.broker.data;

import io.minikafka.TopicPartition;
import io.minikafka.directory.RecentLosses.Client;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * The open Kafka connections that have fetched, and how far each has read. Most clients commit on
 * another connection. The offsets are kept before a loss too, because a paused consumer does not
 * send its offset again.
 *
 * <p>A connection is changed on its own thread, and read on any.
 */
final class FetchConnections {
  /** About 2 MiB for all connections. */
  static final int MAX_OFFSETS = 20_000;

  private final Map<Client, Set<ConnectionPositions>> byClient = new ConcurrentHashMap<>();
  private final Semaphore freeOffsets = new Semaphore(MAX_OFFSETS);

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

  /** Frees what only the check after a loss needs. */
  void clearChecks() {
    all().forEach(connection -> connection.verified.clear());
  }
}
