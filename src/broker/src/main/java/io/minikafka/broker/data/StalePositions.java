package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.broker.data.ClientIdentity.Library;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.RecentLosses;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Detects consumers whose position is in a history that was lost. They would skip the records that
 * now have those offsets. Any thread.
 *
 * <p>Native clients send the log epoch of their last batch. A Kafka fetch proves nothing: its epoch
 * comes from the metadata, and sarama, for one, sends it without validating its position. But a
 * running consumer fetches soon. For {@link #WATCH_TIME} after a loss, a fetch among the reused
 * offsets is therefore accepted only if this broker gave the client that position. {@link
 * CommitCheck} has the rules for commits.
 *
 * <p>Another loss or a restart begins that time again. A clean stop stores the valid positions. A
 * crash can forget them, so that their consumers are reset and repeat records.
 */
public final class StalePositions {
  static final Duration WATCH_TIME = Duration.ofMinutes(10);

  /** By then, a heartbeat has told a member that it was removed. */
  private static final Duration REJOIN_TIME = Duration.ofSeconds(10);

  /** About 2 MiB. Beyond this, the oldest positions are forgotten. */
  private static final int MAX_KNOWN = 20_000;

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
  private final Set<Position> known = BoundedMaps.set(MAX_KNOWN);
  private final FetchConnections fetching = new FetchConnections();
  private final CommitCheck commits;
  private final PendingResets resets;
  private final PositionWriter writer;

  public StalePositions(EpochStore store, Timers timers, Executor worker) {
    this.store = store;
    this.timers = timers;
    this.worker = worker;
    this.startNanos = timers.nanoTime();
    this.commits = new CommitCheck(store, fetching, startNanos);
    this.resets = new PendingResets(store, fetching, timers);
    this.writer = new PositionWriter(store, timers, worker, this::allPositions);
    for (Position stored : store.recentLosses().positions()) {
      switch (stored.kind()) {
        case GIVEN, COMMITTED -> known.add(stored);
        case STALE -> fetching.addStaleOffset(stored.client(), stored.partition(), stored.offset());
        case RESUMED -> commits.load(stored);
        case RESETTING, UNCOMMITTED, UNKNOWN_MEMBER -> resets.load(stored);
      }
    }
    store.onLoss(this::scheduleEnd);
    if (isWatching()) {
      scheduleEnd();
    }
  }

  private void scheduleEnd() {
    RecentLosses watched = store.recentLosses();
    timers.after(WATCH_TIME.toNanos(), () -> worker.execute(() -> end(watched)));
  }

  private void end(RecentLosses watched) {
    if (store.forgetLosses(watched)) {
      known.clear();
      fetching.clearChecks();
      resets.clear();
      commits.clear();
    }
  }

  /** Stores the valid positions for the next start. Call it when all connections are closed. */
  public CompletableFuture<Void> stop() {
    return writer.stop();
  }

  /** A response that starts a reset must wait for this, so that the reset outlasts a crash. */
  public CompletableFuture<Void> storeResets() {
    return writer.request();
  }

  private List<Position> allPositions() {
    List<Position> all = new ArrayList<>(known);
    fetching.saveTo(all);
    commits.saveTo(all);
    resets.saveTo(all);
    return all;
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

  public void onApiVersions(
      Session session, String clientId, String softwareName, int correlationId) {
    ClientIdentity identity = session.positions().identity;
    int nextEpoch = epochs().next();
    identity.onApiVersions(softwareName, correlationId, nextEpoch);
    if (isWatching() && identity.startsJavaClient()) {
      commits.onJavaClientStart(client(session, clientId), nextEpoch);
    }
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
      Session session, String clientId, Target target, long offset, int epoch) {
    ConnectionPositions connection = session.positions();
    PartitionId id = target.partition().id();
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
    if (!isWatching()) {
      return Verdict.VALID;
    }
    Client client = client(session, clientId);
    if (loss != null) {
      if (!connection.isVerifiedSince(loss) && isStale(connection, client, target, loss, offset)) {
        if (isRejoining(session, clientId, loss)) {
          return Verdict.REJOINING;
        }
        fetching.addStaleOffset(client, id, offset);
        resets.onRefused(connection, id);
        return Verdict.STALE;
      }
      onValidFetch(connection, client, target, loss, offset);
    }
    resets.onValidFetch(connection, client, id);
    return Verdict.VALID;
  }

  private boolean isStale(
      ConnectionPositions connection, Client client, Target target, Loss loss, long offset) {
    PartitionStore.Snapshot log = target.partition().snapshot();
    if (offset > log.end() || (offset < log.start() && loss.from() < loss.end())) {
      return true;
    }
    if (!connection.mayBeStale(loss)
        || skipsNothing(target.partition(), loss, offset)
        || isKnown(Kind.COMMITTED, client, loss, offset)) {
      return false;
    }
    // A lag check can return the very offset that a paused consumer had before the loss.
    return !isKnown(Kind.GIVEN, client, loss, offset)
        || offset == connection.nextOffset(target)
        || offset == fetching.staleOffset(client, loss.partition());
  }

  private void onValidFetch(
      ConnectionPositions connection, Client client, Target target, Loss loss, long offset) {
    Partition partition = target.partition();
    boolean verified = connection.isVerifiedSince(loss);
    long before = connection.nextOffset(target);
    boolean inBackground = connection.identity.library() == Library.LIBRDKAFKA;
    if (inBackground && !verified && before > Math.max(offset, loss.from())) {
      // It has gone back by itself, and the application can still commit its old offset.
      fetching.addStaleOffset(client, partition.id(), before);
    } else if (skipsNothing(partition, loss, offset) || isGiven(client, loss, offset)) {
      long start = partition.snapshot().start();
      // A member can resume where it already is, but so does an idle consumer after its reset.
      if (!verified || offset != before || fetching.staleOffset(client, partition.id()) == 0) {
        commits.onFetchFromKnownOffset(client, loss, offset, start, inBackground);
      }
      if (verified && offset < before) {
        commits.onRewind(client, loss, offset, start);
      }
    }
    connection.onFetch(partition.id(), loss.epoch(), offset, offset);
    // The request can fail for another partition, and its retry is not a rewind.
    fetching.setNextOffset(connection, ConnectionPositions.name(target), offset);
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
  void onClosed(Session session) {
    ConnectionPositions connection = session.positions();
    Client client = connection.client;
    if (client == null) {
      return;
    }
    if (isWatching()) {
      connection.verified.forEach(
          (id, last) -> {
            remember(new Position(Kind.GIVEN, client, id, last.epoch(), last.offset()));
            remember(new Position(Kind.GIVEN, client, id, last.epoch(), last.next()));
          });
      Locator locator = session.data().locator();
      connection.nextOffsets.forEach(
          (name, offset) -> {
            if (locator.locate(name.topic(), name.partition())
                instanceof Result.Done<Target>(var target)) {
              watched(target.partition().id())
                  .filter(loss -> offset > loss.from() && !connection.isVerifiedSince(loss))
                  .ifPresent(loss -> fetching.addStaleOffset(client, loss.partition(), offset));
            }
          });
      resets.onClosed(connection, client);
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
    return timers.nanoTime() - loss.atNanos().orElse(startNanos) <= REJOIN_TIME.toNanos()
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
    ClientIdentity identity = session.positions().identity;
    // Before 2.4, Java's client does not send its software name.
    boolean isAdmin = identity.commitsAsJavaAdmin() || clientId.startsWith("adminclient-");
    if (skipsNothing(commit.target.partition(), loss, offset)
        || (isAdmin && !commit.transactional)) {
      return true;
    }
    Client client = client(session, clientId);
    // sarama commits every offset with the epoch of the commit that it started from.
    if (commit.leaderEpoch < 0 || !identity.validatesEpochs()) {
      return commits.accepts(
          session.positions(), client, commit, loss, isGiven(client, loss, offset));
    }
    return commit.leaderEpoch >= loss.epoch()
        || epochs()
            .endOf(loss.partition(), commit.leaderEpoch)
            .filter(end -> offset <= end.offset())
            .isPresent()
        // A restored commit keeps its old epoch.
        || isKnown(Kind.COMMITTED, client, loss, offset);
  }

  private static boolean skipsNothing(Partition partition, Loss loss, long offset) {
    return offset <= Math.max(loss.from(), partition.snapshot().start());
  }

  private boolean isGiven(Client client, Loss loss, long offset) {
    return isKnown(Kind.GIVEN, client, loss, offset)
        || isKnown(Kind.COMMITTED, client, loss, offset);
  }

  private boolean isKnown(Kind kind, Client client, Loss loss, long offset) {
    return known.contains(new Position(kind, client, loss.partition(), loss.epoch(), offset));
  }

  /** Notes a member that a restore lacks, or that joined just before the removal. */
  public void onUnknownMember(Session session, String clientId) {
    if (isWatching() && resets.onUnknownMember(client(session, clientId))) {
      var _ = storeResets();
    }
  }

  /** KafkaJS resets by deleting its commit, and a rebalance can then move the partition. */
  public void onDeletedCommit(String group, PartitionId id) {
    if (watched(id).isPresent()) {
      resets.onDeletedCommit(group, id);
    }
  }

  /** Notes that a client has asked for the commit to resume from. Returns true if it will reset. */
  public boolean onOffsetFetch(
      Session session, String clientId, String group, FetchedOffset result) {
    Client client = client(session, clientId);
    PartitionId id = result.partition();
    long commit = result.commit().map(found -> found.offset()).orElse(-1L);
    watched(id).ifPresent(loss -> commits.onOffsetFetch(client, group, loss, commit));
    if (commit < 0) {
      return resets.onMissingCommit(session.positions(), client, group, id);
    }
    resets.onFoundCommit(session.positions(), client, id, commit);
    return false;
  }

  /** Notes a committed offset that a client has received, and may fetch from. */
  public void onCommitLookup(Session session, String clientId, PartitionId id, long offset) {
    watched(id)
        .ifPresent(
            loss ->
                remember(
                    new Position(
                        Kind.COMMITTED, client(session, clientId), id, loss.epoch(), offset)));
  }

  /** Notes a result of ListOffsets, and returns the offset to report; see {@link PendingResets}. */
  public long onListed(
      Session session, String clientId, Partition partition, long found, boolean isLatest) {
    if (!isWatching()) {
      return found;
    }
    ConnectionPositions connection = session.positions();
    Client client = client(session, clientId);
    PartitionId id = partition.id();
    long offset = found;
    if (isLatest) {
      long limit = resets.onEndLookup(connection, client, id);
      offset = Math.min(found, Math.max(limit, partition.snapshot().start()));
    } else {
      resets.onOtherLookup(connection, client, id);
    }
    Loss loss = watched(id).orElse(null);
    // A verified connection may seek anywhere, and its lag checks must not admit another consumer.
    if (loss != null && !connection.isVerifiedSince(loss)) {
      remember(new Position(Kind.GIVEN, client, id, loss.epoch(), offset));
    }
    return offset;
  }

  private void remember(Position position) {
    if (watched(position.partition()).filter(loss -> position.offset() > loss.from()).isPresent()) {
      known.add(position);
    }
  }

  private static Client client(Session session, String clientId) {
    return new Client(session.caller().host(), clientId.hashCode());
  }
}
