package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;

import io.minikafka.Counted;
import io.minikafka.broker.BucketStatus;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.HealthSources;
import io.minikafka.broker.topics.JobWarnings;
import io.minikafka.membership.Capacity;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Amounts;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Checks the logs, and the disk, cluster, bucket and backups that hold them. May block. */
final class StorageChecks {
  static final String SHORTEN_RETENTION = "Shorten retention or add space.";

  /** As in the alert in deploy/k8s. */
  private static final int DISK_LOW_PERCENT = 20;

  private static final int DISK_FULL_PERCENT = 5;

  /** A daily backup may be late, but not fail twice. */
  private static final Duration MAX_BACKUP_AGE = Duration.ofDays(2);

  private StorageChecks() {}

  static List<Finding> offline(List<Topic> topics, Access access) {
    return ofTopics(
        topics,
        access,
        topic -> {
          List<String> reasons =
              topic.partitions().stream()
                  .map(partition -> partition.snapshot().offline())
                  .filter(reason -> !reason.isEmpty())
                  .toList();
          return reasons.stream()
              .limit(1)
              .map(reason ->
                  Check.PARTITIONS.broken(
                      "Topic %s has %s: %s."
                          .formatted(
                              topic.name(),
                              Counted.of(reasons.size(), "offline partition"),
                              reason),
                      "List them with 'minikafka topic describe %s'.".formatted(topic.name())));
        });
  }

  static List<Finding> corruption(HealthSources sources, Access access) {
    List<Finding> found =
        new ArrayList<>(ofTopics(sources.topics(), access, StorageChecks::corruptRanges));
    long unreadable = sources.readings().unreadableSegments();
    if (unreadable > 0 && access.allowsCluster(DESCRIBE)) {
      found.add(
          Check.CORRUPTION
              .risky(
                  "The scrub could not read %s since the broker started."
                      .formatted(Counted.of(unreadable, "segment")),
                  "Run 'minikafka log verify', and check the disk.")
              .see("recover/alerts.md#minikafkasegmentunreadable"));
    }
    return found;
  }

  private static Stream<Finding> corruptRanges(Topic topic) {
    int ranges =
        topic.partitions().stream()
            .mapToInt(partition -> partition.maintenance().damage().size())
            .sum();
    return ranges == 0
        ? Stream.empty()
        : Stream.of(
            Check.CORRUPTION.broken(
                "Topic %s has %s. Consumers stop there until it is repaired."
                    .formatted(topic.name(), Counted.of(ranges, "corrupt range")),
                "Run 'minikafka log verify %s', and then 'minikafka log repair'."
                    .formatted(topic.name())));
  }

  private static List<Finding> ofTopics(
      List<Topic> topics, Access access, Function<Topic, Stream<Finding>> rule) {
    return Finding.summarize(
        topics.stream()
            .flatMap(topic ->
                rule.apply(topic)
                    .flatMap(found ->
                        found.about(topic.name()).shownTo(access, access.seesTopic(topic.name()))))
            .distinct());
  }

  static List<Finding> cluster(ClusterStatus status) {
    return Stream.concat(
            status.problems().stream().map(text -> Check.CLUSTER.broken("Cluster: " + text, "")),
            status.warnings().stream()
                .map(text ->
                    Check.CLUSTER.risky("Cluster: " + text, "").see("operate/cluster.md#status")))
        .toList();
  }

  /**
   * For a single broker, the cluster's space is that of its volume. A bucket has no size.
   *
   * @param fix is called only if there is a finding
   */
  static List<Finding> disk(ClusterStatus status, Optional<String> whyFull, Supplier<String> fix) {
    if (whyFull.isPresent()) {
      return List.of(
          Check.DISK.broken(
              "The disk is full, so producers fail: " + whyFull.get() + ".", fix.get()));
    }
    if (status.bucket().isPresent()) {
      return List.of();
    }
    Capacity space = status.space().orElse(null);
    if (space == null || space.totalBytes() == 0) {
      return List.of(Check.DISK.unchecked("the free space is unknown"));
    }
    long percent = (long) (100.0 * space.freeBytes() / space.totalBytes());
    return percent >= DISK_LOW_PERCENT
        ? List.of()
        : List.of(
            Check.DISK.brokenIf(
                percent < DISK_FULL_PERCENT,
                "Only %s (%d%%) of the disk is free. Producers fail when it is full."
                    .formatted(Amounts.size(space.freeBytes()), percent),
                fix.get()));
  }

  /** Advises a shorter retention of these topics only if that deletes no job. Blocks. */
  static String freeSpace(JobWarnings jobs, Collection<Topic> topics, String shorten) {
    return jobs.jobsIn(topics)
        .join()
        .map(
            "Add space. A shorter retention can delete %s, so first finish or purge those."
                ::formatted)
        .orElse(shorten);
  }

  /** Free space does not show a lack of inodes, a quota, wrong permissions or a failing disk. */
  static Finding failedWrite(String reason, Access access) {
    return Check.DISK.broken(
        "A write failed in the last five minutes%s."
            .formatted(access.allowsCluster(DESCRIBE_CONFIGS) ? ": " + reason : ""),
        "Check the volume's free space and inodes (df -i), and the broker's log.");
  }

  static List<Finding> bucket(BucketStatus status, HealthSources sources, Access access) {
    List<Finding> found = new ArrayList<>();
    for (String problem : status.problems(access::seesTopic)) {
      found.add(Check.BUCKET.broken("Bucket: " + problem, ""));
    }
    if (sources.acceptsLoss()) {
      found.add(
          Check.BUCKET.risky(
              "minikafka.bucket.restore-accept-loss is set, so a start would serve outdated or incomplete data.",
              "Remove the setting, and restart the broker."));
    }
    return found;
  }

  static List<Finding> backup(ControlPlane controls, HealthSources sources) throws IOException {
    if (controls.bucket().isPresent()) {
      BucketStatus bucket = controls.bucket().get().status();
      if (bucket.hasRecentRecoveryPoint()) {
        return List.of();
      }
      return List.of(
          Check.BACKUP
              .risky("The bucket has no recent recovery point.", "Run 'minikafka bucket status'.")
              .see("recover/bucket.md"));
    }
    Optional<Duration> age =
        sources.lastBackup().map(time -> Duration.between(time, sources.now()));
    // A time far in the future was stored under a wrong clock, and must not hide missing backups.
    if (age.isPresent() && age.get().abs().compareTo(MAX_BACKUP_AGE) <= 0) {
      return List.of();
    }
    String last =
        age.filter(Duration::isPositive)
            .map(old -> "the last backup is " + Amounts.duration(old) + " old")
            .orElse("no backup is recorded");
    return List.of(
        Check.BACKUP.risky(
            "There is no bucket, and " + last + ".",
            "Start the broker with --bucket, or run 'minikafka backup create FILE' daily."));
  }
}
