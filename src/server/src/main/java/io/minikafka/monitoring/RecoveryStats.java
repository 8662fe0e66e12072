package io.minikafka.monitoring;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.broker.BrokerFacts.Recovery;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Totals the results of recovery for the startup log line. Any thread. */
public final class RecoveryStats implements EngineObserver {
  private final AtomicLong scannedBytes = new AtomicLong();
  private final AtomicLong cutBytes = new AtomicLong();
  private final AtomicInteger damagedRanges = new AtomicInteger();

  /** NaN until recovery ends. */
  private volatile double seconds = Double.NaN;

  @Override
  public void onRecovered(PartitionId partition, long end, long scanned, long cut, int damaged) {
    scannedBytes.addAndGet(scanned);
    cutBytes.addAndGet(cut);
    damagedRanges.addAndGet(damaged);
  }

  /** Returns the totals. Call when recovery has ended. */
  public Recovery end(int topics, int partitions, long offline, long nanos) {
    seconds = nanos / 1e9;
    return new Recovery(
        topics,
        partitions,
        scannedBytes.get(),
        cutBytes.get(),
        damagedRanges.get(),
        (int) offline,
        nanos);
  }

  public double seconds() {
    return seconds;
  }
}
