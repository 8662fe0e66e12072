package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.FailedArchive.Summary;
import io.minikafka.group.FailedRecords;
import io.minikafka.group.Reruns;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord.FailedPage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * What a group can send back in one partition of its {@link FailedRecords}. Immutable.
 *
 * <p>This leaves out the records that an offset reset has queued again. Their positions stay stored
 * until they are delivered, so that undoing the reset brings them back.
 *
 * @param areLetters whether the partition belongs to the group's dead-letter topic
 * @param ranges those in memory, ascending
 * @param forgotten how many older records were forgotten for lack of space
 */
public record PartitionFailures(
    PartitionId partition,
    boolean areLetters,
    List<FailedRange> ranges,
    List<Archived> archived,
    long forgotten) {
  /**
   * An archived page, and which of its offsets still count.
   *
   * @param from the lower offsets are deleted or dismissed
   * @param to a reset has queued the offsets from here on again
   * @param reruns these offsets have run again; see {@link Reruns}
   */
  public record Archived(Summary summary, long from, long to, List<OffsetRange> reruns) {
    /** An upper bound while the page is outdated. */
    long count() {
      var span = new FailedRange(summary.first(), summary.end(), Failure.NONE, 0, 0);
      return Math.min(summary.count(), FailedRange.count(counting(List.of(span))));
    }

    /** Whether a {@link FailureRequest.Merge} would change the page. */
    public boolean isOutdated() {
      return from > summary.first()
          || !reruns.isEmpty()
          || (!isQueuedAgain() && to < summary.end());
    }

    public boolean isQueuedAgain() {
      return to <= summary.first();
    }

    public List<FailedRange> rangesOf(FailedPage page) {
      return counting(page.ranges());
    }

    private List<FailedRange> counting(List<FailedRange> ranges) {
      return OffsetRange.subtract(FailedRange.within(ranges, from, to), reruns, _ -> {});
    }
  }

  static List<OffsetRange> reruns(ShareGroup group, Summary page) {
    return new Reruns(group.offsets)
        .of(page).stream().map(mark -> new OffsetRange(mark.first(), mark.end())).toList();
  }

  /** The offset from which the group has yet to run all jobs. No letter is ever queued. */
  static long queuedFrom(ShareGroup group, PartitionId id) {
    return group.offsets.head(id).isEmpty()
        ? Long.MAX_VALUE
        : group.offsets.pages(id).deliveredEnd();
  }

  /** The partitions that the group reads or writes its dead letters to, if they have failures. */
  static List<PartitionFailures> of(ShareGroup group, ToLongFunction<PartitionId> logStarts) {
    return group.offsets.failed.partitions().stream()
        .flatMap(id -> of(group, id, logStarts.applyAsLong(id)).stream())
        .toList();
  }

  private static Optional<PartitionFailures> of(ShareGroup group, PartitionId id, long logStart) {
    Optional<CommittedOffset> commit = group.offsets.get(id);
    if (commit.isEmpty() && !group.topicOf(id).equals(group.config().deadLetterTopic())) {
      return Optional.empty();
    }
    CommittedOffset marks = commit.isEmpty() ? group.offsets.redriven().get(id) : null;
    long start = marks == null ? logStart : Math.max(logStart, marks.offset());
    FailedRecords failed = group.offsets.failed;
    List<FailedRange> ranges = FailedRange.within(failed.ranges(id), start, Long.MAX_VALUE);
    long to = queuedFrom(group, id);
    List<Archived> archived =
        failed.archive.summariesOf(id).stream()
            .map(page -> new Archived(page, start, to, reruns(group, page)))
            .toList();
    return Optional.of(
        new PartitionFailures(
            id,
            commit.isEmpty(),
            commit.map(now -> finished(ranges, now)).orElse(ranges),
            archived,
            failed.forgotten(id)));
  }

  /** The parts of the ascending ranges that the group has finished. */
  private static List<FailedRange> finished(List<FailedRange> ranges, CommittedOffset commit) {
    List<FailedRange> finished = new ArrayList<>();
    Iterator<DeliveredRange> deliveries = commit.deliveries().iterator();
    var delivered = new DeliveredRange(0, commit.offset(), DeliveredRange.FINISHED);
    for (FailedRange range : ranges) {
      while (true) {
        if (delivered.count() == DeliveredRange.FINISHED) {
          range.within(delivered.first(), delivered.end()).ifPresent(finished::add);
        }
        if (delivered.end() >= range.end() || !deliveries.hasNext()) {
          break;
        }
        delivered = deliveries.next();
      }
    }
    return List.copyOf(finished);
  }

  public long count() {
    return FailedRange.count(ranges) + archived.stream().mapToLong(Archived::count).sum();
  }

  /** The time of the latest failure; 0 if there is none. */
  public long newestMs() {
    return archived.stream()
        .filter(page -> page.count() > 0)
        .mapToLong(page -> page.summary.newestMs())
        .reduce(FailedRange.newestMs(ranges), Math::max);
  }

  /** From the first failed offset to the last. */
  public OffsetRange span() {
    List<OffsetRange> all = new ArrayList<>();
    ranges.forEach(range -> all.add(new OffsetRange(range.first(), range.end())));
    archived.forEach(page -> all.add(new OffsetRange(page.summary.first(), page.summary.end())));
    return OffsetRange.spanning(all);
  }
}
