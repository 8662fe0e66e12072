package io.minikafka.cli.importer;

import io.minikafka.cli.importer.Cluster.Extent;
import io.minikafka.cli.importer.Cluster.Topic;
import io.minikafka.text.Listing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Imports in passes. A pass checks what the target holds, aligns its topics, copies the records
 * that were committed when the pass began, and then the group offsets from just before that. The
 * last pass also sets the size limits and copies ACLs and quotas.
 *
 * <p>The target's logs are the only state. What is remembered here just saves repeating work, so an
 * interruption is handled by starting a new pass.
 */
final class Importer {
  /** Two requests fit in the network memory of the smallest broker. */
  private static final int MAX_FETCH_BYTES = 3 << 20;

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** How often a follower reads the configs, and tries again what has failed. */
  private static final Duration REVIEW = Duration.ofMinutes(1);

  private final Sides sides;
  private final Cluster source;
  private final Cluster target;
  private final Report report;
  private final GroupOffsets groups;
  private final TargetTopics targetTopics;
  private final int fetchBytes;
  private final boolean dryRun;
  private final Map<String, TopicConfig> configs = new HashMap<>();
  private final Map<TopicPartition, Prefix> prefixes = new HashMap<>();
  private Map<TopicPartition, Extent> previous = Map.of();
  private boolean reviewIsDue = true;

  /** The target's log up to {@code end} is known to be a copy of this leader's. */
  private record Prefix(Uuid sourceId, int leaderEpoch, Uuid targetId, long end) {}

  private enum Pass {
    ONLY,
    FOLLOWING,
    CUTOVER
  }

  Importer(Sides sides, int maxFrameBytes, boolean dryRun) {
    this.sides = sides;
    this.source = sides.source;
    this.target = sides.target;
    this.report = sides.report;
    this.groups = new GroupOffsets(source, target, sides.scope.groups(), report);
    this.targetTopics = new TargetTopics(target, report, dryRun);
    this.fetchBytes = Math.min(MAX_FETCH_BYTES, maxFrameBytes / 2);
    this.dryRun = dryRun;
  }

  void once() throws IOException {
    sides.retry(() -> pass(Pass.ONLY), () -> false, this::onInterruption);
  }

  /** Makes its last pass after the latch has opened. */
  void follow(CountDownLatch cutover, Runnable afterPass) throws IOException, InterruptedException {
    long reviewedNanos = System.nanoTime();
    do {
      if (System.nanoTime() - reviewedNanos > REVIEW.toNanos()) {
        reviewedNanos = System.nanoTime();
        review();
      }
      sides.retry(() -> pass(Pass.FOLLOWING), () -> cutover.getCount() > 0, this::onInterruption);
      report.progress(0);
      afterPass.run();
      report.caughtUp();
    } while (!cutover.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS));
    review();
    sides.retry(() -> pass(Pass.CUTOVER), () -> false, this::onInterruption);
  }

  private void review() {
    configs.clear();
    reviewIsDue = true;
    report.clearFindings();
  }

  /** Without a leader epoch, nothing tells whether the source's log was truncated meanwhile. */
  private void onInterruption() {
    prefixes.values().removeIf(prefix -> prefix.leaderEpoch < 0);
  }

  private void pass(Pass kind) throws IOException {
    SortedMap<String, Topic> all = sides.refresh();
    if (all.isEmpty() && kind != Pass.FOLLOWING) {
      throw new IOException("the source has no matching topic that this user may describe");
    }
    readConfigs(all.values());
    var commits = groups.read(all.keySet());
    // The target first: it cannot then be ahead because of another importer.
    var onTarget = sides.extents(target, sides.targetPartitions(all.keySet()));
    var onSource = sides.extents(source, Sides.partitions(all.values()));
    for (Topic topic : healthy(all)) {
      report.attempt(topic.name(), () -> check(topic, onSource, onTarget));
    }
    targetTopics.align(healthy(all), configs);
    Map<TopicPartition, Long> ends = new HashMap<>();
    onTarget.forEach((partition, extent) -> ends.put(partition, extent.end()));
    if (dryRun) {
      report.setGroups(commits.size());
    } else {
      copyRecords(Sides.partitions(healthy(all)), onSource, onTarget, ends);
      Map<TopicPartition, Long> copied = new HashMap<>();
      Sides.partitions(healthy(all)).forEach(one -> copied.put(one, ends.getOrDefault(one, 0L)));
      GroupOffsets.limit(commits, copied);
      groups.copy(commits);
      report.setGroups(commits.size());
      if (kind == Pass.CUTOVER) {
        var later = groups.read(all.keySet());
        GroupOffsets.limit(later, copied);
        later.entrySet().removeAll(commits.entrySet());
        later.keySet().forEach(group -> report.failGroup(group, "it still commits on the source"));
      }
    }
    if (dryRun) {
      targetTopics.noteRestartedRetention(healthy(all), configs);
    }
    if (kind != Pass.FOLLOWING) {
      targetTopics.limitSizes(healthy(all), configs);
    }
    var now =
        kind == Pass.FOLLOWING || dryRun
            ? onSource
            : sides.extents(source, Sides.partitions(all.values()));
    all.values().forEach(topic -> summarize(kind, topic, onSource, now, ends));
    previous = onSource;
    if (kind != Pass.FOLLOWING) {
      checkStarts(healthy(all), now);
    }
    if (reviewIsDue) {
      Mode mode = dryRun ? Mode.DRY_RUN : Mode.COPY;
      new GroupConfigs(source, target, sides.scope, report).run(groups.types(), mode);
      // An ACL that was copied early would stay on the target if the source revoked it later.
      new AccessControl(source, target, sides.scope, report)
          .run(kind == Pass.FOLLOWING ? Mode.DRY_RUN : mode);
      reviewIsDue = false;
    }
  }

  /** Retention on the target may have deleted records that the source still has. */
  private void checkStarts(List<Topic> topics, Map<TopicPartition, Extent> onSource)
      throws IOException {
    var names = topics.stream().map(Topic::name).collect(Collectors.toSet());
    var onTarget = sides.extents(target, sides.targetPartitions(names));
    for (Topic topic : topics) {
      report.attempt(
          topic.name(),
          () -> {
            for (TopicPartition partition : topic.partitions()) {
              comparison(partition, onSource, onTarget).checkStart();
            }
          });
    }
  }

  private Comparison comparison(
      TopicPartition partition,
      Map<TopicPartition, Extent> onSource,
      Map<TopicPartition, Extent> onTarget) {
    return new Comparison(
        source,
        target,
        partition,
        extent(onSource, partition),
        extent(onTarget, partition),
        Objects.requireNonNull(configs.get(partition.topic())).cleanup(),
        sides.scope.skips(Scope.Part.EXPIRED));
  }

  private List<Topic> healthy(Map<String, Topic> topics) {
    return topics.values().stream().filter(topic -> !report.hasFailed(topic.name())).toList();
  }

  private void readConfigs(Collection<Topic> topics) throws IOException {
    List<String> unread =
        topics.stream()
            .map(Topic::name)
            .filter(name -> !configs.containsKey(name) && !report.hasFailed(name))
            .toList();
    var read = new TreeMap<>(TopicConfig.read(source, unread, report));
    if (!sides.scope.withSchemas()) {
      read.replaceAll((_, config) -> config.withoutValidation());
    }
    configs.putAll(read);
    Map<String, List<String>> ignored = new TreeMap<>();
    read.forEach((topic, config) ->
        config
            .ignored()
            .forEach(name -> ignored.computeIfAbsent(name, _ -> new ArrayList<>()).add(topic)));
    ignored.forEach((name, users) ->
        report.note("%s %s (%s)".formatted(name, notCopied(name), Listing.of(users, 3))));
  }

  private static String notCopied(String config) {
    return switch (config) {
      case "remote.storage.enable" ->
          "is not copied: all records stay on the target's disk unless it has a bucket";
      case "schedule.topic", "retention.finished.ms" ->
          "is not copied: set it once the queue's workers have moved";
      default ->
          TopicConfig.VALIDATIONS.contains(config)
              ? "is not copied: it needs --from-registry and TopicNameStrategy"
              : "has no effect here and is not copied";
    };
  }

  private void check(
      Topic topic, Map<TopicPartition, Extent> onSource, Map<TopicPartition, Extent> onTarget)
      throws IOException {
    Topic copy = target.topics().get(topic.name());
    if (copy == null) {
      return;
    }
    if (copy.leaders().size() > topic.leaders().size()) {
      throw new IOException(
          "it has %d partitions on the target, but %d on the source"
              .formatted(copy.leaders().size(), topic.leaders().size()));
    }
    for (TopicPartition partition : copy.partitions()) {
      Extent original = extent(onSource, partition);
      Extent copied = extent(onTarget, partition);
      Prefix prefix = prefix(partition, copied.end());
      if (!prefix.equals(prefixes.get(partition)) || copied.end() > original.stable()) {
        comparison(partition, onSource, onTarget).checkResumable();
        prefixes.put(partition, prefix);
      }
    }
  }

  private Prefix prefix(TopicPartition partition, long end) throws IOException {
    return new Prefix(
        source.topic(partition.topic()).id(),
        source.leader(partition).epoch(),
        target.topic(partition.topic()).id(),
        end);
  }

  /**
   * @param ends is kept up to date with the target's log ends
   */
  private void copyRecords(
      List<TopicPartition> partitions,
      Map<TopicPartition, Extent> onSource,
      Map<TopicPartition, Extent> onTarget,
      Map<TopicPartition, Long> ends)
      throws IOException {
    Appends appends =
        new Appends(
            target,
            report,
            (partition, end) -> {
              ends.put(partition, end);
              prefixes.computeIfPresent(
                  partition,
                  (_, old) -> new Prefix(old.sourceId, old.leaderEpoch, old.targetId, end));
              sides.onProgress();
            });
    RecordCopier copier = new RecordCopier(source, appends, report, fetchBytes);
    for (TopicPartition partition : partitions) {
      Extent original = extent(onSource, partition);
      Extent copied = extent(onTarget, partition);
      if (copied.end() > copied.start() && copied.end() < original.start()) {
        report.note(
            "the source deleted records of %s before they were copied".formatted(partition));
      }
      prefixes.put(partition, prefix(partition, copied.end()));
      copier.add(partition, original, copied);
    }
    copier.run();
  }

  private void summarize(
      Pass kind,
      Topic topic,
      Map<TopicPartition, Extent> before,
      Map<TopicPartition, Extent> now,
      Map<TopicPartition, Long> ends) {
    if (!topic.partitions().stream().allMatch(now::containsKey)) {
      report.setTopic(topic.name(), topic.leaders().size(), -1);
      return;
    }
    long lag = 0;
    boolean growing = false;
    for (TopicPartition partition : topic.partitions()) {
      Extent first = extent(before, partition);
      Extent last = extent(now, partition);
      long end = ends.getOrDefault(partition, 0L);
      lag += Math.max(0, last.end() - Math.max(end, last.start()));
      growing |= last.stable() > end;
      // Short transactions come and go all the time while an import follows.
      Extent other = kind == Pass.FOLLOWING ? previous.get(partition) : last;
      if (first.stable() < first.end()
          && other != null
          && other.stable() == first.stable()
          && other.stable() < other.end()) {
        report.incomplete(
            topic.name(),
            "an open transaction on the source holds %s back at offset %d"
                .formatted(partition, first.stable()));
      }
    }
    report.setTopic(topic.name(), topic.leaders().size(), lag);
    if (growing && kind == Pass.CUTOVER && !report.hasFailed(topic.name())) {
      report.incomplete(topic.name(), topic.name() + " is still being written on the source");
    }
  }

  /** A partition that the target does not have yet counts as empty. */
  private static Extent extent(Map<TopicPartition, Extent> extents, TopicPartition partition) {
    return extents.getOrDefault(partition, Extent.EMPTY);
  }
}
