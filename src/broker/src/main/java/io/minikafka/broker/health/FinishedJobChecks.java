package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.PartitionId;
import io.minikafka.group.NeededOffsets;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.group.NeededOffsets.Reason;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.Partition;
import io.minikafka.result.Echo;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Amounts;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds what keeps {@code retention.finished.ms} from deleting much of a topic, and the failed jobs
 * that it will soon delete. Blocks.
 */
record FinishedJobChecks(Access access, long nowMs) {
  private static final String SETTLE_FAILED =
      "Run 'minikafka group redrive GROUP', or 'group purge GROUP --failed'.";
  private static final Duration LAST_WEEK = Duration.ofDays(7);

  /** Fewer records take too little space to be worth an operator's time. */
  private static final long MIN_KEPT_RECORDS = 1_000;

  private record Cause(String why, String fix) {}

  List<Finding> check(List<Topic> topics, List<Need> needs) throws IOException {
    Map<PartitionId, Need> lowest = NeededOffsets.lowest(needs);
    Map<UUID, List<Need>> byTopic =
        needs.stream().collect(Collectors.groupingBy(need -> need.partition().topicId()));
    List<Finding> kept = new ArrayList<>();
    List<Finding> expiring = new ArrayList<>();
    for (Topic topic : topics) {
      for (Partition partition : topic.partitions()) {
        Need need = Objects.requireNonNull(lowest.get(partition.id()));
        if (keepsMuch(need, partition)) {
          shown(kept(topic, need), topic, need).forEach(kept::add);
          break;
        }
      }
      oldestFailure(byTopic.getOrDefault(topic.id(), List.of()))
          .ifPresent(need -> shown(expiring(topic, need), topic, need).forEach(expiring::add));
    }
    return Stream.of(expiring, kept)
        .flatMap(found -> Finding.summarize(found.stream()).stream())
        .toList();
  }

  /** Whether the need keeps at least half of the partition beyond its age limit. */
  private boolean keepsMuch(Need need, Partition partition) throws IOException {
    long start = partition.snapshot().start();
    long end = partition.highWatermark();
    long last = Math.max(start, need.offset()) + Math.max(MIN_KEPT_RECORDS, (end - start) / 2) - 1;
    return last < end
        && NonBlockingReader.cachedOnly(() -> partition.appendTime(last))
            instanceof AppendTimeLookup.Found found
        && nowMs - found.appendTime() > partition.settings().store().cleanup().finishedMs();
  }

  private Finding kept(Topic topic, Need need) {
    Cause cause = cause(need);
    return Check.FINISHED_JOBS.risky(
        "Topic %s keeps many records beyond its retention.finished.ms, because %s."
            .formatted(topic.name(), cause.why.replace("GROUP", Echo.of(need.group()))),
        cause.fix);
  }

  private static Cause cause(Need need) {
    String delete = "or delete the group with 'minikafka group delete GROUP'.";
    String at = "offset %d of partition %d".formatted(need.offset(), need.partition().partition());
    return switch (need.reason()) {
      case NO_QUEUE -> new Cause("no queue runs its jobs", "Start its workers.");
      case UNFINISHED ->
          new Cause("queue GROUP has not finished " + at, "Let its workers catch up, " + delete);
      case UNREAD ->
          new Cause("group GROUP has not read " + at, "Let its consumers catch up, " + delete);
      case NO_WORKER_YET ->
          new Cause("group GROUP was reset and has had no member", "Start it, " + delete);
      case NOT_STARTED ->
          new Cause(
              "group GROUP has no offset in partition " + need.partition().partition(),
              "Start it, " + delete);
      case FAILED -> new Cause("queue GROUP has a failed job at " + at, SETTLE_FAILED);
      case NO_COPIES ->
          new Cause(
              "queue GROUP has or writes dead letters that are not copies",
              "Set the group's errors.deadletterqueue.copy.record.enable to true, and send back or purge its letters.");
      case UNDO ->
          new Cause(
              "the last reset of group GROUP can still be undone",
              "Wait until retention.finished.ms has passed since the reset.");
      case CORRUPT_OFFSETS ->
          new Cause(
              "the offsets log is corrupt",
              "Repair it, check the groups' offsets, and restart the broker.");
    };
  }

  private Optional<Need> oldestFailure(List<Need> needs) {
    return needs.stream()
        .filter(need -> need.reason() == Reason.FAILED)
        .filter(need -> need.untilMs() - nowMs <= LAST_WEEK.toMillis())
        .min(Comparator.comparingLong(Need::untilMs));
  }

  private Finding expiring(Topic topic, Need need) {
    return Check.FINISHED_JOBS.risky(
        "Queue %s has failed jobs in topic %s that can be deleted in %s."
            .formatted(
                Echo.of(need.group()),
                topic.name(),
                Amounts.duration(Duration.ofMillis(Math.max(0, need.untilMs() - nowMs)))),
        SETTLE_FAILED);
  }

  private Stream<Finding> shown(Finding finding, Topic topic, Need need) {
    boolean visible =
        access.seesTopic(topic.name())
            && (need.group().isEmpty() || access.allows(DESCRIBE, GROUP, need.group()));
    return finding.about(topic.name()).shownTo(access, visible);
  }
}
