package io.minikafka.broker.deadletter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.queue.JobErrors.Position;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord.FailedPage;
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
 * Lists and finds the failed jobs of a share group. A failed job is in one of three places:
 *
 * <ul>
 *   <li>Without a dead-letter topic, the group stores the job's position.
 *   <li>With one, the group stores the position of the job's letter, and the letter names the job.
 *   <li>Until that letter is written, the job is among the group's unfinished jobs.
 * </ul>
 *
 * <p>The group keeps recent positions in memory, and older ones in archived pages. A request reads
 * only the pages that can have its jobs. The caller checks the rights on the group, and audits. Any
 * thread; never blocks.
 */
public final class FailedJobs {
  /** A job that awaits its letter has no stored time of failure. This one lists it first. */
  private static final long AWAITING_MS = Long.MAX_VALUE;

  /**
   * A failed job.
   *
   * @param status has the position of the job's own record, even if that record is deleted
   * @param redrive the range with which a redrive sends back only this job. It is empty while the
   *     job awaits its letter.
   */
  public record Job(String topic, QueuedJobStatus status, Optional<LetterRange> redrive) {
    Position position() {
      return new Position(status.partition(), status.offset());
    }
  }

  /**
   * A part of the list. It can have fewer jobs than were requested, although more follow.
   *
   * @param next the cursor of the next page; empty on the last
   */
  public record Page(List<Job> jobs, String next) {}

  /** The sort key of a {@link Row}: the time of its failure, and then its stored position. */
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

    boolean isBefore(Cursor other) {
      return NEWEST_FIRST.compare(this, other) < 0;
    }

    String text() {
      return atMs + "_" + topic + "_" + partition + "_" + offset;
    }
  }

  /** One stored position, which is that of a job or of its letter, and the range that has it. */
  private record Row(FailedPartition in, FailedRange range, long offset) {
    Cursor cursor() {
      PartitionId id = in.failures().partition();
      return new Cursor(range.atMs(), id.topicId(), id.partition(), offset);
    }

    /** The job whose own record is at the given position. */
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

    /** The job of a row that is not a letter. */
    Job job() {
      return job(in.topic(), in.failures().partition(), offset);
    }
  }

  /** An archived page, and the partition whose positions it has. */
  private record Stored(FailedPartition in, Archived page) {
    /** No row of the page is listed before this cursor. */
    Cursor first() {
      return cursor(page.summary().newestMs(), page.summary().end() - 1);
    }

    /** No row of the page is listed after this cursor. */
    Cursor last() {
      return cursor(page.summary().oldestMs(), page.summary().first());
    }

    boolean mayHave(Position job) {
      return job.partition().equals(in.failures().partition())
          && page.summary().overlaps(job.offset(), job.offset() + 1);
    }

    private Cursor cursor(long atMs, long offset) {
      PartitionId id = in.failures().partition();
      return new Cursor(atMs, id.topicId(), id.partition(), offset);
    }
  }

  private final GroupState.Source states;
  private final LetterSearch letters;

  FailedJobs(GroupState.Source states, LetterSearch letters) {
    this.states = states;
    this.letters = letters;
  }

  /** The number of archived pages, other records and letters that all requests have searched. */
  long reads() {
    return states.archive().recordsRead() + letters.lettersRead();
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
    // This keeps the first rows from the cursor on, and one more, which begins the next page.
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
    Predicate<Stored> mayBeOnPage =
        stored ->
            from.filter(cursor -> stored.last().isBefore(cursor)).isEmpty()
                && (rows.size() <= limit || stored.first().isBefore(rows.lastKey()));
    return visit(readable, mayBeOnPage, collect)
        .map(_ -> {
          String next = rows.size() > limit ? rows.pollLastEntry().getKey().text() : "";
          List<Job> jobs = jobsOf(group, rows.values());
          return new Page(jobs.stream().filter(job -> mayRead(access, job.topic)).toList(), next);
        });
  }

  /**
   * Returns the range's highest offset that is listed at or after the cursor. If earlier pages have
   * listed the whole range, the result is below the range.
   */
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

  /** The stored failures, and the jobs that await their letters in the same form. */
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

  /**
   * Visits the ranges in memory, and then those of the archived pages, from the newest page on. It
   * tests each page just before it would read it, so the visitor can make later pages needless.
   */
  private Result<Boolean> visit(
      List<FailedPartition> failed,
      Predicate<Stored> isNeeded,
      BiConsumer<FailedPartition, FailedRange> visitor) {
    List<Stored> archived = new ArrayList<>();
    for (FailedPartition in : failed) {
      in.failures().ranges().forEach(range -> visitor.accept(in, range));
      in.failures().archived().forEach(page -> archived.add(new Stored(in, page)));
    }
    archived.sort(Comparator.comparing(Stored::first, Cursor.NEWEST_FIRST));
    for (Stored stored : archived) {
      if (stored.page.isQueuedAgain() || !isNeeded.test(stored)) {
        continue;
      }
      switch (states.archive().read(stored.page)) {
        case Result.Done<FailedPage>(FailedPage page) ->
            stored.page.rangesOf(page).forEach(range -> visitor.accept(stored.in, range));
        case Result.Refused<FailedPage>(Refusal why) -> {
          return Result.refused(why);
        }
      }
    }
    return Result.done(true);
  }

  /** Returns the jobs in the order of their rows. A row whose letter cannot be read is left out. */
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

  /**
   * The job that a letter names. Its position has the current ID of that topic, unless the topic
   * was deleted and created again: the job must not be taken for the new record at its offset.
   */
  private Job job(Row row, Origin origin, Optional<RecordId> record) {
    UUID topic = record.map(RecordId::topic).orElse(new UUID(0, 0));
    if (states.locator().topic(origin.topic()) instanceof Result.Done<Topic>(Topic now)
        && (record.isEmpty() || topic.equals(TopicIds.original(now.id())))) {
      topic = now.id();
    }
    return row.job(origin.topic(), new PartitionId(topic, origin.partition()), origin.offset());
  }

  /**
   * Returns the failed jobs among these positions. The caller checks the rights on their topics.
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
        .forEach(in ->
            letters.search(
                group,
                state,
                in,
                wanted,
                letter -> {
                  Job job = job(in, letter);
                  if (wanted.contains(job.position())) {
                    found.put(job.position(), job);
                  }
                }));
    return visit(
            withAwaiting(state).stream().filter(one -> !one.failures().areLetters()).toList(),
            stored -> wanted.stream().anyMatch(stored::mayHave),
            collect)
        .map(_ -> found);
  }

  private Job job(FailedPartition in, Letter letter) {
    var row = new Row(in, letter.range(letter.timestamp()), letter.offset());
    return job(row, letter.origin(), letter.recordId());
  }
}
