package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.broker.data.ClientIdentity.Library;
import io.minikafka.broker.data.StalePositions.Commit;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Fences commits among reused offsets that have neither a generation nor a leader epoch. A loss
 * fences every group in the partition, until one of three things shows that it has resumed:
 *
 * <ol>
 *   <li>A client looks up the group's commit, and then fetches from there.
 *   <li>A client that was created after the loss commits.
 *   <li>A client commits an offset that it has read since the loss, and is not known to have
 *       reached before.
 * </ol>
 *
 * <p>A wrong refusal repeats records; a wrong acceptance skips them. Any thread.
 */
final class CommitCheck {
  /** About 3 MiB for all maps. Forgetting an entry can only cause a refusal. */
  private static final int MAX_ENTRIES = 5_000;

  private static final int MAX_GROUPS_PER_LOOKUP = 8;

  private record Key(Client client, PartitionId partition, int epoch) {
    Key(Client client, Loss loss) {
      this(client, loss.partition(), loss.epoch());
    }
  }

  /** The commit is -1 if the group has none. For a whole host, it is a refused offset. */
  private record Lookup(int groupHash, long commit) {}

  private final EpochStore store;
  private final FetchConnections fetching;
  private final StaleOffsets stale;
  private final NewJavaClients javaClients;
  private final long startNanos;

  /** The commits that each client has looked up, and not fetched from yet. */
  private final Map<Key, List<Lookup>> lookups = BoundedMaps.map(MAX_ENTRIES);

  /** By host and group, the hash of the client ID that has resumed. */
  private final Map<Key, Long> resumed = BoundedMaps.map(MAX_ENTRIES);

  CommitCheck(
      EpochStore store,
      FetchConnections fetching,
      StaleOffsets stale,
      NewJavaClients javaClients,
      long startNanos) {
    this.stale = stale;
    this.javaClients = javaClients;
    this.store = store;
    this.fetching = fetching;
    this.startNanos = startNanos;
  }

  void load(Position stored) {
    resumed.put(new Key(stored.client(), stored.partition(), stored.epoch()), stored.offset());
  }

  void saveTo(List<Position> all) {
    resumed.forEach(
        (key, id) -> all.add(new Position(Kind.RESUMED, key.client, key.partition, key.epoch, id)));
  }

  void clear() {
    List.of(lookups, resumed).forEach(Map::clear);
  }

  boolean hasResumed(Client client, String group, Loss loss) {
    return Objects.equals(
        resumed.get(groupKey(client, group.hashCode(), loss)), client.clientIdHash());
  }

  void onOffsetFetch(Client client, String group, Loss loss, long commit) {
    lookups.merge(
        new Key(client, loss),
        List.of(new Lookup(group.hashCode(), commit)),
        (earlier, added) ->
            Stream.concat(
                    added.stream(),
                    earlier.stream().filter(one -> one.groupHash != group.hashCode()))
                .limit(MAX_GROUPS_PER_LOOKUP)
                .toList());
  }

  /**
   * Notes that a consumer has gone back to a valid offset, as it must after a refused transaction.
   * That counts only if the refused offset cannot be another reader's.
   */
  void onRewind(Client client, TopicPartition name, Loss loss) {
    Client host = client.wholeHost();
    for (Lookup refused : lookups.getOrDefault(new Key(host, loss), List.of())) {
      if (!hasPausedReader(fetching.of(host), name, refused.commit, loss)
          && !stale.anotherHasReached(client, loss.partition(), refused.commit)) {
        resumed.putIfAbsent(groupKey(client, refused.groupHash, loss), host.clientIdHash());
      }
    }
  }

  /**
   * Notes a valid fetch at an offset that skips nothing, or that the client has looked up.
   *
   * @param onlyForTransactions for librdkafka, whose clients share a default ID, and whose new
   *     consumers are recognized without this
   */
  void onFetchFromKnownOffset(
      Client client, Loss loss, long offset, long logStart, boolean onlyForTransactions) {
    lookups.computeIfPresent(
        new Key(client, loss),
        (_, all) -> {
          List<Lookup> remaining = new ArrayList<>();
          for (Lookup one : all) {
            // Without a commit in the log, the client chooses where to start.
            if (one.commit == offset || one.commit < logStart) {
              Key group = groupKey(client, one.groupHash, loss);
              if (onlyForTransactions) {
                resumed.putIfAbsent(group, client.wholeHost().clientIdHash());
              } else {
                resumed.put(group, client.clientIdHash());
              }
            } else {
              remaining.add(one);
            }
          }
          return remaining.isEmpty() ? null : remaining;
        });
  }

  /** {@code given}: the broker has given the client this offset since the loss. */
  boolean accepts(
      ConnectionPositions connection, Client client, Commit commit, Loss loss, boolean given) {
    Key group = groupKey(client, commit.group().hashCode(), loss);
    if (commit.transactional()) {
      if (acceptsInTransaction(client.wholeHost(), commit, loss, resumed.containsKey(group))) {
        return true;
      }
      // The application may rewind without a lookup.
      onOffsetFetch(client.wholeHost(), commit.group(), loss, commit.offset());
      return false;
    }
    if (hasResumed(client, commit.group(), loss) || isUnchanged(client, commit, loss)) {
      return true;
    }
    // sarama commits on the connection that it fetches on.
    List<ConnectionPositions> readers =
        connection.hasReachedSince(loss, commit.offset())
            ? List.of(connection)
            : fetching.of(client);
    ClientIdentity identity = connection.identity;
    boolean isJava = identity.library() == Library.JAVA;
    TopicPartition name = ConnectionPositions.name(commit.target());
    boolean readBefore = wasReadBefore(readers, client, commit, loss);
    // A new Java client may commit what it has read, even if a predecessor had read further.
    boolean isSuccessor =
        isJava
            && !hasPausedReader(readers, name, commit.offset(), loss)
            && javaClients.isNew(identity, client, commit.group(), loss);
    if (identity.isNewLibrdkafka(loss.epoch())
        || (isSuccessor && !readBefore && identity.connectedDuringStartup())
        || ((isSuccessor || !readBefore) && wasReadSince(readers, commit, loss))) {
      resumed.put(group, client.clientIdHash());
      return true;
    }
    // A tool sets an offset that it has looked up. An old Java consumer may have measured its lag.
    return given && !readBefore && (!isJava || isSuccessor || knowsEarlierReaders(loss));
  }

  private boolean knowsEarlierReaders(Loss loss) {
    return loss.atNanos().orElse(startNanos) - startNanos > 0;
  }

  private boolean isUnchanged(Client client, Commit commit, Loss loss) {
    return lookups
        .getOrDefault(new Key(client, loss), List.of())
        .contains(new Lookup(commit.group().hashCode(), commit.offset()));
  }

  /**
   * A producer has another client ID than its consumer, so all readers on its host count. They must
   * not stall it: after a refusal, the application aborts and rewinds to its commit.
   */
  private boolean acceptsInTransaction(Client host, Commit commit, Loss loss, boolean hasResumed) {
    List<ConnectionPositions> readers = fetching.of(host);
    boolean readBefore = wasReadBefore(readers, host, commit, loss);
    // The restore has fenced the old producers, so both this one and the partition are new.
    if (!readBefore && store.recentLosses().isNewPartition(loss)) {
      return true;
    }
    if (readers.stream().noneMatch(reader -> reader.isVerifiedSince(loss))) {
      // A job can close its consumer before it commits.
      return hasResumed && commit.offset() <= commit.target().partition().snapshot().end();
    }
    return wasReadSince(readers, commit, loss)
        && (hasResumed || (knowsEarlierReaders(loss) && !readBefore));
  }

  private boolean wasReadBefore(
      List<ConnectionPositions> readers, Client client, Commit commit, Loss loss) {
    return hasPausedReader(
            readers, ConnectionPositions.name(commit.target()), commit.offset(), loss)
        || stale.hasReached(client, loss.partition(), commit.offset());
  }

  private static boolean wasReadSince(List<ConnectionPositions> readers, Commit commit, Loss loss) {
    return readers.stream().anyMatch(reader -> reader.hasReachedSince(loss, commit.offset()));
  }

  /**
   * Check it before the stale offsets: a connection adds to those before it stops counting here.
   */
  private static boolean hasPausedReader(
      List<ConnectionPositions> readers, TopicPartition name, long offset, Loss loss) {
    return readers.stream()
        .anyMatch(reader -> !reader.isVerifiedSince(loss) && reader.mayHaveReached(name, offset));
  }

  private static Key groupKey(Client client, int groupHash, Loss loss) {
    return new Key(new Client(client.host(), groupHash), loss);
  }
}
