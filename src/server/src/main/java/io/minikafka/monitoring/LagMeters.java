package io.minikafka.monitoring;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.minikafka.TopicPartition;
import io.minikafka.broker.groups.GroupLag;
import io.minikafka.broker.groups.LagSeries;
import io.minikafka.broker.groups.PartitionLag;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Consumer lag from the last sample. The numbers of partitions and of groups are limited, because
 * every series has a cost in the monitoring system. Groups in recent use come first. A series that
 * is absent from a sample is removed.
 *
 * <p>To take a sample, call {@link #begin}, {@link #add} for each group, and then {@link #end} or
 * {@link #forget}. Any thread; one sample at a time.
 */
final class LagMeters {
  private static final double MS_PER_SECOND = 1e3;
  private static final List<MeterNames> OF_PARTITION =
      List.of(
          MeterNames.GROUP_LAG_RECORDS,
          MeterNames.GROUP_LAG_SECONDS,
          MeterNames.GROUP_DELETED_UNREAD);

  private final Meters meters;
  private final InstantSource clock;
  private final long offsetsRetentionMs;
  private final LagSummaries summaries;
  private final QueueSummaries queues;
  private volatile int unmeasured;
  private volatile int unmeasuredGroups;

  // Guarded by this. The keys are the labels' values.
  private final LagSeries<List<String>, Row> partitions;
  private final LagSeries<List<String>, Row> groups;
  private final LagSeries<List<String>, Row> shareGroups;
  private int leftOut;
  private int groupsLeftOut;

  /** The gauges of one partition or group. */
  private final class Row {
    private final List<Meter> gauges;
    private volatile double[] values;

    Row(List<MeterNames> names, List<String> labels, double[] initial) {
      values = initial;
      gauges =
          IntStream.range(0, names.size())
              .<Meter>mapToObj(
                  i -> meters.gauge(names.get(i), () -> values[i], labels.toArray(String[]::new)))
              .toList();
    }

    void remove() {
      gauges.forEach(meters::remove);
    }
  }

  /**
   * @param max the limit on partitions with their own series, and also on groups
   * @param summaryBytes the heap for the summaries of lag, and again for those of queues. The other
   *     limit affects them only if it is 0.
   */
  LagMeters(
      MeterRegistry registry,
      int max,
      long summaryBytes,
      InstantSource clock,
      long offsetsRetentionMs) {
    this.meters = new Meters(registry);
    this.clock = clock;
    this.offsetsRetentionMs = offsetsRetentionMs;
    long marginMs = Math.min(LagSeries.MARGIN_MS, offsetsRetentionMs);
    partitions = new LagSeries<>(max, marginMs, Row::remove);
    groups = new LagSeries<>(max, marginMs, Row::remove);
    shareGroups = new LagSeries<>(max, marginMs, Row::remove);
    meters.gauge(MeterNames.GROUP_LAG_UNMEASURED, () -> unmeasured);
    meters.gauge(MeterNames.GROUPS_UNMEASURED, () -> unmeasuredGroups);
    summaries = new LagSummaries(max == 0 ? 0 : summaryBytes, marginMs);
    queues = new QueueSummaries(max == 0 ? 0 : summaryBytes, marginMs);
    exportSummaries(registry);
  }

  @SuppressWarnings("deprecation") // Quarkus uses this registry.
  private void exportSummaries(MeterRegistry registry) {
    if (registry instanceof CompositeMeterRegistry composite) {
      composite.getRegistries().forEach(this::exportSummaries);
    } else if (registry instanceof PrometheusMeterRegistry prometheus) {
      prometheus.getPrometheusRegistry().register(summaries);
      prometheus.getPrometheusRegistry().register(queues);
    }
  }

  synchronized void begin() {
    leftOut = 0;
    groupsLeftOut = 0;
  }

  synchronized void add(GroupLag lag) {
    String group = lag.summary().group();
    set(groups, lag, List.of(MeterNames.GROUP_UNCOMMITTED), List.of(group), lag.uncommitted());
    if (lag.summary().isShareGroup()) {
      set(
          shareGroups,
          lag,
          List.of(MeterNames.GROUP_IN_FLIGHT),
          List.of(group),
          (double) lag.inFlight());
    }
    // Kafka would have deleted such a group, so its missing series are not worth an alert.
    boolean abandoned = lag.lastUsedMs() < clock.millis() - offsetsRetentionMs;
    boolean hasLag = summaries.add(lag);
    boolean hasCounts = queues.add(lag, clock.millis());
    if (!(hasLag && hasCounts) && !abandoned) {
      groupsLeftOut++;
    }
    for (PartitionLag partition : lag.partitions()) {
      if (LagSummaries.isMeasured(partition) && !set(lag, partition) && !abandoned) {
        leftOut++;
      }
    }
  }

  private boolean set(GroupLag lag, PartitionLag partition) {
    TopicPartition name = partition.partition();
    OptionalLong ms = partition.lagMs();
    return set(
        partitions,
        lag,
        OF_PARTITION,
        List.of(lag.summary().group(), name.topic(), String.valueOf(name.partition())),
        (double) partition.lagRecords().orElseThrow(),
        ms.isPresent() ? ms.getAsLong() / MS_PER_SECOND : Double.NaN,
        (double) partition.deletedUnread());
  }

  /** Returns false if the limit leaves no series for it. */
  private boolean set(
      LagSeries<List<String>, Row> rows,
      GroupLag lag,
      List<MeterNames> names,
      List<String> labels,
      double... values) {
    Row row = rows.claim(labels, lag.lastUsedMs(), () -> new Row(names, labels, values));
    if (row != null) {
      row.values = values;
    }
    return row != null;
  }

  /** Ends a sample that covered all groups. */
  synchronized void end() {
    List.of(partitions, groups, shareGroups).forEach(LagSeries::endSample);
    summaries.endSample();
    queues.endSample();
    unmeasured = leftOut;
    unmeasuredGroups = groupsLeftOut;
  }

  /** Removes all series while groups are unavailable: no value is better than a stale one. */
  synchronized void forget() {
    List.of(partitions, groups, shareGroups).forEach(LagSeries::clear);
    summaries.clear();
    queues.clear();
    unmeasured = 0;
    unmeasuredGroups = 0;
  }
}
