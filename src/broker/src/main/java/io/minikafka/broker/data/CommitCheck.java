package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.broker.data.StalePositions.Commit;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Loss;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Decides whether a commit among reused offsets was read after the loss, when it has neither a
 * generation nor a leader epoch. It can come from any of several readers, so one must have read
 * that far since, and none before. A wrong refusal repeats records; a wrong acceptance skips them.
 * Any thread.
 */
final class CommitCheck {
  /** A group has looked up its commit from this host, after the loss with this epoch. */
  private record Rewind(String host, int groupHash, PartitionId partition, int epoch) {
    Rewind(String host, String group, Loss loss) {
      this(host, group.hashCode(), loss.partition(), loss.epoch());
    }
  }

  private final EpochStore store;
  private final FetchConnections fetching;
  private final long startNanos;
  private final Set<Rewind> rewinds = Collections.newSetFromMap(StalePositions.boundedMap());

  CommitCheck(EpochStore store, FetchConnections fetching, long startNanos) {
    this.store = store;
    this.fetching = fetching;
    this.startNanos = startNanos;
  }

  void onOffsetFetch(String host, String group, Loss loss) {
    rewinds.add(new Rewind(host, group, loss));
  }

  void clear() {
    rewinds.clear();
  }

  /** {@code given}: the broker has given the client this offset since the loss. */
  boolean accepts(Session session, String clientId, Commit commit, Loss loss, boolean given) {
    Client client = StalePositions.client(session, clientId);
    if (commit.transactional()) {
      return acceptsInTransaction(client.host(), commit, loss);
    }
    // sarama commits on the connection that it fetches on.
    List<ConnectionPositions> readers =
        session.positions().hasReachedSince(loss, commit.offset())
            ? List.of(session.positions())
            : fetching.of(client);
    return !wasReadBefore(readers, commit, loss)
        && (given
            || wasReadSince(readers, commit, loss)
            || (readers.isEmpty() && isTool(clientId)));
  }

  /**
   * A producer has another client ID than its consumer, so all readers on its host count. They must
   * not stall it: after a refusal, the application aborts and rewinds to its commit.
   */
  private boolean acceptsInTransaction(String host, Commit commit, Loss loss) {
    List<ConnectionPositions> readers = fetching.onHost(host);
    boolean readBefore = wasReadBefore(readers, commit, loss);
    // The restore has fenced the old producers, so both this one and the partition are new.
    if (!readBefore && store.recentLosses().isNewPartition(loss)) {
      return true;
    }
    boolean knowsEarlierReaders = loss.atNanos().orElse(startNanos) - startNanos > 0;
    return wasReadSince(readers, commit, loss)
        && (rewinds.contains(new Rewind(host, commit.group(), loss))
            || (knowsEarlierReaders && !readBefore));
  }

  private static boolean wasReadSince(List<ConnectionPositions> readers, Commit commit, Loss loss) {
    return readers.stream().anyMatch(reader -> reader.hasReachedSince(loss, commit.offset()));
  }

  private static boolean wasReadBefore(
      List<ConnectionPositions> readers, Commit commit, Loss loss) {
    var name = new TopicPartition(commit.target().topic().name(), loss.partition().partition());
    return readers.stream()
        .anyMatch(
            reader ->
                commit.offset() <= reader.staleOffsets.getOrDefault(loss.partition(), 0L)
                    || (!reader.isVerifiedSince(loss)
                        && reader.mayHaveReached(name, commit.offset())));
  }

  /**
   * Only the ID distinguishes a tool from a consumer that has not fetched since a restart. The
   * default ID of Java's consumer contains its group.
   */
  private static boolean isTool(String clientId) {
    return clientId.toLowerCase(Locale.ROOT).contains("admin") && !clientId.startsWith("consumer-");
  }
}
