package io.minikafka.monitoring;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.partition.Partition;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.DoubleSupplier;

/**
 * Per-partition metrics for a limited number of partitions, because every series has a cost in the
 * monitoring system. Partitions get series in order of arrival; deleting a topic frees its share
 * for later ones.
 *
 * <p>Any thread. Holds a reference to each measured partition until its topic is deleted.
 */
public final class PartitionMeters implements TopicListener {
  private final Meters meters;
  private final int maxPartitions;

  // Guarded by this.
  private final Map<UUID, Measured> topics = new HashMap<>();
  private int measured;
  private int known;

  /** A topic's current state and the meters of its first partitions. */
  private static final class Measured {
    private Topic topic;
    private int known;
    private final List<List<Meter>> partitions = new ArrayList<>();

    Measured(Topic topic) {
      this.topic = topic;
    }
  }

  public PartitionMeters(MeterRegistry registry, int maxPartitions) {
    this.meters = new Meters(registry);
    this.maxPartitions = maxPartitions;
    meters.gauge(MeterNames.PARTITIONS_UNMEASURED, this::unmeasured);
  }

  /** For a topic that is already known, picks up any added partitions. */
  @Override
  public synchronized void onCreated(Topic topic) {
    Measured entry = topics.computeIfAbsent(topic.id(), _ -> new Measured(topic));
    if (entry.known <= topic.partitions().size()) {
      known += topic.partitions().size() - entry.known;
      entry.known = topic.partitions().size();
      entry.topic = topic;
    }
    fill(entry);
  }

  @Override
  public void onChanged(Topic before, Topic after) {
    onCreated(after);
  }

  @Override
  public synchronized void onDeleted(Topic topic) {
    Measured gone = topics.remove(topic.id());
    if (gone == null) {
      return;
    }
    gone.partitions.forEach(all -> all.forEach(meters::remove));
    measured -= gone.partitions.size();
    known -= gone.known;
    // Ends when the freed share is used, so that deleting many topics does not scan them all.
    topics.values().stream()
        .takeWhile(_ -> measured < Math.min(known, maxPartitions))
        .forEach(this::fill);
  }

  private void fill(Measured entry) {
    List<Partition> partitions = entry.topic.partitions();
    while (measured < maxPartitions && entry.partitions.size() < partitions.size()) {
      entry.partitions.add(register(entry.topic.name(), partitions.get(entry.partitions.size())));
      measured++;
    }
  }

  private List<Meter> register(String topic, Partition partition) {
    String number = String.valueOf(partition.id().partition());
    // The offsets and sizes of a log that could not be recovered are unknown, not zero.
    boolean readable = partition.snapshot().readable();
    BiFunction<MeterNames, DoubleSupplier, Meter> gauge =
        (name, value) ->
            meters.gauge(name, () -> readable ? value.getAsDouble() : Double.NaN, topic, number);
    return List.of(
        gauge.apply(MeterNames.LOG_SIZE_BYTES, () -> bytes(partition)),
        gauge.apply(MeterNames.SEGMENTS, () -> segments(partition)),
        gauge.apply(MeterNames.LOG_START_OFFSET, () -> partition.snapshot().start()),
        gauge.apply(MeterNames.LOG_END_OFFSET, () -> partition.snapshot().end()),
        gauge.apply(MeterNames.DURABLE_OFFSET, () -> partition.snapshot().durable()),
        gauge.apply(MeterNames.HIGH_WATERMARK, partition::highWatermark));
  }

  private static double bytes(Partition partition) {
    return partition.maintenance().stats().map(LogStats::bytes).orElse(0L);
  }

  private static double segments(Partition partition) {
    return partition.maintenance().stats().map(LogStats::segments).orElse(0);
  }

  private synchronized double unmeasured() {
    return known - measured;
  }
}
