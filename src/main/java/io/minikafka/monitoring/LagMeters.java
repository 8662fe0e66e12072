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
 * The lag of groups as of the last look: of at most so many partitions, and of at most so many
 * groups, since whoever watches pays for every series. At the limit, groups with members take the
 * series of groups without. What a look does not see loses its series.
 *
 * <p>A look is {@link #begin}, {@link #add} for each group, and {@link #end} or {@link #forget}.
 * Any thread; one look at a time.
 */
final class LagMeters {
  private static final double MS_PER_SECOND = 1e3;

  private final Meters meters;
  private final int max;

  // Guarded by this.
  /** In both maps, the rows of groups without members come first. */
  private final SequencedMap<Key, Row> partitions = new LinkedHashMap<>();

  private final SequencedMap<String, Row> groups = new LinkedHashMap<>();
  private long look;
  private int leftOut;

  private volatile int unmeasured;

  private record Key(String group, TopicPartition partition) {}

  /** What is measured of one thing. */
  private static final class Row {
    private volatile double first;
    private volatile double second;
    private volatile double third;

    // Guarded by the meters.
    private List<Meter> meters = List.of();
    private long seenIn;
    private boolean hasMembers;
  }

  /**
   * @param max partitions, and groups, that have series of their own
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
   * @return false if there is no room for it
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

  /** All were looked at. */
  synchronized void end() {
    removeUnseen(partitions);
    removeUnseen(groups);
    unmeasured = leftOut;
  }

  /** Groups are not served: rather no number than an old one. */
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
