package io.minikafka.membership;

import io.minikafka.membership.node.ClockSample;
import io.minikafka.membership.node.NodeReport;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The wall clock of a cluster's broker: its machine's clock, kept within {@link #TOLERANCE_MS} of
 * the cluster's time. Any thread may read it; one thread at a time updates it.
 *
 * <p>The cluster's time is the median of the storage nodes' clocks. Brokers have no vote, because
 * one that shares a machine with a storage node would give that machine two. Between updates the
 * time follows the monotonic clock, so a jump of the machine's clock never gets through.
 */
public final class ClusterClock implements InstantSource {
  /** Twice the largest error in comparing two samples. */
  static final long TOLERANCE_MS = 2_000;

  /** One clock alone could be the wrong one. */
  private static final int MIN_VOTES = 2;

  private static final long UNSET = Long.MIN_VALUE;

  private final InstantSource machine;
  private final LongSupplier monotonicMs;

  /** The cluster's time minus the monotonic clock. */
  private volatile long originMs = UNSET;

  private volatile boolean setByStorageNodes;

  public ClusterClock(InstantSource machine, LongSupplier monotonicMs) {
    this.machine = machine;
    this.monotonicMs = monotonicMs;
  }

  @Override
  public long millis() {
    long origin = originMs;
    if (origin == UNSET) {
      return machine.millis();
    }
    long clusterMs = origin + monotonicMs.getAsLong();
    return Math.clamp(machine.millis(), clusterMs - TOLERANCE_MS, clusterMs + TOLERANCE_MS);
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  public boolean isSetByStorageNodes() {
    return setByStorageNodes;
  }

  /**
   * Sets the cluster's time from the reports, which are keyed by the names of their nodes.
   *
   * @param own this broker's latest sample
   * @return how far each node's clock is ahead; empty if too few samples can be compared
   */
  public Optional<SortedMap<String, Long>> update(
      ClockSample own, Map<String, NodeReport> storageNodes, Map<String, NodeReport> brokers) {
    SortedMap<String, Long> votes = readings(own, storageNodes);
    SortedMap<String, Long> clocks = readings(own, brokers);
    boolean storageNodesVote = storageNodes.size() >= MIN_VOTES || setByStorageNodes;
    if (!storageNodesVote) {
      // Plain bookies write no reports.
      votes = new TreeMap<>(clocks);
      votes.put("ZooKeeper's leader", own.serverMs());
    }
    if (votes.size() < MIN_VOTES) {
      return Optional.empty();
    }
    long expectedMs = originMs == UNSET ? own.wallMs() : originMs + own.monotonicMs();
    long clusterMs = median(votes.values(), expectedMs);
    originMs = clusterMs - own.monotonicMs();
    setByStorageNodes = storageNodesVote;
    clocks.putAll(votes);
    clocks.replaceAll((_, wallMs) -> wallMs - clusterMs);
    return Optional.of(Collections.unmodifiableSortedMap(clocks));
  }

  /**
   * Sets the cluster's time to that of the bucket's server. That needs no vote: the server refuses
   * a broker whose clock is more than 15 minutes from its own.
   *
   * @return how far each broker's clock is ahead
   */
  public SortedMap<String, Long> followServer(ClockSample own, Map<String, NodeReport> brokers) {
    originMs = own.serverMs() - own.monotonicMs();
    SortedMap<String, Long> offsets = new TreeMap<>();
    brokers.forEach((name, report) ->
        report.clock().ifPresent(one -> offsets.put(name, one.wallMs() - one.serverMs())));
    return offsets;
  }

  private static SortedMap<String, Long> readings(ClockSample own, Map<String, NodeReport> nodes) {
    SortedMap<String, Long> readings = new TreeMap<>();
    nodes.forEach((name, report) ->
        report
            .clock()
            .filter(own::isComparableTo)
            .ifPresent(sample -> readings.put(name, sample.wallMsAt(own))));
    return readings;
  }

  /** With an even number of votes, any time between the middle two is a median. */
  private static long median(Collection<Long> votes, long preferredMs) {
    long[] sorted = votes.stream().mapToLong(Long::longValue).sorted().toArray();
    return Math.clamp(preferredMs, sorted[(sorted.length - 1) / 2], sorted[sorted.length / 2]);
  }
}
