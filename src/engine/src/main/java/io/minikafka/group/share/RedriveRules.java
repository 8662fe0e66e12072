package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.Checks;
import io.minikafka.group.EventContext;
import io.minikafka.group.FailedArchive.Summary;
import io.minikafka.group.FailedRecords;
import io.minikafka.group.FairShare;
import io.minikafka.group.Footprint;
import io.minikafka.group.PagedCommit;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Sends dead letters back to their group. It makes the original records available to this group
 * again, so no other group sees a duplicate. The same append marks the letters as sent back, so a
 * repeated redrive does not send them twice. A record that failed without a dead-letter topic has
 * no letter to mark. In both cases, the position is removed from the group's failed records.
 */
final class RedriveRules {
  /** Limits the ranges of marked letters too, because every change rewrites all of them. */
  private static final int MAX_RANGES = FairShare.MAX_UNPAGED_RANGES;

  static final GroupResult MOVED =
      new GroupResult.Refused(
          BrokerError.STATE_MOVED,
          "the group's topics, offsets or failed records have changed; try again");

  private final EventContext context;
  private final ShareGroup group;
  private final FailedRecords failed;

  RedriveRules(EventContext context, ShareGroup group) {
    this.context = context;
    this.group = group;
    this.failed = group.offsets.failed;
  }

  GroupResult on(ShareRequest.Redrive request) {
    if (!context.table.topics.hasPartition(request.letters())
        || !hasOffsets(request.records().keySet())) {
      return MOVED;
    }
    CommittedOffset marks = marks(request.letters(), request.done());
    Optional<GroupResult.Refused> refused = checkLimits(request, marks);
    if (refused.isPresent()) {
      return refused.get();
    }
    group.offsets.saveRedriven(context, request.letters(), marks);
    remove(request.letters(), request.done(), request.archived());
    var delivery = new DeliveryRules(context, group);
    request.records().forEach((id, ranges) -> reopen(delivery, id, ranges));
    return new GroupResult.Done();
  }

  GroupResult on(ShareRequest.RedriveFailed request) {
    if (!hasOffsets(request.records().keySet())
        || !hasAllPages(request.records(), request.archived())) {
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
            reopen(
                delivery,
                id,
                remove(id, ranges, request.archived()).stream().map(OffsetRange::of).toList()));
    return new GroupResult.Done();
  }

  /** Ranges that lie close together share a working copy, so none unpacks many pages. */
  private void reopen(DeliveryRules delivery, PartitionId id, List<OffsetRange> ranges) {
    Map<Long, List<OffsetRange>> nearby =
        ranges.stream()
            .collect(
                Collectors.groupingBy(
                    range -> range.first() / SharePartition.MAX_SKIPPED_OFFSETS,
                    TreeMap::new,
                    Collectors.toList()));
    for (List<OffsetRange> some : nearby.values()) {
      delivery.change(
          id,
          OffsetRange.spanning(some),
          partition -> some.forEach(range -> partition.reopen(range.first(), range.end())));
      group.countRequeue();
    }
  }

  GroupResult on(FailureRequest.AddLetters request) {
    if (context.table.topics.hasPartition(request.partition())) {
      request.letters().forEach(range -> failed.add(context, request.partition(), range));
    }
    request
        .written()
        .ifPresent(done ->
            new DeliveryRules(context, group).finishFailed(done.partition(), done.ranges()));
    return new GroupResult.Done();
  }

  GroupResult on(FailureRequest.Dismiss request) {
    if (!request.offsets().keySet().stream().allMatch(context.table.topics::hasPartition)
        || !hasAllPages(request.offsets(), request.archived())) {
      return MOVED;
    }
    request
        .offsets()
        .forEach((id, offsets) -> {
          remove(id, offsets, request.archived());
          if (group.offsets.head(id).isEmpty()) {
            var done = new OffsetRange(0, offsets.getLast().end());
            group.offsets.saveRedriven(context, id, marks(id, List.of(done)));
          }
        });
    failed.clearForgotten(context);
    return new GroupResult.Done();
  }

  GroupResult on(FailureRequest.Merge request) {
    if (!request.archived().stream().allMatch(failed.archive::isCurrent)) {
      return MOVED;
    }
    List<FailedRange> kept = new ArrayList<>();
    for (FailedPage page : request.archived()) {
      kept.addAll(
          FailedRange.within(withoutReruns(page, page.ranges()), request.from(), Long.MAX_VALUE));
      failed.archive.delete(context, page.key());
    }
    long queuedFrom = PartitionFailures.queuedFrom(group, request.partition());
    failed.archive.add(context, request.partition(), FailedRange.within(kept, 0, queuedFrom));
    failed.archive.add(
        context, request.partition(), FailedRange.within(kept, queuedFrom, Long.MAX_VALUE));
    return new GroupResult.Done();
  }

  private List<FailedRange> withoutReruns(FailedPage page, List<FailedRange> ranges) {
    return OffsetRange.subtract(ranges, PartitionFailures.reruns(group, Summary.of(page)), _ -> {});
  }

  /** False if a page was archived or changed after the broker read the archive. */
  private boolean hasAllPages(Map<PartitionId, List<OffsetRange>> offsets, List<FailedPage> given) {
    List<Summary> known = given.stream().map(Summary::of).toList();
    return offsets.entrySet().stream()
        .flatMap(own ->
            failed.archive.summariesOf(own.getKey()).stream()
                .filter(page ->
                    own.getValue().stream().anyMatch(one -> page.overlaps(one.first(), one.end()))))
        .allMatch(known::contains);
  }

  /**
   * Removes the offsets from memory and from the given pages, and returns those that had failed.
   */
  private List<FailedRange> remove(
      PartitionId id, List<OffsetRange> offsets, List<FailedPage> archived) {
    List<FailedRange> removed = new ArrayList<>();
    for (FailedPage page : archived) {
      if (page.key().partition().equals(id) && failed.archive.isCurrent(page)) {
        List<FailedRange> found = new ArrayList<>();
        List<FailedRange> kept = OffsetRange.subtract(page.ranges(), offsets, found::add);
        removed.addAll(withoutReruns(page, found));
        if (kept.isEmpty()) {
          failed.archive.delete(context, page.key());
        } else {
          context.write(new FailedPage(page.key(), kept, 0));
        }
      }
    }
    offsets.forEach(
        range -> removed.addAll(failed.remove(context, id, range.first(), range.end())));
    return removed;
  }

  private boolean hasOffsets(Set<PartitionId> partitions) {
    return partitions.stream().allMatch(id -> group.offsets.head(id).isPresent());
  }

  /**
   * The group's state of the dead-letter partition after this request. Offsets that have nothing
   * left to send back are marked as finished.
   */
  private CommittedOffset marks(PartitionId letters, List<OffsetRange> finished) {
    CommittedOffset before =
        group.offsets.redriven().getOrDefault(letters, new CommittedOffset(0, 0, 0, ""));
    return before.filledWith(
        finished.stream()
            .map(done -> new DeliveredRange(done.first(), done.end(), DeliveredRange.FINISHED))
            .toList());
  }

  private Optional<GroupResult.Refused> checkLimits(
      ShareRequest.Redrive request, CommittedOffset marks) {
    long growth =
        Footprint.of(marks) - Footprint.of(group.offsets.redriven().get(request.letters()));
    if (growth > 0 && marks.deliveries().size() > MAX_RANGES) {
      return Checks.refuse(
          BrokerError.NOT_POSSIBLE,
          "too many older dead letters were passed over; send them back or delete them first");
    }
    return checkLimits(request.records(), growth);
  }

  /** Each element of {@code reopened} can split a range of its partition. */
  private Optional<GroupResult.Refused> checkLimits(
      Map<PartitionId, List<OffsetRange>> reopened, long otherGrowth) {
    long growth = otherGrowth;
    for (var entry : reopened.entrySet()) {
      PagedCommit pages = group.offsets.pages(entry.getKey());
      // FairShare limits the retries, each of which usually has a finished range beside it.
      int ofRetries = context.table.hasQueueFormat() ? 2 * pages.deferredCount() : 0;
      int ranges = pages.rangeCount() - ofRetries;
      if (ranges >= MAX_RANGES) {
        // A waiting redrive takes a change of this number for the progress of the workers.
        return Checks.refuse(
            BrokerError.LIMIT_REACHED,
            "%s has too many unfinished records, in %d ranges; its workers must catch up first"
                .formatted(context.table.topics.title(entry.getKey()), ranges));
      }
      growth += Footprint.ofDeliveries(2 * entry.getValue().size());
    }
    return context.capacity.checkMemory(group.name, growth);
  }
}
