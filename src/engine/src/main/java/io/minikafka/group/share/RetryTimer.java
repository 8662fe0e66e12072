package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.Timed;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Offers records to the parked fetches of one group when their retry delay ends, or the rate limit
 * allows them.
 */
final class RetryTimer extends Timed {
  private final ShareGroup group;
  private final Map<PartitionId, Long> dueAtMs = new LinkedHashMap<>();
  private long nextMs = Long.MAX_VALUE;

  RetryTimer(ShareGroup group) {
    this.group = group;
  }

  /**
   * Notes a retry that is due in the partition at this time, unless that is {@link Long#MAX_VALUE}.
   * Every attempt to acquire from a partition with delayed records calls this again, so the timer
   * needs no stored state to survive a restart.
   */
  void schedule(EventContext context, PartitionId partition, long atMs) {
    if (atMs == Long.MAX_VALUE) {
      return;
    }
    dueAtMs.merge(partition, atMs, Math::min);
    nextMs = Math.min(nextMs, atMs);
    context.table.deadlines.watch(this);
  }

  @Override
  protected long wakeAtMs() {
    return nextMs;
  }

  @Override
  protected void expire(EventContext context) {
    context.begin(group);
    dueAtMs.forEach((partition, atMs) -> {
      if (atMs <= context.nowMs) {
        group.changed.add(partition);
      }
    });
    dueAtMs.values().removeIf(atMs -> atMs <= context.nowMs);
    nextMs = dueAtMs.values().stream().reduce(Long.MAX_VALUE, Math::min);
    context.table.deadlines.watch(this);
  }
}
