package io.minikafka.cli.output;

import io.minikafka.Counted;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.Topic;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the partitions that a group's lag leaves out. The admin API omits a partition that has
 * neither a commit nor a subscriber. So a stopped group that committed in 2 of a topic's 6
 * partitions can have a lag of 0, although it has not read the other 4. One thread.
 */
public final class LagCoverage {
  private record Covered(int partitions, long offsets) {
    Covered plus(Covered other) {
      return new Covered(partitions + other.partitions, offsets + other.offsets);
    }
  }

  private final Map<String, Covered> byTopic = new HashMap<>();

  /** Adds a partition that the group's lag accounts for. */
  public void add(PartitionLag lag) {
    long offsets = lag.getHighWatermark() - lag.getLogStartOffset();
    byTopic.merge(lag.getTopic(), new Covered(1, offsets), Covered::plus);
  }

  /**
   * Returns "excludes 4 partitions with no commit". Skips a topic whose other partitions are all
   * empty, because nothing is unread there.
   *
   * @param topics by name, with their usage
   */
  public Optional<String> note(Map<String, Topic> topics) {
    long excluded = 0;
    for (var entry : byTopic.entrySet()) {
      Topic topic = topics.getOrDefault(entry.getKey(), Topic.getDefaultInstance());
      Covered covered = entry.getValue();
      if (topic.getUsage().getRecordCount() > covered.offsets) {
        excluded += topic.getPartitionCount() - covered.partitions;
      }
    }
    return excluded > 0 ? Optional.of(excludes(excluded)) : Optional.empty();
  }

  public static String excludes(long partitions) {
    return "excludes %s with no commit".formatted(Counted.grouped(partitions, "partition"));
  }
}
