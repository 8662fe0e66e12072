package io.minikafka.group.assignor;

import io.minikafka.PartitionId;
import io.minikafka.group.TopicsView;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Computes a target assignment. A pure function of the subscriptions, the partition counts and, for
 * the sticky assignor, the current owners.
 */
public enum Assignor {
  /** Gives each member a contiguous range of each topic. */
  RANGE("range") {
    @Override
    public List<List<PartitionId>> assign(
        List<Subscriber> subscribers, TopicsView topics, Function<PartitionId, String> current) {
      return new StatelessAssignment(subscribers, topics).ranges();
    }
  },

  /** Deals out the partitions of all topics one by one. */
  ROUND_ROBIN("round-robin") {
    @Override
    public List<List<PartitionId>> assign(
        List<Subscriber> subscribers, TopicsView topics, Function<PartitionId, String> current) {
      return new StatelessAssignment(subscribers, topics).roundRobin();
    }
  },

  /** Balances the members with the fewest moves. */
  STICKY("sticky") {
    @Override
    public List<List<PartitionId>> assign(
        List<Subscriber> subscribers, TopicsView topics, Function<PartitionId, String> current) {
      return new StickyAssignment(subscribers, topics, current).assign();
    }
  };

  private final String title;

  Assignor(String title) {
    this.title = title;
  }

  /**
   * A member's subscription.
   *
   * @param stableId identifies the member across replacements
   * @param topics distinct, in any order
   */
  public record Subscriber(String stableId, List<String> topics) {}

  /**
   * Returns the partitions of each subscriber, in the same order.
   *
   * @param subscribers sorted by stable id
   * @param current the stable id of a partition's owner; empty for none
   */
  public abstract List<List<PartitionId>> assign(
      List<Subscriber> subscribers, TopicsView topics, Function<PartitionId, String> current);

  /** Its name in requests and records. */
  public String title() {
    return title;
  }

  public static Optional<Assignor> titled(String title) {
    return Arrays.stream(values()).filter(one -> one.title.equals(title)).findFirst();
  }

  /** For messages. */
  public static String titles() {
    return Arrays.stream(values()).map(Assignor::title).collect(Collectors.joining(", "));
  }
}
