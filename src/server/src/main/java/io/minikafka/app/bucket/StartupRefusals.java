package io.minikafka.app.bucket;

import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.app.bucket.StartupRules.Decision;
import io.minikafka.app.bucket.StartupRules.Fact;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.bucket.Bucket;
import io.minikafka.deployment.ForeignDataException;
import io.minikafka.log.recoverypoint.store.Head;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.StoredPoints;
import io.minikafka.partition.Partition;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The message of each refusal of the {@link StartupRules}: the cause, the remedies and their costs.
 */
record StartupRefusals(BrokerSettings settings, Bucket bucket, Supplier<List<Topic>> topics) {
  private static final String CORRECT = "Correct the bucket's URL, endpoint or key";

  ForeignDataException of(StartupFacts facts) {
    return new ForeignDataException(message(facts.decide(), facts));
  }

  private String message(Decision decision, StartupFacts facts) {
    String error = facts.failure().map(IOException::getMessage).orElse("");
    return switch (decision) {
      case REFUSE_OTHER_DEPLOYMENT -> {
        String next = message(facts.decideAfterTakeover(), facts);
        yield facts.otherDeployment() + (next.isEmpty() ? "" : ". That is not enough: " + next);
      }
      case REFUSE_CLUSTER -> belongsToCluster(facts.has(Fact.CLUSTER_ON_BUCKET));
      case REFUSE_OUTDATED ->
          "%s has newer data than this broker, whose data is an old snapshot or was replaced by a restore or claim. %sCheck the bucket's URL, and stop the producers and any other broker on it. To keep the records of both, see docs/recover/bucket.md#save-the-records-of-an-old-volume. To keep the bucket's records, %s. To keep this broker's records, %s. The bucket's records then expire with its history"
              .formatted(bucket, compareRecords(), startEmpty(facts), keepData());
      case REFUSE_MISSING_SEGMENTS ->
          "%s lacks this broker's remote segments. %s. To continue without those records, %s"
              .formatted(bucket, CORRECT, keepData());
      case REFUSE_AGAIN ->
          "this data was refused at its last start, and the bucket cannot be checked again: %s. %s. To serve this data, which may lack acknowledged records, %s"
              .formatted(error, CORRECT, keepData());
      case REFUSE_UNREADABLE ->
          "the data directory is empty, and the bucket cannot be used: %s. %s, or mount this broker's volume"
              .formatted(error, CORRECT);
      case REFUSE_UNKNOWN_SEGMENTS ->
          "%s has remote segments but no recovery point, and the data directory is empty. Mount this broker's volume, or use another prefix"
              .formatted(bucket);
      case REFUSE_IN_USE ->
          "%s has data, and the data directory is empty. Mount this broker's volume, or use another prefix. To replace the prefix's broker, stop it, and start this one once with %s. That loses what it has acknowledged since its last recovery point"
              .formatted(bucket, restoreSetting());
      case SERVE, SERVE_AS_DRILL, SERVE_UNCHECKED, WAIT, NEW_LOG, RESTORE -> "";
    };
  }

  String belongsToCluster(boolean onBucket) {
    return "%s belongs to a cluster%s. Use another prefix, or join it with --cluster %s and an empty data directory. To convert it to a single broker, which needs downtime, see docs/operate/convert.md"
        .formatted(
            bucket,
            onBucket ? " on that bucket" : " with storage nodes, or to one that is being restored",
            onBucket ? bucket : "PEERS");
  }

  /** As much as can be read. The counts include gaps in the offsets. */
  private String compareRecords() {
    String time = "";
    try {
      Optional<Head> head = new Prefix(bucket).currentHead().map(Map.Entry::getValue);
      if (head.isEmpty()) {
        return "";
      }
      time =
          "The bucket's recovery point is of %s. "
              .formatted(Instant.ofEpochMilli(head.get().timeMs()));
      Set<UUID> internal = new HashSet<>();
      long own = 0;
      for (Topic topic : topics.get()) {
        if (topic.isInternal()) {
          internal.add(topic.id());
        } else {
          own +=
              topic.partitions().stream()
                  .map(Partition::snapshot)
                  .mapToLong(one -> one.end() - one.start())
                  .sum();
        }
      }
      long stored =
          new StoredPoints(bucket, Runnable::run)
              .index(head.get().history().latest()).topics().stream()
                  .filter(
                      topic -> !internal.contains(topic.id()) && !Names.isInternal(topic.name()))
                  .flatMap(topic -> topic.partitions().stream())
                  .mapToLong(one -> one.end() - one.start())
                  .sum();
      return time
          + "By their offsets, it has %s and this broker has %d. "
              .formatted(Counted.of(stored, "record"), own);
    } catch (IOException _) {
      return time;
    }
  }

  private String startEmpty(StartupFacts facts) {
    if (facts.has(Fact.ON_STORAGE_NODES)) {
      return "run 'minikafka backup restore --bucket %s --cluster PEERS' with a new minikafka.cluster-id"
          .formatted(bucket);
    }
    boolean restoresByName =
        facts.has(Fact.OWN_DEPLOYMENT)
            || facts.has(Fact.TAKE_OVER)
            || facts.has(Fact.OTHER_DEPLOYMENT);
    String step =
        settings
            .statefulsetPod()
            .map(pod ->
                "run '%s delete pvc/data-%s pod/%s', which erases this volume"
                    .formatted(DeploymentConfig.kubectl(), pod, pod))
            .orElse(
                "start with an empty data directory, without the records that only this one has");
    return restoresByName ? step : "set %s and %s".formatted(restoreSetting(), step);
  }

  private String keepData() {
    String exec =
        settings
            .statefulsetPod()
            .map(pod -> "%s exec %s -- ".formatted(DeploymentConfig.kubectl(), pod))
            .orElse("");
    return "start with MINIKAFKA_BUCKET_RESTORE_ACCEPT_LOSS=true%s, run '%sminikafka bucket claim --yes', and remove that setting"
        .formatted(inHelm("under settings"), exec);
  }

  private String restoreSetting() {
    return "minikafka.bucket.restore=true" + inHelm("bucket.restore");
  }

  private String inHelm(String value) {
    return settings.statefulsetPod().isPresent() ? " (Helm: %s)".formatted(value) : "";
  }
}
