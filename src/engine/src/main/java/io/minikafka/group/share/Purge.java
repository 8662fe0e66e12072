package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finishes a share group's waiting and retrying jobs without running them. Running jobs keep their
 * locks, and are not retried. Unlike a reset, a purge fences no worker and never lowers an offset,
 * so it works while workers run, and repeats no finished job.
 *
 * @param preview the scope that a validation has returned; empty for all jobs that exist now
 * @param logs as in {@link Queues}
 */
public record Purge(
    Optional<Scope> preview, Function<PartitionId, Optional<JobLog>> logs, boolean validateOnly)
    implements GroupRequest {
  /**
   * The jobs that a purge may affect.
   *
   * @param ends it leaves the jobs from these offsets on, and all other partitions
   * @param requeues the group's number of redrives and resets. Another one, or a restart, makes the
   *     purge stale, because it could then finish jobs that its preview has not counted.
   * @param unfinished the jobs below those ends. Their growth also makes the purge stale, such as
   *     after the group's offsets were deleted.
   */
  public record Scope(Map<PartitionId, Long> ends, long requeues, long unfinished) {}

  /**
   * @param jobs the waiting and retrying jobs that were purged, or would be
   * @param isAtMost see {@link JobCounts#isWaitingAtMost}
   */
  public record Done(long jobs, boolean isAtMost, long running, Scope scope)
      implements GroupResult.ProtocolResult {}

  public static Refusal stale(String group) {
    return Refusal.sincePreview(
        "group %s had a redrive or a reset, or the broker restarted".formatted(group));
  }

  @Override
  public void handle(EventContext context, long ticket, String name) {
    ShareGroup.known(context, ticket, name)
        .ifPresent(group -> context.answer(ticket, purge(context, group)));
  }

  private GroupResult purge(EventContext context, ShareGroup group) {
    var view = new QueueView(group, logs, context.nowMs, context.wallMs);
    Map<PartitionId, Long> ends = new LinkedHashMap<>();
    JobCounts counts = JobCounts.NONE;
    for (PartitionId id : group.offsets.partitions()) {
      JobLog log = logs.apply(id).orElse(null);
      if (log == null) {
        return new GroupResult.Refused(
            BrokerError.PARTITION_OFFLINE, context.table.topics.title(id) + " is offline");
      }
      long end =
          Math.min(
              log.jobsEnd(group.config()),
              preview.map(scope -> scope.ends.getOrDefault(id, 0L)).orElse(Long.MAX_VALUE));
      ends.put(id, end);
      counts = counts.plus(view.count(id, end));
    }
    long jobs = counts.waiting() + counts.retrying();
    var scope = new Scope(ends, group.requeues, jobs + counts.running());
    Scope shown = preview.orElse(scope);
    if (scope.requeues != shown.requeues || scope.unfinished > shown.unfinished) {
      return new GroupResult.Refused(stale(group.name));
    }
    if (!validateOnly) {
      var delivery = new DeliveryRules(context, group);
      ends.forEach(
          (id, end) -> delivery.changeEachPage(id, end, partition -> partition.purge(end)));
    }
    return new Done(jobs, counts.isWaitingAtMost(), counts.running(), scope);
  }

  @Override
  public GroupEvent.Effect effect() {
    return validateOnly ? GroupEvent.Effect.READ : GroupEvent.Effect.WRITE;
  }
}
