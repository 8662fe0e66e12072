package io.minikafka.broker.queue.admin;

import static io.minikafka.result.Futures.then;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.groupingBy;

import io.minikafka.TopicPartition;
import io.minikafka.broker.match.FieldPattern;
import io.minikafka.broker.queue.admin.QueuedJobPage.Job;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.broker.records.scan.Visibility;
import io.minikafka.broker.records.search.Display;
import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.broker.records.search.Search;
import io.minikafka.broker.records.search.SearchPage;
import io.minikafka.caller.Caller;
import io.minikafka.group.share.QueueView.Cursor;
import io.minikafka.group.share.QueuedJobStatus;
import io.minikafka.group.share.QueuedJobStatus.State;
import io.minikafka.result.Futures;
import io.minikafka.result.Result;
import io.minikafka.text.DisplayFormat;
import io.minikafka.topic.Topics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Reads the records for one page of jobs, through searches. One search runs at a time. */
final class JobRecords {
  private static final int PREVIEW_BYTES = 256;
  private static final int MAX_NOTES = 10;

  /** What could not be read, as sentences. */
  final Set<String> notes = new LinkedHashSet<>();

  /** The topics that were searched, for the audit trail. */
  final Set<String> topics = new LinkedHashSet<>();

  private final RecordAccess records;
  private final Caller caller;
  private final Visibility visibility;

  /**
   * @param readsCommitted false if the group also receives aborted and pending records
   */
  JobRecords(RecordAccess records, Caller caller, boolean readsCommitted) {
    this.records = records;
    this.caller = caller;
    this.visibility = new Visibility(!readsCommitted, !readsCommitted);
  }

  /**
   * Adds their records to jobs, and keeps their order. An offset that was never delivered and has
   * no readable record is not a job, and is left out.
   */
  CompletableFuture<Result<List<Job>>> attach(List<Job> jobs, Topics existing) {
    Map<UUID, List<RecordPreview>> found = new HashMap<>();
    var reads = completedFuture(Result.done(found));
    for (var own :
        jobs.stream().collect(groupingBy(job -> job.status().partition().topicId())).entrySet()) {
      // The topic of a dead letter may be gone.
      if (existing.nameOf(own.getKey()).isPresent()) {
        reads =
            then(
                reads,
                _ ->
                    Futures.map(
                        at(offsets(own.getValue())),
                        page -> {
                          found.put(own.getKey(), page.records());
                          return found;
                        }));
      }
    }
    return Futures.map(
        reads,
        _ ->
            jobs.stream()
                .map(job ->
                    job.withRecord(
                        find(
                            found.getOrDefault(job.status().partition().topicId(), List.of()),
                            job.status())))
                .filter(job ->
                    job.record().isPresent()
                        || job.status().attempts() > 0
                        || job.status().state() != State.WAITING)
                .toList());
  }

  private static List<Cursor> offsets(List<Job> jobs) {
    return jobs.stream()
        .map(job ->
            new Cursor(
                new TopicPartition(job.topic(), job.status().partition().partition()),
                job.status().offset()))
        .distinct()
        .sorted(Comparator.comparing(Cursor::partition).thenComparingLong(Cursor::offset))
        .toList();
  }

  /** The records at these offsets of one topic. Consecutive offsets share a read. */
  CompletableFuture<Result<SearchPage>> at(List<Cursor> offsets) {
    List<Search.Range> ranges = new ArrayList<>();
    for (Cursor one : offsets) {
      int partition = one.partition().partition();
      boolean follows =
          !ranges.isEmpty()
              && ranges.getLast().partition() == partition
              && ranges.getLast().to().orElseThrow() == one.offset();
      OptionalLong from = follows ? ranges.removeLast().from() : OptionalLong.of(one.offset());
      ranges.add(new Search.Range(partition, from, OptionalLong.of(one.offset() + 1)));
    }
    String topic = offsets.getFirst().partition().topic();
    return search(topic, ranges, Optional.empty(), offsets.size(), Long.MAX_VALUE);
  }

  /** The first record of a partition from this offset on. */
  CompletableFuture<Result<SearchPage>> first(Cursor from, long nanos) {
    var range =
        new Search.Range(
            from.partition().partition(), OptionalLong.of(from.offset()), OptionalLong.empty());
    return search(from.partition().topic(), List.of(range), Optional.empty(), 1, nanos);
  }

  /** The records with this key before an offset, the newest first. */
  CompletableFuture<Result<SearchPage>> withKey(String key, Cursor end, int limit, long nanos) {
    var range =
        new Search.Range(
            end.partition().partition(), OptionalLong.empty(), OptionalLong.of(end.offset()));
    FieldPattern pattern = new FieldPattern.Text(key, true, false);
    return search(end.partition().topic(), List.of(range), Optional.of(pattern), limit, nanos);
  }

  private CompletableFuture<Result<SearchPage>> search(
      String topic, List<Search.Range> ranges, Optional<FieldPattern> key, int limit, long nanos) {
    OptionalLong none = OptionalLong.empty();
    var search =
        new Search(
            topic,
            ranges,
            none,
            none,
            new Search.Conditions(
                none, none, key, Optional.empty(), List.of(), Optional.empty(), Optional.empty()),
            key.isPresent() ? Search.Order.NEWEST_FIRST : Search.Order.ANY,
            false,
            visibility,
            new Search.Limits(limit, Long.MAX_VALUE, nanos, PREVIEW_BYTES),
            new Display(DisplayFormat.AUTO, DisplayFormat.AUTO, true),
            List.of());
    topics.add(topic);
    return then(
        records.collect(caller, search),
        page -> {
          page.skipped().stream()
              .filter(range -> range.reason() != Skipped.Reason.DELETED)
              .takeWhile(_ -> notes.size() < MAX_NOTES)
              .forEach(range -> notes.add(range.message()));
          return completedFuture(Result.done(page));
        });
  }

  static Optional<RecordPreview> find(List<RecordPreview> ofTopic, QueuedJobStatus job) {
    return ofTopic.stream()
        .filter(
            one -> one.partition() == job.partition().partition() && one.offset() == job.offset())
        .findFirst();
  }
}
