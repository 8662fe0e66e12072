package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.groups.GroupLag;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.Status;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

/**
 * Group metrics from the last sample, so that a scrape never waits for the coordinator or the disk.
 * Any thread; one sample at a time.
 */
public final class GroupGauges {
  private final Coordinator coordinator;
  private final LagMeters lags;

  private volatile double usage;
  private volatile Totals totals = new Totals(0, 0, 0);

  private record Totals(int groups, long members, long generations) {
    Totals and(GroupLag lag) {
      return new Totals(
          groups + 1, members + lag.summary().members(), generations + lag.summary().generation());
    }
  }

  /**
   * Registers the gauges.
   *
   * @param maxPartitions the limit on group partitions with their own series, and also on groups
   * @param summaryBytes the heap for the lag summaries of groups
   */
  public GroupGauges(
      MeterRegistry registry,
      Coordinator coordinator,
      int maxPartitions,
      long summaryBytes,
      InstantSource clock,
      long offsetsRetentionMs) {
    this.coordinator = coordinator;
    Meters meters = new Meters(registry);
    meters.gauge(MeterNames.GROUP_CAPACITY, () -> usage);
    meters.gauge(MeterNames.GROUPS, () -> totals.groups);
    meters.gauge(MeterNames.GROUP_MEMBERS, () -> totals.members);
    meters.gauge(MeterNames.GROUP_GENERATIONS, () -> totals.generations);
    meters.gauge(MeterNames.COORDINATOR_MAILBOX, coordinator::mailboxDepth);
    meters.gauge(
        MeterNames.GROUPS_SERVED, () -> coordinator.status() instanceof Status.Serving ? 1 : 0);
    this.lags = new LagMeters(registry, maxPartitions, summaryBytes, clock, offsetsRetentionMs);
  }

  /**
   * Takes a new sample.
   *
   * @return completes when sampling ends, never exceptionally; a failure removes the lag series
   */
  public CompletableFuture<Void> refresh(GroupInspection inspection) {
    var _ = coordinator.usage().thenAccept(sampled -> usage = sampled);
    Sample sample = new Sample();
    lags.begin();
    return inspection
        .sample(sample::add)
        .handle((refusal, failure) -> {
          if (failure == null && refusal.isEmpty()) {
            totals = sample.seen;
            lags.end();
          } else {
            lags.forget();
          }
          return null;
        });
  }

  /** Accumulates one sample. One thread at a time. */
  private final class Sample {
    private volatile Totals seen = new Totals(0, 0, 0);

    void add(GroupLag lag) {
      seen = seen.and(lag);
      lags.add(lag);
    }
  }
}
