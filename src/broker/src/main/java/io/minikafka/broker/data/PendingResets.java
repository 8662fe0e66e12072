package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.broker.data.ClientIdentity.Library;
import io.minikafka.broker.data.PausedConsumers.Paused;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Member;
import io.minikafka.directory.RecentLosses.Position;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The Kafka clients that apply {@code auto.offset.reset} because of a loss. With {@code latest},
 * they would skip what was written since, so they are told an earlier end of the log. A lag check
 * sends the same request, so a lookup alone does not end a reset. Any thread.
 */
final class PendingResets {
  /** By then, a refused client has looked up its new position, unless it has stopped reading. */
  private static final Duration RESET_TIME = Duration.ofMinutes(1);

  /** How long a reset continues after a lookup, for connections that have not fetched since. */
  static final Duration GRACE_TIME = Duration.ofSeconds(10);

  /** About 2 MiB. */
  static final int MAX_PENDING = 20_000;

  /** About 3 MiB for the other collections. */
  private static final int MAX_ENTRIES = 5_000;

  private static final long NO_RESET = Long.MAX_VALUE;

  private record Lookup(ClientIdentity connection, PartitionId partition, int epoch) {}

  private record Grace(long offset, long sinceNanos, Set<ClientIdentity> fetched) {}

  private final EpochStore store;
  private final FetchConnections fetching;
  private final Timers timers;

  /** The unknown members, and the clients with a reset that did not fit in {@link #pending}. */
  private final Set<Position> inAllPartitions = BoundedMaps.set(MAX_ENTRIES);

  /** The number of consumers in each reset, because they can share a client ID. */
  private final Map<Position, Integer> pending =
      BoundedMaps.map(MAX_PENDING, evicted -> inAllPartitions.add(inAnyPartition(evicted)));

  private final Map<Position, Grace> inGrace = BoundedMaps.map(MAX_ENTRIES);

  /** The commit that a connection has found before it looks up the end; -1 starts a reset. */
  private final Map<Lookup, Long> foundCommits = BoundedMaps.map(MAX_ENTRIES);

  PendingResets(EpochStore store, FetchConnections fetching, Timers timers) {
    this.store = store;
    this.fetching = fetching;
    this.timers = timers;
  }

  void load(Position stored) {
    if (stored.partition().equals(Position.ANY_PARTITION)) {
      inAllPartitions.add(stored);
    } else {
      pending.merge(stored, 1, Integer::sum);
    }
  }

  synchronized void saveTo(List<Position> all) {
    // First, because a connection adds its resets to the pending ones before it is removed.
    for (ConnectionPositions connection : fetching.all()) {
      Client client = connection.client;
      if (client != null) {
        connection.resetting.forEach(id -> all.add(resetOf(client, id)));
      }
    }
    inGrace.forEach(
        (reset, grace) -> {
          PartitionId id = reset.partition();
          if (grace.fetched.isEmpty() && isWithin(GRACE_TIME, grace.sinceNanos)) {
            all.add(grace.offset == firstReused(id) ? reset : uncommittedOf(reset.client(), id));
          }
        });
    pending.forEach(
        (reset, count) ->
            all.addAll(
                Collections.nCopies(Math.clamp((long) MAX_PENDING - all.size(), 1, count), reset)));
    all.addAll(inAllPartitions);
  }

  void clear() {
    inAllPartitions.clear();
    List.of(pending, inGrace, foundCommits).forEach(Map::clear);
  }

  void onRefused(ConnectionPositions connection, PartitionId id) {
    connection.refusedNanos = timers.nanoTime();
    connection.resetting.add(id);
    foundCommits.remove(lookup(connection, id));
  }

  void onValidFetch(ConnectionPositions connection, Client client, PartitionId id) {
    connection.resetting.remove(id);
    grace(client, id).ifPresent(grace -> grace.fetched.add(connection.identity));
  }

  void onClosed(ConnectionPositions connection, Client client) {
    connection.resetting.forEach(id -> pending.merge(resetOf(client, id), 1, Integer::sum));
  }

  void onUnknownMember(Client client) {
    inAllPartitions.add(unknownMember(client));
  }

  void onDeletedCommit(String group, PartitionId id) {
    pending.put(resetOf(anyMember(group), id), 1);
  }

  /** Returns false for a new consumer, which may start at the real end. */
  boolean onMissingCommit(
      ConnectionPositions connection, Client client, String group, PartitionId id) {
    if (isPending(resetOf(anyMember(group), id)) && firstReused(id) != NO_RESET) {
      pending.putIfAbsent(resetOf(client, id), 1);
    } else if (inAllPartitions.contains(unknownMember(client))
        || store
            .recentLosses()
            .removal()
            .members()
            .contains(new Member(group.hashCode(), client.clientIdHash()))) {
      pending.merge(uncommittedOf(client, id), 1, Integer::sum);
    } else {
      return false;
    }
    noteCommit(connection, id, -1);
    return true;
  }

  /** A refused member resumes at its commit instead of resetting. */
  void onFoundCommit(ConnectionPositions connection, Client client, PartitionId id, long offset) {
    if (isPending(resetOf(client, id))) {
      startGrace(client, id);
    }
    noteCommit(connection, id, offset);
  }

  /** sarama discards a commit that is above the end that it looks up next on that connection. */
  private void noteCommit(ConnectionPositions connection, PartitionId id, long offset) {
    if (connection.identity.library() == Library.OTHER) {
      foundCommits.merge(
          lookup(connection, id), offset, (earlier, now) -> earlier < 0 ? earlier : now);
    }
  }

  /** Notes a lookup of the end, and returns the highest offset that it may report. */
  synchronized long onEndLookup(ConnectionPositions connection, Client client, PartitionId id) {
    Long commit = foundCommits.remove(lookup(connection, id));
    long limit =
        grace(client, id)
            .filter(grace -> !grace.fetched.contains(connection.identity))
            .map(Grace::offset)
            .orElse(NO_RESET);
    if (isRefused(connection, client, id)) {
      limit = Math.min(limit, firstReused(id));
      Paused late = connection.pausedAtCheckEnd.get(id);
      limit = late == null ? limit : Math.min(limit, late.loss().from());
    }
    if (commit != null && commit >= 0) {
      return Math.max(commit, Math.min(limit, pendingOffset(client, id)));
    }
    limit = Math.min(limit, startGrace(client, id));
    return commit == null ? limit : Math.min(limit, endAtRemoval(id));
  }

  /** Notes a lookup of the start or of a time, with which another policy resets. */
  void onOtherLookup(ConnectionPositions connection, Client client, PartitionId id) {
    // Other libraries look up both ends of the log before they choose one.
    if (connection.identity.validatesEpochs()) {
      startGrace(client, id);
    }
  }

  /** Counts one consumer's lookup, and returns the offset of its reset. */
  private synchronized long startGrace(Client client, PartitionId id) {
    long offset = pendingOffset(client, id);
    if (offset != NO_RESET) {
      long lowest = Math.min(offset, grace(client, id).map(Grace::offset).orElse(NO_RESET));
      inGrace.put(
          resetOf(client, id),
          new Grace(lowest, timers.nanoTime(), ConcurrentHashMap.newKeySet(1)));
    }
    for (Position reset : List.of(resetOf(client, id), uncommittedOf(client, id))) {
      pending.computeIfPresent(reset, (_, count) -> count > 1 ? count - 1 : null);
    }
    return offset;
  }

  private Optional<Grace> grace(Client client, PartitionId id) {
    return Optional.ofNullable(inGrace.get(resetOf(client, id)))
        .filter(grace -> isWithin(GRACE_TIME, grace.sinceNanos));
  }

  private long pendingOffset(Client client, PartitionId id) {
    return Math.min(
        isPending(resetOf(client, id)) ? firstReused(id) : NO_RESET,
        isPending(uncommittedOf(client, id)) ? endAtRemoval(id) : NO_RESET);
  }

  private boolean isPending(Position reset) {
    return pending.containsKey(reset) || inAllPartitions.contains(inAnyPartition(reset));
  }

  private static Position inAnyPartition(Position reset) {
    return new Position(reset.kind(), reset.client(), Position.ANY_PARTITION, 0, 0);
  }

  private long firstReused(PartitionId id) {
    return store.recentLoss(id).map(Loss::from).orElse(NO_RESET);
  }

  /** A removed member also resets in partitions that have lost nothing. */
  private long endAtRemoval(PartitionId id) {
    return Math.min(
        store.recentLosses().removal().ends().getOrDefault(id, NO_RESET),
        store.recentLoss(id).map(Loss::end).orElse(NO_RESET));
  }

  /** KafkaJS and franz-go look up offsets on a connection that never fetches. */
  private boolean isRefused(ConnectionPositions connection, Client client, PartitionId id) {
    if (connection.client != null) {
      return connection.resetting.contains(id);
    }
    return fetching.of(client).stream()
        .anyMatch(one -> one.resetting.contains(id) && isWithin(RESET_TIME, one.refusedNanos));
  }

  private boolean isWithin(Duration time, long sinceNanos) {
    return timers.nanoTime() - sinceNanos <= time.toNanos();
  }

  private Lookup lookup(ConnectionPositions connection, PartitionId id) {
    return new Lookup(connection.identity, id, store.epochs().current(id));
  }

  private static Position resetOf(Client client, PartitionId id) {
    return new Position(Kind.RESETTING, client, id, 0, 0);
  }

  private static Position uncommittedOf(Client client, PartitionId id) {
    return new Position(Kind.UNCOMMITTED, client, id, 0, 0);
  }

  private static Position unknownMember(Client client) {
    return new Position(Kind.UNKNOWN_MEMBER, client, Position.ANY_PARTITION, 0, 0);
  }

  private static Client anyMember(String group) {
    return new Client("", group.hashCode());
  }
}
