package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.FailedArchive.Summary;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.FailedKey;
import io.minikafka.group.record.GroupRecord.FailedPage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The positions of a share group's failed jobs, kept so that an operator can count, list and send
 * them back. A job with a dead letter has the position of that letter, and any other that of its
 * record.
 *
 * <p>They are stored apart from the committed offsets, in small pages, so that a failure rewrites
 * one page and other acknowledgements rewrite none. A page has ascending ranges of one partition.
 * Ranges never overlap, and the pages are in no order.
 *
 * <p>Nothing waits or is refused because of them. Beyond {@link #MAX_RANGES}, or when {@link
 * GroupTable#trimFailedRecords} needs their memory, the oldest move to the {@link FailedArchive}.
 * Before format 8 they are forgotten instead. Page 0 of their partition counts those, and has no
 * ranges.
 */
public final class FailedRecords {
  /** In memory, for each group. */
  public static final int MAX_RANGES = 10_000;

  static final Comparator<FailedKey> ORDER =
      Comparator.comparing(FailedKey::partition, CommittedOffsets::compare)
          .thenComparingInt(FailedKey::page);

  private static final int PAGE_RANGES = 32;
  private static final int COUNT_PAGE = 0;

  public final FailedArchive archive;

  private final String group;

  // Written by apply only.
  private final NavigableMap<FailedKey, FailedPage> pages = new TreeMap<>(ORDER);
  private int rangeCount;
  private long bytes;

  FailedRecords(String group) {
    this.group = group;
    this.archive = new FailedArchive(group);
  }

  /** Applies a page or its tombstone and returns the change in memory use. */
  long apply(FailedKey key, GroupRecord record) {
    FailedPage after = record instanceof FailedPage page ? page : null;
    FailedPage before = after == null ? pages.remove(key) : pages.put(key, after);
    rangeCount += after == null ? 0 : after.ranges().size();
    rangeCount -= before == null ? 0 : before.ranges().size();
    long growth = Footprint.of(after) - Footprint.of(before);
    bytes += growth;
    return growth;
  }

  long bytes() {
    return bytes;
  }

  int rangeCount() {
    return rangeCount;
  }

  boolean isEmpty() {
    return pages.isEmpty() && archive.isEmpty();
  }

  /** A snapshot without the archive, ordered by partition. */
  public List<FailedPage> pages() {
    return List.copyOf(pages.values());
  }

  public List<PartitionId> partitions() {
    return keys().map(FailedKey::partition).distinct().toList();
  }

  private Stream<FailedKey> keys() {
    return Stream.concat(pages.keySet().stream(), archive.summaries().stream().map(Summary::key));
  }

  /** Those in memory, ascending. */
  public List<FailedRange> ranges(PartitionId partition) {
    return pagesOf(partition).stream()
        .flatMap(page -> page.ranges().stream())
        .sorted(Comparator.comparingLong(FailedRange::first))
        .toList();
  }

  public long forgotten(PartitionId partition) {
    return page(new FailedKey(group, partition, COUNT_PAGE)).forgotten();
  }

  /**
   * Adds a range, and joins it with adjacent ones that failed alike in the same second. Without an
   * archive, ranges are scarce, and the same reason is enough.
   */
  public void add(EventContext context, PartitionId partition, FailedRange range) {
    long first = range.first();
    long end = range.end();
    int attempts = range.attempts();
    for (FailedRange neighbor : overlapping(partition, first - 1, end + 1)) {
      boolean isAlike =
          neighbor.attempts() == range.attempts() && neighbor.atMs() / 1000 == range.atMs() / 1000;
      if (neighbor.reason() == range.reason() && (isAlike || !context.table.hasQueueFormat())) {
        first = Math.min(first, neighbor.first());
        end = Math.max(end, neighbor.end());
        attempts = neighbor.attempts() == attempts ? attempts : 0;
      }
    }
    remove(context, partition, first, end);
    insert(context, partition, new FailedRange(first, end, range.reason(), range.atMs(), attempts));
  }

  /** Removes the offsets from {@code first} to before {@code end} from memory, and returns them. */
  public List<FailedRange> remove(
      EventContext context, PartitionId partition, long first, long end) {
    List<FailedRange> removed = new ArrayList<>();
    List<FailedRange> remainders = new ArrayList<>();
    for (FailedPage page : pagesAround(partition, first, end)) {
      List<FailedRange> untouched = new ArrayList<>();
      for (FailedRange range : page.ranges()) {
        range
            .within(first, end)
            .ifPresentOrElse(
                part -> {
                  removed.add(part);
                  range.within(0, first).ifPresent(remainders::add);
                  range.within(end, Long.MAX_VALUE).ifPresent(remainders::add);
                },
                () -> untouched.add(range));
      }
      save(context, page, untouched);
    }
    remainders.forEach(range -> insert(context, partition, range));
    return removed;
  }

  /** Removes the records that have been deleted from their logs. */
  void removeBelow(EventContext context, GroupEvent.LogStarts starts) {
    partitions().forEach(id -> removeDeleted(context, id, 0, starts.start(id).orElse(0)));
  }

  /** Removes offsets that the log no longer has, except from archived pages with other offsets. */
  void removeDeleted(EventContext context, PartitionId partition, long first, long end) {
    remove(context, partition, first, end);
    archive.summariesOf(partition).stream()
        .filter(page -> page.first() >= first && page.end() <= end)
        .forEach(page -> archive.delete(context, page.key()));
  }

  void deleteIf(EventContext context, Predicate<PartitionId> which) {
    deleteKeysIf(context, key -> which.test(key.partition()));
  }

  private void deleteKeysIf(EventContext context, Predicate<FailedKey> which) {
    keys().filter(which).toList().forEach(context::delete);
  }

  /** Frees memory. With format 8, there must be a range in memory. */
  void shrink(EventContext context) {
    if (context.table.hasQueueFormat()) {
      archiveOldest(context);
    } else {
      forgetOldest(context);
    }
  }

  /** Takes the partition with the most pages, so that archived pages are few and large. */
  private void archiveOldest(EventContext context) {
    PartitionId partition =
        Collections.max(partitions(), Comparator.comparingInt(id -> pagesOf(id).size()));
    List<FailedRange> oldest = ranges(partition).stream().limit(FailedArchive.PAGE_RANGES).toList();
    archive.add(context, partition, remove(context, partition, 0, oldest.getLast().end()));
  }

  /** The last resort, when even the summaries of the archive do not fit. */
  void forgetOldestArchived(EventContext context) {
    Summary oldest =
        Collections.min(archive.summaries(), Comparator.comparingLong(Summary::newestMs));
    archive.delete(context, oldest.key());
    countForgotten(context, oldest.key().partition(), oldest.count());
  }

  /** Deletes the counts of forgotten records in all partitions. */
  public void clearForgotten(EventContext context) {
    deleteKeysIf(context, key -> key.page() == COUNT_PAGE);
  }

  private void countForgotten(EventContext context, PartitionId partition, long records) {
    var key = new FailedKey(group, partition, COUNT_PAGE);
    context.write(new FailedPage(key, List.of(), forgotten(partition) + records));
  }

  /**
   * Forgets the oldest hundredth of the ranges, so that few failures pay for the sorting. Without
   * ranges, it deletes the counts.
   */
  private void forgetOldest(EventContext context) {
    record Located(FailedKey key, FailedRange range) {}
    if (rangeCount == 0) {
      deleteIf(context, _ -> true);
      return;
    }
    List<Located> oldest =
        pages.values().stream()
            .flatMap(page -> page.ranges().stream().map(range -> new Located(page.key(), range)))
            .sorted(
                Comparator.comparing(
                    Located::range,
                    Comparator.comparingLong(FailedRange::atMs)
                        .thenComparingLong(FailedRange::first)))
            .limit(Math.max(1, rangeCount / 100))
            .toList();
    for (Located one : oldest) {
      FailedPage page = page(one.key);
      save(context, page, page.ranges().stream().filter(kept -> !kept.equals(one.range)).toList());
      countForgotten(context, one.key.partition(), one.range.length());
    }
  }

  /** Puts the range into the partition's first page with free space. */
  private void insert(EventContext context, PartitionId partition, FailedRange range) {
    int number = COUNT_PAGE + 1;
    for (FailedPage page : pagesOf(partition)) {
      if (page.key().page() != number || page.ranges().size() < PAGE_RANGES) {
        break;
      }
      number++;
    }
    FailedPage page = page(new FailedKey(group, partition, number));
    List<FailedRange> ranges = new ArrayList<>(page.ranges());
    ranges.add(range);
    ranges.sort(Comparator.comparingLong(FailedRange::first));
    save(context, page, ranges);
    if (rangeCount > MAX_RANGES) {
      shrink(context);
    }
  }

  private void save(EventContext context, FailedPage page, List<FailedRange> ranges) {
    if (ranges.isEmpty()) {
      context.delete(page.key());
    } else if (!ranges.equals(page.ranges())) {
      context.write(new FailedPage(page.key(), ranges, 0));
    }
  }

  private List<FailedRange> overlapping(PartitionId partition, long first, long end) {
    return pagesAround(partition, first, end).stream()
        .flatMap(page -> page.ranges().stream())
        .filter(range -> range.first() < end && range.end() > first)
        .toList();
  }

  /** The pages that may have some of these offsets. */
  private List<FailedPage> pagesAround(PartitionId partition, long first, long end) {
    return pages.isEmpty()
        ? List.of()
        : pagesOf(partition).stream()
            .filter(page -> page.ranges().getFirst().first() < end)
            .filter(page -> page.ranges().getLast().end() > first)
            .toList();
  }

  /** A live view of the pages with ranges. */
  private Collection<FailedPage> pagesOf(PartitionId partition) {
    return pages
        .subMap(
            new FailedKey(group, partition, COUNT_PAGE + 1),
            new FailedKey(group, partition, Integer.MAX_VALUE))
        .values();
  }

  private FailedPage page(FailedKey key) {
    return pages.getOrDefault(key, new FailedPage(key, List.of(), 0));
  }
}
