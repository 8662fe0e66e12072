package io.minikafka.broker.records.search;

import io.minikafka.Timers;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.match.TimeLimit;
import io.minikafka.broker.records.scan.LogScanner;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.broker.records.scan.StepTimer;
import io.minikafka.broker.records.search.SearchPage.End;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs one search: applies its limits, reports its progress and follows the end of the topic. */
public final class SearchFeed extends SteppedFeed<SearchPage> {
  /** The longest that results wait for a fuller response, and the interval of polls at the end. */
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long IDLE_PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Search search;
  private final UUID topicId;
  private final Topics topics;
  private final Timers timers;
  private final List<ScanRange> ranges;
  private final LogScanner scanner;
  private final ShownRecord shown;
  private final RecordFilter filter;
  private final SearchResults results;
  private final ScanOrder order;
  private final long totalOffsets;
  private final long startNanos;
  private long sentNanos;
  private boolean started;
  private boolean ended;

  public SearchFeed(
      Search search,
      List<ScanRange> ranges,
      ShownRecord shown,
      Topics topics,
      Executor executor,
      Timers timers,
      long spareBytes,
      Runnable onClose) {
    super(executor, onClose);
    this.search = search;
    this.topicId = ranges.getFirst().target.topic().id();
    this.topics = topics;
    this.shown = shown;
    this.timers = timers;
    this.ranges = new ArrayList<>(ranges);
    var stepTimer = new StepTimer(timers::nanoTime, search.expressionBytes() > 0);
    this.scanner = new LogScanner(search.visibility(), stepTimer);
    var limit = new TimeLimit(timers::nanoTime);
    this.filter = new RecordFilter(search.conditions(), search.display(), limit);
    this.results = new SearchResults(search, limit, spareBytes);
    this.order =
        search.order() == Search.Order.ANY
            ? new SequentialScan(search, this.ranges, scanner, shown, filter, results)
            : new MergingScan(
                search, this.ranges, scanner, shown, filter, results, spareBytes, timers::nanoTime);
    this.totalOffsets = ranges.stream().mapToLong(ScanRange::size).sum();
    this.startNanos = timers.nanoTime();
    this.sentNanos = startNanos;
    ranges.forEach(this::reportUnreachable);
  }

  private void reportUnreachable(ScanRange range) {
    Partition partition = range.target.partition();
    long visible = Math.min(range.limit, partition.highWatermark());
    long from = Math.max(range.from, range.to);
    if (!partition.snapshot().readable() && range.size() == 0) {
      String detail = "cannot be read: " + partition.snapshot().offline();
      results.add(new Skipped(range.target, from, from, Skipped.Reason.UNREADABLE, detail));
    } else if (!search.follow()
        && from < visible
        && range.to == partition.lastStableOffset()
        && !search.visibility().pending()) {
      String detail = "were not searched, because a transaction is open there";
      results.add(new Skipped(range.target, from, visible, Skipped.Reason.PENDING, detail));
    }
  }

  @Override
  protected void step(CompletableFuture<Result<Optional<SearchPage>>> response) {
    if (ended) {
      response.complete(Result.done(Optional.empty()));
      return;
    }
    Optional<Topic> topic = topics.topic(topicId);
    if (topic.isEmpty()) {
      response.complete(
          Result.refused(
              BrokerError.UNKNOWN_TOPIC, "topic '%s' was deleted".formatted(search.topic())));
      return;
    }
    addNewPartitions(topic.get());
    // Searches share the threads by time. With one read per turn, a list of a thousand partitions
    // would wait a thousand times for each slow search.
    long turnStartNanos = timers.nanoTime();
    do {
      boolean idle = mayRead() && !read();
      Optional<End> end = end(idle);
      if (end.isPresent() || isDue(idle)) {
        response.complete(Result.done(Optional.of(page(end))));
        return;
      }
      if (idle) {
        timers.after(LINGER_NANOS, () -> resume(response));
        return;
      }
    } while (timers.nanoTime() - turnStartNanos < StepTimer.STEP_NANOS);
    resume(response);
  }

  /** The results of the last read go first, if they fill a response or end the search. */
  private boolean mayRead() {
    return results.isEmpty() || (!results.isFull() && reachedLimit().isEmpty());
  }

  private Optional<End> end(boolean idle) {
    if (results.hasLaterPage()) {
      return Optional.empty();
    }
    return idle && !search.follow() ? Optional.of(End.COMPLETE) : reachedLimit();
  }

  private boolean read() {
    try {
      return order.step();
    } finally {
      shown.dropDecoded();
    }
  }

  private void addNewPartitions(Topic topic) {
    while (search.follow()
        && search.ranges().isEmpty()
        && ranges.size() < topic.partitions().size()) {
      Target target = new Target(topic, topic.partitions().get(ranges.size()));
      var all = new Search.Range(target.number(), OptionalLong.empty(), OptionalLong.empty());
      ScanRange range = new ScanRange(target, all, search);
      range.from = target.partition().snapshot().start();
      ranges.add(range);
    }
  }

  private Optional<End> reachedLimit() {
    Search.Limits limits = search.limits();
    if (results.wanted() <= 0) {
      return Optional.of(End.MAX_RECORDS);
    }
    boolean late = timers.nanoTime() - startNanos >= limits.nanos();
    // Without any progress, a client that continues the search would repeat it forever.
    return (late || scanner.bytes() >= limits.scannedBytes())
            && (search.follow() || remainingOffsets() < totalOffsets)
        ? Optional.of(late ? End.MAX_DURATION : End.MAX_SCANNED_BYTES)
        : Optional.empty();
  }

  private boolean isDue(boolean idle) {
    long waitedNanos = timers.nanoTime() - sentNanos;
    if (!results.isEmpty()) {
      return idle || results.isFull() || waitedNanos >= LINGER_NANOS;
    }
    return idle ? !started || waitedNanos >= IDLE_PROGRESS_NANOS : waitedNanos >= PROGRESS_NANOS;
  }

  private long remainingOffsets() {
    return order.remaining().mapToLong(it -> it.to().getAsLong() - it.from().getAsLong()).sum();
  }

  private SearchPage page(Optional<End> end) {
    started = true;
    ended = end.isPresent();
    sentNanos = timers.nanoTime();
    var progress =
        new SearchPage.Progress(
            scanner.bytes(),
            order.searchedRecords(),
            results.matchedWithNextPage(),
            totalOffsets,
            remainingOffsets(),
            filter.undecoded(),
            filter.decodeError(),
            filter.unevaluated());
    List<Search.Range> remaining = ended ? remaining() : List.of();
    return results.take(
        progress, ended && remaining.isEmpty() ? Optional.of(End.COMPLETE) : end, remaining);
  }

  private List<Search.Range> remaining() {
    Stream<Search.Range> left =
        search.follow()
            ? ranges.stream().map(SearchFeed::toFollow)
            : order.remaining().sorted(Comparator.comparingInt(Search.Range::partition));
    return left.toList();
  }

  private static Search.Range toFollow(ScanRange range) {
    OptionalLong to =
        range.limit == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(range.limit);
    return new Search.Range(range.target.number(), OptionalLong.of(range.from), to);
  }
}
