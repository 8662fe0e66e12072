package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.broker.data.ClientIdentity.Library;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.topic.Topic;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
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
 * CommitCheck} has the rules for commits, and {@link PausedConsumers} for consumers that take
 * longer.
 *
 * <p>Another loss or a restart begins that time again. Stale offsets are stored with the loss, and
 * a reset before the client learns of it. A crash can forget valid positions, so that their
 * consumers are reset and repeat records.
 */
public final class StalePositions {
  static final Duration WATCH_TIME = Duration.ofMinutes(10);

  /** By then, a heartbeat has told a member that it was removed. */
  private static final Duration REJOIN_TIME = Duration.ofSeconds(10);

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
  private final Timers timers;
  private final CheckState state;

  public StalePositions(EpochStore store, Locator locator, Timers timers, Executor worker) {
    this.store = store;
    this.timers = timers;
    this.state = new CheckState(store, locator, timers, worker);
    state.start();
  }

  /** Stores the valid positions for the next start. Call it when all connections are closed. */
  public CompletableFuture<Void> stop() {
    return state.stop();
  }

  /**
   * A response that starts a reset must wait for this, so that the reset outlasts a crash. After
   * false, the client must get a retriable error instead.
   */
  public CompletableFuture<Boolean> storeResets() {
    return state.storeResets();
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
      state.javaClients.onStart(client(session, clientId), nextEpoch);
    }
  }

  public void onFindCoordinator(Session session, String clientId, String group, int correlationId) {
    ClientIdentity identity = session.positions().identity;
    identity.onFindCoordinator();
    if (isWatching() && identity.library() == Library.JAVA) {
      state.javaClients.onFindCoordinator(
          identity, client(session, clientId), group, correlationId, epochs().next());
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
      state.fetching.add(client, connection);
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
    PartitionId id = target.partition().id();
    ConnectionPositions connection = session.positions();
    boolean fenced = epoch >= 0 && epoch < epochs().current(id);
    // The epoch of a crash that lost nothing does not count.
    boolean lacksEpoch = epoch < watched(id).map(Loss::epoch).orElse(0);
    if (lacksEpoch) {
      connection.lackedEpoch = true;
    }
    if (!state.isActive() || (fenced && !lacksEpoch)) {
      return fenced ? Verdict.FENCED : Verdict.VALID;
    }
    if (!connection.nextOffsets.containsKey(ConnectionPositions.name(target))) {
      state.paused.onFirstFetch(connection, client(session, clientId), id, offset);
    }
    Verdict verdict = fenced ? Verdict.FENCED : verdict(session, clientId, target, offset, epoch);
    // The request can fail for another partition, and its retry is not a rewind.
    setNextOffset(session, target.topic(), target.number(), offset);
    return verdict;
  }

  private Verdict verdict(Session session, String clientId, Target target, long offset, int epoch) {
    ConnectionPositions connection = session.positions();
    Client client = client(session, clientId);
    PartitionId id = target.partition().id();
    Loss loss = watched(id).orElse(null);
    if (mustStillReset(connection, target, offset, epoch)
        || (loss != null
            && !connection.isVerifiedSince(loss)
            && isStale(connection, client, target, loss, offset))) {
      if (loss != null) {
        if (isRejoining(session, clientId, loss)) {
          return Verdict.REJOINING;
        }
        state.stale.add(StaleOffsets.position(client, id, offset));
      }
      long from = loss == null ? Long.MAX_VALUE : loss.from();
      state.resets.onRefused(
          connection, id, state.paused.onRefused(connection, client, target, offset, from));
      return Verdict.STALE;
    }
    if (loss != null) {
      onValidFetch(connection, client, target, loss, offset);
    }
    connection.paused.remove(id);
    state.resets.onValidFetch(connection, client, id);
    return Verdict.VALID;
  }

  /** The rules for one consumer, which apply during and after the check. */
  private boolean mustStillReset(
      ConnectionPositions connection, Target target, long offset, int epoch) {
    Refusal earlier = connection.resetting.get(target.partition().id());
    if (earlier != null && offset == earlier.admitted()) {
      return false;
    }
    boolean resetTooFar = earlier != null && earlier.sawRealEnd() && offset > earlier.from();
    return (resetTooFar || state.paused.refusesFetch(connection, target, offset, epoch))
        && offset != target.partition().snapshot().start();
  }

  private boolean isStale(
      ConnectionPositions connection, Client client, Target target, Loss loss, long offset) {
    PartitionStore.Snapshot log = target.partition().snapshot();
    if (offset > log.end() || (offset < log.start() && loss.from() < loss.end())) {
      return true;
    }
    if (skipsNothing(target.partition(), loss, offset)
        || isKnown(Kind.COMMITTED, client, loss, offset)) {
      return false;
    }
    // A lag check can return the very offset that a paused consumer had before the loss.
    TopicPartition name = ConnectionPositions.name(target);
    boolean isPausedOffset =
        state.fetching.of(client).stream()
            .filter(one -> one.mayBeStale(loss) && !one.isVerifiedSince(loss))
            .anyMatch(one -> one.nextOffset(name) == offset);
    boolean untracked =
        offset <= connection.highestUntracked || state.stale.mayBeUntracked(client, offset);
    return isPausedOffset
        || state.stale.contains(client, loss.partition(), offset)
        || (connection.mayBeStale(loss)
            && (untracked || !isKnown(Kind.GIVEN, client, loss, offset)));
  }

  private void onValidFetch(
      ConnectionPositions connection, Client client, Target target, Loss loss, long offset) {
    Partition partition = target.partition();
    boolean verified = connection.isVerifiedSince(loss);
    TopicPartition name = ConnectionPositions.name(target);
    long before = connection.nextOffset(name);
    boolean inBackground = connection.identity.library() == Library.LIBRDKAFKA;
    if (inBackground && !verified && before > Math.max(offset, loss.from())) {
      // It has gone back by itself, and the application can still commit its old offset.
      state.stale.add(StaleOffsets.position(client, partition.id(), before));
    } else if (skipsNothing(partition, loss, offset) || isGiven(client, loss, offset)) {
      long start = partition.snapshot().start();
      // A member can resume where it already is, but so does an idle consumer after its reset.
      if (!verified || offset != before || !state.stale.hasReached(client, partition.id(), 1)) {
        state.commits.onFetchFromKnownOffset(client, loss, offset, start, inBackground);
      }
      if (verified && offset < before) {
        state.commits.onRewind(client, name, loss);
      }
    }
    connection.onFetch(partition.id(), loss.epoch(), offset, offset);
  }

  /** Notes where a Kafka client will fetch next, whether or not that offset is valid. */
  public void setNextOffset(Session session, Topic topic, int partition, long offset) {
    state.fetching.setNextOffset(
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
    if (state.isActive()) {
      connection.verified.forEach(
          (id, last) -> {
            remember(new Position(Kind.GIVEN, client, id, last.epoch(), last.offset()));
            remember(new Position(Kind.GIVEN, client, id, last.epoch(), last.next()));
          });
      state.onClosed(connection, client);
    }
    state.fetching.remove(client, connection);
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
    return timers.nanoTime() - loss.atNanos().orElse(state.startNanos) <= REJOIN_TIME.toNanos()
        && session.data().coordinator().removedMembers().containsClient(clientId);
  }

  public boolean acceptsCommit(Session session, String clientId, Commit commit) {
    PartitionId id = commit.target.partition().id();
    ClientIdentity identity = session.positions().identity;
    // Before 2.4, Java's client does not send its software name.
    boolean isAdmin = identity.commitsAsJavaAdmin() || session.caller().hasAdminClientId();
    if (epochs().isInitial() || (isAdmin && !commit.transactional)) {
      return true;
    }
    // The next consumer validates a commit that has an epoch. A producer has no reader of its own.
    if (!commit.transactional
        && !hasEpoch(session, commit)
        && state.isActive()
        && commit.offset > commit.target.partition().snapshot().start()
        && state.paused.refusesCommit(identity, client(session, clientId), commit)) {
      return false;
    }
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
    if (skipsNothing(commit.target.partition(), loss, offset)) {
      return true;
    }
    Client client = client(session, clientId);
    if (!hasEpoch(session, commit)) {
      return state.commits.accepts(
          session.positions(), client, commit, loss, isGiven(client, loss, offset));
    }
    if (commit.leaderEpoch >= loss.epoch()
        && state.stale.contains(client, loss.partition(), offset)) {
      // It has read up to its stale offset again, and may restart there.
      remember(
          new Position(
              Kind.OWN_COMMIT,
              inGroup(client, commit.group),
              loss.partition(),
              loss.epoch(),
              offset));
    }
    return commit.leaderEpoch >= loss.epoch()
        || epochs()
            .endOf(loss.partition(), commit.leaderEpoch)
            .filter(end -> offset <= end.offset())
            .isPresent()
        // A restored commit keeps its old epoch.
        || isKnown(Kind.COMMITTED, client, loss, offset);
  }

  /** sarama commits every offset with the epoch of the commit that it started from. */
  private static boolean hasEpoch(Session session, Commit commit) {
    return commit.leaderEpoch >= 0 && session.positions().identity.validatesEpochs();
  }

  private static boolean skipsNothing(Partition partition, Loss loss, long offset) {
    return offset <= Math.max(loss.from(), partition.snapshot().start());
  }

  private boolean isGiven(Client client, Loss loss, long offset) {
    return isKnown(Kind.GIVEN, client, loss, offset)
        || isKnown(Kind.COMMITTED, client, loss, offset);
  }

  private boolean isKnown(Kind kind, Client client, Loss loss, long offset) {
    return state.known.contains(kind, client, loss.partition(), offset);
  }

  /** Notes a member that a restore lacks, or that joined just before the removal. */
  public void onUnknownMember(Session session, String clientId) {
    state.resets.onUnknownMember(client(session, clientId));
  }

  /**
   * KafkaJS resets by deleting its commit, and a rebalance can then move the partition. Returns
   * true if that starts a reset.
   */
  public boolean onDeletedCommit(String group, PartitionId id) {
    if (watched(id).isEmpty()) {
      return false;
    }
    state.resets.onDeletedCommit(group, id);
    return true;
  }

  /** Notes that a client has asked for the commit to resume from. Returns true if it will reset. */
  public boolean onOffsetFetch(
      Session session, String clientId, String group, FetchedOffset result) {
    if (!mayReset()) {
      return false;
    }
    Client client = client(session, clientId);
    PartitionId id = result.partition();
    long commit = result.commit().map(found -> found.offset()).orElse(-1L);
    watched(id).ifPresent(loss -> state.commits.onOffsetFetch(client, group, loss, commit));
    if (commit < 0) {
      return state.resets.onMissingCommit(session.positions(), client, group, id);
    }
    state.resets.onFoundCommit(session.positions(), client, id, commit);
    return false;
  }

  /** A consumer that was paused throughout the check resets after it. */
  private boolean mayReset() {
    return isWatching() || state.resets.isActive();
  }

  /** Notes a committed offset that a client has received, and may fetch from. */
  public void onCommitLookup(
      Session session, String clientId, String group, PartitionId id, long offset) {
    if (!state.isActive()) {
      return;
    }
    Client client = client(session, clientId);
    boolean resumes =
        session.positions().identity.isMemberOf(group)
            || store.recentLosses().removal().contains(group, client);
    Loss loss = watched(id).orElse(null);
    if (loss != null) {
      // Another group's commit among the new records says no more than a lag check.
      resumes |=
          offset <= loss.end()
              || state.commits.hasResumed(client, group, loss)
              || isKnown(Kind.OWN_COMMIT, inGroup(client, group), loss, offset);
      remember(
          new Position(resumes ? Kind.COMMITTED : Kind.GIVEN, client, id, loss.epoch(), offset));
    }
    if (state.paused.onCommitLookup(client, id, offset, resumes) || resumes) {
      state.resets.admit(client, id, offset);
    }
  }

  /** Notes a result of ListOffsets, and returns the offset to report; see {@link PendingResets}. */
  public long onListed(
      Session session, String clientId, Partition partition, long found, boolean isLatest) {
    if (!mayReset()) {
      return found;
    }
    ConnectionPositions connection = session.positions();
    Client client = client(session, clientId);
    PartitionId id = partition.id();
    long offset = found;
    if (isLatest) {
      long limit = state.resets.onEndLookup(connection, client, id);
      offset = Math.min(found, Math.max(limit, partition.snapshot().start()));
    } else {
      state.resets.onOtherLookup(connection, client, id);
      if (found > partition.snapshot().start()) {
        state.resets.admit(client, id, found);
      }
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
      state.known.add(position);
    }
  }

  private static Client client(Session session, String clientId) {
    return new Client(session.caller().host(), clientId.hashCode());
  }

  private static Client inGroup(Client client, String group) {
    return new Client(client.host(), 31 * client.clientIdHash() + group.hashCode());
  }
}
