package io.minikafka.monitoring;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.TopicPartition;
import io.minikafka.broker.groups.GroupLag;
import io.minikafka.broker.groups.PartitionLag;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * Consumer lag from the last sample. The numbers of partitions and of groups are limited, because
 * every series has a cost in the monitoring system. At the limit, groups with members take over the
 * series of empty groups. A series that is absent from a sample is removed.
 *
 * <p>To take a sample, call {@link #begin}, {@link #add} for each group, and then {@link #end} or
 * {@link #forget}. Any thread; one sample at a time.
 */
final class LagMeters {
  private static final double MS_PER_SECOND = 1e3;

  private final Meters meters;
  private final int max;

  // Guarded by this.
  /** In each map, the rows of groups without members come first. */
  private final SequencedMap<Key, Row> partitions = new LinkedHashMap<>();

  private final SequencedMap<String, Row> groups = new LinkedHashMap<>();
  private final SequencedMap<String, Row> shareGroups = new LinkedHashMap<>();
  private long look;
  private int leftOut;

  private volatile int unmeasured;

  private record Key(String group, TopicPartition partition) {}

  /** The values and meters of one partition or group. */
  private static final class Row {
    private volatile double first;
    private volatile double second;
    private volatile double third;

    // Guarded by the enclosing LagMeters.
    private List<Meter> meters = List.of();
    private long seenIn;
    private boolean hasMembers;
  }

  /**
   * @param max the limit on partitions with their own series, and also on groups
   */
  LagMeters(MeterRegistry registry, int max) {
    this.meters = new Meters(registry);
    this.max = max;
    meters.gauge(MeterNames.GROUP_LAG_UNMEASURED, () -> unmeasured);
  }

  synchronized void begin() {
    look++;
    leftOut = 0;
  }

  synchronized void add(GroupLag lag) {
    String group = lag.summary().group();
    boolean hasMembers = lag.summary().members() > 0;
    set(
        groups,
        group,
        hasMembers,
        lag.uncommitted(),
        0,
        0,
        row -> List.of(meters.gauge(MeterNames.GROUP_UNCOMMITTED, () -> row.first, group)));
    if (lag.summary().isShareGroup()) {
      set(
          shareGroups,
          group,
          hasMembers,
          (double) lag.inFlight(),
          0,
          0,
          row -> List.of(meters.gauge(MeterNames.GROUP_IN_FLIGHT, () -> row.first, group)));
    }
    for (PartitionLag partition : lag.partitions()) {
      if (partition.lagRecords().isPresent()) {
        leftOut +=
            set(
                    partitions,
                    new Key(group, partition.partition()),
                    hasMembers,
                    partition.lagRecords().getAsLong(),
                    seconds(partition.lagMs()),
                    partition.deletedUnread(),
                    row -> register(group, partition.partition(), row))
                ? 0
                : 1;
      }
    }
  }

  private List<Meter> register(String group, TopicPartition partition, Row row) {
    String number = String.valueOf(partition.partition());
    return List.of(
        meters.gauge(
            MeterNames.GROUP_LAG_RECORDS, () -> row.first, group, partition.topic(), number),
        meters.gauge(
            MeterNames.GROUP_LAG_SECONDS, () -> row.second, group, partition.topic(), number),
        meters.gauge(
            MeterNames.GROUP_DELETED_UNREAD, () -> row.third, group, partition.topic(), number));
  }

  /**
   * @return false if the series limit leaves no place for it
   */
  private <K> boolean set(
      SequencedMap<K, Row> rows,
      K key,
      boolean hasMembers,
      double first,
      double second,
      double third,
      Function<Row, List<Meter>> register) {
    Row row = rows.get(key);
    boolean isNew = row == null;
    if (row == null) {
      if (rows.size() >= max && !(hasMembers && removeOneWithoutMembers(rows))) {
        return false;
      }
      row = new Row();
    }
    if (hasMembers) {
      rows.putLast(key, row);
    } else {
      rows.putFirst(key, row);
    }
    row.hasMembers = hasMembers;
    row.first = first;
    row.second = second;
    row.third = third;
    row.seenIn = look;
    if (isNew) {
      row.meters = register.apply(row);
    }
    return true;
  }

  private boolean removeOneWithoutMembers(SequencedMap<?, Row> rows) {
    if (rows.isEmpty() || rows.firstEntry().getValue().hasMembers) {
      return false;
    }
    rows.pollFirstEntry().getValue().meters.forEach(meters::remove);
    return true;
  }

  private static double seconds(OptionalLong ms) {
    return ms.isPresent() ? ms.getAsLong() / MS_PER_SECOND : Double.NaN;
  }

  /** Ends a sample that covered all groups. */
  synchronized void end() {
    removeUnseen(partitions);
    removeUnseen(groups);
    removeUnseen(shareGroups);
    unmeasured = leftOut;
  }

  /** Removes all series while groups are unavailable: no value is better than a stale one. */
  synchronized void forget() {
    begin();
    end();
  }

  private void removeUnseen(Map<?, Row> rows) {
    rows.values()
        .removeIf(
            row -> {
              boolean gone = row.seenIn != look;
              if (gone) {
                row.meters.forEach(meters::remove);
              }
              return gone;
            });
  }
}
