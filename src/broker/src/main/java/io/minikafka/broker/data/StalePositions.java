package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.RecentLosses;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Member;
import io.minikafka.directory.RecentLosses.Position;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.topic.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Detects consumers whose position is in a history that was lost. They would skip the records that
 * now have those offsets. Any thread.
 *
 * <p>Native clients send the log epoch of their last batch. A Kafka fetch proves nothing: its epoch
 * comes from the metadata, and sarama, for one, sends it without validating its position. But a
 * running consumer fetches soon. For {@link #WATCH_TIME} after a loss, a fetch or commit among the
 * reused offsets is therefore accepted only if this broker gave the client that position.
 *
 * <p>Another loss or a restart begins that time again. A clean stop stores the valid positions. A
 * crash forgets them, so their consumers are reset and repeat records.
 */
public final class StalePositions {
  static final Duration WATCH_TIME = Duration.ofMinutes(10);

  /** By then, a heartbeat has told a member that it was removed. */
  private static final Duration REJOIN_TIME = Duration.ofSeconds(10);

  /** By then, a refused client has looked up its new position, unless it has stopped reading. */
  private static final Duration RESET_TIME = Duration.ofMinutes(1);

  /** About 2 MiB. Beyond this, the oldest positions are forgotten. */
  private static final int MAX_KNOWN = 20_000;

  /** The offset of a member that is about to apply auto.offset.reset. */
  private static final long UNCOMMITTED = -1;

  /** The offset of a client or group whose reset began on another connection. */
  private static final long RESETTING = -2;

  /** The offset of a client that was told that its group does not know it. */
  private static final long UNKNOWN_MEMBER = -3;

  /** How to respond to a Kafka fetch. */
  public enum Verdict {
    VALID,
    /** The client must refresh its metadata. */
    FENCED,
    /** The client must retry; it is about to join again and resume at its commit. */
    REJOINING,
    /** The client must reset its position. */
    STALE
  }

  /** A Kafka commit without a generation. Others are fenced by the removal of their member. */
  public record Commit(
      String group, Target target, long offset, int leaderEpoch, boolean transactional) {}

  private final EpochStore store;
  private final Executor worker;
  private final Timers timers;
  private final long startNanos;
  private final Set<Position> known = Collections.newSetFromMap(boundedMap());

  private final Set<Position> unknownMembers = Collections.newSetFromMap(boundedMap());

  /** How many members are about to apply auto.offset.reset; they can share a client ID. */
  private final Map<Position, Integer> uncommitted = boundedMap();

  private final FetchConnections fetching = new FetchConnections();
  private final CommitCheck commits;

  public StalePositions(EpochStore store, Timers timers, Executor worker) {
    this.store = store;
    this.timers = timers;
    this.worker = worker;
    this.startNanos = timers.nanoTime();
    this.commits = new CommitCheck(store, fetching, startNanos);
    for (Position stored : store.recentLosses().positions()) {
      if (stored.offset() == UNCOMMITTED) {
        uncommitted.merge(stored, 1, Integer::sum);
      } else if (stored.offset() == UNKNOWN_MEMBER) {
        unknownMembers.add(stored);
      } else {
        known.add(stored);
      }
    }
    store.onLoss(this::scheduleEnd);
    if (isWatching()) {
      scheduleEnd();
    }
  }

  static <K, V> Map<K, V> boundedMap() {
    return Collections.synchronizedMap(
        new LinkedHashMap<>() {
          @Override
          protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
            return size() > MAX_KNOWN;
          }
        });
  }

  private void scheduleEnd() {
    RecentLosses watched = store.recentLosses();
    timers.after(WATCH_TIME.toNanos(), () -> worker.execute(() -> end(watched)));
  }

  private void end(RecentLosses watched) {
    if (store.forgetLosses(watched)) {
      List.of(known, unknownMembers, uncommitted.keySet()).forEach(Set::clear);
      commits.clear();
    }
  }

  /** Stores the valid positions for the next start. Call it when all connections are closed. */
  public CompletableFuture<Void> stop() {
    List<Position> all = new ArrayList<>(known);
    all.addAll(unknownMembers);
    Map.copyOf(uncommitted).entrySet().stream()
        .flatMap(entry -> Collections.nCopies(entry.getValue(), entry.getKey()).stream())
        .limit(MAX_KNOWN)
        .forEach(all::add);
    return isWatching() && !all.isEmpty()
        ? CompletableFuture.runAsync(() -> store.storePositions(all), worker)
        : CompletableFuture.completedFuture(null);
  }

  public LeaderEpochs epochs() {
    return store.epochs();
  }

  /** For a native fetch: where the history that it has read diverges, if that is before it. */
  OptionalLong divergence(Session session, Partition partition, long offset, int lastEpoch) {
    LeaderEpochs epochs = epochs();
    boolean isKafka = session.positions().client != null;
    if (epochs.isInitial() || isKafka) {
      return OptionalLong.empty();
    }
    PartitionId id = partition.id();
    long end = epochs.endOfLogEpoch(id, lastEpoch);
    Map<PartitionId, Integer> passed = session.positions().nativeEpochs;
    // Gaps have no epoch, so a reader can pass the end and still send an older one.
    if (end == Long.MAX_VALUE || Objects.equals(passed.get(id), epochs.current(id))) {
      return OptionalLong.empty();
    }
    if (lastEpoch > 0 && offset > end && !hasOnlyGaps(partition, end, offset)) {
      return OptionalLong.of(end);
    }
    passed.put(id, epochs.current(id));
    return OptionalLong.empty();
  }

  private static boolean hasOnlyGaps(Partition partition, long from, long to) {
    return to <= partition.lastStableOffset()
        && partition.transactionIndex().committedRecordsEnd() <= from;
  }

  /** Whether any partition has had a loss lately. */
  public boolean isWatching() {
    return !store.recentLosses().isEmpty();
  }

  private Optional<Loss> watched(PartitionId id) {
    return store.recentLoss(id);
  }

  private boolean isWithin(Duration time, long sinceNanos) {
    return timers.nanoTime() - sinceNanos <= time.toNanos();
  }

  /**
   * Begins a Kafka fetch, and returns the epochs that apply to it. If they have changed, it closes
   * the fetch session, so that the client sends all of its positions again.
   */
  public LeaderEpochs beginFetch(Session session, String clientId) {
    ConnectionPositions connection = session.positions();
    if (connection.client == null) {
      Client client = client(session, clientId);
      connection.client = client;
      connection.firstFetchNanos = timers.nanoTime();
      fetching.add(client, connection);
    }
    LeaderEpochs epochs = epochs();
    if (!epochs.equals(connection.epochs)) {
      connection.epochs = epochs;
      FetchSession.of(session).ifPresent(FetchSession::close);
    }
    return epochs;
  }

  /**
   * Checks one partition of a Kafka fetch. The epoch is the one that the client takes for current.
   */
  public Verdict checkFetch(
      Session session, String clientId, Partition partition, long offset, int epoch) {
    ConnectionPositions connection = session.positions();
    PartitionId id = partition.id();
    int current = epochs().current(id);
    Loss loss = watched(id).orElse(null);
    if (epoch < current) {
      // The epoch of a crash that lost nothing does not count.
      if (epoch < (loss == null ? 0 : loss.epoch())) {
        connection.lackedEpoch = true;
      }
      if (epoch >= 0) {
        return Verdict.FENCED;
      }
    }
    if (loss == null) {
      return Verdict.VALID;
    }
    PartitionStore.Snapshot log = partition.snapshot();
    boolean outOfRange = offset > log.end() || (offset < log.start() && loss.from() < loss.end());
    boolean unexplained =
        connection.mayBeStale(loss) && !isExplained(session, clientId, partition, loss, offset);
    if (connection.isVerifiedSince(loss) || !(outOfRange || unexplained)) {
      connection.resetting.remove(id);
      connection.onFetch(id, loss.epoch(), offset, offset);
      return Verdict.VALID;
    }
    if (isRejoining(session, clientId, loss)) {
      return Verdict.REJOINING;
    }
    connection.refusedNanos = timers.nanoTime();
    connection.resetting.add(id);
    connection.staleOffsets.merge(id, offset, Math::max);
    return Verdict.STALE;
  }

  /** Notes where a Kafka client will fetch next, whether or not that offset is valid. */
  public void setNextOffset(Session session, Topic topic, int partition, long offset) {
    fetching.setNextOffset(
        session.positions(), new TopicPartition(topic.name(), partition), offset);
  }

  /**
   * Whether the connection has not passed {@link #checkFetch} since the partition's loss. A fetch
   * session can find a restored topic that no request has named since.
   */
  public boolean isUnchecked(Session session, PartitionId id) {
    return watched(id).filter(loss -> !session.positions().isVerifiedSince(loss)).isPresent();
  }

  /** Notes that a Kafka fetch's result was withheld, because its position must be checked first. */
  public void onDiscarded(Session session) {
    session.positions().epochs = null;
  }

  /** Notes the records that a Kafka fetch has returned. */
  public void onFetched(Session session, PartitionId id, long offset, long next) {
    ConnectionPositions connection = session.positions();
    watched(id)
        .flatMap(loss -> connection.verified(id, loss.epoch()))
        .ifPresent(last -> connection.onFetch(id, last.epoch(), offset, next));
  }

  /** The client continues on its next connection, with or without the last response. */
  void onClosed(ConnectionPositions connection) {
    Client client = connection.client;
    if (client == null) {
      return;
    }
    connection.verified.forEach(
        (id, last) -> {
          // The next connection would not know which commits are stale, so it is reset again.
          if (!connection.staleOffsets.containsKey(id)) {
            remember(client, id, last.epoch(), last.offset());
            remember(client, id, last.epoch(), last.next());
          }
        });
    if (isWithin(RESET_TIME, connection.refusedNanos)) {
      connection.resetting.forEach(
          id -> watched(id).ifPresent(loss -> known.add(resetOf(client, loss))));
    }
    fetching.remove(client, connection);
  }

  /**
   * Whether a validation would make a removed member read restored records that it has committed.
   */
  public boolean delaysValidation(Session session, String clientId, PartitionId id, int epoch) {
    return watched(id)
        .filter(loss -> epoch < loss.epoch() && loss.from() < loss.end())
        .filter(loss -> isRejoining(session, clientId, loss))
        .isPresent();
  }

  private boolean isRejoining(Session session, String clientId, Loss loss) {
    return isWithin(REJOIN_TIME, loss.atNanos().orElse(startNanos))
        && session.data().coordinator().removedMembers().containsClient(clientId);
  }

  public boolean acceptsCommit(Session session, String clientId, Commit commit) {
    PartitionId id = commit.target.partition().id();
    Map<PartitionId, Long> refused = session.positions().refusedCommits;
    // A paused consumer repeats its commit for longer than the watch lasts. A transaction aborts.
    boolean valid =
        watched(id)
            .map(loss -> isValid(session, clientId, commit, loss))
            .orElseGet(() -> !Objects.equals(refused.get(id), commit.offset));
    if (valid || commit.transactional) {
      refused.remove(id);
    } else {
      refused.put(id, commit.offset);
    }
    return valid;
  }

  private boolean isValid(Session session, String clientId, Commit commit, Loss loss) {
    long offset = commit.offset;
    Partition partition = commit.target.partition();
    boolean explained = isExplained(session, clientId, partition, loss, offset);
    // sarama commits every offset with the epoch of the commit that it started from.
    if (commit.leaderEpoch >= 0 && session.positions().validatingLibrary) {
      return explained || commit.leaderEpoch >= loss.epoch();
    }
    return skipsNothing(partition, loss, offset)
        || commits.accepts(session, clientId, commit, loss, explained);
  }

  private static boolean skipsNothing(Partition partition, Loss loss, long offset) {
    return offset <= Math.max(loss.from(), partition.snapshot().start());
  }

  private boolean isExplained(
      Session session, String clientId, Partition partition, Loss loss, long offset) {
    return skipsNothing(partition, loss, offset)
        || known.contains(
            new Position(client(session, clientId), partition.id(), loss.epoch(), offset));
  }

  /** Notes a member that a restore lacks, or that joined just before the removal. */
  public void onUnknownMember(Session session, String clientId) {
    if (isWatching()) {
      unknownMembers.add(unknownMember(client(session, clientId)));
    }
  }

  /** KafkaJS resets by deleting its commit, and a rebalance can then move the partition. */
  public void onDeletedCommit(String group, PartitionId id) {
    watched(id).ifPresent(loss -> known.add(resetOf(anyMember(group), loss)));
  }

  /** Notes that a client has asked for the commit to resume from. */
  public void onOffsetFetch(Session session, String clientId, String group, FetchedOffset result) {
    watched(result.partition())
        .ifPresent(loss -> commits.onOffsetFetch(session.caller().host(), group, loss));
    if (result.commit().isEmpty()) {
      onMissingCommit(session, clientId, group, result.partition());
    }
  }

  private void onMissingCommit(Session session, String clientId, String group, PartitionId id) {
    Loss loss = watched(id).orElse(null);
    Client client = client(session, clientId);
    if (loss != null && known.contains(resetOf(anyMember(group), loss))) {
      known.add(resetOf(client, loss));
    } else if (unknownMembers.contains(unknownMember(client))
        || store.recentLosses().removal().members().contains(Member.of(group, clientId))) {
      uncommitted.merge(uncommittedOf(client, id), 1, Integer::sum);
      session.positions().uncommitted.add(id);
    }
  }

  /**
   * The end offset to report to a client. One that was just refused, or has found no commit, is
   * applying {@code auto.offset.reset=latest}, and must not skip what was written since the loss. A
   * removed member also resets in partitions that have lost nothing.
   */
  public long latest(Session session, String clientId, Partition partition, long end) {
    if (!isWatching()) {
      return end;
    }
    PartitionId id = partition.id();
    Loss loss = watched(id).orElse(null);
    Client client = client(session, clientId);
    long resume = end;
    if (loss != null
        && (isResetting(session, clientId, id) || known.contains(resetOf(client, loss)))) {
      resume = loss.from();
    } else if (session.positions().uncommitted.contains(id)
        || uncommitted.containsKey(uncommittedOf(client, id))) {
      long atRemoval = store.recentLosses().removal().ends().getOrDefault(id, end);
      resume = loss == null ? atRemoval : Math.min(atRemoval, loss.end());
    }
    return Math.min(end, Math.max(resume, partition.snapshot().start()));
  }

  /** KafkaJS and franz-go look up offsets on a connection that never fetches. */
  private boolean isResetting(Session session, String clientId, PartitionId id) {
    if (session.positions().client != null) {
      return session.positions().resetting.contains(id);
    }
    return fetching.of(client(session, clientId)).stream()
        .anyMatch(one -> one.resetting.contains(id) && isWithin(RESET_TIME, one.refusedNanos));
  }

  /** Notes a result of ListOffsets, which ends a reset. */
  public void onListed(
      Session session, String clientId, PartitionId id, long offset, boolean isLatest) {
    // Other libraries look up both ends of the log before they choose one.
    if (isWatching() && (isLatest || session.positions().validatingLibrary)) {
      session.positions().uncommitted.remove(id);
      uncommitted.computeIfPresent(
          uncommittedOf(client(session, clientId), id), (_, count) -> count > 1 ? count - 1 : null);
    }
    onLookup(session, clientId, id, offset);
  }

  /** Notes an offset that a Kafka client has looked up, and may fetch from. */
  public void onLookup(Session session, String clientId, PartitionId id, long offset) {
    Loss loss = watched(id).orElse(null);
    if (loss != null) {
      Client client = client(session, clientId);
      // sarama rejects a commit that is above the end offset that it looks up next.
      session.positions().resetting.remove(id);
      known.remove(resetOf(client, loss));
      remember(client, id, loss.epoch(), offset);
    }
  }

  private void remember(Client client, PartitionId id, int epoch, long offset) {
    if (watched(id).filter(loss -> offset > loss.from()).isPresent()) {
      known.add(new Position(client, id, epoch, offset));
    }
  }

  private static Position resetOf(Client client, Loss loss) {
    return new Position(client, loss.partition(), loss.epoch(), RESETTING);
  }

  private static Position uncommittedOf(Client client, PartitionId id) {
    return new Position(client, id, 0, UNCOMMITTED);
  }

  private static Position unknownMember(Client client) {
    return new Position(client, new PartitionId(new UUID(0, 0), 0), 0, UNKNOWN_MEMBER);
  }

  private static Client anyMember(String group) {
    return new Client("", group.hashCode());
  }

  static Client client(Session session, String clientId) {
    return new Client(session.caller().host(), clientId.hashCode());
  }
}
