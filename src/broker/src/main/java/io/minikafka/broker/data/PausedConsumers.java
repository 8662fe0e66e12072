package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tracks each consumer that has read reused offsets before a loss, until it fetches validly. That
 * has no time limit. When its connection closes, its stale offset waits for the client's next
 * connection that starts at or below it.
 *
 * <p>Such an offset is a position of kind PAUSED or TAKEN. One that was only refused has the kind
 * STALE; it can be a valid seek, so it ends with its connection. Any thread.
 */
final class PausedConsumers {
  private final EpochStore store;
  private final Locator locator;
  private final FetchConnections fetching;
  private final KnownPositions known;

  /** Guarded by this, as is each move of an offset to or from a connection. */
  private final DisconnectedConsumers disconnected = new DisconnectedConsumers();

  /** A restored topic has its loss before it is published, and a deleted one can return. */
  private final Map<String, UUID> topicIds = new ConcurrentHashMap<>();

  PausedConsumers(
      EpochStore store, Locator locator, FetchConnections fetching, KnownPositions known) {
    this.store = store;
    this.locator = locator;
    this.fetching = fetching;
    this.known = known;
  }

  synchronized void load(Position stored) {
    disconnected.add(stored);
  }

  synchronized void saveTo(List<Position> all, RecentLosses losses) {
    all.addAll(disconnected.all());
    for (ConnectionPositions connection : fetching.all()) {
      find(connection, losses).stream().filter(one -> one.kind() != Kind.STALE).forEach(all::add);
    }
  }

  synchronized void onTopicRestore(String name, UUID id, List<UUID> earlierIds) {
    topicIds.put(name, id);
    inTopic(disconnected.all(), id, earlierIds).forEach(disconnected::add);
    for (ConnectionPositions connection : fetching.all()) {
      for (Position one : inTopic(connection.paused.values(), id, earlierIds)) {
        connection.paused.merge(one.partition(), one, PausedConsumers::merge);
      }
    }
  }

  /** Copies the positions in the earlier topics. They stay too, because the restore can fail. */
  static List<Position> inTopic(Collection<Position> all, UUID id, List<UUID> earlierIds) {
    return all.stream()
        .filter(one -> earlierIds.contains(one.partition().topicId()))
        .map(one -> one.inTopic(id))
        .toList();
  }

  /** Call it before the losses are forgotten. */
  synchronized void onCheckEnd() {
    disconnected.replaceAll(this::afterRecentLoss);
    for (ConnectionPositions connection : fetching.all()) {
      find(connection, store.recentLosses())
          .forEach(one -> connection.paused.put(one.partition(), afterRecentLoss(one)));
    }
  }

  /** Call it only while no check runs. */
  void expire() {
    topicIds.clear();
    known.retain(this::needs);
  }

  private Position afterRecentLoss(Position one) {
    long from = store.recentLoss(one.partition()).map(Loss::from).orElse(one.from());
    return one.withFrom(Math.min(one.from(), from));
  }

  /** Returns the connection's stale offsets. */
  synchronized Collection<Position> onClosed(ConnectionPositions connection, Client client) {
    Collection<Position> own = find(connection, store.recentLosses());
    List<ConnectionPositions> readers = fetching.of(client);
    connection.nextOffsets.forEach(
        (name, offset) -> {
          for (PartitionId id : ids(name)) {
            // Read first: a position from before a concurrent loss must not count after it.
            int epoch = known.epoch(id);
            if (find(connection, name, id, store.recentLosses()).isEmpty()
                && (reaches(disconnected.of(client, id).stream(), offset)
                    || reaches(
                        readers.stream()
                            .flatMap(one -> find(one, name, id, store.recentLosses()).stream()),
                        offset))) {
              known.add(new Position(Kind.CONTINUES, client, id, epoch, offset));
            }
          }
        });
    own.stream().filter(one -> one.kind() != Kind.STALE).forEach(disconnected::add);
    return own;
  }

  /** Gives a connection that is new to the partition the offset of a disconnected consumer. */
  synchronized void onFirstFetch(
      ConnectionPositions connection, Client client, PartitionId id, long offset) {
    if (connection.paused.containsKey(id) || known.contains(Kind.CONTINUES, client, id, offset)) {
      return;
    }
    disconnected
        .take(client, id, offset)
        // The broker may not have noticed yet that the earlier connection is lost.
        .or(
            () ->
                of(client, id)
                    .filter(one -> one.kind() != Kind.STALE && one.offset() == offset)
                    .findAny())
        .ifPresent(one -> connection.paused.put(id, one));
  }

  /**
   * A client discards what it has prefetched when it pauses, so a lower offset can be stale too.
   */
  boolean refusesFetch(ConnectionPositions connection, Target target, long offset, int epoch) {
    boolean hasValidated = epoch >= 0 && connection.identity.validatesEpochs();
    return find(connection, target)
        .filter(one -> covers(one, offset) && (offset == one.offset() || !hasValidated))
        .isPresent();
  }

  /** Returns where the consumer must continue, which is at most {@code from}. */
  long onRefused(
      ConnectionPositions connection, Client client, Target target, long offset, long from) {
    PartitionId id = target.partition().id();
    var refused = new Position(Kind.STALE, client, id, known.epoch(id), offset, from);
    Position kept =
        find(connection, target)
            .map(one -> one.kind() != Kind.STALE ? one : merge(one, refused))
            .orElse(refused);
    connection.paused.put(id, kept);
    return Math.min(from, kept.from());
  }

  /**
   * Whether a commit without an epoch is probably that of a paused consumer's application. {@link
   * CommitCheck} has the rules for the loss that is under check.
   */
  synchronized boolean refusesCommit(
      ClientIdentity committer, Client client, StalePositions.Commit commit) {
    PartitionId id = commit.target().partition().id();
    TopicPartition name = ConnectionPositions.name(commit.target());
    long offset = commit.offset();
    int checkedEpoch =
        store
            .recentLoss(id)
            .filter(loss -> offset > loss.from())
            .map(Loss::epoch)
            .orElse(Integer.MAX_VALUE);
    boolean readByAnother =
        fetching.of(client).stream()
            .anyMatch(one -> !one.paused.containsKey(id) && one.mayHaveReached(name, offset));
    // A disconnected consumer may have stopped, and the other reader be its successor.
    return (readByAnother ? connected(client, id) : of(client, id))
        .filter(one -> one.epoch() < checkedEpoch && !committer.isNewLibrdkafka(one.epoch()))
        .anyMatch(one -> covers(one, offset) && (offset == one.offset() || !readByAnother));
  }

  /**
   * A member that has lost a partition also looks paused, and so does a consumer that has stopped.
   * Both resume at a commit. Returns true if it is a reused offset below the client's stale ones.
   */
  synchronized boolean onCommitLookup(Client client, PartitionId id, long commit, boolean resumes) {
    boolean covered = of(client, id).anyMatch(one -> covers(one, commit));
    if (covered) {
      known.add(resumes ? Kind.COMMITTED : Kind.CONTINUES, client, id, commit);
    }
    return covered && of(client, id).noneMatch(one -> one.offset() == commit);
  }

  /** Whether a valid position could be taken for that of a paused consumer. */
  private synchronized boolean needs(Position valid) {
    return (valid.kind() == Kind.COMMITTED || valid.kind() == Kind.CONTINUES)
        && reaches(of(valid.client(), valid.partition()), valid.offset());
  }

  private boolean covers(Position one, long offset) {
    return offset > one.from()
        && (one.kind() == Kind.TAKEN ? offset == one.offset() : offset <= one.offset())
        && !known.contains(Kind.COMMITTED, one.client(), one.partition(), offset);
  }

  private static boolean reaches(Stream<Position> stale, long offset) {
    return stale.anyMatch(one -> offset <= one.offset());
  }

  private Stream<Position> of(Client client, PartitionId id) {
    return Stream.concat(disconnected.of(client, id).stream(), connected(client, id));
  }

  private Stream<Position> connected(Client client, PartitionId id) {
    return fetching.of(client).stream().flatMap(one -> Stream.ofNullable(one.paused.get(id)));
  }

  private Collection<Position> find(ConnectionPositions connection, RecentLosses losses) {
    Map<PartitionId, Position> found = new HashMap<>(connection.paused);
    if (!losses.isEmpty()) {
      for (TopicPartition name : connection.nextOffsets.keySet()) {
        for (PartitionId id : ids(name)) {
          find(connection, name, id, losses).ifPresent(one -> found.put(id, one));
          if (found.containsKey(id)) {
            topicIds.putIfAbsent(name.topic(), id.topicId());
          }
        }
      }
    }
    return found.values();
  }

  private Optional<Position> find(ConnectionPositions connection, Target target) {
    return find(
        connection,
        ConnectionPositions.name(target),
        target.partition().id(),
        store.recentLosses());
  }

  private Optional<Position> find(
      ConnectionPositions connection, TopicPartition name, PartitionId id, RecentLosses losses) {
    Loss loss = losses.of(id, store.epochs()).orElse(null);
    Client client = connection.client;
    long offset = connection.nextOffsets.getOrDefault(name, 0L);
    Position kept = connection.paused.get(id);
    if (kept != null && loss != null && kept.epoch() >= loss.epoch()) {
      return Optional.of(kept);
    }
    if (client == null
        || loss == null
        || offset <= loss.from()
        || connection.isVerifiedSince(loss)) {
      return Optional.ofNullable(kept);
    }
    var read = new Position(Kind.PAUSED, client, id, loss.epoch(), offset, loss.from());
    return Optional.of(kept == null ? read : merge(kept, read));
  }

  private static Position merge(Position kept, Position later) {
    return new Position(
        kept.kind(),
        kept.client(),
        kept.partition(),
        Math.max(kept.epoch(), later.epoch()),
        Math.max(kept.offset(), later.offset()),
        Math.min(kept.from(), later.from()));
  }

  private Set<PartitionId> ids(TopicPartition name) {
    Set<PartitionId> ids = new HashSet<>();
    Optional.ofNullable(topicIds.get(name.topic()))
        .ifPresent(id -> ids.add(new PartitionId(id, name.partition())));
    if (locator.topic(name.topic()) instanceof Result.Done<Topic>(var topic)) {
      ids.add(new PartitionId(topic.id(), name.partition()));
    }
    return ids;
  }
}
