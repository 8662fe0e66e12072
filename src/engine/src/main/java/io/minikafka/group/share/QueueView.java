package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.group.DeliveryStop;
import io.minikafka.group.FairShare;
import io.minikafka.group.PagedCommit.Window;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.share.JobState.AwaitingLetter;
import io.minikafka.group.share.JobState.Ended;
import io.minikafka.group.share.JobState.Queued;
import io.minikafka.group.share.JobState.Retrying;
import io.minikafka.group.share.JobState.Running;
import io.minikafka.group.share.JobState.Waiting;
import io.minikafka.group.share.QueuedJobStatus.State;
import io.minikafka.group.share.RecordLocks.LockedRange;
import io.minikafka.group.share.SharePartition.Run;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Counts and lists the jobs of one share group, and changes nothing. It reads the group's ranges
 * and locks in memory, and never a record, so a million waiting jobs cost as much as one.
 */
public final class QueueView {
  private static final JobLog OFFLINE = new JobLog(0, 0, 0, 0);

  /** The first position of a page. It stays valid when jobs and topics change. */
  public record Cursor(TopicPartition partition, long offset) {
    public static final Cursor FIRST = new Cursor(new TopicPartition("", 0), 0);
  }

  /** Jobs in the order of topic name, partition and offset. The last page has no next one. */
  public record Page(List<QueuedJobStatus> jobs, Optional<Cursor> next) {}

  private final ShareGroup group;
  private final GroupConfig config;
  private final Function<PartitionId, Optional<JobLog>> logs;
  private final long nowMs;
  private final long wallMs;
  private final RetryDelay delay;

  QueueView(
      ShareGroup group, Function<PartitionId, Optional<JobLog>> logs, long nowMs, long wallMs) {
    this.group = group;
    this.config = group.config();
    this.logs = logs;
    this.nowMs = nowMs;
    this.wallMs = wallMs;
    this.delay = new RetryDelay(config, wallMs);
  }

  /** The partitions in which the group has offsets. */
  public NavigableMap<TopicPartition, PartitionId> partitions() {
    NavigableMap<TopicPartition, PartitionId> partitions = new TreeMap<>();
    for (PartitionId id : group.offsets.partitions()) {
      partitions.put(new TopicPartition(group.topicOf(id), id.partition()), id);
    }
    return partitions;
  }

  public boolean readsCommitted() {
    return config.shareReadCommitted();
  }

  public QueueStatus status() {
    Map<String, JobCounts> counts = new TreeMap<>();
    Map<String, DeliveryStop> stops = new HashMap<>();
    Map<String, Long> forgotten = new HashMap<>();
    var fairShare = FairShare.of(group, wallMs);
    for (PartitionId id : group.offsets.partitions()) {
      JobCounts own = count(id, Long.MAX_VALUE);
      counts.merge(group.topicOf(id), own, JobCounts::plus);
      if (own.waiting() > 0) {
        fairShare.stop(id).ifPresent(stop -> stops.put(group.topicOf(id), stop));
      }
    }
    List<PartitionFailures> failures = PartitionFailures.of(group, id -> log(id).start());
    // The position of a dead letter does not tell from which of several topics it came.
    Optional<String> onlyTopic = counts.keySet().stream().filter(_ -> counts.size() == 1).findAny();
    for (PartitionFailures failed : failures) {
      String topic = onlyTopic.orElse(group.topicOf(failed.partition()));
      if (failed.count() + failed.forgotten() > 0) {
        forgotten.merge(topic, failed.forgotten(), Long::sum);
        counts.merge(topic, new JobCounts(0, 0, 0, failed.count(), false), JobCounts::plus);
      }
    }
    List<QueueStatus.Topic> topics = new ArrayList<>();
    counts.forEach((topic, sum) ->
        topics.add(
            new QueueStatus.Topic(
                topic,
                sum,
                sum.running() > 0 || hasSubscriber(topic),
                Optional.ofNullable(stops.get(topic)),
                forgotten.getOrDefault(topic, 0L))));
    return new QueueStatus(
        group.name,
        List.copyOf(topics),
        config.pausedAtMs(),
        failures.stream().mapToLong(PartitionFailures::newestMs).filter(at -> at > 0).max());
  }

  private boolean hasSubscriber(String topic) {
    return group.members().stream().anyMatch(member -> member.topics().contains(topic));
  }

  /** The jobs below {@code end}. The failed ones are only those that await their dead letters. */
  JobCounts count(PartitionId id, long end) {
    JobLog log = log(id);
    var offsets = new OffsetRange(0, end);
    long jobsEnd = Math.min(end, log.jobsEnd(config));
    JobCounts counts = JobCounts.NONE;
    for (Window page : group.offsets.pages(id).eachPage(0, end)) {
      OptionalLong retries = page.sleepingRetries(nowMs);
      if (retries.isPresent() && page.start >= log.start() && page.end <= jobsEnd) {
        long running = RecordLocks.count(group.locks.within(id, page.first, page.end));
        counts = counts.plus(new JobCounts(0, running, retries.getAsLong(), 0, false));
      } else {
        for (Run run : jobRuns(id, page, log, offsets)) {
          counts = counts.plus(countsOf(run, log));
        }
      }
    }
    return counts;
  }

  private static JobCounts countsOf(Run run, JobLog log) {
    long jobs = run.end() - run.first();
    return switch (stateOf(run)) {
      case WAITING -> new JobCounts(jobs, 0, 0, 0, run.isNew() && run.first() < log.sparseEnd());
      case RUNNING -> new JobCounts(0, jobs, 0, 0, false);
      case RETRYING -> new JobCounts(0, 0, jobs, 0, false);
      case FAILED -> new JobCounts(0, 0, 0, jobs, false);
      case FINISHED -> JobCounts.NONE;
    };
  }

  /**
   * Lists the jobs in a state other than FINISHED. Where their count is only an upper bound, some
   * waiting positions have no record.
   */
  public Page jobs(State state, Predicate<String> topics, Cursor from, int limit) {
    List<QueuedJobStatus> jobs = new ArrayList<>();
    for (var entry : partitions().tailMap(from.partition).entrySet()) {
      if (!topics.test(entry.getKey().topic())) {
        continue;
      }
      PartitionId id = entry.getValue();
      long first = entry.getKey().equals(from.partition) ? from.offset : 0;
      var offsets = new OffsetRange(first, Long.MAX_VALUE);
      JobLog log = log(id);
      for (Window page : group.offsets.pages(id).eachPage(first, Long.MAX_VALUE)) {
        for (Run run : jobRuns(id, page, log, offsets)) {
          for (long offset = run.first(); offset < run.end() && stateOf(run) == state; offset++) {
            if (jobs.size() == limit) {
              return new Page(jobs, Optional.of(new Cursor(entry.getKey(), offset)));
            }
            jobs.add(describe(id, offset, run));
          }
        }
      }
    }
    return new Page(jobs, Optional.empty());
  }

  /** Empty if the group does not read the partition, or the log has no job there to deliver. */
  public Optional<QueuedJobStatus> job(PartitionId id, long offset) {
    return group
        .offsets
        .head(id)
        .flatMap(head ->
            offset < head.offset()
                ? Optional.of(new Run(offset, offset + 1, Ended.STATE))
                : jobRuns(
                        id,
                        group.offsets.pages(id).window(offset, offset),
                        log(id),
                        OffsetRange.of(offset))
                    .stream()
                    .findFirst())
        .map(run -> describe(id, offset, run));
  }

  private JobLog log(PartitionId id) {
    return logs.apply(id).orElse(OFFLINE);
  }

  /** The page's runs within these offsets. A queued offset is a job only while the log has it. */
  private List<Run> jobRuns(PartitionId id, Window page, JobLog log, OffsetRange offsets) {
    List<LockedRange> locks = group.locks.within(id, page.first, page.end);
    List<Run> all =
        locks.isEmpty()
            ? storedRuns(page)
            : new SharePartition(page, locks, 0, config, wallMs).runs();
    long jobsEnd = log.jobsEnd(config);
    List<Run> runs = new ArrayList<>();
    for (Run run : all) {
      boolean isQueued = run.state() instanceof Queued;
      long first = Math.max(Math.max(run.first(), offsets.first()), isQueued ? log.start() : 0);
      long end = Math.min(Math.min(run.end(), offsets.end()), isQueued ? jobsEnd : Long.MAX_VALUE);
      if (first < end) {
        runs.add(new Run(first, end, run.state()));
      }
    }
    return runs;
  }

  /** The runs of a page without locks. This is several times as fast as a working copy. */
  private List<Run> storedRuns(Window page) {
    List<Run> runs = new ArrayList<>();
    long end = page.start;
    for (DeliveredRange range : page.ranges()) {
      if (range.first() > end) {
        runs.add(new Run(end, range.first(), Waiting.NEW));
      }
      runs.add(new Run(range.first(), range.end(), JobState.of(range, delay)));
      end = range.end();
    }
    runs.add(new Run(end, page.end, Waiting.NEW));
    return runs;
  }

  private static State stateOf(Run run) {
    return switch (run.state()) {
      case Waiting _ -> State.WAITING;
      case Running _ -> State.RUNNING;
      case Retrying _ -> State.RETRYING;
      case AwaitingLetter _ -> State.FAILED;
      case Ended _ -> State.FINISHED;
    };
  }

  private QueuedJobStatus describe(PartitionId id, long offset, Run run) {
    State state = stateOf(run);
    return switch (run.state()) {
      case Waiting(int attempts, var _) ->
          new QueuedJobStatus(id, offset, state, attempts, 0, 0, "", Failure.NONE);
      case Running(int attempts, var lock, var _) ->
          new QueuedJobStatus(
              id,
              offset,
              state,
              attempts,
              lock.sinceMs(),
              wallMs + lock.deadlineMs() - nowMs,
              lock.worker().member(),
              Failure.NONE);
      case Retrying(int attempts, long releasedAtMs) ->
          // Release times are rounded up, and the start of a snooze is not stored.
          new QueuedJobStatus(
              id,
              offset,
              state,
              attempts,
              Math.clamp(releasedAtMs, 0, wallMs),
              delay.dueAtMs(attempts, releasedAtMs),
              "",
              Failure.NONE);
      case AwaitingLetter(int attempts, Failure reason) ->
          new QueuedJobStatus(id, offset, state, attempts, 0, 0, "", reason);
      case Ended _ -> new QueuedJobStatus(id, offset, state, 0, 0, 0, "", Failure.NONE);
    };
  }
}
