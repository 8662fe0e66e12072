package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.partition.Partition;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects consumers whose position is in the history that a restore lost. They would skip the
 * records that now have those offsets. Any thread.
 *
 * <p>Kafka clients that know leader epochs validate their own positions, and native clients send
 * the log epoch of their last batch. An older Kafka client sends nothing, but one that outlived the
 * restore reconnects soon. For {@link #WATCH_TIME} its fetch beyond the restored end is therefore
 * accepted only if this broker gave it that position.
 */
public final class StalePositions {
  static final Duration WATCH_TIME = Duration.ofMinutes(10);

  /** About 2 MiB. With more positions than this, all fetches are accepted. */
  private static final int MAX_KNOWN = 20_000;

  private static final long REFUSED = -1;

  /** A position that a client may use on any of its connections. */
  private record Known(String host, int clientIdHash, PartitionId partition, long offset) {}

  private final LeaderEpochs epochs;
  private final Timers timers;
  private final long startNanos;
  private final Set<Known> known = ConcurrentHashMap.newKeySet();

  /** How many consumers are about to apply auto.offset.reset; they can share a client ID. */
  private final Map<Known, Integer> resetting = new ConcurrentHashMap<>();

  private volatile boolean watching;

  /**
   * @param justRestored whether this is the first start since the latest restore
   */
  public StalePositions(LeaderEpochs epochs, boolean justRestored, Timers timers) {
    this.epochs = epochs;
    this.timers = timers;
    this.startNanos = timers.nanoTime();
    this.watching = justRestored;
  }

  public LeaderEpochs epochs() {
    return epochs;
  }

  /** For a native fetch: where the history that it has read diverges, if that is before it. */
  Optional<LeaderEpochs.End> divergence(
      Session session, Partition partition, long offset, int lastEpoch) {
    if (epochs.current() <= 0 || lastEpoch >= epochs.current()) {
      return Optional.empty();
    }
    PartitionId id = partition.id();
    // Gaps have no epoch, so a reader can pass the restored end and still send an older one.
    Optional<LeaderEpochs.End> divergence =
        epochs
            .endOf(id, lastEpoch)
            .filter(end -> lastEpoch > 0 && offset > end.offset())
            .filter(_ -> !session.validPositions.containsKey(id))
            .filter(end -> !hasOnlyGaps(partition, end.offset(), offset));
    if (divergence.isEmpty() && offset <= epochs.restoredEnd(id)) {
      session.validPositions.putIfAbsent(id, offset);
    }
    return divergence;
  }

  private static boolean hasOnlyGaps(Partition partition, long from, long to) {
    return to <= partition.lastStableOffset()
        && partition.transactionIndex().committedRecordsEnd() <= from;
  }

  /** Whether {@link #accepts} can return false. */
  public boolean isWatching() {
    if (watching
        && (timers.nanoTime() - startNanos > WATCH_TIME.toNanos()
            || known.size() + resetting.size() > MAX_KNOWN)) {
      watching = false;
      known.clear();
      resetting.clear();
    }
    return watching;
  }

  /** For a Kafka fetch without a leader epoch. A refused client gets OFFSET_OUT_OF_RANGE. */
  public boolean accepts(Session session, String clientId, PartitionId id, long offset) {
    if (!isWatching()) {
      return true;
    }
    long previous = session.validPositions.getOrDefault(id, REFUSED);
    Known position = position(session, clientId, id, offset);
    if (previous == REFUSED && offset > epochs.restoredEnd(id) && !known.contains(position)) {
      session.validPositions.put(id, REFUSED);
      return false;
    }
    // If the connection breaks, the client repeats this fetch on the next one.
    known.remove(position(session, clientId, id, previous));
    known.add(position);
    session.validPositions.put(id, offset);
    return true;
  }

  /** Notes that a member that the restore removed has found no commit to resume from. */
  public void onMissingCommit(Session session, String clientId, PartitionId id) {
    if (isWatching()) {
      resetting.merge(position(session, clientId, id, REFUSED), 1, Integer::sum);
    }
  }

  /**
   * The end offset to report to a client. One that was just refused, or has found no commit, is
   * applying {@code auto.offset.reset=latest}, and must continue at the restored end instead.
   */
  public long latest(Session session, String clientId, Partition partition, long end) {
    return isWatching()
            && (session.validPositions.remove(partition.id(), REFUSED)
                || resetting.containsKey(position(session, clientId, partition.id(), REFUSED)))
        ? Math.min(end, Math.max(epochs.restoredEnd(partition.id()), partition.snapshot().start()))
        : end;
  }

  /** Notes a result of ListOffsets, which ends a reset. */
  public void onListed(Session session, String clientId, PartitionId id, long offset) {
    if (isWatching()) {
      resetting.computeIfPresent(
          position(session, clientId, id, REFUSED), (_, count) -> count > 1 ? count - 1 : null);
      onLookup(session, clientId, id, offset);
    }
  }

  /** Notes an offset that a Kafka client has looked up, and may fetch from. */
  public void onLookup(Session session, String clientId, PartitionId id, long offset) {
    if (isWatching() && offset > epochs.restoredEnd(id)) {
      known.add(position(session, clientId, id, offset));
    }
  }

  private static Known position(Session session, String clientId, PartitionId id, long offset) {
    return new Known(session.caller().host(), clientId.hashCode(), id, offset);
  }
}
