package io.minikafka.broker.groups;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.result.GroupDescription;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.admin.DeletionOutlook;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/**
 * Computes the lag of groups. Every API and metric gets its lag from this class, so that they all
 * agree.
 *
 * <p>Where a group has no commit, its lag counts from the log start. That is an upper bound,
 * because only a consumer knows its reset policy.
 *
 * <p>Any thread may call it. The computation runs on the worker. After {@link #LOOKUPS_AT_ONCE}
 * lookups that may have read the disk, it resubmits itself, so that other tasks can use the worker.
 */
final class LagLookup {
  static final int LOOKUPS_AT_ONCE = 64;

  /**
   * Limits the entries that a call adds to {@link GroupDescription#partitions}. Each costs a
   * lookup, and many abandoned groups on a wide topic would need millions.
   */
  private static final int MAX_ADDED_ENTRIES = 5_000;

  private final Topics topics;
  private final InstantSource wallClock;
  private final Executor worker;
  private final AppendTimes appendTimes;

  /**
   * @param wallClock the clock that also sets the append times of records
   * @param nanoTime a monotonic clock
   */
  LagLookup(
      Topics topics,
      InstantSource wallClock,
      LongSupplier nanoTime,
      Executor worker,
      long cacheBytes) {
    this.topics = topics;
    this.wallClock = wallClock;
    this.worker = worker;
    this.appendTimes = new AppendTimes(nanoTime, cacheBytes);
  }

  /**
   * Computes the lag of these groups, in the same order.
   *
   * @return a future that fails with {@link RejectedExecutionException} if the worker has stopped.
   *     Cancelling it stops the computation
   */
  CompletableFuture<List<GroupLag>> of(List<GroupDescription> groups) {
    Run run = new Run(groups);
    run.submit();
    return run.result;
  }

  /**
   * One partition that a group reads, with its owner and its commit.
   *
   * @param omitted see {@link PartitionLag#omitted}
   */
  private record Reading(
      TopicPartition name,
      Partition partition,
      String owner,
      Optional<CommittedOffset> commit,
      List<Partition> omitted) {
    static Reading uncommitted(Topic topic, Partition partition, List<Partition> omitted) {
      var name = new TopicPartition(topic.name(), partition.id().partition());
      return new Reading(name, partition, "", Optional.empty(), omitted);
    }
  }

  /** One call of {@link #of} in progress. Only one thread at a time runs it. */
  private final class Run {
    final CompletableFuture<List<GroupLag>> result = new CompletableFuture<>();

    private final Iterator<GroupDescription> groups;
    private final List<GroupLag> done = new ArrayList<>();
    private Optional<GroupDescription> group = Optional.empty();
    private Iterator<Reading> readings = List.<Reading>of().iterator();
    private List<PartitionLag> partitions = new ArrayList<>();
    private int lookups;
    private int addedEntries;

    Run(List<GroupDescription> groups) {
      this.groups = groups.iterator();
    }

    void submit() {
      try {
        worker.execute(this::work);
      } catch (RejectedExecutionException e) {
        result.completeExceptionally(e);
      }
    }

    private void work() {
      try {
        lookups = 0;
        while (!result.isDone()) {
          if (lookups >= LOOKUPS_AT_ONCE) {
            submit();
            return;
          }
          if (readings.hasNext()) {
            partitions.add(lag(readings.next()));
          } else if (!nextGroup()) {
            result.complete(List.copyOf(done));
          }
        }
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(e);
      }
    }

    private boolean nextGroup() {
      group.ifPresent(
          ended -> done.add(GroupLag.of(ended.summary(), ended.lastUsedMs(), partitions)));
      group = groups.hasNext() ? Optional.of(groups.next()) : Optional.empty();
      partitions = new ArrayList<>();
      readings = group.map(next -> allReadings(next).iterator()).orElse(readings);
      return group.isPresent();
    }

    /** Covers every partition of the group's topics, sorted by topic and number. */
    private List<Reading> allReadings(GroupDescription group) {
      List<Reading> all = readings(group);
      Set<PartitionId> listed = new HashSet<>(group.partitions());
      listed.stream()
          .map(PartitionId::topicId)
          .distinct()
          .flatMap(id -> topics.topic(id).filter(Topic::isConsumable).stream())
          .forEach(topic -> all.addAll(unlisted(topic, listed)));
      all.sort(Comparator.comparing(Reading::name));
      return all;
    }

    /** Beyond the limit, the partition with the most offsets stands for the others. */
    private List<Reading> unlisted(Topic topic, Set<PartitionId> listed) {
      List<Partition> rest = new ArrayList<>(topic.partitions());
      rest.removeIf(one -> listed.contains(one.id()));
      if (addedEntries < MAX_ADDED_ENTRIES || rest.isEmpty()) {
        addedEntries += rest.size();
        return rest.stream().map(one -> Reading.uncommitted(topic, one, List.of())).toList();
      }
      Partition largest = Collections.max(rest, Comparator.comparingLong(LagLookup::offsets));
      rest.remove(largest);
      return List.of(Reading.uncommitted(topic, largest, rest));
    }

    private PartitionLag lag(Reading reading) {
      Partition partition = reading.partition;
      // The high watermark is read before the snapshot, so that it never exceeds the snapshot's end
      // offset.
      long seen = partition.highWatermark();
      PartitionStore.Snapshot now = partition.snapshot();
      long highWatermark = Math.max(now.start(), seen);
      CommittedOffset position =
          reading.commit.orElseGet(() -> new CommittedOffset(now.start(), 0, 0, ""));
      Unread unread =
          now.isOffline() ? Unread.NOT_KNOWN : unread(partition, position, now, highWatermark);
      long omitted = reading.omitted.stream().mapToLong(LagLookup::offsets).sum();
      return new PartitionLag(
          reading.name,
          reading.owner,
          reading.commit,
          now.start(),
          highWatermark,
          omitted == 0 ? unread.records : OptionalLong.of(unread.records.orElse(0) + omitted),
          unread.ms,
          reading.commit.map(commit -> deletedUnread(commit, partition, now.start())).orElse(0L),
          unread.deletionInMs,
          unread.outlook.afterBytes(),
          now.offline(),
          partition.transactions().open().stream().findFirst(),
          inFlight(group.orElseThrow(), partition.id()),
          reading.omitted.size());
    }

    private static OptionalLong inFlight(GroupDescription group, PartitionId partition) {
      return group.summary().isShareGroup()
          ? OptionalLong.of(group.inFlight().getOrDefault(partition, 0L))
          : OptionalLong.empty();
    }

    private Unread unread(
        Partition partition,
        CommittedOffset committed,
        PartitionStore.Snapshot now,
        long highWatermark) {
      long from = Math.max(committed.offset(), now.start());
      long stable = partition.lastStableOffset();
      if (from >= partition.transactionIndex().committedRecordsEnd()) {
        // Consumers commit the offset after their last record, before any control batch.
        from = Math.max(from, stable);
      }
      if (from >= highWatermark) {
        return Unread.NOTHING;
      }
      OptionalLong records =
          OptionalLong.of(highWatermark - from - committed.finishedBetween(from, highWatermark));
      long nowMs = wallClock.millis();
      var due = OldestDue.find(from, committed.deliveries(), group.orElseThrow().config(), nowMs);
      boolean waiting = due.offset() > from;
      if (due.offset() >= highWatermark) {
        return new Unread(records, OptionalLong.of(0), outlook(partition, from), nowMs);
      }
      AppendTimeLookup oldest = appendTimes.cached(partition, due.offset());
      if (oldest == null) {
        lookups++;
        oldest = appendTimes.find(partition, due.offset());
      }
      return switch (oldest) {
        case AppendTimeLookup.Found(long offset, long appendTime) ->
            new Unread(
                records,
                OptionalLong.of(due.ageMs(appendTime, nowMs)),
                outlook(partition, waiting ? from : offset),
                nowMs);
        // Compaction has removed all records up to the high watermark, so none is waiting to be
        // read.
        case AppendTimeLookup.None none ->
            new Unread(records, OptionalLong.of(0), DeletionOutlook.NONE, nowMs);
        case AppendTimeLookup.Unknown unknown ->
            new Unread(records, OptionalLong.empty(), outlook(partition, from), nowMs);
      };
    }
  }

  private static long offsets(Partition partition) {
    PartitionStore.Snapshot now = partition.snapshot();
    return now.isOffline() ? 0 : Math.max(0, partition.highWatermark() - now.start());
  }

  private static long deletedUnread(CommittedOffset commit, Partition partition, long logStart) {
    long end = partition.transactionIndex().deletedRecordsEnd(logStart);
    return Math.max(0, end - commit.offset()) - commit.finishedBetween(0, end);
  }

  private static DeletionOutlook outlook(Partition partition, long offset) {
    try {
      return partition.maintenance().deletionOutlook(offset);
    } catch (IOException e) {
      return DeletionOutlook.NONE;
    }
  }

  /** The unread records of a partition: their number, their age, and when retention is due. */
  private record Unread(
      OptionalLong records, OptionalLong ms, DeletionOutlook outlook, OptionalLong deletionInMs) {
    static final Unread NOT_KNOWN =
        new Unread(
            OptionalLong.empty(), OptionalLong.empty(), DeletionOutlook.NONE, OptionalLong.empty());

    static final Unread NOTHING =
        new Unread(
            OptionalLong.of(0), OptionalLong.of(0), DeletionOutlook.NONE, OptionalLong.empty());

    Unread(OptionalLong records, OptionalLong ms, DeletionOutlook outlook, long nowMs) {
      this(
          records,
          ms,
          outlook,
          outlook.atMs().isEmpty()
              ? OptionalLong.empty()
              : OptionalLong.of(Math.max(0, outlook.atMs().getAsLong() - nowMs)));
    }
  }

  /** Returns the group's partitions that still exist. */
  private List<Reading> readings(GroupDescription group) {
    Map<PartitionId, Optional<CommittedOffset>> commits = new HashMap<>();
    group.commits().forEach(fetched -> commits.put(fetched.partition(), fetched.commit()));
    Map<PartitionId, String> owners = new HashMap<>();
    for (MemberView member : group.members()) {
      member.owned().forEach(owned -> owners.put(owned.partition(), member.member()));
    }
    List<Reading> readings = new ArrayList<>();
    for (PartitionId id : group.partitions()) {
      Optional<Topic> topic = topics.topic(id.topicId()).filter(Topic::isConsumable);
      Optional<Partition> partition = topic.flatMap(found -> found.partition(id.partition()));
      if (partition.isPresent()) {
        readings.add(
            new Reading(
                new TopicPartition(topic.orElseThrow().name(), id.partition()),
                partition.get(),
                owners.getOrDefault(id, ""),
                commits.getOrDefault(id, Optional.empty()),
                List.of()));
      }
    }
    return readings;
  }
}
