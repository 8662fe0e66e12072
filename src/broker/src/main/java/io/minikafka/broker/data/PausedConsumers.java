package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the connections that have read reused offsets before a loss, and have not fetched validly
 * since. Such a connection keeps its stale offset when the check for all others ends. Any thread.
 */
final class PausedConsumers {
  /**
   * A connection's stale offset.
   *
   * @param commit at which its client may resume, or -1
   */
  record Paused(Loss loss, long offset, long commit) {
    boolean covers(long position) {
      return position > loss.from() && position <= offset && position != commit;
    }
  }

  private final EpochStore store;
  private final Locator locator;
  private final FetchConnections fetching;

  /** A restored topic has its loss before it is published. */
  private final Map<String, UUID> restoredTopics = new ConcurrentHashMap<>();

  PausedConsumers(EpochStore store, Locator locator, FetchConnections fetching) {
    this.store = store;
    this.locator = locator;
    this.fetching = fetching;
  }

  void onTopicRestore(String name, UUID id) {
    restoredTopics.put(name, id);
  }

  /** What must be remembered if the connection closes, or the broker crashes. */
  List<Position> staleOffsets(ConnectionPositions connection, RecentLosses losses) {
    List<Position> stale = new ArrayList<>();
    Client client = connection.client;
    if (client != null) {
      for (Paused one : find(connection, losses)) {
        stale.add(StaleOffsets.position(client, one.loss.partition(), one.offset));
      }
      if (connection.highestUntracked > 0) {
        stale.add(
            StaleOffsets.position(client, Position.ANY_PARTITION, connection.highestUntracked));
      }
    }
    return stale;
  }

  private List<Paused> find(ConnectionPositions connection, RecentLosses losses) {
    List<Paused> found = new ArrayList<>();
    connection.nextOffsets.forEach(
        (name, offset) -> {
          for (UUID topic : topicIds(name.topic())) {
            var id = new PartitionId(topic, name.partition());
            losses
                .of(id, store.epochs())
                .filter(loss -> offset > loss.from() && !connection.isVerifiedSince(loss))
                .ifPresent(loss -> found.add(new Paused(loss, offset, -1)));
          }
        });
    return found;
  }

  private Set<UUID> topicIds(String name) {
    Set<UUID> ids = new HashSet<>();
    Optional.ofNullable(restoredTopics.get(name)).ifPresent(ids::add);
    if (locator.topic(name) instanceof Result.Done<Topic>(var topic)) {
      ids.add(topic.id());
    }
    return ids;
  }

  /** Call it before the losses are forgotten. */
  void onCheckEnd(RecentLosses losses) {
    for (ConnectionPositions connection : fetching.all()) {
      find(connection, losses)
          .forEach(one -> connection.pausedAtCheckEnd.putIfAbsent(one.loss.partition(), one));
    }
    restoredTopics.clear();
  }

  /**
   * A client discards what it has prefetched when it pauses, so a lower offset can be stale too.
   */
  boolean refusesFetch(ConnectionPositions connection, PartitionId id, long offset, int epoch) {
    Paused one = connection.pausedAtCheckEnd.get(id);
    if (one == null) {
      return false;
    }
    boolean hasValidated = epoch >= 0 && connection.identity.validatesEpochs();
    if (one.covers(offset) && (offset == one.offset || !hasValidated)) {
      return true;
    }
    connection.pausedAtCheckEnd.remove(id);
    return false;
  }

  /** Whether a commit without an epoch is probably that of a paused connection's application. */
  boolean refusesCommit(ClientIdentity committer, Client client, StalePositions.Commit commit) {
    long offset = commit.offset();
    boolean prefetched = false;
    boolean readByAnother = false;
    for (ConnectionPositions reader : fetching.of(client)) {
      Paused one = reader.pausedAtCheckEnd.get(commit.target().partition().id());
      if (one == null) {
        readByAnother |= reader.mayHaveReached(ConnectionPositions.name(commit.target()), offset);
      } else if (one.covers(offset) && !committer.isNewLibrdkafka(one.loss)) {
        if (offset == one.offset) {
          return true;
        }
        prefetched = true;
      }
    }
    return prefetched && !readByAnother;
  }

  /** A member that has lost a partition also looks paused. It resumes at its commit. */
  void onCommitLookup(Client client, PartitionId id, long commit, boolean isMember) {
    for (ConnectionPositions connection : fetching.of(client)) {
      connection.pausedAtCheckEnd.computeIfPresent(
          id,
          (_, one) ->
              isMember || commit <= one.loss.end()
                  ? new Paused(one.loss, one.offset, commit)
                  : one);
    }
  }
}
