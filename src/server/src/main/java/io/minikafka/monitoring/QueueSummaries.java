package io.minikafka.monitoring;

import io.minikafka.broker.groups.GroupLag;
import io.minikafka.broker.groups.LagSeries;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.QueueStatus;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The series of each queue. Like {@link LagSummaries}, they bypass Micrometer to save memory. Any
 * thread; samples are taken as in {@link LagMeters}.
 */
final class QueueSummaries extends Collector {
  /** A summary, its entries in {@link LagSeries}, and its nine samples during a scrape. */
  static final int QUEUE_BYTES = 860;

  // Guarded by this.
  private final LagSeries<String, Summary> byGroup;

  private static final class Summary {
    JobCounts counts = JobCounts.NONE;
    double unattendedSeconds;
    double pausedSeconds;
    double failureAgeSeconds;
    boolean isStopped;
    long forgotten;
  }

  QueueSummaries(long limitBytes, long marginMs) {
    byGroup = new LagSeries<>(limitBytes / QUEUE_BYTES, marginMs, _ -> {});
  }

  /** Returns false if the group is a queue, and the limit leaves no summary for it. */
  synchronized boolean add(GroupLag lag, long nowMs) {
    if (lag.queue().isEmpty()) {
      return true;
    }
    QueueStatus queue = lag.queue().get();
    Summary summary = byGroup.claim(queue.group(), lag.lastUsedMs(), Summary::new);
    if (summary == null) {
      return false;
    }
    summary.counts = queue.total();
    summary.unattendedSeconds = lag.unattendedMs() / MILLISECONDS_PER_SECOND;
    summary.pausedSeconds = secondsSince(queue.pausedAtMs(), nowMs);
    summary.failureAgeSeconds = secondsSince(queue.lastFailureMs(), nowMs);
    summary.isStopped = queue.stopped().isPresent();
    summary.forgotten = queue.forgotten();
    return true;
  }

  private static double secondsSince(OptionalLong ms, long nowMs) {
    return ms.isEmpty()
        ? Double.NaN
        : Math.max(0, nowMs - ms.getAsLong()) / MILLISECONDS_PER_SECOND;
  }

  synchronized void endSample() {
    byGroup.endSample();
  }

  synchronized void clear() {
    byGroup.clear();
  }

  @Override
  public synchronized List<MetricFamilySamples> collect() {
    var jobs =
        gauge("jobs", "Jobs that are waiting, running, retrying or failed.", "group", "state");
    var unattended =
        gauge("unattended_seconds", "Age of the oldest job that has no worker, or 0.", "group");
    var paused = gauge("paused_seconds", "Time since the pause; absent without one.", "group");
    var failure =
        gauge(
            "failure_age_seconds",
            "Time since the newest failed job; absent without one.",
            "group");
    var stopped = gauge("stopped", "1 while a limit keeps new jobs from workers, or 0.", "group");
    var forgotten =
        gauge("forgotten_jobs", "Failed jobs that were forgotten for lack of space.", "group");
    byGroup.forEach((group, summary) -> {
      add(jobs, (double) summary.counts.waiting(), group, "waiting");
      add(jobs, (double) summary.counts.running(), group, "running");
      add(jobs, (double) summary.counts.retrying(), group, "retrying");
      add(jobs, (double) summary.counts.failed(), group, "failed");
      add(unattended, summary.unattendedSeconds, group);
      add(paused, summary.pausedSeconds, group);
      add(failure, summary.failureAgeSeconds, group);
      add(stopped, summary.isStopped ? 1 : 0, group);
      add(forgotten, (double) summary.forgotten, group);
    });
    return Stream.<MetricFamilySamples>of(jobs, unattended, paused, failure, stopped, forgotten)
        .filter(family -> !family.samples.isEmpty())
        .toList();
  }

  private static GaugeMetricFamily gauge(String name, String help, String... labels) {
    return new GaugeMetricFamily("minikafka_queue_" + name, help, List.of(labels));
  }

  private static void add(GaugeMetricFamily family, double value, String... labels) {
    if (!Double.isNaN(value)) {
      family.addMetric(List.of(labels), value);
    }
  }
}
