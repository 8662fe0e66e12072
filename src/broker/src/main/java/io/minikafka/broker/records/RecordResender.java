package io.minikafka.broker.records;

import io.minikafka.Counted;
import io.minikafka.TopicIds;
import io.minikafka.audit.Audit;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.JobCopyRules.Original;
import io.minikafka.broker.records.RecordAccess.Location;
import io.minikafka.caller.Caller;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.Durability;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.TopicOrigin;
import io.minikafka.topic.Topic;
import java.lang.foreign.Arena;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Appends copies of stored records. One window of them is in flight at a time, which limits their
 * memory and lets them share a write. Any thread.
 */
final class RecordResender {
  private static final System.Logger LOG = System.getLogger(RecordResender.class.getName());

  /** A window ends with the record that reaches this size. */
  private static final int WINDOW_BYTES = 256 << 10;

  private final Locator locator;
  private final RecordAccess.Dependencies dependencies;
  private final JobCopyRules jobRules;
  private final AtomicInteger turn = new AtomicInteger();

  /** Completes when the last request has ended. Guarded by this. */
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  /**
   * @param onSent runs if the copy was appended, even after a cancellation
   */
  private record Request(
      Caller caller,
      Target source,
      long offset,
      Topic topic,
      Destination to,
      KeyPlacement keys,
      Runnable onSent) {}

  RecordResender(Locator locator, RecordAccess.Dependencies dependencies, JobCopyRules jobRules) {
    this.jobRules = jobRules;
    this.locator = locator;
    this.dependencies = dependencies;
  }

  /** Cancelling the result withdraws a request that has not started. */
  CompletableFuture<Result<AppendedRecord>> resend(
      Caller caller, Location from, Destination to, Audit.Change change) {
    String what =
        "offset %d of partition %d of topic '%s'"
            .formatted(from.offset(), from.partition(), from.topic());
    Runnable onSent =
        () -> {
          log(what, to, caller);
          change.applied(
              event ->
                  event
                      .topic(from.topic())
                      .detail("source", from.topic())
                      .detail("partition", from.partition())
                      .detail("offset", from.offset()));
        };
    return request(caller, from, to, new KeyPlacement(), onSent)
        .compose(
            request ->
                enqueue(
                    () ->
                        checkJob(caller, request.source, request.offset, request.topic)
                            .thenCompose(checked -> checked.compose(_ -> sendOne(request)))));
  }

  /** Runs on the executor, whichever thread has checked the job. */
  private CompletableFuture<Result<AppendedRecord>> sendOne(Request request) {
    return CompletableFuture.completedFuture(List.of(Result.done(request)))
        .thenComposeAsync(one -> sendWindow(one, () -> true), dependencies.executor())
        .thenApply(List::getFirst);
  }

  /**
   * Applies the {@link JobCopyRules} to the copy or edit of one record.
   *
   * @return its timestamp; empty for the current time
   */
  CompletableFuture<Result<OptionalLong>> checkJob(Caller caller, Location from, String to) {
    return locator
        .topic(to)
        .compose(
            destination ->
                locator
                    .locate(from.topic(), from.partition())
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
            dependencies.executor())
        .thenCompose(read -> read.compose(one -> jobRules.require(caller, source.topic(), to, one)))
        .thenApply(
            checked ->
                checked.map(one -> OptionalLong.of(timestampOfCopy(source, to, one.timestamp()))));
  }

  private long timestampOfCopy(Target source, Topic to, long timestamp) {
    long nowMs = dependencies.wallClock().millis();
    return JobCopyRules.timestampOfCopy(source.topic(), to, timestamp, nowMs);
  }

  /** Logs one line for all matches. */
  CompletableFuture<Result<ResentMatches>> resendMatches(
      Caller caller,
      String topic,
      Supplier<Result<Feed<SearchPage>>> search,
      Destination to,
      Audit.Change change) {
    AtomicInteger sent = new AtomicInteger();
    var keys = new KeyPlacement();
    BooleanSupplier withinQuota = () -> to.quota().delayMs(caller.principal()) == 0;
    MatchResender.Sender sender =
        matches -> {
          List<Result<Request>> requests =
              matches.stream()
                  .map(match -> new Location(topic, match.partition(), match.offset()))
                  .map(from -> request(caller, from, to, keys, sent::incrementAndGet))
                  .toList();
          return enqueue(() -> sendWindow(requests, withinQuota));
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
            writable(to)
                .compose(
                    destination ->
                        locator
                            .topic(topic)
                            .compose(
                                source -> jobRules.select(caller, source, destination, matches)));
    return writable(to)
        .flatMap(_ -> search.get())
        .compose(
            feed ->
                new MatchResender(
                        feed, selector, sender, withinQuota, onEnd, dependencies.executor())
                    .start());
  }

  private static void log(String what, Destination to, Caller caller) {
    LOG.log(
        System.Logger.Level.INFO,
        "%s resent to topic '%s', by %s at %s"
            .formatted(what, to.topic(), caller.principal(), caller.host()));
  }

  private Result<Topic> writable(Destination to) {
    return locator
        .locate(to.topic(), to.partition().orElse(0))
        .flatMap(
            target ->
                target.topic().isInternal()
                    ? Result.refused(
                        BrokerError.FORBIDDEN,
                        "topic '%s' is internal and cannot be written".formatted(to.topic()))
                    : Result.done(target.topic()));
  }

  private Result<Request> request(
      Caller caller, Location from, Destination to, KeyPlacement keys, Runnable onSent) {
    return writable(to)
        .flatMap(
            topic ->
                locator
                    .locate(from.topic(), from.partition())
                    .map(
                        source ->
                            new Request(caller, source, from.offset(), topic, to, keys, onSent)));
  }

  private synchronized <T> CompletableFuture<T> enqueue(Supplier<CompletableFuture<T>> window) {
    CompletableFuture<T> result = new CompletableFuture<>();
    last =
        last.thenComposeAsync(_ -> result.isDone() ? result : window.get(), dependencies.executor())
            .handle(
                (done, failure) ->
                    failure == null
                        ? result.complete(done)
                        : result.completeExceptionally(failure));
    return result;
  }

  /**
   * Returns the outcomes of the first requests, at least one. None starts after a known failure.
   */
  @SuppressWarnings("MustBeClosedChecker") // The arena is closed when the appends have ended.
  private CompletableFuture<List<Result<AppendedRecord>>> sendWindow(
      List<Result<Request>> requests, BooleanSupplier withinQuota) {
    Arena arena = Arena.ofShared();
    var bytes = new AtomicInteger();
    List<CompletableFuture<Result<AppendedRecord>>> outcomes = new ArrayList<>();
    Deque<Result<RecordCopy>> copies = new ArrayDeque<>();
    for (int i = 0; i < requests.size(); i++) {
      // An exception must not skip the closing of the arena.
      outcomes.add(
          CompletableFuture.completedFuture(requests.subList(i, requests.size()))
              .thenCompose(rest -> sendFirst(rest, copies, arena, bytes)));
      if (outcomes.stream().anyMatch(RecordResender::hasFailed)
          || bytes.get() >= WINDOW_BYTES
          || !withinQuota.getAsBoolean()) {
        break;
      }
    }
    return CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
        // Closing a shared arena stops every thread briefly; not on a flush thread.
        .whenCompleteAsync((_, _) -> arena.close(), dependencies.executor())
        .thenApply(_ -> outcomes.stream().map(CompletableFuture::join).toList());
  }

  private static boolean hasFailed(CompletableFuture<Result<AppendedRecord>> outcome) {
    return outcome.isDone()
        && (outcome.isCompletedExceptionally() || outcome.join() instanceof Result.Refused<?>);
  }

  /**
   * @param copies those of the first requests, if an earlier one has read them
   */
  private CompletableFuture<Result<AppendedRecord>> sendFirst(
      List<Result<Request>> requests,
      Deque<Result<RecordCopy>> copies,
      Arena arena,
      AtomicInteger windowBytes) {
    return requests
        .getFirst()
        .compose(
            request -> {
              if (copies.isEmpty()) {
                List<Request> run = fromSamePartition(request.source, requests);
                copies.addAll(read(run, arena, WINDOW_BYTES - windowBytes.get()));
              }
              return copies
                  .remove()
                  .compose(
                      copy -> {
                        windowBytes.addAndGet(copy.bytes());
                        return append(request, copy);
                      });
            });
  }

  private static List<Request> fromSamePartition(Target source, List<Result<Request>> requests) {
    List<Request> run = new ArrayList<>();
    for (Result<Request> next : requests) {
      if (!(next instanceof Result.Done<Request>(Request request))
          || !request.source.partition().id().equals(source.partition().id())) {
        break;
      }
      run.add(request);
    }
    return run;
  }

  /** Copies the first records in one pass, up to the one that fails or reaches the size. */
  private List<Result<RecordCopy>> read(List<Request> run, Arena arena, int maxBytes) {
    List<Result<RecordCopy>> copies = new ArrayList<>();
    var bytes = new AtomicInteger();
    Target source = run.getFirst().source;
    OffsetReader.readEach(
        source,
        run.stream().map(Request::offset).toList(),
        (index, record) -> {
          Topic to = run.get(index).topic;
          copies.add(
              record.map(
                  in -> new RecordCopy(in, timestampOfCopy(source, to, in.timestamp), arena)));
          return copies.getLast() instanceof Result.Done<RecordCopy>(RecordCopy copy)
              && bytes.addAndGet(copy.bytes()) < maxBytes;
        });
    return copies;
  }

  private CompletableFuture<Result<AppendedRecord>> append(Request request, RecordCopy copy) {
    if (copy.batch() instanceof BatchCheck.Refused(String reason)) {
      return Result.refusedFuture(BrokerError.MESSAGE_TOO_LARGE, reason);
    }
    return partition(request, copy)
        .map(number -> new Target(request.topic, request.topic.partitions().get(number)))
        .compose(to -> append(request, (CheckedBatch) copy.batch(), to));
  }

  private static CompletableFuture<Result<AppendedRecord>> append(
      Request request, CheckedBatch batch, Target to) {
    Optional<AppendResult.Refused> objection = to.partition().checkAppend(batch);
    if (objection.isPresent() || request.to.validateOnly()) {
      return CompletableFuture.completedFuture(
          objection.isPresent()
              ? report(request, to, objection.get())
              : Result.done(new AppendedRecord.Checked(to.number())));
    }
    request.to.quota().charge(request.caller.principal(), batch.bytes());
    CompletableFuture<AppendResult> appended = new CompletableFuture<>();
    to.partition().append(batch, Durability.TOPIC, appended::complete);
    return appended.thenApply(result -> report(request, to, result));
  }

  private Result<Integer> partition(Request request, RecordCopy copy) {
    Topic topic = request.topic;
    if (request.to.partition().isPresent() || hasSamePartitions(request.source.topic(), topic)) {
      return Result.done(request.to.partition().orElse(request.source.number()));
    }
    return copy.key()
        .map(key -> request.keys.partition(topic, key))
        .orElseGet(
            () ->
                Result.done(
                    Integer.remainderUnsigned(turn.getAndIncrement(), topic.partitions().size())));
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

  private static Result<AppendedRecord> report(Request request, Target to, AppendResult result) {
    return switch (result) {
      case AppendResult.Refused refused ->
          Result.refused(refused.error(), to.text() + ": " + refused.message());
      case Appended done -> {
        request.onSent.run();
        yield Result.done(
            new AppendedRecord.Done(
                to.number(), done.baseOffset(), done.appendTime(), done.reached()));
      }
    };
  }
}
