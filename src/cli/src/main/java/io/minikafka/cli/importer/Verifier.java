package io.minikafka.cli.importer;

import io.minikafka.cli.importer.Cluster.Extent;
import io.minikafka.cli.importer.Cluster.Topic;
import io.minikafka.cli.importer.TopicConfig.Cleanup;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/** Compares topics, records, groups and access control on both sides, and changes nothing. */
final class Verifier {
  private final Sides sides;
  private final Report report;
  private final GroupOffsets groups;
  private final Set<String> topics = new TreeSet<>();

  /** The target's log end of each partition that has been compared. */
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  private long offsetsLeft;

  Verifier(Sides sides) {
    this.sides = sides;
    this.report = sides.report;
    this.groups = new GroupOffsets(sides.source, sides.target, sides.scope.groups(), report);
  }

  void run() throws IOException {
    sides.retry(this::verify, () -> false, () -> {});
  }

  /** A retry continues with the first partition that has not been compared. */
  private void verify() throws IOException {
    var all = sides.refresh();
    if (all.isEmpty()) {
      throw new IOException("the source has no matching topic that this user may describe");
    }
    offsetsLeft = 0;
    sides
        .extents(sides.source, Sides.partitions(all.values()))
        .forEach((partition, extent) ->
            offsetsLeft += ends.containsKey(partition) ? 0 : extent.end() - extent.start());
    SizeRetention retention = new SizeRetention(sides.target);
    for (Topic topic : all.values()) {
      if (!topics.contains(topic.name())) {
        report.attempt(topic.name(), () -> verify(topic, retention));
        topics.add(topic.name());
      }
    }
    // Read last, because comparing the records takes long enough for the source to move on.
    var onSource = sides.extents(sides.source, Sides.partitions(all.values()));
    all.values().forEach(topic -> verifyEnds(topic, onSource));
    var commits = groups.read(all.keySet());
    GroupOffsets.limit(commits, ends);
    groups.verify(commits);
    report.setGroups(commits.size());
    new GroupConfigs(sides.source, sides.target, sides.scope, report)
        .run(groups.types(), Mode.VERIFY);
    new AccessControl(sides.source, sides.target, sides.scope, report).run(Mode.VERIFY);
  }

  private void verify(Topic topic, SizeRetention retention) throws IOException {
    var original = TopicConfig.read(sides.source, List.of(topic.name()), report).get(topic.name());
    if (original == null) {
      return;
    }
    Topic copy = sides.target.topics().get(topic.name());
    if (copy == null || copy.leaders().size() != topic.leaders().size()) {
      throw new IOException(
          copy == null
              ? "the target does not have it"
              : "it has %d partitions on the target, but %d on the source"
                  .formatted(copy.leaders().size(), topic.leaders().size()));
    }
    var copied = TopicConfig.read(sides.target, List.of(topic.name()), report).get(topic.name());
    if (copied == null) {
      return;
    }
    Cleanup wanted = original.cleanup();
    Cleanup actual = copied.cleanup();
    boolean raised =
        wanted.retentionBytes() >= 0 && actual.retentionBytes() > wanted.retentionBytes();
    if (wanted.compacts() != actual.compacts()
        || wanted.retentionMs() != actual.retentionMs()
        || (wanted.retentionBytes() != actual.retentionBytes() && !raised)) {
      throw new IOException(
          "its cleanup.policy or retention differs on the target; run the import again");
    }
    boolean skipsExpired = sides.scope.skips(Scope.Part.EXPIRED);
    var onTarget = sides.target.extents(topic.partitions());
    var onSource = sides.source.extents(topic.partitions());
    for (TopicPartition partition : topic.partitions()) {
      if (!ends.containsKey(partition)) {
        Extent from = Objects.requireNonNull(onSource.get(partition));
        Extent to = Objects.requireNonNull(onTarget.get(partition));
        long after = offsetsLeft - (from.end() - from.start());
        new Comparison(sides.source, sides.target, partition, from, to, wanted, skipsExpired)
            .compareFrom(
                0,
                bytes -> {
                  report.count(topic.name(), 1, bytes);
                  report.progress(Math.max(0, --offsetsLeft));
                });
        offsetsLeft = after;
        ends.put(partition, to.end());
        sides.onProgress();
      }
    }
    // Retention may not have run yet.
    if (actual.retentionBytes() >= 0
        && retention.heldBytes(topic.name()) > actual.retentionBytes()) {
      throw new IOException(
          "it exceeds its retention.bytes on the target, which is about to delete records; run the import again");
    }
  }

  private void verifyEnds(Topic topic, Map<TopicPartition, Extent> onSource) {
    if (!topic.partitions().stream().allMatch(onSource::containsKey)) {
      report.setTopic(topic.name(), topic.leaders().size(), -1);
      return;
    }
    long lag = 0;
    for (TopicPartition partition : topic.partitions()) {
      Extent original = Objects.requireNonNull(onSource.get(partition));
      long end = ends.getOrDefault(partition, 0L);
      lag += Math.max(0, original.end() - Math.max(end, original.start()));
      if (end != original.end()) {
        report.fail(
            topic.name(),
            new IOException(
                "%s ends at offset %d on the target, but at %d on the source%s"
                    .formatted(
                        partition,
                        end,
                        original.end(),
                        original.stable() < original.end() ? ", with an open transaction" : "")));
      }
    }
    report.setTopic(topic.name(), topic.leaders().size(), lag);
  }
}
