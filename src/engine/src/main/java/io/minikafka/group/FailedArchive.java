package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.FailedKey;
import io.minikafka.group.record.GroupRecord.FailedPage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The {@link FailedRecords} of a group that do not fit in memory.
 *
 * <p>An archived page is an ordinary record of the offsets log, so it is written, backed up,
 * restored and deleted with its group. Memory keeps only its {@link Summary}. To change a page, the
 * broker reads it from the log and passes it in a request, which is refused if the page has changed
 * since. No delivery needs an archived page; see {@link Reruns}.
 */
public final class FailedArchive {
  public static final int PAGE_RANGES = 4_096;

  /** A page's offsets, from {@code first} to before {@code end}, can enclose those of others. */
  public record Summary(
      FailedKey key, long first, long end, long count, int ranges, long oldestMs, long newestMs) {
    public static Summary of(FailedPage page) {
      List<FailedRange> ranges = page.ranges();
      return new Summary(
          page.key(),
          ranges.getFirst().first(),
          ranges.getLast().end(),
          FailedRange.count(ranges),
          ranges.size(),
          ranges.stream().mapToLong(FailedRange::atMs).min().orElseThrow(),
          FailedRange.newestMs(ranges));
    }

    public boolean overlaps(long from, long to) {
      return Math.max(first, from) < Math.min(end, to);
    }
  }

  private final String group;

  // Written by apply only.
  private final NavigableMap<FailedKey, Summary> summaries = new TreeMap<>(FailedRecords.ORDER);

  FailedArchive(String group) {
    this.group = group;
  }

  /** Applies a page or its tombstone and returns the change in memory use. */
  long apply(FailedKey key, GroupRecord record) {
    long before = bytes();
    summaries.compute(key, (_, _) -> record instanceof FailedPage page ? Summary.of(page) : null);
    return bytes() - before;
  }

  long bytes() {
    return summaries.size() * Footprint.ofFailedPage(group, 1);
  }

  public boolean isEmpty() {
    return summaries.isEmpty();
  }

  /** A live view, ordered by partition. */
  Collection<Summary> summaries() {
    return summaries.values();
  }

  public List<Summary> summariesOf(PartitionId partition) {
    var first = new FailedKey(group, partition, 0);
    return List.copyOf(
        summaries.subMap(first, new FailedKey(group, partition, Integer.MAX_VALUE)).values());
  }

  /** Whether the page is as it is stored now. */
  public boolean isCurrent(FailedPage page) {
    return Summary.of(page).equals(summaries.get(page.key()));
  }

  /** Stores the ranges in a new page. Where they overlap, the lower one wins. */
  public void add(EventContext context, PartitionId partition, List<FailedRange> ranges) {
    List<FailedRange> disjoint = new ArrayList<>();
    for (FailedRange range :
        ranges.stream().sorted(Comparator.comparingLong(FailedRange::first)).toList()) {
      long from = disjoint.isEmpty() ? 0 : disjoint.getLast().end();
      range.within(from, Long.MAX_VALUE).ifPresent(disjoint::add);
    }
    var key = new FailedKey(group, partition, FailedKey.FIRST_ARCHIVED);
    while (summaries.containsKey(key)) {
      key = new FailedKey(group, partition, key.page() + 1);
    }
    if (!disjoint.isEmpty()) {
      new Reruns(context.table.offsets(group)).delete(context, key);
      context.write(new FailedPage(key, disjoint, 0));
    }
  }

  public void delete(EventContext context, FailedKey page) {
    new Reruns(context.table.offsets(group)).delete(context, page);
    context.delete(page);
  }
}
