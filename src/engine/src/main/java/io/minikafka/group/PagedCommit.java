package io.minikafka.group;

import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.CommitKey;
import io.minikafka.group.record.GroupRecord.DeliveryPage;
import io.minikafka.group.record.GroupRecord.DeliveryPageKey;
import io.minikafka.group.record.PackedRanges;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The records that hold a share group's state in one partition. That state can have thousands of
 * ranges, and a job changes one of them. The commit therefore holds only the start offset and the
 * first ranges. The others are in pages, each with a key of its own.
 *
 * <p>A page covers the offsets from its first range up to the next page. The commit is page 0:
 *
 * <pre>{@code
 * Page  Covers   Ranges
 * 0     100-339  100 retrying, 101-119 finished, ...
 * 2     340-899  340 retrying, 341-399 finished, ...
 * 1     900-     900 running, 901-902 finished
 * }</pre>
 *
 * <p>A change reads a {@link Window} of pages, and writes only the pages that differ. A full page
 * splits, small neighbors merge, and a new page takes the lowest free number, so few keys are ever
 * used. The records of one change are in one batch of the offsets log. Pages therefore overlap only
 * if corruption has destroyed a batch; see {@link #repaired}.
 *
 * <p>A page in which no job is available can <em>sleep</em> until its next retry, so that the
 * search for a job skips it. That is not stored: every page is awake after a load or a write.
 *
 * <p>Pages are {@link PackedRanges} in memory. Work on many pages goes through them one at a time.
 */
public final class PagedCommit {
  /** The most ranges in a page, once the format allows pages. */
  public static final int PAGE_RANGES = 32;

  /** A split leaves space in each page, and a merge in the result, so neither undoes the other. */
  static final int SPLIT_RANGES = PAGE_RANGES * 3 / 4;

  private static final int MERGED_RANGES = PAGE_RANGES / 2;
  private static final int COMMIT_PAGE = 0;
  private static final long AWAKE = Long.MIN_VALUE;

  private final CommitKey key;

  // Written by apply only.
  private @Nullable CommittedOffset commit;

  /** Ordered by offset. The first is always the commit's, even if there is no commit. */
  private final List<Page> pages = new ArrayList<>();

  private int rangeCount;
  private int deferredCount;
  private int snoozePages;
  private long writes;

  private static final class Page {
    final int number;
    final List<DeliveredRange> ranges;
    final long first;

    /** Higher in a page that was written later. */
    final long sequence;

    final int deferredCount;
    final boolean awaitsDeadLetters;
    final boolean hasSnoozes;

    /** The number of jobs that have a retry delay or a snooze, even one that has ended. */
    final long retries;

    long wakeAtMs = AWAKE;

    Page(int number, List<DeliveredRange> ranges, long sequence) {
      this.number = number;
      this.ranges = number == COMMIT_PAGE ? ranges : PackedRanges.of(ranges);
      this.first = number == COMMIT_PAGE ? 0 : ranges.getFirst().first();
      this.sequence = sequence;
      boolean hasLetters = false;
      boolean isSnoozed = false;
      long delayed = 0;
      for (DeliveredRange range : ranges) {
        hasLetters |= range.awaitsDeadLetter();
        isSnoozed |= range.isSnoozed();
        delayed += range.awaitsRetry() ? range.length() : 0;
      }
      this.deferredCount = countDeferred(ranges);
      this.awaitsDeadLetters = hasLetters;
      this.hasSnoozes = isSnoozed;
      this.retries = delayed;
    }
  }

  /** The records that would store a change, and how much the state would grow. */
  public record Rewrite(List<GroupRecord> records, int moreRanges, long moreBytes) {
    private static final Rewrite NONE = new Rewrite(List.of(), 0, 0);
  }

  public PagedCommit(CommitKey key, @Nullable CommittedOffset commit) {
    this.key = key;
    this.commit = commit;
    add(new Page(COMMIT_PAGE, commit == null ? List.of() : commit.deliveries(), 0));
  }

  /** Applies the commit, a page, or the tombstone of either. */
  public void apply(GroupRecord record) {
    if (record.key() instanceof DeliveryPageKey(var _, int number)) {
      replace(number, record instanceof DeliveryPage page ? page.ranges() : List.of());
    } else {
      commit = record instanceof GroupRecord.Commit written ? written.value() : null;
      replace(COMMIT_PAGE, commit == null ? List.of() : commit.deliveries());
    }
  }

  private void replace(int number, List<DeliveredRange> ranges) {
    // Most changes are to the newest jobs.
    for (int i = number == COMMIT_PAGE ? 0 : pages.size() - 1; i >= 0; i--) {
      if (pages.get(i).number == number) {
        Page old = pages.remove(i);
        rangeCount -= old.ranges.size();
        deferredCount -= old.deferredCount;
        snoozePages -= old.hasSnoozes ? 1 : 0;
        if (i > 0 && (ranges.isEmpty() || ranges.getFirst().first() != old.first)) {
          // The previous page may now cover offsets that are available.
          pages.get(i - 1).wakeAtMs = AWAKE;
        }
        break;
      }
    }
    if (number == COMMIT_PAGE || !ranges.isEmpty()) {
      add(new Page(number, ranges, ++writes));
    }
  }

  private void add(Page page) {
    pages.add(page.number == COMMIT_PAGE ? 0 : indexOf(page.first) + 1, page);
    rangeCount += page.ranges.size();
    deferredCount += page.deferredCount;
    snoozePages += page.hasSnoozes ? 1 : 0;
  }

  /** The index of the page that covers the offset. */
  private int indexOf(long offset) {
    int low = 0;
    for (int high = pages.size() - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (pages.get(middle).first <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /**
   * A retry that is due, or has no delay, is stored without a time. It counts too, because an HTTP
   * worker can take new jobs faster than such retries. So does a Kafka worker's running range,
   * which looks the same.
   */
  static int countDeferred(List<DeliveredRange> ranges) {
    int count = 0;
    for (DeliveredRange range : ranges) {
      count += range.count() != DeliveredRange.FINISHED && range.claim() == null ? 1 : 0;
    }
    return count;
  }

  public int rangeCount() {
    return rangeCount;
  }

  /** The number of ranges that wait for a retry or a dead letter. */
  public int deferredCount() {
    return deferredCount;
  }

  public boolean hasSnoozes() {
    return snoozePages > 0;
  }

  /** The offset from which all jobs are new, and have no stored state. */
  public long deliveredEnd() {
    List<DeliveredRange> last = pages.getLast().ranges;
    return last.isEmpty() ? head().offset() : last.getLast().end();
  }

  public boolean isEmpty() {
    return commit == null && !hasPages();
  }

  boolean hasPages() {
    return pages.size() > 1;
  }

  /** The estimated heap use, without the commit's. */
  long pageBytes() {
    return Footprint.ofPages(
        key.group(), pages.size() - 1, rangeCount - pages.getFirst().ranges.size());
  }

  /** The records of the pages, without the commit. */
  List<DeliveryPage> pageRecords() {
    return pages.stream()
        .skip(1)
        .map(page -> new DeliveryPage(pageKey(page.number), page.ranges))
        .toList();
  }

  public List<DeliveredRange> awaitingDeadLetters() {
    return pages.stream()
        .filter(page -> page.awaitsDeadLetters)
        .flatMap(page -> page.ranges.stream())
        .filter(DeliveredRange::awaitsDeadLetter)
        .toList();
  }

  /** The commit with the ranges of all pages. Too slow for the path of a single job. */
  Optional<CommittedOffset> joined() {
    List<PackedRanges> all = pages.stream().map(page -> PackedRanges.of(page.ranges)).toList();
    return Optional.ofNullable(commit).map(head -> head.withDeliveries(PackedRanges.join(all)));
  }

  /**
   * Like {@link #joined}, for records that may have lost some of their updates. Where pages
   * overlap, the newer wins. Each offset then has a state that it once had, or none and is
   * available. So a job may run again, but none is skipped.
   */
  public Optional<CommittedOffset> repaired() {
    if (commit == null || isConsistent()) {
      return joined();
    }
    List<DeliveredRange> newestFirst =
        pages.stream()
            .sorted(Comparator.comparingLong(page -> -page.sequence))
            .flatMap(page -> page.ranges.stream())
            .toList();
    return Optional.of(head().withDeliveries(List.of()).filledWith(newestFirst));
  }

  /** Whether the ranges ascend from the commit's offset, and no neighbors could merge. */
  private boolean isConsistent() {
    var last = new DeliveredRange(head().offset(), head().offset(), DeliveredRange.FINISHED);
    for (Page page : pages) {
      for (DeliveredRange range : page.ranges) {
        if (range.first() < last.end()
            || last.equals(range.withOffsets(last.first(), range.first()))) {
          return false;
        }
        last = range;
      }
    }
    return true;
  }

  /** The pages that cover the offsets from {@code first} to before {@code end}; at least one. */
  public Window window(long first, long end) {
    return new Window(indexOf(first), indexOf(Math.max(first, end - 1)) + 1);
  }

  /** Each page of such a {@link #window} on its own, for reading only. */
  public Iterable<Window> eachPage(long first, long end) {
    return () ->
        IntStream.rangeClosed(indexOf(first), indexOf(Math.max(first, end - 1)))
            .mapToObj(index -> new Window(index, index + 1))
            .iterator();
  }

  /** The first page from this offset on that is awake, or else the last page. */
  public Window firstAwake(long offset, long nowMs) {
    int index = indexOf(offset);
    while (index < pages.size() - 1 && pages.get(index).wakeAtMs > nowMs) {
      index++;
    }
    return new Window(index, index + 1);
  }

  /** When the next sleeping page wakes; {@link Long#MAX_VALUE} if none does. */
  public long nextWakeMs(long nowMs) {
    long nextMs = Long.MAX_VALUE;
    for (Page page : pages) {
      nextMs = page.wakeAtMs > nowMs ? Math.min(nextMs, page.wakeAtMs) : nextMs;
    }
    return nextMs;
  }

  /** Consecutive pages. After any write, {@link #rewrite} must not be called. */
  public final class Window {
    /** The covered offsets. The first page's begin at 0, and the last page's have no end. */
    public final long first;

    public final long end;

    /** The first covered offset that is not below the commit's start offset. */
    public final long start;

    private final int from;
    private final int to;
    private final List<Page> covered;
    private @Nullable List<DeliveredRange> unpacked;

    private Window(int from, int to) {
      this.from = from;
      this.to = to;
      this.covered = List.copyOf(pages.subList(from, to));
      this.first = covered.getFirst().first;
      this.end = to < pages.size() ? pages.get(to).first : Long.MAX_VALUE;
      this.start = Math.max(first, head().offset());
    }

    public List<DeliveredRange> ranges() {
      if (unpacked == null) {
        unpacked = unpack(covered);
      }
      return unpacked;
    }

    /**
     * The number of retrying jobs, if the pages sleep and await no dead letter. Their other jobs
     * are then finished or running.
     */
    public OptionalLong sleepingRetries(long nowMs) {
      long retries = 0;
      for (Page page : covered) {
        if (page.wakeAtMs <= nowMs || page.awaitsDeadLetters) {
          return OptionalLong.empty();
        }
        retries += page.retries;
      }
      return OptionalLong.of(retries);
    }

    public boolean isLast() {
      return end == Long.MAX_VALUE;
    }

    /** Takes a time of the state machine's monotonic clock. */
    public void sleepUntil(long atMs) {
      covered.forEach(page -> page.wakeAtMs = atMs);
    }

    public void wake() {
      sleepUntil(AWAKE);
    }

    /**
     * Plans the replacement of {@link #start} and {@link #ranges}. The pages on both sides take
     * part, so that ranges and pages can merge with theirs.
     */
    public Rewrite rewrite(EventContext context, long newStart, List<DeliveredRange> newRanges) {
      if (newStart == start && newRanges.equals(ranges())) {
        return Rewrite.NONE;
      }
      int wideFrom = Math.max(0, from - 1);
      int wideTo = Math.min(pages.size(), to + 1);
      List<DeliveredRange> all = unpack(pages.subList(wideFrom, from));
      all.addAll(newRanges);
      all.addAll(unpack(pages.subList(to, wideTo)));
      if (wideFrom > 0) {
        return layOut(context, wideFrom, wideTo, DeliveredRange.merged(all), null);
      }
      long offset = from == 0 ? newStart : head().offset();
      var changed =
          new CommittedOffset(offset, 0, context.wallMs, "").withDeliveries(all).normalized();
      Rewrite rewrite = layOut(context, 0, wideTo, changed.deliveries(), changed);
      rewrite.records.removeIf(PagedCommit.this::changesOnlyTheCommitTime);
      return rewrite;
    }
  }

  private boolean changesOnlyTheCommitTime(GroupRecord record) {
    return record instanceof GroupRecord.Commit(var _, CommittedOffset value)
        && value.offset() == head().offset()
        && value.deliveries().equals(head().deliveries());
  }

  /** The records that replace the whole state. */
  List<GroupRecord> split(EventContext context, CommittedOffset whole) {
    return layOut(context, 0, pages.size(), whole.deliveries(), whole).records;
  }

  /**
   * Distributes the ranges over the pages with the indexes from {@code from} to before {@code to}.
   *
   * @param newCommit receives the first ranges; null unless {@code from} is 0
   */
  private Rewrite layOut(
      EventContext context,
      int from,
      int to,
      List<DeliveredRange> ranges,
      @Nullable CommittedOffset newCommit) {
    List<List<DeliveredRange>> contents =
        context.table.hasQueueFormat()
            ? cut(List.copyOf(ranges), from, to)
            : new ArrayList<>(List.of(ranges));
    int moreRanges = ranges.size();
    for (Page page : pages.subList(from, to)) {
      moreRanges -= page.ranges.size();
    }
    long moreBytes = Footprint.ofPages(key.group(), contents.size() - (to - from), moreRanges);
    List<GroupRecord> records = new ArrayList<>();
    if (newCommit != null) {
      records.add(new GroupRecord.Commit(key, newCommit.withDeliveries(contents.removeFirst())));
    }
    Deque<Integer> numbers = new ArrayDeque<>();
    for (Page page : pages.subList(Math.max(1, from), to)) {
      boolean isUnchanged = contents.remove(List.copyOf(page.ranges));
      if (!isUnchanged) {
        numbers.add(page.number);
      }
    }
    numbers.addAll(freeNumbers(contents.size() - numbers.size()));
    contents.forEach(content -> records.add(new DeliveryPage(pageKey(numbers.remove()), content)));
    numbers.forEach(unused -> records.add(new GroupRecord.Tombstone(pageKey(unused))));
    return new Rewrite(records, moreRanges, moreBytes);
  }

  /** Cuts where the pages begin now, so that most stay as they are, and then merges and splits. */
  private List<List<DeliveredRange>> cut(List<DeliveredRange> ranges, int from, int to) {
    List<List<DeliveredRange>> parts = new ArrayList<>();
    int next = 0;
    for (int i = from; i < to; i++) {
      int begin = next;
      long end = i + 1 < to ? pages.get(i + 1).first : Long.MAX_VALUE;
      while (next < ranges.size() && ranges.get(next).first() < end) {
        next++;
      }
      int size = next - begin;
      int before = parts.isEmpty() ? 0 : parts.getLast().size();
      boolean merges =
          !parts.isEmpty() && (size == 0 || before == 0 || before + size <= MERGED_RANGES);
      parts.add(ranges.subList(merges ? begin - parts.removeLast().size() : begin, next));
    }
    List<List<DeliveredRange>> contents = new ArrayList<>();
    for (List<DeliveredRange> part : parts) {
      contents.addAll(
          part.size() <= PAGE_RANGES
              ? List.of(part)
              : part.stream().gather(Gatherers.windowFixed(SPLIT_RANGES)).toList());
    }
    return contents;
  }

  private List<Integer> freeNumbers(int count) {
    if (count <= 0) {
      return List.of();
    }
    var free = new BitSet();
    free.set(0, pages.size() + count);
    pages.forEach(page -> free.clear(page.number));
    return free.stream().limit(count).boxed().toList();
  }

  private static List<DeliveredRange> unpack(List<Page> pages) {
    List<DeliveredRange> ranges = new ArrayList<>();
    pages.forEach(page -> page.ranges.forEach(ranges::add));
    return ranges;
  }

  private CommittedOffset head() {
    return Objects.requireNonNull(commit);
  }

  private DeliveryPageKey pageKey(int number) {
    return new DeliveryPageKey(key, number);
  }
}
