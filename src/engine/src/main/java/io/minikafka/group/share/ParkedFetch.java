package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.Timed;
import java.util.Map;

/** A fetch that waits for records. Its acknowledgements have already been applied. */
final class ParkedFetch extends Timed {
  final Worker worker;
  final ShareRequest.Demand demand;
  private final ShareGroup group;
  private final long ticket;
  private final Map<PartitionId, String> rejected;
  private final long deadlineMs;

  ParkedFetch(
      ShareGroup group,
      long ticket,
      ShareRequest.Fetch request,
      Map<PartitionId, String> rejected,
      long nowMs) {
    this.group = group;
    this.ticket = ticket;
    this.worker = request.worker();
    this.demand = request.demand();
    this.rejected = rejected;
    this.deadlineMs = nowMs + demand.maxWaitMs();
  }

  /** Responds, unless the fetch was already completed earlier in this event. */
  void complete(EventContext context, ShareResponse.Outcome outcome) {
    if (group.parked.remove(this)) {
      context.table.deadlines.forget(this);
      group.onActivity(worker, context.nowMs);
      context.answer(
          ticket, new ShareResponse.Fetched(rejected, outcome, context.table.config(group.name)));
    }
  }

  @Override
  protected long wakeAtMs() {
    return deadlineMs;
  }

  @Override
  protected void expire(EventContext context) {
    complete(context, ShareResponse.Acquired.NOTHING);
  }
}
