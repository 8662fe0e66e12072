package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.broker.data.ClientIdentity.Library;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The Kafka clients that apply {@code auto.offset.reset} because of a loss. With {@code latest},
 * they would skip what was written since, so they are told an earlier end of the log. A lag check
 * sends the same request, so a lookup alone does not end a reset. Any thread.
 */
final class PendingResets {
  /**
   * How long a refused connection is told the earlier end. It may never fetch the partition again.
   */
  private static final Duration RESET_TIME = Duration.ofMinutes(15);

  /** Like {@link #RESET_TIME}, for its client's connections that never fetch. */
  private static final Duration SHARED_RESET_TIME = Duration.ofMinutes(1);

  /** How long a reset continues after a lookup, for connections that have not fetched since. */
  static final Duration GRACE_TIME = Duration.ofSeconds(10);

  /** About 3 MiB. */
  static final int MAX_PENDING = 20_000;

  /** About 3 MiB for the other collections. */
  private static final int MAX_ENTRIES = 5_000;

  private static final long NO_RESET = Long.MAX_VALUE;

  private record Lookup(ClientIdentity connection, PartitionId partition, int epoch) {}

  /** Consumers are counted, because they can share a client ID. */
  private record Reset(int consumers, long from, long sinceNanos) {
    Reset plus(Reset later) {
      return new Reset(consumers + later.consumers, Math.min(from, later.from), later.sinceNanos);
    }
  }

  private record Grace(long offset, long sinceNanos, Set<ClientIdentity> fetched) {}

  private final EpochStore store;
  private final FetchConnections fetching;
  private final Timers timers;

  /** The unknown members, and the clients with a reset that did not fit in {@link #pending}. */
  private final Set<Position> inAllPartitions = BoundedMaps.set(MAX_ENTRIES);

  /** Resets without a connection. Each lasts until the check ends, and at least ten minutes. */
  private final Map<Position, Reset> pending =
      BoundedMaps.map(MAX_PENDING, evicted -> inAllPartitions.add(inAnyPartition(evicted)));

  private final Map<Position, Grace> inGrace = BoundedMaps.map(MAX_ENTRIES);

  /** The commit that a connection has found before it looks up the end; -1 starts a reset. */
  private final Map<Lookup, Long> foundCommits = BoundedMaps.map(MAX_ENTRIES);

  private volatile boolean active;

  PendingResets(EpochStore store, FetchConnections fetching, Timers timers) {
    this.store = store;
    this.fetching = fetching;
    this.timers = timers;
  }

  void load(Position stored) {
    if (stored.partition().equals(Position.ANY_PARTITION)) {
      inAllPartitions.add(stored);
    } else {
      add(stored.withFrom(0), stored.from());
    }
  }

  synchronized void saveTo(List<Position> all) {
    // First, because a connection adds its resets to the pending ones before it is removed.
    for (ConnectionPositions connection : fetching.all()) {
      Client client = connection.client;
      if (client != null) {
        recentRefusals(connection)
            .forEach((id, one) -> all.add(resetOf(client, id).withFrom(one.from())));
      }
    }
    savePendingTo(all);
  }

  private void savePendingTo(List<Position> all) {
    inGrace.forEach(
        (reset, grace) -> {
          PartitionId id = reset.partition();
          // The response can be lost, and a fetch since then can be another consumer's.
          if (isWithin(GRACE_TIME, grace.sinceNanos)) {
            Position key =
                grace.offset == firstReused(id) ? reset : uncommittedOf(reset.client(), id);
            all.add(key.withFrom(grace.offset));
          }
        });
    pending.forEach(
        (key, reset) -> {
          int copies = Math.clamp((long) MAX_PENDING - all.size(), 1, reset.consumers);
          all.addAll(Collections.nCopies(copies, key.withFrom(reset.from)));
        });
    all.addAll(inAllPartitions);
  }

  synchronized void onTopicRestore(UUID topic, List<UUID> earlierIds) {
    for (ConnectionPositions connection : fetching.all()) {
      Map.copyOf(connection.resetting)
          .forEach(
              (id, refusal) -> {
                if (earlierIds.contains(id.topicId())) {
                  connection.resetting.merge(
                      new PartitionId(topic, id.partition()),
                      refusal,
                      (one, other) -> one.lowerTo(other.from()));
                }
              });
    }
    List<Position> earlier = new ArrayList<>();
    savePendingTo(earlier);
    PausedConsumers.inTopic(earlier, topic, earlierIds).forEach(this::load);
  }

  /** Call it before the losses are forgotten. A later one can have lowered a reset's offset. */
  synchronized void onCheckEnd() {
    pending.replaceAll(
        (key, one) -> new Reset(one.consumers, Math.min(one.from, offsetOf(key)), one.sinceNanos));
    for (ConnectionPositions connection : fetching.all()) {
      connection.resetting.replaceAll((id, one) -> one.lowerTo(firstReused(id)));
    }
  }

  /** Call it only while no check runs. */
  synchronized void expire() {
    inAllPartitions.clear();
    pending.values().removeIf(one -> !isWithin(StalePositions.WATCH_TIME, one.sinceNanos));
    inGrace.values().removeIf(one -> !isWithin(GRACE_TIME, one.sinceNanos));
    active =
        !pending.isEmpty()
            || !inGrace.isEmpty()
            || fetching.all().stream().anyMatch(one -> !one.resetting.isEmpty());
    if (!active) {
      foundCommits.clear();
    }
  }

  /** False if no client resets. */
  boolean isActive() {
    return active;
  }

  private synchronized void add(Position key, long from) {
    pending.merge(key, new Reset(1, from, timers.nanoTime()), Reset::plus);
    active = true;
  }

  /** For a request that one consumer can repeat. */
  private synchronized void addOnce(Position key, long from) {
    int added = pending.containsKey(key) ? 0 : 1;
    pending.merge(key, new Reset(added, from, timers.nanoTime()), Reset::plus);
    active = true;
  }

  synchronized void onRefused(ConnectionPositions connection, PartitionId id, long from) {
    // The client repeats a refused incremental fetch in full.
    connection.resetting.merge(
        id,
        new Refusal(from, timers.nanoTime()),
        (earlier, now) -> earlier.sawRealEnd() ? now.afterRealEnd() : now);
    foundCommits.remove(lookup(connection, id));
    active = true;
  }

  /** Lets the client's refused connections continue at a commit or a time. */
  void admit(Client client, PartitionId id, long offset) {
    for (ConnectionPositions connection : fetching.of(client)) {
      connection.resetting.computeIfPresent(id, (_, one) -> one.admit(offset));
    }
  }

  void onValidFetch(ConnectionPositions connection, Client client, PartitionId id) {
    connection.resetting.remove(id);
    grace(client, id).ifPresent(grace -> grace.fetched.add(connection.identity));
  }

  void onClosed(ConnectionPositions connection, Client client) {
    recentRefusals(connection).forEach((id, one) -> add(resetOf(client, id), one.from()));
  }

  private Map<PartitionId, Refusal> recentRefusals(ConnectionPositions connection) {
    Map<PartitionId, Refusal> recent = new HashMap<>(connection.resetting);
    recent.values().removeIf(one -> !isWithin(RESET_TIME, one.atNanos()));
    return recent;
  }

  void onUnknownMember(Client client) {
    inAllPartitions.add(unknownMember(client));
  }

  void onDeletedCommit(String group, PartitionId id) {
    addOnce(resetOf(anyMember(group), id), firstReused(id));
  }

  /** Returns false for a new consumer, which may start at the real end. */
  boolean onMissingCommit(
      ConnectionPositions connection, Client client, String group, PartitionId id) {
    long ofGroup = pendingOffset(resetOf(anyMember(group), id));
    if (ofGroup != NO_RESET) {
      addOnce(resetOf(client, id), ofGroup);
    } else if (inAllPartitions.contains(unknownMember(client))
        || store.recentLosses().removal().contains(group, client)) {
      add(uncommittedOf(client, id), endAtRemoval(id));
    } else {
      return false;
    }
    noteCommit(connection, id, -1);
    return true;
  }

  /** A refused member resumes at its commit instead of resetting. */
  void onFoundCommit(ConnectionPositions connection, Client client, PartitionId id, long offset) {
    if (pendingOffset(resetOf(client, id)) != NO_RESET) {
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
    limit = Math.min(limit, refusedOffset(connection, client, id));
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
      pending.computeIfPresent(
          reset,
          (_, one) ->
              one.consumers > 1 ? new Reset(one.consumers - 1, one.from, one.sinceNanos) : null);
    }
    return offset;
  }

  private Optional<Grace> grace(Client client, PartitionId id) {
    return Optional.ofNullable(inGrace.get(resetOf(client, id)))
        .filter(grace -> isWithin(GRACE_TIME, grace.sinceNanos));
  }

  private long pendingOffset(Client client, PartitionId id) {
    return Math.min(pendingOffset(resetOf(client, id)), pendingOffset(uncommittedOf(client, id)));
  }

  private long pendingOffset(Position key) {
    Reset reset = pending.get(key);
    if (reset != null) {
      return Math.min(reset.from, offsetOf(key));
    }
    return inAllPartitions.contains(inAnyPartition(key)) ? offsetOf(key) : NO_RESET;
  }

  /** Where the recent losses make a reset continue. */
  private long offsetOf(Position key) {
    PartitionId id = key.partition();
    return key.kind() == Kind.RESETTING ? firstReused(id) : endAtRemoval(id);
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
  private long refusedOffset(ConnectionPositions connection, Client client, PartitionId id) {
    boolean fetches = connection.client != null;
    long offset = NO_RESET;
    for (ConnectionPositions one : fetches ? List.of(connection) : fetching.of(client)) {
      Refusal refusal = one.resetting.get(id);
      if (refusal != null
          && isWithin(fetches ? RESET_TIME : SHARED_RESET_TIME, refusal.atNanos())) {
        offset = Math.min(offset, Math.min(refusal.from(), firstReused(id)));
      } else {
        one.resetting.computeIfPresent(id, (_, expired) -> expired.afterRealEnd());
      }
    }
    return offset;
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
