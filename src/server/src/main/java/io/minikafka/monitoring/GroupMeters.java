package io.minikafka.monitoring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.minikafka.EngineObserver;

/** Counts the coordinator's events. Any thread; never blocks. */
public final class GroupMeters implements EngineObserver {
  private static final double MS_PER_SECOND = 1e3;
  private static final double NANOS_PER_SECOND = 1e9;

  private final Counter commits;
  private final Counter clamped;
  private final Counter expired;
  private final Counter outOfAttempts;
  private final Counter evictedGroups;
  private final Counter evictedIds;
  private final Timer rebalance;
  private final Counter overtaken;
  private final Counter moved;
  private final Counter failures;
  private final Counter stalls;

  private volatile double loadSeconds = Double.NaN;
  private volatile long loadedRecords;

  public GroupMeters(MeterRegistry registry) {
    Meters meters = new Meters(registry);
    commits = meters.counter(MeterNames.COMMITS);
    clamped = meters.counter(MeterNames.COMMITS_CLAMPED);
    expired = meters.counter(MeterNames.COMMITS_EXPIRED);
    outOfAttempts = meters.counter(MeterNames.OUT_OF_ATTEMPTS);
    evictedGroups = meters.counter(MeterNames.GROUPS_EVICTED);
    evictedIds = meters.counter(MeterNames.TRANSACTIONAL_IDS_EVICTED);
    rebalance = meters.timer(MeterNames.REBALANCE);
    overtaken = meters.counter(MeterNames.REBALANCES_OVERTAKEN);
    moved = meters.counter(MeterNames.PARTITIONS_MOVED);
    failures = meters.counter(MeterNames.GROUP_FAILURES);
    stalls = meters.counter(MeterNames.GROUP_STALLS);
    meters.gauge(MeterNames.GROUPS_LOAD_SECONDS, () -> loadSeconds);
    meters.gauge(MeterNames.GROUPS_LOADED_RECORDS, () -> loadedRecords);
  }

  @Override
  public void onCommits(int partitions) {
    commits.increment(partitions);
  }

  @Override
  public void onCommitClamped() {
    clamped.increment();
  }

  @Override
  public void onCommitExpired() {
    expired.increment();
  }

  @Override
  public void onOutOfAttempts(long records) {
    outOfAttempts.increment((double) records);
  }

  @Override
  public void onGroupEvicted() {
    evictedGroups.increment();
  }

  @Override
  public void onTransactionalIdEvicted() {
    evictedIds.increment();
  }

  @Override
  public void onRebalanced(int partitionsMoved, long durationMs) {
    moved.increment(partitionsMoved);
    if (durationMs < 0) {
      overtaken.increment();
    } else {
      rebalance.record(durationMs, MILLISECONDS);
    }
  }

  @Override
  public void onGroupsLoaded(long records, long bytes, long nanos) {
    loadedRecords = records;
    loadSeconds = nanos / NANOS_PER_SECOND;
  }

  @Override
  public void onGroupsFailed() {
    failures.increment();
  }

  @Override
  public void onGroupsStalled(long ms) {
    stalls.increment(ms / MS_PER_SECOND);
  }
}
