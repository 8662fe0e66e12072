package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.FailedRecords;
import io.minikafka.group.PagedCommit;
import io.minikafka.group.PagedCommit.Rewrite;
import io.minikafka.group.PagedCommit.Window;
import io.minikafka.group.Reruns;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Claim;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.group.share.RecordLocks.Lock;
import io.minikafka.group.share.RecordLocks.LockedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Makes working copies of a group's pages and locks, and saves them. A copy has only the pages that
 * its change needs, so a job costs about the same however many others the partition has. Save or
 * discard a copy before loading the next one. Each partition must have a committed offset.
 */
final class DeliveryStore {
  private final EventContext context;
  private final ShareGroup group;
  private final GroupConfig config;

  DeliveryStore(EventContext context, ShareGroup group) {
    this.context = context;
    this.group = group;
    this.config = context.table.config(group.name);
  }

  SharePartition load(PartitionId id, OffsetRange offsets) {
    return copy(id, group.offsets.pages(id).window(offsets.first(), offsets.end()));
  }

  private SharePartition copy(PartitionId id, Window window) {
    List<LockedRange> locks = group.locks.within(id, window.first, window.end);
    return new SharePartition(window, locks, group.locks.count(id), config, context.wallMs);
  }

  /**
   * Loads the pages from which a fetch can acquire the lowest available records from this offset
   * on, or else the last page. It puts the pages before them to sleep, so the next search skips
   * those.
   */
  SharePartition loadAvailable(
      PartitionId id, long logStart, long offset, int wanted, boolean takesNew) {
    for (long from = offset; ; ) {
      Window page = group.offsets.pages(id).firstAwake(from, context.nowMs);
      SharePartition copy = withFailures(copy(id, page), logStart);
      if (page.isLast()) {
        return copy;
      }
      OptionalLong first = copy.firstAvailable(offset, takesNew);
      if (first.isPresent()) {
        long end = first.getAsLong() + wanted + SharePartition.MAX_SKIPPED_OFFSETS;
        return wanted == 1
            ? copy
            : withFailures(load(id, new OffsetRange(page.first, end)), logStart);
      }
      save(id, copy);
      if (copy.firstAvailable(0, true).isEmpty()) {
        page.sleepUntil(nextRetryMs(copy));
      }
      from = page.end;
    }
  }

  private static SharePartition withFailures(SharePartition copy, long logStart) {
    copy.failBelow(logStart);
    copy.applyFailures();
    return copy;
  }

  private long nextRetryMs(SharePartition copy) {
    OptionalLong inMs = copy.nextRetryInMs();
    return inMs.isPresent() ? context.nowMs + inMs.getAsLong() : Long.MAX_VALUE;
  }

  /** Makes the retries of sleeping pages wake the parked fetches. {@link #save} does the others. */
  void watchSleepingPages(PartitionId id) {
    group.retries.schedule(context, id, group.offsets.pages(id).nextWakeMs(context.nowMs));
  }

  /**
   * Turns each stored claim into a lock of one full period, because renewals are not stored. This
   * must come before any other change after a load, which would take the jobs for abandoned.
   */
  void restoreLocks(PartitionId id) {
    String member = group.httpMember(context.table.topics.nameOf(id));
    List<LockedRange> locks = new ArrayList<>();
    for (DeliveredRange range : group.offsets.get(id).orElseThrow().deliveries()) {
      Claim claim = range.claim();
      if (claim != null) {
        // The worker still renews at the pace of the first duration, even if that was lowered.
        int lockMs = Math.max(claim.durationMs(), config.shareLockMs());
        var lock =
            new Lock(
                Worker.withToken(member, claim.token()),
                claim.sinceMs(),
                lockMs,
                context.nowMs + lockMs,
                SendState.SENT,
                claim);
        locks.add(new LockedRange(range.first(), range.end(), lock));
      }
    }
    group.locks.replace(id, 0, Long.MAX_VALUE, locks);
  }

  /** Ends all locks, and removes their claims so that no restart brings them back. */
  void dropLocks(PartitionId id) {
    group.locks.removeIf(id::equals);
    group.offsets.pages(id).window(0, Long.MAX_VALUE).wake();
    group
        .offsets
        .get(id)
        .filter(whole -> whole.count(range -> range.claim() != null) > 0)
        .ifPresent(whole -> group.offsets.commit(context, id, whole.withoutClaims()));
  }

  /**
   * Saves the copy if it fits in memory. Otherwise saves nothing, and returns a message that names
   * the limit.
   */
  Optional<String> saveIfItFits(PartitionId id, SharePartition copy) {
    List<DeliveredRange> ranges = copy.deliveries();
    List<LockedRange> locks = copy.locks();
    Rewrite rewrite = copy.window.rewrite(context, copy.start(), ranges);
    long growth =
        rewrite.moreBytes() + group.locks.growth(id, copy.window.first, copy.window.end, locks);
    // A partition without pages may use the memory that is reserved for members.
    boolean isSmall =
        group.offsets.pages(id).rangeCount() + rewrite.moreRanges() <= PagedCommit.PAGE_RANGES;
    Optional<Refused> full =
        isSmall || rewrite.moreRanges() <= 0
            ? context.capacity.checkMembers(group.name, growth)
            : context.capacity.checkMemory(group.name, growth);
    if (full.isEmpty()) {
      write(id, copy, ranges, locks, rewrite);
    }
    return full.map(Refused::message);
  }

  void save(PartitionId id, SharePartition copy) {
    List<DeliveredRange> ranges = copy.deliveries();
    write(id, copy, ranges, copy.locks(), copy.window.rewrite(context, copy.start(), ranges));
  }

  private void write(
      PartitionId id,
      SharePartition copy,
      List<DeliveredRange> ranges,
      List<LockedRange> locks,
      Rewrite rewrite) {
    markReruns(id, copy);
    rewrite.records().forEach(context::write);
    copy.acquired().forEach(range -> group.rate.take(range.length()));
    saveFailures(id, copy);
    group.locks.replace(id, copy.window.first, copy.window.end, locks);
    context.table.reserve(group);
    group.retries.schedule(context, id, nextRetryMs(copy));
    if (deadLettersDue(ranges) > deadLettersDue(copy.window.ranges())) {
      context.tell(new GroupNews.DeadLettersDue(group.name));
    }
    for (OffsetRange range : copy.exhausted()) {
      context.tell(
          new GroupNews.OutOfAttempts(
              group.name, context.table.topics.nameOf(id), id, range.first(), range.end()));
    }
    if (!copy.dropped().isEmpty()) {
      context.tell(
          new GroupNews.Dropped(group.name, context.table.topics.nameOf(id), id, copy.dropped()));
    }
  }

  private static long deadLettersDue(List<DeliveredRange> ranges) {
    long count = 0;
    for (DeliveredRange range : ranges) {
      count += range.awaitsDeadLetter() ? range.length() : 0;
    }
    return count;
  }

  /**
   * A failed job lies below the new jobs, unless a reset has queued it again. So only new jobs can
   * be reruns. Call this before the copy is written.
   */
  private void markReruns(PartitionId id, SharePartition copy) {
    if (!copy.acquired().isEmpty() && !group.offsets.failed.archive.isEmpty()) {
      long newJobs = group.offsets.pages(id).deliveredEnd();
      long first = Math.max(newJobs, copy.acquired().getFirst().first());
      new Reruns(group.offsets).add(context, id, first, copy.acquired().getLast().end());
    }
  }

  private void saveFailures(PartitionId id, SharePartition copy) {
    FailedRecords failed = group.offsets.failed;
    // After an offset reset, a record that failed is delivered again.
    copy.acquired().forEach(range -> failed.remove(context, id, range.first(), range.end()));
    for (DeliveredRange range : copy.dropped()) {
      if (range.failure() != DeliveredRange.Failure.DELETED) {
        failed.add(
            context,
            id,
            new FailedRange(
                range.first(), range.end(), range.failure(), context.wallMs, range.count()));
      }
    }
  }
}
