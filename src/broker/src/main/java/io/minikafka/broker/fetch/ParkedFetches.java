package io.minikafka.broker.fetch;

import io.minikafka.limit.Holder;
import io.minikafka.limit.LimitUse;
import io.minikafka.limit.LimitWarnings;
import io.minikafka.limit.SharedLimit;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.Partition;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A bounded registry of the fetches that wait for records, by partition. Thread-safe.
 *
 * <p>No wake-up is lost. A fetch registers here, checks its partitions again and only then waits. A
 * partition makes records visible before it calls {@link #wake}. So either the fetch sees the
 * records, or the partition sees the fetch. A fetch in a {@link FetchSession} is woken through that
 * session.
 */
public final class ParkedFetches {
  /** A fetch counts once toward the limit, and once more for each group of this many partitions. */
  private static final int PARTITIONS_OF_PLACE = 32;

  /** A connection may park at least this many fetches, if the total limit allows. */
  private static final int LEAST_SHARE = 16;

  private final int limit;
  private final Set<FetchRun<?>> parked = ConcurrentHashMap.newKeySet();
  private final AtomicInteger places = new AtomicInteger();

  /**
   * The parked fetches of each partition. A set is never empty, and changes only inside the map's
   * atomic operations.
   */
  private final Map<Partition, Set<FetchRun<?>>> byPartition = new ConcurrentHashMap<>();

  private final LimitWarnings warnings;
  private volatile boolean stopped;

  final FetchSessions sessions = new FetchSessions();
  final SessionMemory sessionMemory;
  final UnpackedRecords unpacked = new UnpackedRecords();

  /**
   * Reads the bucket for all sessions of one request. With a reader for each, its download would be
   * cancelled when the request ends, and the cache could drop a part after every record.
   */
  final NonBlockingReader requestReader = new NonBlockingReader();

  public ParkedFetches(int limit, SessionMemory sessionMemory, LongSupplier nanoTime) {
    this.warnings = new LimitWarnings(nanoTime);
    this.sessionMemory = sessionMemory;
    this.limit = limit;
  }

  /** Wakes the partition's fetches, because new records are visible or a download has ended. */
  public void wake(Partition partition) {
    sessions.of(partition).forEach(entry -> entry.signal(FetchRun::wake));
    if (places.get() > 0) {
      waiting(partition).forEach(FetchRun::wake);
    }
  }

  /**
   * Completes the fetches of a deleted or repaired partition. Their responses show its new state.
   */
  public void finishFetchesOf(Partition partition) {
    sessions.of(partition).forEach(entry -> entry.signal(FetchRun::finish));
    waiting(partition).forEach(FetchRun::finish);
  }

  /**
   * At shutdown, completes all parked fetches with the available records, and keeps later fetches
   * from waiting.
   */
  public void stop() {
    stopped = true;
    unpacked.stop();
    parked.forEach(FetchRun::finish);
  }

  public int count() {
    return parked.size();
  }

  public Stream<LimitUse> highUse() {
    return LimitUse.ifHigh((double) places.get() / limit, this::holder);
  }

  private Holder holder() {
    return Holder.ofAddresses(
        SharedLimit.PARKED_FETCHES,
        "minikafka.net.max-parked-fetches",
        parked.stream()
            .collect(
                Collectors.groupingBy(
                    FetchRun::clientHost, Collectors.summingLong(ParkedFetches::placesOf))));
  }

  int limit() {
    return limit;
  }

  /** Returns how many fetches one connection may park, so that it cannot crowd out the others. */
  int limitPerConnection() {
    return Math.min(limit, Math.max(LEAST_SHARE, limit / 100));
  }

  /** Registers a fetch, or returns false if that would exceed the limit. */
  boolean park(FetchRun<?> fetch) {
    int taken = placesOf(fetch);
    // A fetch that exceeds the limit by itself may park if no other is parked.
    if (places.addAndGet(taken) > Math.max(limit, taken)) {
      places.addAndGet(-taken);
      warnings.refused(SharedLimit.PARKED_FETCHES, "to let a fetch wait", this::holder);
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
