package io.minikafka.broker.queue.admin;

import static io.minikafka.result.Futures.then;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.deadletter.FailedJobs;
import io.minikafka.broker.queue.JobErrors.Position;
import io.minikafka.broker.queue.admin.ListCursor.InFailed;
import io.minikafka.broker.queue.admin.ListCursor.InSearch;
import io.minikafka.broker.queue.admin.ListCursor.InState;
import io.minikafka.broker.queue.admin.QueuedJobPage.Job;
import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.caller.Caller;
import io.minikafka.group.share.QueueView.Cursor;
import io.minikafka.group.share.QueuedJobStatus;
import io.minikafka.group.share.QueuedJobStatus.State;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Collects one page of jobs. Used once; one step runs at a time, on any thread.
 *
 * <ol>
 *   <li>A list by state takes positions from the group, and reads their records. A lookup by key or
 *       position finds records, and asks the group for their states.
 *   <li>That is repeated until the page is full, nothing remains, or its time is up.
 *   <li>One scan adds the error texts, and the audit trail gets one search for each topic.
 * </ol>
 *
 * <p>The steps see the group at different moments, so a job that changes its state meanwhile can be
 * listed twice or not at all.
 */
final class QueuedJobListing {
  /** The previews, error texts and response of a full page, and one search. */
  static final long HEAP_BYTES = QueuedJobQuery.MAX_PAGE_JOBS * (4L << 10) + (100 << 10);

  /** A longer search continues on the next page, so that a call stays within its deadline. */
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final QueueAdministration queues;
  private final Caller caller;
  private final Access access;
  private final QueuedJobQuery query;
  private final JobRecords records;
  private final long startNanos;

  /** Those that the caller may read. */
  private final NavigableMap<TopicPartition, PartitionId> partitions;

  private final List<Job> jobs = new ArrayList<>();

  /**
   * @param partitions all those of the group; it removes those that the caller may not read
   */
  QueuedJobListing(
      QueueAdministration queues,
      Caller caller,
      QueuedJobQuery query,
      NavigableMap<TopicPartition, PartitionId> partitions,
      boolean readsCommitted) {
    this.queues = queues;
    this.caller = caller;
    this.access = queues.security().access(caller);
    this.query = query;
    this.records = new JobRecords(queues.records(), caller, readsCommitted);
    this.startNanos = queues.timers().nanoTime();
    this.partitions = partitions;
    if (partitions.keySet().removeIf(one -> !access.allows(READ, TOPIC, one.topic()))) {
      records.notes.add("The jobs of topics that you may not read are left out.");
    }
  }

  CompletableFuture<Result<QueuedJobPage>> run(ListCursor from) {
    return then(query.position().map(this::lookUp).orElseGet(() -> fill(from)), this::finish);
  }

  /** Completes with the token of the next page. */
  private CompletableFuture<Result<String>> fill(ListCursor from) {
    CompletableFuture<Result<Optional<ListCursor>>> step =
        switch (from) {
          case InState(State state, Cursor at) -> addInState(state, at);
          case InFailed(String at) -> addFailed(at);
          case InSearch search -> addWithKey(search);
        };
    return then(
        step,
        next ->
            next.isPresent() && wanted() > 0 && nanosLeft() > 0
                ? fill(next.get())
                : done(next.map(ListCursor::token).orElse("")));
  }

  private CompletableFuture<Result<Optional<ListCursor>>> addInState(State state, Cursor from) {
    Set<String> topics =
        partitions.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
    int wanted = wanted();
    return then(
        queues.query(query.group(), view -> view.jobs(state, topics::contains, from, wanted)),
        page ->
            then(
                add(page.jobs().stream().map(status -> job(status)).toList()),
                _ -> {
                  if (page.next().isEmpty()) {
                    return done(nextState(state));
                  }
                  Cursor next = page.next().get();
                  return wanted() == wanted
                      ? skipGap(next)
                      : done(Optional.of(new InState(state, next)));
                }));
  }

  /** Compaction or an aborted transaction can leave millions of waiting offsets without a job. */
  private CompletableFuture<Result<Optional<ListCursor>>> skipGap(Cursor from) {
    return then(
        records.first(from, nanosLeft()),
        found -> {
          Optional<Long> offset =
              found.records().stream()
                  .map(RecordPreview::offset)
                  .findFirst()
                  .or(() ->
                      found.remaining().stream()
                          .map(left -> left.from().orElseThrow())
                          .findFirst());
          Cursor next =
              offset.map(at -> new Cursor(from.partition(), at)).orElse(after(from.partition(), 0));
          return done(Optional.of(new InState(State.WAITING, next)));
        });
  }

  private CompletableFuture<Result<Optional<ListCursor>>> addFailed(String from) {
    return then(
        failedJobs().list(access, query.group(), from, wanted()),
        page ->
            then(
                add(page.jobs().stream().map(QueuedJobListing::job).toList()),
                _ ->
                    done(
                        page.next().isEmpty()
                            ? nextState(State.FAILED)
                            : Optional.of(new InFailed(page.next())))));
  }

  private Optional<ListCursor> nextState(State state) {
    return query.state().isPresent() ? Optional.empty() : ListCursor.after(state);
  }

  private CompletableFuture<Result<Boolean>> add(List<Job> found) {
    return then(records.attach(found, queues.topics()), read -> done(jobs.addAll(read)));
  }

  /** Searches one partition, or its next part. */
  private CompletableFuture<Result<Optional<ListCursor>>> addWithKey(InSearch from) {
    var entry = partitions.ceilingEntry(from.end().partition());
    if (entry == null) {
      if (!from.hasMatch()) {
        records.notes.add(whyNoKey());
      }
      return done(Optional.empty());
    }
    TopicPartition partition = entry.getKey();
    long end = partition.equals(from.end().partition()) ? from.end().offset() : Long.MAX_VALUE;
    return then(
        records.withKey(query.key(), new Cursor(partition, end), wanted(), nanosLeft()),
        found ->
            then(
                addRecords(entry.getValue(), found.records()),
                _ -> {
                  Cursor next =
                      found.remaining().isEmpty()
                          ? after(partition, Long.MAX_VALUE)
                          : new Cursor(partition, found.remaining().getFirst().to().orElseThrow());
                  boolean hasMatch = from.hasMatch() || !jobs.isEmpty();
                  boolean isLast = hasMatch && partitions.ceilingKey(next.partition()) == null;
                  return done(
                      isLast ? Optional.empty() : Optional.of(new InSearch(next, hasMatch)));
                }));
  }

  private String whyNoKey() {
    if (query.state().isPresent()) {
      return "No job with this key is in this state.";
    }
    boolean isWhole =
        records.notes.isEmpty()
            && partitions.values().stream()
                .flatMap(id -> queues.topics().topic(id.topicId()).stream())
                .distinct()
                .allMatch(QueuedJobListing::hasAllRecords);
    return isWhole
        ? "No job with this key has reached this group's topics."
        : "No job with this key was found. It has not reached this group's topics, or its record is deleted or cannot be read.";
  }

  private static boolean hasAllRecords(Topic topic) {
    return !topic.settings().store().cleanup().compacts()
        && topic.partitions().stream().allMatch(one -> one.snapshot().start() == 0);
  }

  private CompletableFuture<Result<String>> lookUp(Cursor at) {
    TopicPartition name = at.partition();
    Optional<Refusal> denied = access.check(READ, TOPIC, name.topic());
    if (denied.isPresent()) {
      return Result.refusedFuture(denied.get());
    }
    return new Locator(queues.topics())
        .locate(name.topic(), name.partition())
        .compose(target ->
            then(
                records.at(List.of(at)),
                found -> {
                  if (!partitions.containsKey(name)) {
                    records.notes.add("The group does not read %s.".formatted(name));
                  } else if (found.records().isEmpty()) {
                    boolean isDeleted = at.offset() < target.partition().snapshot().start();
                    records.notes.add(
                        (isDeleted ? "Offset %d of %s is deleted." : "Offset %d of %s has no job.")
                            .formatted(at.offset(), name));
                  }
                  return then(addRecords(target.partition().id(), found.records()), _ -> done(""));
                }));
  }

  /** Adds the jobs of these records that are in the wanted state. */
  private CompletableFuture<Result<Boolean>> addRecords(PartitionId id, List<RecordPreview> found) {
    if (found.isEmpty()) {
      return done(false);
    }
    return then(
        queues.query(
            query.group(),
            view -> found.stream().flatMap(one -> view.job(id, one.offset()).stream()).toList()),
        statuses -> {
          // The group has finished a failed job, and keeps its position elsewhere.
          Set<Position> ended =
              statuses.stream()
                  .filter(one -> one.state() == State.FINISHED)
                  .map(QueuedJobListing::position)
                  .collect(Collectors.toSet());
          return then(
              failedJobs().find(query.group(), ended),
              failed -> {
                for (QueuedJobStatus status : statuses) {
                  FailedJobs.Job failure = failed.get(position(status));
                  Job job = failure == null ? job(status) : job(failure);
                  if (query.wants(job.status().state())) {
                    jobs.add(job.withRecord(JobRecords.find(found, status)));
                  }
                }
                return done(true);
              });
        });
  }

  private CompletableFuture<Result<QueuedJobPage>> finish(String nextToken) {
    List<Position> tried =
        jobs.stream()
            .map(Job::status)
            .filter(one -> one.attempts() > 0 || one.state() != State.WAITING)
            .map(QueuedJobListing::position)
            .toList();
    CompletableFuture<?>[] audited =
        records.topics.stream().map(this::audit).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.supplyAsync(
            () -> queues.errors().lookUp(query.group(), tried), queues.executor())
        .thenCombine(
            CompletableFuture.allOf(audited),
            (errors, _) -> {
              jobs.replaceAll(
                  job -> job.withError(Optional.ofNullable(errors.get(position(job.status())))));
              return Result.done(new QueuedJobPage(jobs, nextToken, List.copyOf(records.notes)));
            });
  }

  private CompletableFuture<Void> audit(String topic) {
    return queues
        .security()
        .audit()
        .access(
            caller,
            AuditAction.RECORDS_SEARCH,
            topic,
            event ->
                event
                    .detail("group", query.group())
                    .detail("conditions", query.key().isEmpty() ? "" : "key"));
  }

  private Job job(QueuedJobStatus status) {
    String topic = queues.topics().nameOf(status.partition().topicId()).orElse("");
    return new Job(topic, status, Optional.empty(), Optional.empty(), Optional.empty());
  }

  private static Job job(FailedJobs.Job failed) {
    return new Job(
        failed.topic(), failed.status(), Optional.empty(), failed.redrive(), Optional.empty());
  }

  private static Position position(QueuedJobStatus status) {
    return new Position(status.partition(), status.offset());
  }

  private static Cursor after(TopicPartition partition, long offset) {
    return new Cursor(new TopicPartition(partition.topic(), partition.partition() + 1), offset);
  }

  private FailedJobs failedJobs() {
    return queues.deadLetters().failedJobs();
  }

  private int wanted() {
    return query.limit() - jobs.size();
  }

  private long nanosLeft() {
    return MAX_NANOS - (queues.timers().nanoTime() - startNanos);
  }

  private static <T> CompletableFuture<Result<T>> done(T value) {
    return completedFuture(Result.done(value));
  }
}
