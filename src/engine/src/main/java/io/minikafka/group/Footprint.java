package io.minikafka.group;

import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.ResetOffset;
import io.minikafka.group.result.Rebalance;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the state of groups takes of the heap. Roughly, but always the same for the same state, so
 * that what was added can be taken away again. Stateless.
 */
public final class Footprint {
  private static final int GROUP_BYTES = 1_200;
  private static final int MEMBER_BYTES = 1_000;
  private static final int OWNED_BYTES = 280;
  private static final int COMMIT_BYTES = 160;
  private static final int DELIVERY_BYTES = 48;
  private static final int PACKED_RANGE_BYTES = 7;
  private static final int PACKED_PAGE_BYTES = 110;
  private static final int STRING_BYTES = 60;
  private static final int REBALANCE_BYTES = 120;
  private static final int CONFIG_BYTES = 200;
  private static final int USUAL_NAME_CHARS = 255;

  private Footprint() {}

  static long ofGroup(String name) {
    return GROUP_BYTES + of(name);
  }

  static long ofGroup(GroupRecord.Group group) {
    return ofGroup(group.key().group())
        + (group.state().isPresent() ? group.state().get().heapBytes() : 0);
  }

  /**
   * The surcharge per offset for a very long Kafka group id. Every offset's key repeats the id, and
   * deleting the group encodes all keys at once.
   */
  public static long ofOffsetKey(String group) {
    return 3L * Math.max(0, group.length() - USUAL_NAME_CHARS);
  }

  public static long ofConfig(String group, GroupConfig config) {
    return config.overrides().isEmpty()
        ? 0
        : CONFIG_BYTES + of(group) + ofTexts(List.copyOf(config.overrides().values()));
  }

  /** Of assigning this many partitions; 0 for a negative count. */
  public static long ofPartitions(long count) {
    return OWNED_BYTES * Math.max(0, count);
  }

  static long ofRebalance(Rebalance rebalance) {
    return REBALANCE_BYTES + ofTexts(rebalance.reasons());
  }

  /** Of one that owns nothing yet. */
  public static long ofMember(List<String> topics) {
    return MEMBER_BYTES + ofTexts(topics);
  }

  private static long ofTexts(List<String> texts) {
    return texts.stream().mapToLong(Footprint::of).sum();
  }

  public static long of(@Nullable CommittedOffset commit) {
    if (commit == null) {
      return 0;
    }
    int ranges = commit.deliveries().size();
    return ofCommit(commit.metadata())
        + (ranges > CommittedOffset.MAX_UNPACKED ? ofPages("", 0, ranges) : ofDeliveries(ranges));
  }

  /** Of this many {@link DeliveredRange}s. */
  public static long ofDeliveries(int ranges) {
    return (long) DELIVERY_BYTES * ranges;
  }

  /** Of this many pages of a {@link PagedCommit}, with this many ranges in all. */
  static long ofPages(String group, int pages, int ranges) {
    return pages * (PACKED_PAGE_BYTES + ofOffsetKey(group)) + (long) PACKED_RANGE_BYTES * ranges;
  }

  public static long ofCommit(String metadata) {
    return COMMIT_BYTES + of(metadata);
  }

  public static long of(@Nullable ResetOffset reset) {
    return reset == null ? 0 : COMMIT_BYTES + reset.previous().map(Footprint::of).orElse(0L);
  }

  static long of(GroupRecord.@Nullable FailedPage page) {
    return page == null ? 0 : ofFailedPage(page.key().group(), page.ranges().size());
  }

  static long ofFailedPage(String group, int ranges) {
    return of(group) + COMMIT_BYTES + ofOffsetKey(group) + ofDeliveries(ranges);
  }

  static long of(GroupRecord.@Nullable UsedTopic used) {
    return used == null ? 0 : COMMIT_BYTES + ofDeliveries(used.groups().size());
  }

  private static long of(String text) {
    if (text.isEmpty()) {
      return 0;
    }
    // The JVM stores Latin-1 text in one byte per character and other text in two.
    return STRING_BYTES + text.length() * (text.chars().allMatch(c -> c < 256) ? 1L : 2L);
  }
}
