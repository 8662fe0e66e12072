package io.minikafka.broker.deadletter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.deadletter.FailedPortion.Part;
import io.minikafka.broker.queue.JobErrors.Position;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.share.FailureRequest;
import io.minikafka.group.share.PartitionFailures;
import io.minikafka.group.share.PartitionFailures.Archived;
import io.minikafka.group.share.QueuedJobStatus;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lists, finds and dismisses the failed jobs of a share group, with or without dead letters. The
 * caller checks the rights on the group, and audits. Any thread; never blocks.
 */
public final class FailedJobs {
  private static final int RANGES_PER_DISMISSAL = 500;

  /** The time of a failure that awaits its dead letter. It is not stored, but must be recent. */
  private static final long AWAITING_MS = Long.MAX_VALUE;

  /**
   * @param status its position is that of the original record, whose topic may be gone
   * @param redrive sends back only this job; empty while its dead letter is not written yet
   */
  public record Job(String topic, QueuedJobStatus status, Optional<LetterRange> redrive) {
    Position position() {
      return new Position(status.partition(), status.offset());
    }
  }

  /**
   * @param next the cursor of the next page; empty on the last. A page can be short nevertheless.
   */
  public record Page(List<Job> jobs, String next) {}

  /**
   * @param newestMs when the newest of these jobs failed
   */
  public record Dismissed(long jobs, long newestMs) {}

  /** A place in the list, by the stored position of a job or its letter. */
  private record Cursor(long atMs, UUID topic, int partition, long offset) {
    static final Comparator<Cursor> NEWEST_FIRST =
        Comparator.comparingLong(Cursor::atMs)
            .thenComparing(Cursor::topic)
            .thenComparingInt(Cursor::partition)
            .thenComparingLong(Cursor::offset)
            .reversed();

    static Optional<Cursor> parse(String text) {
      String[] parts = text.split("_", -1);
      try {
        return parts.length != 4
            ? Optional.empty()
            : Optional.of(
                new Cursor(
                    Long.parseLong(parts[0]),
                    UUID.fromString(parts[1]),
                    Integer.parseInt(parts[2]),
                    Long.parseLong(parts[3])));
      } catch (IllegalArgumentException _) {
        return Optional.empty();
      }
    }

    String text() {
      return atMs + "_" + topic + "_" + partition + "_" + offset;
    }
  }

  /** One failed offset. */
  private record Row(FailedPartition in, FailedRange range, long offset) {
    Cursor cursor() {
      PartitionId id = in.failures().partition();
      return new Cursor(range.atMs(), id.topicId(), id.partition(), offset);
    }

    Job job(String topic, PartitionId partition, long original) {
      boolean awaits = range.atMs() == AWAITING_MS;
      return new Job(
          topic,
          new QueuedJobStatus(
              partition,
              original,
              QueuedJobStatus.State.FAILED,
              range.attempts(),
              awaits ? 0 : range.atMs(),
              0,
              "",
              range.reason()),
          awaits ? Optional.empty() : Optional.of(in.range(offset, offset + 1)));
    }

    Job job() {
      return job(in.topic(), in.failures().partition(), offset);
    }
  }

  private final GroupState.Source states;
  private final FailedArchiveReader archive;
  private final DeadLetterWriter writer;

  FailedJobs(GroupState.Source states, DeadLetterWriter writer) {
    this.states = states;
    this.archive = new FailedArchiveReader(states.locator());
    this.writer = writer;
  }

  /**
   * Lists all failed jobs, newest first, including those that await their dead letters. It leaves
   * out the topics that the caller may not read.
   *
   * @param cursor empty for the first page
   * @param limit at least 1
   */
  public CompletableFuture<Result<Page>> list(
      Access access, String group, String cursor, int limit) {
    Optional<Cursor> from = Cursor.parse(cursor);
    if (from.isEmpty() && !cursor.isEmpty()) {
      return Result.refusedFuture(Refusal.invalid("page_token", "the page token is not valid"));
    }
    return states.with(group, state -> completedFuture(page(access, group, state, from, limit)));
  }

  private Result<Page> page(
      Access access, String group, GroupState state, Optional<Cursor> from, int limit) {
    // It has one row too many, with which the next page begins.
    NavigableMap<Cursor, Row> rows = new TreeMap<>(Cursor.NEWEST_FIRST);
    BiConsumer<FailedPartition, FailedRange> collect =
        (in, range) -> {
          for (long offset = highestFrom(from, in, range); offset >= range.first(); offset--) {
            var row = new Row(in, range, offset);
            rows.put(row.cursor(), row);
            if (rows.size() > limit + 1 && rows.pollLastEntry().getValue().equals(row)) {
              break;
            }
          }
        };
    List<FailedPartition> readable =
        withAwaiting(state).stream()
            .filter(one -> one.failures().areLetters() || mayRead(access, one.topic()))
            .toList();
    Predicate<Archived> mayBeOnPage =
        page -> rows.size() <= limit || page.summary().newestMs() >= rows.lastKey().atMs;
    return visit(readable, mayBeOnPage, collect)
        .map(_ -> {
          String next = rows.size() > limit ? rows.pollLastEntry().getKey().text() : "";
          List<Job> jobs = jobsOf(group, rows.values());
          return new Page(jobs.stream().filter(job -> mayRead(access, job.topic)).toList(), next);
        });
  }

  /** The range's highest offset that does not come before the cursor; below the range if none. */
  private static long highestFrom(Optional<Cursor> from, FailedPartition in, FailedRange range) {
    long last = range.end() - 1;
    if (from.isEmpty()) {
      return last;
    }
    int order =
        Cursor.NEWEST_FIRST.compare(new Row(in, range, from.get().offset).cursor(), from.get());
    return order > 0 ? last : order == 0 ? Math.min(last, from.get().offset) : -1;
  }

  private static boolean mayRead(Access access, String topic) {
    return access.quiet().allows(Operation.READ, ResourceType.TOPIC, topic);
  }

  private List<FailedPartition> withAwaiting(GroupState state) {
    List<FailedPartition> all = new ArrayList<>(state.failed());
    state
        .commits()
        .forEach((id, commit) -> {
          List<FailedRange> due =
              commit.deliveries().stream()
                  .filter(DeliveredRange::awaitsDeadLetter)
                  .map(one ->
                      new FailedRange(
                          one.first(), one.end(), one.failure(), AWAITING_MS, one.count()))
                  .toList();
          if (states.locator().locate(id.topicId(), id.partition())
              instanceof Result.Done<Target>(Target target)) {
            all.add(
                new FailedPartition(target, new PartitionFailures(id, false, due, List.of(), 0)));
          }
        });
    return all;
  }

  /** Visits the ranges in memory, and then those of the archived pages that are still needed. */
  private Result<Boolean> visit(
      List<FailedPartition> failed,
      Predicate<Archived> isNeeded,
      BiConsumer<FailedPartition, FailedRange> visitor) {
    failed.forEach(one -> one.failures().ranges().forEach(range -> visitor.accept(one, range)));
    Map<Archived, FailedPartition> pages = new HashMap<>();
    failed.forEach(one ->
        one.failures().archived().stream().filter(isNeeded).forEach(page -> pages.put(page, one)));
    return archive.forEach(
        pages.keySet(),
        (archived, page) ->
            archived.rangesOf(page).forEach(range -> visitor.accept(pages.get(archived), range)));
  }

  /** Keeps the order, and leaves out the letters that cannot be read. */
  private List<Job> jobsOf(String group, Collection<Row> rows) {
    Map<Row, Job> ofLetters = new HashMap<>();
    rows.stream()
        .filter(row -> row.in.failures().areLetters())
        .sorted(Comparator.comparingLong(Row::offset))
        .collect(Collectors.groupingBy(row -> row.in.failures().partition()))
        .forEach((_, own) ->
            RawRecord.readEach(
                own.getFirst().in.target(),
                own.stream().map(Row::offset).toList(),
                (index, read) -> {
                  if (read instanceof Result.Done<RawRecord>(RawRecord letter)) {
                    Row row = own.get(index);
                    Origin.parse(group, letter)
                        .ifPresent(
                            origin -> ofLetters.put(row, job(row, origin, RecordId.of(letter))));
                  }
                  return true;
                }));
    return rows.stream()
        .flatMap(row ->
            (row.in.failures().areLetters()
                    ? Optional.ofNullable(ofLetters.get(row))
                    : Optional.of(row.job()))
                .stream())
        .toList();
  }

  /** A topic that was created again under the same name has other records, and another ID. */
  private Job job(Row row, Origin origin, Optional<RecordId> record) {
    UUID topic = record.map(RecordId::topic).orElse(new UUID(0, 0));
    if (states.locator().topic(origin.topic()) instanceof Result.Done<Topic>(Topic now)
        && (record.isEmpty() || topic.equals(TopicIds.original(now.id())))) {
      topic = now.id();
    }
    return row.job(origin.topic(), new PartitionId(topic, origin.partition()), origin.offset());
  }

  /**
   * Returns the failed jobs among these positions. The caller checks the rights on their topics. It
   * reads all the group's dead letters.
   */
  public CompletableFuture<Result<Map<Position, Job>>> find(String group, Set<Position> wanted) {
    return states.with(group, state -> completedFuture(find(group, state, wanted)));
  }

  private Result<Map<Position, Job>> find(String group, GroupState state, Set<Position> wanted) {
    Map<Position, Job> found = new HashMap<>();
    BiConsumer<FailedPartition, FailedRange> collect =
        (in, range) -> {
          for (Position at : wanted) {
            if (at.offset() >= range.first()
                && at.offset() < range.end()
                && at.partition().equals(in.failures().partition())) {
              found.put(at, new Row(in, range, at.offset()).job());
            }
          }
        };
    state.failed().stream()
        .filter(one -> one.failures().areLetters() && !wanted.isEmpty())
        .forEach(letters -> findLetters(group, state, letters, wanted, found));
    return visit(
            withAwaiting(state).stream().filter(one -> !one.failures().areLetters()).toList(),
            page ->
                wanted.stream()
                    .anyMatch(at -> page.summary().overlaps(at.offset(), at.offset() + 1)),
            collect)
        .map(_ -> found);
  }

  private void findLetters(
      String group,
      GroupState state,
      FailedPartition in,
      Set<Position> wanted,
      Map<Position, Job> found) {
    List<LetterRange> left = in.select(List.of());
    while (!left.isEmpty()
        && LetterPage.read(group, in.target().topic(), left, state.redriven(), PageUse.INDEX)
            instanceof Result.Done<LetterPage>(LetterPage page)) {
      for (Letter letter : page.letters()) {
        Job job =
            job(
                new Row(in, letter.range(letter.timestamp()), letter.offset()),
                letter.origin(),
                letter.recordId());
        if (wanted.contains(job.position())) {
          found.put(job.position(), job);
        }
      }
      left = page.remaining();
    }
  }

  /**
   * Dismisses failed jobs, which then can be neither listed nor sent back. Their records and
   * letters stay. Jobs that await their dead letters are not included. It needs READ on the
   * dead-letter topic, as a redrive does; the caller checks the group's other topics.
   *
   * @param upToMs the {@code newestMs} of a validation, which spares later failures; otherwise
   *     {@link Long#MAX_VALUE}
   */
  public CompletableFuture<Result<Dismissed>> dismiss(
      Access access, String group, long upToMs, boolean validateOnly) {
    return dismiss(access, group, upToMs, validateOnly, List.of(), new Dismissed(0, 0));
  }

  private CompletableFuture<Result<Dismissed>> dismiss(
      Access access,
      String group,
      long upToMs,
      boolean validateOnly,
      List<LetterRange> wanted,
      Dismissed before) {
    return writer
        .exclusively(() ->
            states.with(
                group,
                state ->
                    state
                        .checkRead(access)
                        .flatMap(_ -> FailedPortion.read(archive, state.failed(), wanted))
                        .compose(portion -> dismiss(group, portion, upToMs, validateOnly, before))))
        .thenCompose(result ->
            result.compose(step ->
                step.remaining.isEmpty()
                    ? completedFuture(Result.done(step.total))
                    : dismiss(access, group, upToMs, validateOnly, step.remaining, step.total)));
  }

  private record Progress(Dismissed total, List<LetterRange> remaining) {}

  private CompletableFuture<Result<Progress>> dismiss(
      String group, FailedPortion portion, long upToMs, boolean validateOnly, Dismissed before) {
    List<Part> parts =
        portion.parts().stream().filter(one -> one.range().atMs() <= upToMs).toList();
    List<FailedRange> ranges = parts.stream().map(Part::range).toList();
    var total =
        new Dismissed(
            before.jobs + FailedRange.count(ranges),
            Math.max(before.newestMs, FailedRange.newestMs(ranges)));
    return portion
        .remove(
            states.coordinator(),
            group,
            validateOnly ? List.of() : parts,
            RANGES_PER_DISMISSAL,
            FailureRequest.Dismiss::new,
            new ArrayList<>())
        .thenApply(result -> result.map(_ -> new Progress(total, portion.remaining())));
  }
}
