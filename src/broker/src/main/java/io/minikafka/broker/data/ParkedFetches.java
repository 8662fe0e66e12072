package io.minikafka.broker.data;

import io.minikafka.partition.Partition;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The fetches that wait for records, by partition. Bounded.
 *
 * <p>Nothing is lost: a fetch is entered here before it looks at its partitions for the last time
 * before it waits, and a partition makes records visible before it calls {@link #wake}. Whichever
 * comes second sees the other. A fetch in a {@link FetchSession} is woken through that session.
 *
 * <p>Any thread.
 */
public final class ParkedFetches {
  /** A fetch that waits for more partitions takes another place for each so many. */
  private static final int PARTITIONS_OF_PLACE = 32;

  /** So many may wait on one connection where there are few places in all. */
  private static final int LEAST_SHARE = 16;

  private final int limit;
  private final Set<FetchRun<?>> parked = ConcurrentHashMap.newKeySet();
  private final AtomicInteger places = new AtomicInteger();

  /** Sets are never empty; they change only inside the map's atomic operations. */
  private final Map<Partition, Set<FetchRun<?>>> byPartition = new ConcurrentHashMap<>();

  private volatile boolean stopped;

  final FetchSessions sessions;
  final ShareWatches shareWatches = new ShareWatches();
  final ActiveShareFetches shareFetches = new ActiveShareFetches();

  /** {@code sessionBytes} limits the heap of all fetch sessions. */
  public ParkedFetches(int limit, long sessionBytes) {
    this.sessions = new FetchSessions(sessionBytes);
    this.limit = limit;
  }

  /** Records of the partition became visible. */
  public void wake(Partition partition) {
    shareWatches.wake(partition.id());
    sessions.of(partition).forEach(entry -> entry.signal(FetchRun::wake));
    if (places.get() > 0) {
      waiting(partition).forEach(FetchRun::wake);
    }
  }

  /** The partition is gone, or cannot be read any more: the answers say so. */
  public void wakeForGood(Partition partition) {
    sessions.of(partition).forEach(entry -> entry.signal(FetchRun::finish));
    waiting(partition).forEach(FetchRun::finish);
  }

  /** Answers all that wait with what is there, and lets nothing wait any more: the broker stops. */
  public void stop() {
    stopped = true;
    parked.forEach(FetchRun::finish);
  }

  /** Fetches that wait now. */
  public int count() {
    return parked.size();
  }

  int limit() {
    return limit;
  }

  /** How many of them may be of one connection, so that none takes the places of all others. */
  int share() {
    return Math.min(limit, Math.max(LEAST_SHARE, limit / 100));
  }

  /**
   * @return false, and nothing was done, if as many wait as may
   */
  boolean park(FetchRun<?> fetch) {
    int taken = placesOf(fetch);
    // Alone, the largest may wait, too.
    if (places.addAndGet(taken) > Math.max(limit, taken)) {
      places.addAndGet(-taken);
      return false;
    }
    parked.add(fetch);
    for (Partition partition : fetch.watched()) {
      byPartition.compute(
          partition,
          (key, fetches) -> {
            Set<FetchRun<?>> grown = fetches == null ? ConcurrentHashMap.newKeySet() : fetches;
            grown.add(fetch);
            return grown;
          });
    }
    if (stopped) {
      fetch.finish();
    }
    return true;
  }

  void unpark(FetchRun<?> fetch) {
    for (Partition partition : fetch.watched()) {
      byPartition.computeIfPresent(
          partition,
          (key, fetches) -> {
            fetches.remove(fetch);
            return fetches.isEmpty() ? null : fetches;
          });
    }
    parked.remove(fetch);
    places.addAndGet(-placesOf(fetch));
  }

  private static int placesOf(FetchRun<?> fetch) {
    return 1 + fetch.watched().size() / PARTITIONS_OF_PLACE;
  }

  private Set<FetchRun<?>> waiting(Partition partition) {
    return byPartition.getOrDefault(partition, Set.of());
  }
}
