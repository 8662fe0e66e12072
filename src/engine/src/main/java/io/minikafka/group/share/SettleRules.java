package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.group.share.JobState.Running;
import io.minikafka.group.share.ShareRequest.Settle;
import io.minikafka.group.share.ShareRequest.Settlement;
import io.minikafka.group.share.ShareResponse.Settled;
import io.minikafka.result.BrokerError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the receipts of one request, each on its own. Unlike a Kafka worker's acknowledgement, a
 * receipt never confirms an offset that is already finished, so success means that this request has
 * changed this attempt. Receipts with nearby offsets share one working copy.
 */
final class SettleRules {
  private final EventContext context;
  private final ShareGroup group;
  private final DeliveryRules delivery;
  private final List<Settlement> settlements;
  private final List<Integer> attempts;
  private Optional<Refused> refusal = Optional.empty();

  private SettleRules(EventContext context, ShareGroup group, List<Settlement> settlements) {
    this.context = context;
    this.group = group;
    this.delivery = new DeliveryRules(context, group);
    this.settlements = settlements;
    this.attempts = new ArrayList<>(Collections.nCopies(settlements.size(), 0));
  }

  static Settled apply(
      EventContext context, String name, Optional<ShareGroup> group, Settle request) {
    List<Settlement> all = request.settlements();
    return group
        .map(found -> new SettleRules(context, found, all).settleAndTake(request))
        .orElseGet(() ->
            new Settled(
                Collections.nCopies(all.size(), 0),
                Optional.empty(),
                Optional.empty(),
                context.table.config(name).shareLockMs()));
  }

  private Settled settleAndTake(Settle request) {
    Map<PartitionId, List<Integer>> byPartition = new LinkedHashMap<>();
    for (int i = 0; i < settlements.size(); i++) {
      byPartition.computeIfAbsent(settlements.get(i).partition(), _ -> new ArrayList<>()).add(i);
    }
    byPartition.keySet().removeIf(id -> group.offsets.head(id).isEmpty());
    byPartition.forEach(this::settlePartition);
    var join = new HeartbeatRules(context, group.name);
    return new Settled(
        attempts,
        refusal,
        request
            .take()
            .filter(take -> refusal.isEmpty() && join.join(take.topic(), take.fetch()).isEmpty())
            .map(take -> delivery.take(take.fetch())),
        context.table.config(group.name).shareLockMs());
  }

  private void settlePartition(PartitionId id, List<Integer> indexes) {
    indexes.sort(Comparator.comparingLong(this::offset));
    for (int from = 0, to = 1; to <= indexes.size(); to++) {
      if (to == indexes.size()
          || offset(indexes.get(to)) - offset(indexes.get(to - 1))
              > SharePartition.MAX_SKIPPED_OFFSETS) {
        settleTogether(id, indexes.subList(from, to));
        from = to;
      }
    }
  }

  private long offset(int index) {
    return settlements.get(index).offset();
  }

  private void settleTogether(PartitionId id, List<Integer> indexes) {
    var offsets = new OffsetRange(offset(indexes.getFirst()), offset(indexes.getLast()) + 1);
    SharePartition copy = new DeliveryStore(context, group).load(id, offsets);
    indexes.forEach(index -> attempts.set(index, settle(copy, settlements.get(index))));
    if (indexes.stream().allMatch(index -> attempts.get(index) == 0)) {
      return;
    }
    Optional<String> full = delivery.saveAcknowledged(id, copy);
    if (full.isPresent() && indexes.size() > 1) {
      // A release that needs memory must not hold up an accept that frees some.
      indexes.forEach(index -> settleTogether(id, List.of(index)));
    } else if (full.isPresent()) {
      attempts.set(indexes.getFirst(), 0);
      refusal = Optional.of(new Refused(BrokerError.LIMIT_REACHED, full.get()));
    }
  }

  /** Returns the attempt that was changed, or 0. */
  private int settle(SharePartition copy, Settlement one) {
    Running job = copy.running(one.offset()).orElse(null);
    if (job == null || !one.token().equals(job.lock().worker().token())) {
      return 0;
    }
    if (one.action() == Acknowledgement.Action.RENEW
        && !context.table.config(group.name).shareRenewEnabled()) {
      refusal =
          refusal.or(
              () -> Optional.of(new Refused(BrokerError.NOT_POSSIBLE, DeliveryRules.NO_RENEWAL)));
      return 0;
    }
    Worker holder = job.lock().worker();
    group.onActivity(holder, context.nowMs);
    var change = new Acknowledgement(one.offset(), one.offset() + 1, one.action(), one.delayMs());
    return copy.acknowledge(List.of(change), delivery.lock(holder, SendState.SENT)).isEmpty()
        ? job.attempts()
        : 0;
  }
}
