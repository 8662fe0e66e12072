package io.minikafka.broker.records.resend;

import io.minikafka.Counted;
import io.minikafka.TopicIds;
import io.minikafka.audit.Audit;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.resend.JobCopyRules.Original;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.broker.records.scan.OffsetReader;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.records.search.SearchPage;
import io.minikafka.caller.Caller;
import io.minikafka.partition.Durability;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.TopicOrigin;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicPrecondition;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Appends copies of stored records. One window of them is in flight at a time, which limits their
 * memory and lets them share a write. Any thread.
 */
public final class RecordResender {
  private static final System.Logger LOG = System.getLogger(RecordResender.class.getName());

  /** A window ends with the record that reaches this size. */
  private static final int WINDOW_BYTES = 1 << 20;

  /**
   * A call starts no further window after this time. Its matches can be gigabytes, and a client
   * that times out does not learn how many were sent.
   */
  private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final Locator locator;
  private final Executor executor;
  private final InstantSource wallClock;
  private final LongSupplier nanoTime;
  private final JobCopyRules jobRules;

  /** Completes when the last request has ended. Guarded by this. */
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  /** The records of one call go from one topic to another. */
  private record Request(Caller caller, Topic source, Destination to, RecordAppender appender) {}

  public RecordResender(
      Locator locator,
      Executor executor,
      InstantSource wallClock,
      LongSupplier nanoTime,
      JobCopyRules jobRules) {
    this.jobRules = jobRules;
    this.locator = locator;
    this.executor = executor;
    this.wallClock = wallClock;
    this.nanoTime = nanoTime;
  }

  /** Cancelling the result withdraws a request that has not started. */
  public CompletableFuture<Result<AppendedRecord>> resend(
      Caller caller, Location from, Destination to, Audit.Change change) {
    String what =
        "offset %d of partition %d of topic '%s'"
            .formatted(from.offset(), from.partition(), from.topic());
    Runnable onSent =
        () -> {
          log(what, to, caller);
          change.applied(event ->
              event
                  .topic(from.topic())
                  .detail("source", from.topic())
                  .detail("partition", from.partition())
                  .detail("offset", from.offset()));
        };
    var record = new Original(from.partition(), from.offset(), 0);
    return request(caller, from.topic(), from.expected(), to)
        .compose(request ->
            enqueue(() ->
                checkJob(caller, from, to.topic())
                    .thenCompose(
                        checked -> checked.compose(_ -> sendOne(request, record, onSent)))));
  }

  private CompletableFuture<Result<AppendedRecord>> sendOne(
      Request request, Original record, Runnable onSent) {
    return sendWindow(request, List.of(record), onSent).thenApply(List::getFirst);
  }

  /**
   * Applies the {@link JobCopyRules} to the copy or edit of one record.
   *
   * @return its timestamp; empty for the current time
   */
  public CompletableFuture<Result<OptionalLong>> checkJob(Caller caller, Location from, String to) {
    return locator
        .topic(to)
        .compose(destination ->
            locator
                .locate(from.topic(), from.expected(), from.partition())
                .compose(source -> checkJob(caller, source, from.offset(), destination)));
  }

  private CompletableFuture<Result<OptionalLong>> checkJob(
      Caller caller, Target source, long offset, Topic to) {
    if (!JobCopyRules.isSchedule(source.topic()) && !JobCopyRules.isSchedule(to)) {
      return CompletableFuture.completedFuture(Result.done(OptionalLong.empty()));
    }
    return CompletableFuture.supplyAsync(
            () ->
                OffsetReader.readOne(
                    source, offset, in -> new Original(source.number(), offset, in.timestamp)),
            executor)
        .thenCompose(read -> read.compose(one -> jobRules.require(caller, source.topic(), to, one)))
        .thenApply(checked ->
            checked.map(one -> OptionalLong.of(timestampOfCopy(source, to, one.timestamp()))));
  }

  private long timestampOfCopy(Target source, Topic to, long timestamp) {
    long nowMs = wallClock.millis();
    return JobCopyRules.timestampOfCopy(source.topic(), to, timestamp, nowMs);
  }

  /** Logs one line for all matches. */
  public CompletableFuture<Result<ResentMatches>> resendMatches(
      Caller caller,
      String topic,
      TopicPrecondition expected,
      Supplier<Result<Feed<SearchPage>>> search,
      Destination to,
      Audit.Change change) {
    AtomicInteger sent = new AtomicInteger();
    long startNanos = nanoTime.getAsLong();
    BooleanSupplier mayContinue =
        () -> to.delayMs(caller) == 0 && nanoTime.getAsLong() - startNanos < CALL_NANOS;
    MatchResender.Sender sender =
        matches ->
            switch (request(caller, topic, expected, to)) {
              case Result.Done<Request>(Request request) ->
                  enqueue(() -> sendWindow(request, matches, sent::incrementAndGet));
              case Result.Refused<Request>(Refusal why) ->
                  CompletableFuture.completedFuture(List.of(Result.refused(why)));
            };
    Runnable onEnd =
        () -> {
          if (sent.get() > 0) {
            log("%s of topic '%s'".formatted(Counted.of(sent.get(), "record"), topic), to, caller);
            change.applied(
                event -> event.topic(topic).detail("source", topic).detail("records", sent.get()));
          }
        };
    MatchResender.Selector selector =
        matches ->
            locator
                .topic(to.topic())
                .compose(destination ->
                    locator
                        .topic(topic)
                        .compose(source -> jobRules.select(caller, source, destination, matches)));
    return request(caller, topic, expected, to)
        .flatMap(_ -> search.get())
        .compose(feed ->
            new MatchResender(feed, selector, sender, mayContinue, onEnd, executor).start());
  }

  private static void log(String what, Destination to, Caller caller) {
    LOG.log(
        System.Logger.Level.INFO,
        "%s resent to topic '%s', by %s at %s"
            .formatted(what, to.topic(), caller.principal(), caller.host()));
  }

  private Result<Request> request(
      Caller caller, String from, TopicPrecondition expected, Destination to) {
    return RecordAppender.begin(locator, caller, to)
        .flatMap(appender ->
            locator
                .topic(from)
                .flatMap(expected::require)
                .map(source -> new Request(caller, source, to, appender.ordered())));
  }

  private synchronized <T> CompletableFuture<T> enqueue(Supplier<CompletableFuture<T>> window) {
    CompletableFuture<T> result = new CompletableFuture<>();
    last =
        last.thenComposeAsync(_ -> result.isDone() ? result : window.get(), executor)
            .handle((done, failure) ->
                failure == null ? result.complete(done) : result.completeExceptionally(failure));
    return result;
  }

  /**
   * Returns the outcomes of the first records, at least one.
   *
   * @param onSent runs for each copy that was appended, even after a cancellation
   */
  private CompletableFuture<List<Result<AppendedRecord>>> sendWindow(
      Request request, List<Original> records, Runnable onSent) {
    var window = new Window(request);
    return request
        .appender
        .appendOffHeap(Durability.TOPIC, executor, _ -> window.fill(records))
        .thenApply(all -> {
          all.stream().filter(AppendedRecord.Done.class::isInstance).forEach(_ -> onSent.run());
          Stream<Result<AppendedRecord>> refused = window.refusal.stream().map(Result::refused);
          return Stream.concat(all.stream().map(AppendedRecord::toResult), refused).toList();
        });
  }

  /** Copies records up to the one that fails, or that reaches the window's size or the quota. */
  private final class Window {
    private final Request request;
    private final RecordAppender appender;
    private Optional<Refusal> refusal = Optional.empty();
    private boolean isFull;

    Window(Request request) {
      this.request = request;
      this.appender = request.appender;
    }

    void fill(List<Original> records) {
      for (int next = 0; next < records.size() && isOpen(); ) {
        int partition = records.get(next).partition();
        List<Long> offsets =
            records.subList(next, records.size()).stream()
                .takeWhile(record -> record.partition() == partition)
                .map(Original::offset)
                .toList();
        switch (Locator.in(request.source, partition)) {
          case Result.Done<Target>(Target source) ->
              OffsetReader.readEach(source, offsets, (_, record) -> add(source, record));
          case Result.Refused<Target>(Refusal why) -> refusal = Optional.of(why);
        }
        next += offsets.size();
      }
    }

    private boolean isOpen() {
      return refusal.isEmpty() && !isFull;
    }

    private boolean add(Target source, Result<RecordFields> read) {
      refusal =
          switch (read) {
            case Result.Done<RecordFields>(RecordFields in) ->
                add(
                    source,
                    RawRecord.of(in, timestampOfCopy(source, appender.topic(), in.timestamp)));
            case Result.Refused<RecordFields>(Refusal why) -> Optional.of(why);
          };
      isFull = appender.bytes() >= WINDOW_BYTES || request.to.delayMs(request.caller) > 0;
      return isOpen();
    }

    private Optional<Refusal> add(Target source, RawRecord record) {
      boolean isFixed = request.to.partition().isPresent();
      if (!isFixed && hasSamePartitions(request.source, appender.topic())) {
        return appender.add(source.number(), record);
      }
      return isFixed || record.key() != null
          ? appender.add(record)
          : appender.add(appender.nextPartition(), record);
    }
  }

  /**
   * A topic, its restored copies and the topics that it replaced were written by the same
   * producers.
   */
  private static boolean hasSamePartitions(Topic source, Topic target) {
    boolean related =
        TopicIds.original(source.id()).equals(TopicIds.original(target.id()))
            || (TopicIds.isRestored(source.id())
                && source.name().startsWith(target.name() + TopicOrigin.REPLACED));
    return related && source.partitions().size() == target.partitions().size();
  }
}
