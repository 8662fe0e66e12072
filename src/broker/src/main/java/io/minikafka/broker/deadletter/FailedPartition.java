package io.minikafka.broker.deadletter;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.PartitionFailures;
import java.util.List;

/** A group's failed records in one partition, or its letters in one of the dead-letter topic. */
record FailedPartition(Target target, PartitionFailures failures) {
  String topic() {
    return target.topic().name();
  }

  LetterRange range(long from, long to) {
    return new LetterRange(failures.areLetters() ? "" : topic(), target.number(), from, to);
  }

  /**
   * The wanted ranges of this partition, narrowed to its failures so that later ones stay outside.
   *
   * @param wanted empty for all
   */
  List<LetterRange> select(List<LetterRange> wanted) {
    OffsetRange span = failures.span();
    LetterRange all = range(span.first(), span.end());
    return (wanted.isEmpty() ? List.of(all) : wanted)
        .stream()
            .filter(one -> one.topic().equals(all.topic()) && one.partition() == all.partition())
            .map(one -> range(Math.max(one.from(), all.from()), Math.min(one.to(), all.to())))
            .filter(one -> one.from() < one.to())
            .toList();
  }
}
