package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.Checks;
import io.minikafka.group.EventContext;
import io.minikafka.group.Footprint;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sends dead letters back to their group. It makes the original records available to this group
 * again, so no other group sees a duplicate. The same append marks the letters as sent back, so a
 * repeated redrive does not send them twice. A record that failed without a dead-letter topic has
 * no letter to mark; its position is removed instead.
 */
final class RedriveRules {
  /** Limits the ranges of marked letters too, because every change rewrites all of them. */
  private static final int MAX_RANGES = FairShare.MAX_WAITING_RANGES;

  private static final GroupResult MOVED =
      new GroupResult.Refused(
          BrokerError.STATE_MOVED, "a topic or an offset of the group was deleted; try again");

  private final EventContext context;
  private final ShareGroup group;

  RedriveRules(EventContext context, ShareGroup group) {
    this.context = context;
    this.group = group;
  }

  GroupResult on(ShareRequest.Redrive request) {
    if (!context.table.topics.hasPartition(request.letters())
        || !hasOffsets(request.records().keySet())) {
      return MOVED;
    }
    CommittedOffset marks = marks(request);
    Optional<GroupResult.Refused> refused = checkLimits(request, marks);
    if (refused.isPresent()) {
      return refused.get();
    }
    group.offsets.saveRedriven(context, request.letters(), marks);
    var delivery = new DeliveryRules(context, group);
    request
        .records()
        .forEach((id, ranges) ->
            delivery.change(
                id,
                OffsetRange.spanning(ranges),
                partition ->
                    ranges.forEach(range -> partition.reopen(range.first(), range.end()))));
    return new GroupResult.Done();
  }

  GroupResult on(ShareRequest.RedriveFailed request) {
    if (!hasOffsets(request.records().keySet())) {
      return MOVED;
    }
    Optional<GroupResult.Refused> refused = checkLimits(request.records(), 0);
    if (refused.isPresent()) {
      return refused.get();
    }
    var delivery = new DeliveryRules(context, group);
    request
        .records()
        .forEach((id, ranges) ->
            delivery.change(
                id,
                OffsetRange.spanning(ranges),
                partition -> reopenFailed(id, ranges, partition)));
    return new GroupResult.Done();
  }

  private void reopenFailed(PartitionId id, List<OffsetRange> ranges, SharePartition partition) {
    for (OffsetRange range : ranges) {
      group
          .offsets
          .failed
          .remove(context, id, range.first(), range.end())
          .forEach(failed -> partition.reopen(failed.first(), failed.end()));
    }
  }

  private boolean hasOffsets(Set<PartitionId> partitions) {
    return partitions.stream().allMatch(id -> group.offsets.head(id).isPresent());
  }

  /**
   * The group's state of the dead-letter partition after this request. Offsets that have nothing
   * left to send back are marked as finished.
   */
  private CommittedOffset marks(ShareRequest.Redrive request) {
    CommittedOffset before =
        group.offsets.redriven().getOrDefault(request.letters(), new CommittedOffset(0, 0, 0, ""));
    return before.filledWith(
        request.done().stream()
            .map(done -> new DeliveredRange(done.first(), done.end(), DeliveredRange.FINISHED))
            .toList());
  }

  private Optional<GroupResult.Refused> checkLimits(
      ShareRequest.Redrive request, CommittedOffset marks) {
    long growth =
        Footprint.of(marks) - Footprint.of(group.offsets.redriven().get(request.letters()));
    if (growth > 0 && marks.deliveries().size() > MAX_RANGES) {
      return Checks.refuse(
          BrokerError.LIMIT_REACHED,
          "too many older dead letters were passed over; send them back or delete them first");
    }
    return checkLimits(request.records(), growth);
  }

  /** Each element of {@code reopened} can split a range of its partition. */
  private Optional<GroupResult.Refused> checkLimits(
      Map<PartitionId, List<OffsetRange>> reopened, long otherGrowth) {
    long growth = otherGrowth;
    for (var entry : reopened.entrySet()) {
      if (group.offsets.pages(entry.getKey()).rangeCount() >= MAX_RANGES) {
        return Checks.refuse(
            BrokerError.LIMIT_REACHED,
            "%s has too many unfinished records; repeat this when the workers have caught up"
                .formatted(context.table.topics.title(entry.getKey())));
      }
      growth += Footprint.ofDeliveries(2 * entry.getValue().size());
    }
    return context.capacity.checkMemory(group.name, growth);
  }
}
