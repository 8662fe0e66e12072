package io.minikafka.broker.deadletter;

import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.share.PartitionFailures;
import io.minikafka.result.Result;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The records of one partition that failed without a dead-letter topic, and that retention has not
 * deleted since.
 *
 * @param forgotten see {@link PartitionFailures}
 */
record FailedPartition(Target target, List<FailedRange> ranges, long forgotten) {
  static List<FailedPartition> locate(Locator locator, List<PartitionFailures> failures) {
    List<FailedPartition> found = new ArrayList<>();
    for (PartitionFailures one : failures) {
      if (locator.locate(one.partition().topicId(), one.partition().partition())
          instanceof Result.Done<Target>(Target target)) {
        long start = target.partition().snapshot().start();
        found.add(
            new FailedPartition(
                target, within(one.ranges(), start, Long.MAX_VALUE), one.forgotten()));
      }
    }
    return found;
  }

  private static List<FailedRange> within(List<FailedRange> ranges, long from, long to) {
    return ranges.stream().flatMap(range -> range.within(from, to).stream()).toList();
  }

  String topic() {
    return target.topic().name();
  }

  /**
   * @param wanted empty for all
   */
  List<FailedRange> select(List<LetterRange> wanted) {
    return wanted.isEmpty()
        ? ranges
        : wanted.stream()
            .filter(one -> one.topic().equals(topic()) && one.partition() == target.number())
            .flatMap(one -> within(ranges, one.from(), one.to()).stream())
            .toList();
  }

  Stream<DroppedRecords.Drop> drops(String group) {
    return ranges.stream()
        .map(range ->
            new DroppedRecords.Drop(
                group,
                topic(),
                target.number(),
                range.first(),
                range.end(),
                range.reason(),
                Instant.ofEpochMilli(range.atMs())));
  }
}
