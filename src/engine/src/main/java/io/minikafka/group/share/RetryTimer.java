package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.Timed;
import java.util.LinkedHashMap;
import java.util.Map;

/** Offers records to the parked fetches of one group when their retry delay ends. */
final class RetryTimer extends Timed {
  private final ShareGroup group;
  private final Map<PartitionId, Long> dueAtMs = new LinkedHashMap<>();
  private long nextMs = Long.MAX_VALUE;

  RetryTimer(ShareGroup group) {
    this.group = group;
  }

  /**
   * Sets the time of the partition's next retry. Every attempt to acquire from a partition with
   * delayed records calls this again, so the timer needs no stored state to survive a restart.
   */
  void schedule(EventContext context, PartitionId partition, long inMs) {
    dueAtMs.put(partition, context.nowMs + inMs);
    nextMs = Math.min(nextMs, context.nowMs + inMs);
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
