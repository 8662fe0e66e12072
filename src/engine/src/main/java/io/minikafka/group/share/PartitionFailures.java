package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.FailedRecords;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord.FailedPage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What a group can send back in one partition of its {@link FailedRecords}. Immutable.
 *
 * <p>This leaves out the records that an offset reset has queued again. Their positions stay stored
 * until they are delivered, so that undoing the reset brings them back.
 *
 * @param ranges ascending
 * @param forgotten how many older records were forgotten for lack of space
 */
public record PartitionFailures(PartitionId partition, List<FailedRange> ranges, long forgotten) {
  /** The partitions in which the group has both pages and a committed offset. */
  public static List<PartitionFailures> of(
      List<FailedPage> pages, Map<PartitionId, CommittedOffset> commits) {
    List<PartitionFailures> all = new ArrayList<>();
    pages.stream()
        .collect(
            Collectors.groupingBy(
                page -> page.key().partition(), LinkedHashMap::new, Collectors.toList()))
        .forEach((partition, own) -> {
          CommittedOffset commit = commits.get(partition);
          if (commit != null) {
            all.add(of(partition, own, commit));
          }
        });
    return all;
  }

  private static PartitionFailures of(
      PartitionId partition, List<FailedPage> pages, CommittedOffset commit) {
    NavigableMap<Long, Long> finishedEnds = new TreeMap<>(Map.of(0L, commit.offset()));
    commit.deliveries().stream()
        .filter(range -> range.count() == DeliveredRange.FINISHED)
        .forEach(range -> finishedEnds.put(range.first(), range.end()));
    List<FailedRange> ranges = new ArrayList<>();
    for (FailedPage page : pages) {
      for (FailedRange range : page.ranges()) {
        finishedEnds
            .subMap(Objects.requireNonNull(finishedEnds.floorKey(range.first())), range.end())
            .forEach((first, end) -> range.within(first, end).ifPresent(ranges::add));
      }
    }
    ranges.sort(Comparator.comparingLong(FailedRange::first));
    return new PartitionFailures(
        partition, List.copyOf(ranges), pages.stream().mapToLong(FailedPage::forgotten).sum());
  }
}
