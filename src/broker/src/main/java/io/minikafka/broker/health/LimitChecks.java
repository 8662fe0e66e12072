package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TRANSACTIONAL_ID;

import io.minikafka.broker.HealthSources;
import io.minikafka.limit.Holder;
import io.minikafka.limit.LimitUse;
import io.minikafka.limit.SharedLimit;
import io.minikafka.security.acl.Access;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reports the limits that are full or nearly so, for a caller who may describe the cluster. */
final class LimitChecks {
  /**
   * Segments level off at their share by design. If all partitions roll at once just below it, they
   * exceed it by up to 37%.
   */
  private static final double HIGH_SEGMENT_USAGE = 1.5;

  private LimitChecks() {}

  static List<Finding> check(
      List<LimitUse> shared, HealthSources.Readings readings, Access access) {
    List<Finding> found = new ArrayList<>();
    shared.forEach(use -> found.add(finding(use, access)));
    if (readings.segmentUsage() > HIGH_SEGMENT_USAGE) {
      found.add(
          Check.LIMITS
              .risky(
                  "Segments use %d%% of their share of the memory."
                      .formatted((long) (100 * readings.segmentUsage())),
                  "Raise the memory limit or segment.bytes, shorten retention, or add a bucket.")
              .see("operate/doctor.md#many-segments"));
    }
    new TreeMap<>(readings.usage())
        .forEach((name, used) -> {
          if (used > LimitUse.HIGH) {
            found.add(
                Check.LIMITS.brokenIf(
                    used >= 1,
                    usage(used, "limit for " + name),
                    "Raise the memory limit, or delete what is unused."));
          }
        });
    readings.jobIdWindows().entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .ifPresent(topic -> found.add(forgottenIds(topic.getKey(), topic.getValue(), access)));
    return found;
  }

  private static Finding forgottenIds(String topic, Duration window, Access access) {
    return Check.LIMITS
        .risky(
            "%s forgets job IDs after %d s instead of an hour, so a later repeat is stored again."
                .formatted(
                    access.seesTopic(topic) ? "Topic '%s'".formatted(topic) : "A topic",
                    window.toSeconds()),
            "Raise the memory limit, or send IDs only with jobs that may be repeated.")
        .see("reference/limits.md#queues");
  }

  private static Finding finding(LimitUse use, Access access) {
    Holder holder = use.holder();
    return Check.LIMITS
        .brokenIf(
            use.used() >= 1 && stopsClients(holder.limit()),
            usage(use.used(), holder.limitInWords())
                + " "
                + (maySee(holder, access)
                    ? holder.inWords()
                    : "You may not describe its largest holder."),
            fix(holder.limit()))
        .see(holder.limit().page());
  }

  private static String usage(double used, String limit) {
    return "The broker is at %d%% of its %s.".formatted((long) (100 * used), limit);
  }

  private static boolean stopsClients(SharedLimit limit) {
    return switch (limit) {
      case CONNECTIONS, GROUPS, OPEN_TRANSACTIONS, PARTITIONS -> true;
      case PARKED_FETCHES, TRANSACTIONAL_IDS, HISTORY_EVENTS -> false;
    };
  }

  private static boolean maySee(Holder holder, Access access) {
    return switch (holder.limit()) {
      case CONNECTIONS, PARKED_FETCHES -> true;
      case GROUPS -> access.allows(DESCRIBE, GROUP, holder.example());
      case TRANSACTIONAL_IDS, OPEN_TRANSACTIONS ->
          access.allows(DESCRIBE, TRANSACTIONAL_ID, holder.example());
      case PARTITIONS, HISTORY_EVENTS -> access.seesTopic(holder.example());
    };
  }

  private static String fix(SharedLimit limit) {
    return switch (limit) {
      case CONNECTIONS, PARKED_FETCHES ->
          "Look for clients that are never closed with 'minikafka connections', or raise the limit.";
      case GROUPS -> "Reuse group IDs and delete the unused groups, or raise the limit.";
      case TRANSACTIONAL_IDS ->
          "Idle ids are evicted within an hour. Reuse transactional ids, or raise the limit.";
      case OPEN_TRANSACTIONS -> "Abort abandoned transactions, or raise the limit.";
      case PARTITIONS -> "Delete unused topics, or raise the limit.";
      case HISTORY_EVENTS ->
          "At the limit, some deletions cannot be undone. Create temporary topics on another broker.";
    };
  }
}
