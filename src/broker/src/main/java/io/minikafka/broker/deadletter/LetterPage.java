package io.minikafka.broker.deadletter;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The next dead letters of a group that have not been sent back, all from one partition.
 *
 * @param scanned empty if the ranges had no records
 * @param remaining its ends are fixed, so a record that fails again is not met twice
 */
public record LetterPage(
    List<Letter> letters, Optional<LetterRange> scanned, List<LetterRange> remaining) {
  static final LetterPage EMPTY = new LetterPage(List.of(), Optional.empty(), List.of());

  /**
   * A group checks its limits once for each redrive, and each run of consecutive originals can
   * split one of its ranges.
   */
  private static final int MAX_RUNS = 500;

  /** Ends a page in a topic that mostly has the letters of other groups. */
  private static final int MAX_READS = 64;

  /**
   * Blocks.
   *
   * @param wanted empty for the whole topic
   * @param redriven see {@link ShareProtocol#redriven}
   */
  static Result<LetterPage> read(
      String group,
      Topic topic,
      List<LetterRange> wanted,
      Map<PartitionId, CommittedOffset> redriven,
      PageUse use) {
    var none = new CommittedOffset(0, 0, 0, "");
    List<LetterRange> ranges = new ArrayList<>();
    for (LetterRange range : wanted.isEmpty() ? whole(topic) : wanted) {
      Partition partition = topic.partition(range.partition()).orElse(null);
      if (partition == null) {
        return Result.refused(
            Refusal.invalid("ranges", topic.unknownPartitionMessage(range.partition())));
      }
      if (range.from() < 0 || range.to() < range.from()) {
        return Result.refused(Refusal.invalid("ranges", "offsets must be at least 0 and ascend"));
      }
      if (!partition.snapshot().readable()) {
        return Result.refused(
            BrokerError.PARTITION_OFFLINE,
            "%s is offline: %s"
                .formatted(new Target(topic, partition).text(), partition.snapshot().offline()));
      }
      long first =
          Math.max(
              partition.snapshot().start(), redriven.getOrDefault(partition.id(), none).offset());
      ranges.add(
          new LetterRange(
              range.partition(),
              Math.max(range.from(), first),
              Math.min(range.to(), partition.highWatermark())));
    }
    ranges.removeIf(range -> range.from() >= range.to());
    if (ranges.isEmpty()) {
      return Result.done(EMPTY);
    }
    Partition partition = topic.partitions().get(ranges.getFirst().partition());
    return scan(
        group,
        new Target(topic, partition),
        ranges,
        redriven.getOrDefault(partition.id(), none),
        use);
  }

  private static List<LetterRange> whole(Topic topic) {
    return IntStream.range(0, topic.partitions().size())
        .mapToObj(number -> new LetterRange(number, 0, Long.MAX_VALUE))
        .toList();
  }

  private static Result<LetterPage> scan(
      String group,
      Target target,
      List<LetterRange> ranges,
      CommittedOffset redriven,
      PageUse use) {
    LetterRange range = ranges.removeFirst();
    var letters = new Collected(use);
    List<Skipped> skipped = new ArrayList<>();
    RawRecord.Visitor collect =
        (offset, record) -> {
          Origin.parse(group, record)
              .filter(_ -> redriven.finishedBetween(offset, offset + 1) == 0)
              .ifPresent(
                  origin -> letters.add(Letter.of(target.number(), offset, origin, record, use)));
          return !letters.isFull();
        };
    long next = range.from();
    for (int reads = 0; reads < MAX_READS && next < range.to() && !letters.isFull(); reads++) {
      next = RawRecord.scan(target, next, range.to(), collect, skipped::add);
    }
    for (Skipped gap : skipped) {
      if (gap.reason() == Skipped.Reason.CORRUPT) {
        return Result.refused(BrokerError.DAMAGED_RANGE, gap.message());
      }
      if (gap.reason() == Skipped.Reason.UNREADABLE) {
        return Result.refused(gap.storageFailure());
      }
    }
    if (next < range.to()) {
      ranges.addFirst(new LetterRange(range.partition(), next, range.to()));
    }
    return Result.done(
        new LetterPage(
            letters.all,
            Optional.of(new LetterRange(range.partition(), range.from(), next)),
            ranges));
  }

  private static final class Collected {
    final List<Letter> all = new ArrayList<>();
    private final PageUse use;
    private int runs;

    Collected(PageUse use) {
      this.use = use;
    }

    void add(Letter letter) {
      runs += all.isEmpty() || !letter.origin().follows(all.getLast().origin()) ? 1 : 0;
      all.add(letter);
    }

    boolean isFull() {
      return all.size() >= use.maxLetters() || runs >= MAX_RUNS;
    }
  }
}
