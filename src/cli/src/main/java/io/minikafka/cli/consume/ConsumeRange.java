package io.minikafka.cli.consume;

import io.minikafka.HeldOffsets;
import io.minikafka.TopicPartition;
import io.minikafka.cli.option.StartPoint;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.client.CommittedOffset;
import io.minikafka.client.Consumer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The offsets at which {@code consume} starts and ends. They are fixed when the command starts, so
 * that a rejoin cannot move {@code --from end} and a busy topic cannot keep the command running.
 */
final class ConsumeRange {
  private final Consumer consumer;
  private final Map<TopicPartition, CommittedOffset> committed;
  private final Map<TopicPartition, Long> logStarts;
  private final Map<TopicPartition, Long> ends;

  ConsumeRange(
      Consumer consumer,
      List<TopicPartition> partitions,
      Map<TopicPartition, CommittedOffset> committed) {
    this.consumer = consumer;
    this.committed = committed;
    this.logStarts = consumer.beginningOffsets(partitions);
    this.ends = consumer.endOffsets(partitions);
  }

  Map<TopicPartition, Long> ends() {
    return ends;
  }

  /**
   * Resolves {@code --from}. Partitions that start at a committed offset or at their beginning are
   * left out. The latter include those added since the group's last run: partitions numbered above
   * all committed ones and, for a pattern, whole topics.
   */
  Map<TopicPartition, Long> starts(StartPoint from, boolean pattern) throws IOException {
    Map<String, Integer> highest = new HashMap<>();
    committed.keySet().forEach(each -> highest.merge(each.topic(), each.partition(), Math::max));
    int withoutCommits = pattern && !committed.isEmpty() ? -1 : Integer.MAX_VALUE;
    Map<TopicPartition, Long> starts = new HashMap<>();
    for (Map.Entry<TopicPartition, Long> entry : ends.entrySet()) {
      TopicPartition partition = entry.getKey();
      if (committed.containsKey(partition)
          || partition.partition() > highest.getOrDefault(partition.topic(), withoutCommits)) {
        continue;
      }
      long logStart = logStarts.getOrDefault(partition, 0L);
      long end = entry.getValue();
      switch (from) {
        case StartPoint.Beginning() -> {}
        case StartPoint.End() -> starts.put(partition, end);
        case StartPoint.Newest(long count) ->
            starts.put(partition, Math.max(logStart, end - count));
        case StartPoint.Time(long timeMs) ->
            starts.put(partition, consumer.offsetForTime(partition, timeMs).orElse(end));
        case StartPoint.Offset(long offset) when offset < logStart || offset > end ->
            throw StartPoint.outside(offset, partition, logStart, end);
        case StartPoint.Offset(long offset) -> starts.put(partition, offset);
      }
    }
    return starts;
  }

  /** Rejects an offset past the end of the log, which would otherwise count as fully read. */
  void checkCommitted(String group) throws IOException {
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      CommittedOffset offset = committed.get(end.getKey());
      if (offset != null && offset.offset() > end.getValue()) {
        throw committedOutOfRange(
            group,
            end.getKey(),
            offset.offset(),
            logStarts.getOrDefault(end.getKey(), 0L),
            end.getValue());
      }
    }
  }

  static IOException committedOutOfRange(
      String group, TopicPartition at, long offset, long logStart, long end) {
    ShellCommand reset =
        new ShellCommand("group reset", group)
            .option("--topic", at.topic() + ":" + at.partition())
            .flag("--to-earliest");
    return new IOException(
        "%s: the committed offset %d is outside the log, which has %s; run %s (or use --to-latest)"
            .formatted(at, offset, HeldOffsets.inWords(logStart, end), reset));
  }
}
