package io.minikafka.cli.output;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Partition;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.Topic;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the partitions that a group's lag leaves out. The admin API omits a partition that has
 * neither a commit nor a subscriber. So a stopped group that committed in 2 of a topic's 6
 * partitions can have a lag of 0, although it has not read the other 4. One thread.
 */
public final class LagCoverage {
  private static final class Covered {
    final BitSet partitions = new BitSet();
    long offsets;
  }

  private final Map<String, Covered> byTopic = new HashMap<>();

  /** Adds a partition that the group's lag accounts for. */
  public void add(PartitionLag lag) {
    Covered covered = byTopic.computeIfAbsent(lag.getTopic(), _ -> new Covered());
    covered.partitions.set(lag.getPartition());
    covered.offsets += lag.getHighWatermark() - lag.getLogStartOffset();
  }

  public Set<String> topics() {
    return Set.copyOf(byTopic.keySet());
  }

  /**
   * Counts a topic's excluded partitions. Returns 0 if all are empty, because nothing is unread.
   */
  public int excluded(String topic, List<Partition> partitions) {
    BitSet covered = covered(topic).partitions;
    List<Partition> others =
        partitions.stream().filter(one -> !covered.get(one.getPartition())).toList();
    return others.stream().anyMatch(one -> one.getHighWatermark() > one.getLogStartOffset())
        ? others.size()
        : 0;
  }

  /**
   * Like {@link #excluded}, but from the topic's usage. If that was read after the lag, records
   * appended in between look like those of an excluded partition.
   */
  public int estimateExcluded(Topic topic) {
    Covered covered = covered(topic.getName());
    return topic.getUsage().getRecordCount() > covered.offsets
        ? Math.max(0, topic.getPartitionCount() - covered.partitions.cardinality())
        : 0;
  }

  private Covered covered(String topic) {
    return byTopic.getOrDefault(topic, new Covered());
  }

  /**
   * Returns "excludes 4 partitions with no commit".
   *
   * @param topics by name, with their usage from before the lag was read
   */
  public Optional<String> note(Map<String, Topic> topics) {
    long excluded =
        byTopic.keySet().stream()
            .map(name -> topics.getOrDefault(name, Topic.getDefaultInstance()))
            .mapToLong(this::estimateExcluded)
            .sum();
    return excluded > 0 ? Optional.of(excludes(excluded)) : Optional.empty();
  }

  public static String excludes(long partitions) {
    return "excludes %s with no commit".formatted(Counted.grouped(partitions, "partition"));
  }
}
