package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.Counted;
import io.minikafka.broker.HealthSources;
import io.minikafka.broker.topics.JobWarnings;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.Partition;
import io.minikafka.partition.Retention;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.Tiering;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Amounts;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Estimates when the disk is full, if each topic grows at its recent rate until its retention stops
 * it. The rates come from the append times in the logs, so they need no sampling and survive a
 * restart. Blocks.
 */
record DiskForecast(HealthSources sources, boolean hasBucket, Access access, JobWarnings jobs) {
  private static final long HOUR_MS = 3_600_000;
  private static final long DAY_MS = 24 * HOUR_MS;
  private static final long HORIZON_MS = 365 * DAY_MS;

  /** Limits the reads. Smaller topics are assumed to grow like these, relative to their size. */
  private static final int MEASURED_TOPICS = 20;

  /** {@code local} is what may stay on the disk, per partition. */
  private record Usage(Topic topic, long localBytes, Retention local) {
    boolean isUnlimited() {
      return local.asIndexed().equals(Retention.UNLIMITED);
    }

    boolean keepsAll() {
      return isUnlimited() && topic.finishedMs().isEmpty();
    }
  }

  private record Growth(Usage usage, double bytesPerMs, double weight) {
    double bytesAfter(long ms) {
      double limit =
          Math.min(
              bytesPerMs * (double) usage.local.ms(),
              (double) usage.local.bytes() * usage.topic.partitions().size());
      return weight * Math.clamp(limit - (double) usage.localBytes, 0, bytesPerMs * (double) ms);
    }
  }

  List<Finding> check(ClusterStatus status) throws IOException {
    if (status.bucket().isPresent()) {
      return List.of();
    }
    Capacity space = status.space().filter(known -> known.totalBytes() > 0).orElse(null);
    if (space == null) {
      return List.of(Check.RETENTION.unchecked("the free space is unknown"));
    }
    // A cluster's free space already excludes its reserve.
    long reserved =
        status.view() instanceof ClusterStatus.SingleNode
            ? sources.reservedBytes(space.totalBytes())
            : 0;
    long freeBytes = Math.max(0, space.freeBytes() - reserved);
    List<Usage> all =
        sources.topics().stream()
            .flatMap(this::usage)
            .sorted(Comparator.comparingLong(Usage::localBytes).reversed())
            .toList();
    // Measured apart, because large topics that have stopped growing must not hide unlimited ones.
    List<Growth> growing = measure(all.stream().filter(Usage::isUnlimited).toList());
    growing.addAll(measure(all.stream().filter(usage -> !usage.isUnlimited()).toList()));
    for (long ms = HOUR_MS; ms <= HORIZON_MS; ms += ms < 2 * DAY_MS ? HOUR_MS : DAY_MS) {
      if (bytesAfter(growing, ms) > freeBytes) {
        return List.of(finding(growing, ms, freeBytes));
      }
    }
    return List.of();
  }

  private static long bytesAfter(List<Growth> growing, long ms) {
    return (long) growing.stream().mapToDouble(one -> one.bytesAfter(ms)).sum();
  }

  private Finding finding(List<Growth> growing, long ms, long freeBytes) {
    Growth most = Collections.max(growing, Comparator.comparingDouble(one -> one.bytesAfter(ms)));
    String name = most.usage.topic.name();
    String when =
        "At the current rate, the disk is full within %s (%s left)."
            .formatted(
                ms < 2 * DAY_MS ? Counted.of(ms / HOUR_MS, "hour") : Counted.of(ms / DAY_MS, "day"),
                Amounts.size(freeBytes));
    if (!access.seesTopic(name) || !access.allows(DESCRIBE_CONFIGS, TOPIC, name)) {
      return Check.RETENTION.risky(
          when, StorageChecks.freeSpace(jobs, sources.topics(), StorageChecks.SHORTEN_RETENTION));
    }
    return Check.RETENTION
        .risky(
            "%s Topic %s grows by %s a day%s."
                .formatted(
                    when,
                    name,
                    Amounts.size((long) (most.bytesPerMs * DAY_MS)),
                    most.usage.keepsAll() ? " and keeps its records forever" : ""),
            fix(most.usage.topic))
        .about(name);
  }

  /** Only a shorter {@code retention.ms} can delete jobs that have not run. */
  private String fix(Topic topic) {
    String shorten =
        "Add space, or run 'minikafka topic alter " + topic.name() + " --config %s=TIME'.";
    if (isTiered(topic)) {
      return shorten.formatted("local.retention.ms");
    }
    return topic.finishedMs().isEmpty()
        ? StorageChecks.freeSpace(jobs, List.of(topic), shorten.formatted("retention.ms"))
        : shorten.formatted("retention.finished.ms");
  }

  private boolean isTiered(Topic topic) {
    return hasBucket && topic.settings().store().remoteStorage();
  }

  /**
   * Empty if the topic's size depends on its keys, or its segments leave for the bucket at once.
   */
  private Stream<Usage> usage(Topic topic) {
    StoreSettings store = topic.settings().store();
    Retention kept = Retention.of(store);
    long bytes = topic.partitions().stream().mapToLong(one -> stats(one).localBytes()).sum();
    if (bytes == 0 || kept.compacts() || (hasBucket && store.tiering().equals(Tiering.ON))) {
      return Stream.empty();
    }
    if (deletesFinishedInTime(topic, kept.finishedMs())) {
      kept = new Retention(Math.min(kept.ms(), kept.finishedMs()), kept.bytes(), false);
    }
    if (isTiered(topic)) {
      kept =
          new Retention(
              lower(kept.ms(), store.localRetentionMs()),
              lower(kept.bytes(), store.localRetentionBytes()),
              false);
    }
    return Stream.of(new Usage(topic, bytes, kept));
  }

  /** A queue with much older records is held up, and grows as if it had no such limit. */
  private boolean deletesFinishedInTime(Topic topic, long finishedMs) {
    return finishedMs < Long.MAX_VALUE
        && topic.partitions().stream().allMatch(one -> (ageMs(one) - HOUR_MS) / 2 < finishedMs);
  }

  private long ageMs(Partition partition) {
    try {
      return NonBlockingReader.cachedOnly(() -> partition.appendTime(partition.snapshot().start()))
              instanceof AppendTimeLookup.Found oldest
          ? sources.now().toEpochMilli() - oldest.appendTime()
          : 0;
    } catch (IOException _) {
      return Long.MAX_VALUE;
    }
  }

  private static long lower(long limit, long localLimit) {
    return localLimit < 0 ? limit : Math.min(limit, localLimit);
  }

  private List<Growth> measure(List<Usage> largestFirst) throws IOException {
    List<Usage> measured = largestFirst.stream().limit(MEASURED_TOPICS).toList();
    double weight =
        largestFirst.stream().mapToDouble(Usage::localBytes).sum()
            / measured.stream().mapToDouble(Usage::localBytes).sum();
    List<Growth> found = new ArrayList<>();
    for (Usage usage : measured) {
      found.add(new Growth(usage, bytesPerMs(usage.topic), weight));
    }
    return found;
  }

  /**
   * The rate over the shortest tail of the largest partition that spans a day, which evens out
   * daily peaks. A younger log counts as at least an hour old, so one burst is not a trend.
   */
  private double bytesPerMs(Topic topic) throws IOException {
    Partition largest =
        Collections.max(topic.partitions(), Comparator.comparingLong(one -> stats(one).bytes()));
    double bytes =
        topic.partitions().stream().mapToDouble(one -> (double) stats(one).bytes()).sum();
    long end = largest.highWatermark();
    long offsets = end - largest.snapshot().start();
    double rate = 0;
    long ageMs = 0;
    for (int divisor = 64; divisor >= 1 && offsets > 0 && ageMs < DAY_MS; divisor /= 4) {
      long tail = Math.ceilDiv(offsets, divisor);
      // In the bucket the time is estimated, which needs no download.
      AppendTimeLookup lookup = NonBlockingReader.cachedOnly(() -> largest.appendTime(end - tail));
      if (lookup instanceof AppendTimeLookup.Found(_, long appendMs)) {
        ageMs = Math.max(HOUR_MS, sources.now().toEpochMilli() - appendMs);
        rate = bytes * (double) tail / (double) offsets / (double) ageMs;
      } else if (lookup instanceof AppendTimeLookup.Unknown && divisor == 1 && ageMs == 0) {
        throw new IOException("the growth of a corrupt or offline topic is unknown");
      }
    }
    return rate;
  }

  private static LogStats stats(Partition partition) {
    return partition.maintenance().stats().orElse(new LogStats(0, 0));
  }
}
