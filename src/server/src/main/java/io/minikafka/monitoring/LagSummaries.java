package io.minikafka.monitoring;

import io.minikafka.broker.groups.GroupLag;
import io.minikafka.broker.groups.LagSeries;
import io.minikafka.broker.groups.PartitionLag;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;

/**
 * Two series for each group, which the alerts use. They bypass Micrometer, whose 1 KiB per series
 * would not let every group have them. Any thread; samples are taken as in {@link LagMeters}.
 */
final class LagSummaries extends Collector {
  /** A summary, its entries in {@link LagSeries}, and its two samples during a scrape. */
  static final int GROUP_BYTES = 280;

  // Guarded by this.
  private final LagSeries<String, Summary> byGroup;

  private static final class Summary {
    double seconds;
    double deletedUnread;
  }

  LagSummaries(long limitBytes, long marginMs) {
    byGroup = new LagSeries<>(limitBytes / GROUP_BYTES, marginMs, _ -> {});
  }

  static boolean isMeasured(PartitionLag partition) {
    return partition.isFromCommit() && partition.lagRecords().isPresent();
  }

  /** Returns false if the group has a lag, and the limit leaves no summary for it. */
  synchronized boolean add(GroupLag lag) {
    List<PartitionLag> known = lag.partitions().stream().filter(LagSummaries::isMeasured).toList();
    if (known.isEmpty()) {
      return true;
    }
    Summary summary = byGroup.claim(lag.summary().group(), lag.lastUsedMs(), Summary::new);
    if (summary == null) {
      return false;
    }
    summary.seconds =
        known.stream()
                .flatMapToLong(one -> one.lagMs().stream())
                .asDoubleStream()
                .max()
                .orElse(Double.NaN)
            / MILLISECONDS_PER_SECOND;
    summary.deletedUnread = (double) known.stream().mapToLong(PartitionLag::deletedUnread).sum();
    return true;
  }

  synchronized void endSample() {
    byGroup.endSample();
  }

  synchronized void clear() {
    byGroup.clear();
  }

  @Override
  public synchronized List<MetricFamilySamples> collect() {
    var seconds =
        new GaugeMetricFamily(
            "minikafka_group_summary_lag_seconds",
            "Age of the oldest unread record in all partitions of a group.",
            List.of("group"));
    var deleted =
        new GaugeMetricFamily(
            "minikafka_group_summary_deleted_unread_records",
            "Offsets deleted before a group read them, in all its partitions.",
            List.of("group"));
    byGroup.forEach((group, summary) -> {
      List<String> labels = List.of(group);
      seconds.addMetric(labels, summary.seconds);
      deleted.addMetric(labels, summary.deletedUnread);
    });
    return seconds.samples.isEmpty() ? List.of() : List.of(seconds, deleted);
  }
}
