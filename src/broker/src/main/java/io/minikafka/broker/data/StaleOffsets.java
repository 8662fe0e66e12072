package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Position;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The offsets of lost histories that applications may still use. They are kept for the client, so
 * that they outlast a reconnect. Any thread.
 */
final class StaleOffsets {
  /** About 2 MiB. */
  static final int MAX_OFFSETS = 20_000;

  private static final Client ANY_CLIENT = new Client("", 0).wholeHost();

  private final NavigableSet<Position> offsets =
      new TreeSet<>(
          Comparator.comparing((Position one) -> one.client().host())
              .thenComparing(one -> one.partition().topicId())
              .thenComparingInt(one -> one.partition().partition())
              .thenComparingLong(Position::offset)
              .thenComparingLong(one -> one.client().clientIdHash()));

  /** The highest offset that did not fit. It counts for every client and partition. */
  private long highestUntracked;

  static Position position(Client client, PartitionId id, long offset) {
    return new Position(Kind.STALE, client, id, 0, offset);
  }

  synchronized void add(Position stale) {
    if (offsets.size() < MAX_OFFSETS && !stale.client().equals(ANY_CLIENT)) {
      offsets.add(stale);
    } else if (!offsets.contains(stale)) {
      highestUntracked = Math.max(highestUntracked, stale.offset());
    }
  }

  synchronized boolean contains(Client client, PartitionId id, long offset) {
    return offsets.contains(position(client, id, offset));
  }

  /** Whether the client may have read that far in a partition whose offset did not fit. */
  synchronized boolean mayBeUntracked(Client client, long offset) {
    return hasReached(client, Position.ANY_PARTITION, offset);
  }

  /** Whether the client, which can be a whole host, may have read that far before a loss. */
  synchronized boolean hasReached(Client client, PartitionId id, long offset) {
    return offset <= highestUntracked
        || onHost(client, id, offset)
            .anyMatch(one -> client.equals(one) || client.equals(one.wholeHost()));
  }

  /** Like {@link #hasReached}, for the other client IDs on the client's host. */
  synchronized boolean anotherHasReached(Client client, PartitionId id, long offset) {
    return offset <= highestUntracked
        || onHost(client, id, offset).anyMatch(one -> !client.equals(one));
  }

  private Stream<Client> onHost(Client client, PartitionId id, long fromOffset) {
    var first = new Client(client.host(), Long.MIN_VALUE);
    var last = new Client(client.host(), Long.MAX_VALUE);
    return Stream.of(id, Position.ANY_PARTITION)
        .flatMap(
            one ->
                offsets
                    .subSet(position(first, one, fromOffset), position(last, one, Long.MAX_VALUE))
                    .stream())
        .map(Position::client);
  }

  synchronized void saveTo(List<Position> all) {
    all.addAll(offsets);
    if (highestUntracked > 0) {
      all.add(position(ANY_CLIENT, Position.ANY_PARTITION, highestUntracked));
    }
  }

  synchronized void clear() {
    offsets.clear();
    highestUntracked = 0;
  }
}
