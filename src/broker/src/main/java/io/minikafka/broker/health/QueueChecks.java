package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.Counted;
import io.minikafka.broker.groups.GroupLag;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.result.Echo;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the queues that have new failures, jobs without a worker, a long pause, or are at a limit.
 */
final class QueueChecks {
  /** Long enough for a check that runs once a week. */
  private static final Duration NEW_FAILURE = Duration.ofDays(7);

  /** As in the alert in deploy/k8s. */
  private static final Duration LONG_PAUSE = Duration.ofHours(1);

  private static final String LIMITS = "reference/limits.md#queues";

  private QueueChecks() {}

  static Stream<Finding> check(GroupLag group, long nowMs, Access access) {
    String name = group.summary().group();
    List<Finding> visible =
        access.allows(DESCRIBE, GROUP, name) ? check(group.visibleTo(access), nowMs) : List.of();
    return visible.isEmpty()
        ? check(group, nowMs).stream().flatMap(hidden -> hidden.shownTo(access, false))
        : visible.stream().map(finding -> finding.about(name));
  }

  private static List<Finding> check(GroupLag group, long nowMs) {
    if (group.queue().isEmpty()) {
      return List.of();
    }
    QueueStatus queue = group.queue().get();
    String name = Echo.of(queue.group());
    List<Finding> found = new ArrayList<>();
    if (group.unattendedMs() > Thresholds.BEHIND_MS) {
      found.add(
          risky(
              "recover/alerts.md#minikafkaqueuewithoutworker",
              "Queue %s has jobs without a worker; the oldest was added %s ago."
                  .formatted(name, Amounts.duration(Duration.ofMillis(group.unattendedMs()))),
              "Start its workers. 'minikafka group describe GROUP' shows the topics."));
    }
    Duration paused = Duration.ofMillis(nowMs - queue.pausedAtMs().orElse(nowMs));
    if (paused.compareTo(LONG_PAUSE) > 0) {
      found.add(
          risky(
              "recover/alerts.md#minikafkaqueuepaused",
              "Queue %s has been paused for %s.".formatted(name, Amounts.duration(paused)),
              "Run 'minikafka group resume GROUP'."));
    }
    queue
        .stopped()
        .ifPresent(stop ->
            found.add(
                risky(
                    LIMITS,
                    "Queue %s delivers no new jobs, because %s.".formatted(name, stop.reason()),
                    stop.fix())));
    long failed = queue.total().failed();
    Duration age = Duration.ofMillis(Math.max(0, nowMs - queue.lastFailureMs().orElse(nowMs)));
    if (failed > 0 && age.compareTo(NEW_FAILURE) < 0) {
      found.add(
          risky(
              "recover/alerts.md#minikafkaqueuejobsfailed",
              "Queue %s has %s; the newest failed %s ago."
                  .formatted(name, Counted.grouped(failed, "failed job"), Amounts.duration(age)),
              "See why with 'minikafka group jobs GROUP --state failed'. Then run 'group redrive', or 'group purge --failed'."));
      if (queue.forgotten() > 0) {
        found.add(
            risky(
                LIMITS,
                "Queue %s had too many failures to keep, and forgot %s."
                    .formatted(name, Counted.grouped(queue.forgotten(), "further failed job")),
                "Only a reset runs those again. To keep more, run 'minikafka upgrade finalize' if an upgrade is pending, or increase the heap."));
      }
    }
    return List.copyOf(found);
  }

  private static Finding risky(String page, String message, String fix) {
    return Check.QUEUES.risky(message, fix).see(page);
  }
}
