package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.FailedArchive.Summary;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.FailedKey;
import java.util.List;
import java.util.Optional;

/**
 * The jobs of archived pages that have run again, and therefore no longer count as failed.
 *
 * <p>After a reset, a delivery removes the job's failure from memory. It cannot change a page of
 * the {@link FailedArchive}, which is on disk. So it stores a mark beside that page, in the same
 * write. The broker soon rewrites the page without the marked jobs, which deletes its marks.
 *
 * <p>A page's marks are stored as a {@link GroupRecord.Redriven} of a partition number that no
 * topic has, so release 0.13.0 keeps them but never reads them. That release may give the page's
 * number to later failures. A mark therefore has the time of its page's newest failure as its
 * release time, and does not apply to a newer page.
 */
public record Reruns(CommittedOffsets offsets) {
  private static final int PARTITION_BITS = 16;

  /**
   * Higher partition numbers belong to {@code FailedPageCodec}. This many pages hold 67 million
   * ranges.
   */
  private static final int MAX_PAGES = (1 << 14) - 1;

  /** The marked offsets, ascending. They include offsets that the page does not have. */
  public List<DeliveredRange> of(Summary page) {
    return partitionOf(page.key()).map(offsets.redriven()::get).stream()
        .flatMap(marks -> marks.deliveries().stream())
        .filter(mark -> mark.releasedAtMs() >= page.newestMs())
        .toList();
  }

  /** Marks the offsets from {@code first} to before {@code end} in each page that may have them. */
  public void add(EventContext context, PartitionId partition, long first, long end) {
    for (Summary page : offsets.failed.archive.summariesOf(partition)) {
      if (page.overlaps(first, end)) {
        long timeMs = Math.max(1, page.newestMs());
        // The count has no meaning, but a commit would absorb a finished range at its start.
        var mark = new DeliveredRange(first, end, 1, Failure.NONE, timeMs);
        CommittedOffset marks =
            new CommittedOffset(0, 0, 0, "").withDeliveries(of(page)).filledWith(List.of(mark));
        partitionOf(page.key()).ifPresent(id -> offsets.saveRedriven(context, id, marks));
      }
    }
  }

  void delete(EventContext context, FailedKey page) {
    partitionOf(page)
        .filter(offsets.redriven()::containsKey)
        .ifPresent(id -> context.delete(new GroupRecord.RedrivenKey(page.group(), id)));
  }

  private static Optional<PartitionId> partitionOf(FailedKey page) {
    int number = page.page() - FailedKey.FIRST_ARCHIVED + 1;
    PartitionId id = page.partition();
    return number > MAX_PAGES
        ? Optional.empty()
        : Optional.of(new PartitionId(id.topicId(), (number << PARTITION_BITS) | id.partition()));
  }
}
