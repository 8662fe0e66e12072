package io.minikafka.broker.topics;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Locator;
import io.minikafka.group.NeededOffsets;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.Retention;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.partition.admin.SegmentDescription;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records that a validated change would delete. Any thread; the worker reads the logs,
 * but never the bucket.
 */
public final class DeletionPreviews {
  private static final int SEGMENTS_PER_PAGE = 64;

  private final Topics topics;
  private final Executor worker;
  private final InstantSource wallClock;
  private volatile UnaryOperator<StoreSettings> heldDefaults = UnaryOperator.identity();
  private volatile JobWarnings jobs;

  /**
   * @param records empty if unknown; an upper bound unless {@code exact}
   * @param offsets those that can be deleted, for {@link JobWarnings}
   */
  public record Preview(
      OptionalLong records,
      boolean exact,
      Map<PartitionId, OffsetRange> offsets,
      List<String> loweredConfigs,
      boolean isProtected,
      boolean convertsToSchedule) {
    Preview ofConversion() {
      return new Preview(records, exact, offsets, loweredConfigs, isProtected, true);
    }
  }

  /** Records before the offset can be deleted; if {@code exact}, all of them are. */
  private record Cutoff(long offset, boolean exact) {
    static final Cutoff NONE = new Cutoff(0, true);
    static final Cutoff ANY = new Cutoff(Long.MAX_VALUE, false);

    Cutoff max(Cutoff other) {
      return other.offset > offset ? other : this;
    }
  }

  private interface Cutoffs {
    Cutoff of(Partition partition) throws IOException;
  }

  DeletionPreviews(Topics topics, Executor worker, InstantSource wallClock) {
    this.topics = topics;
    this.worker = worker;
    this.wallClock = wallClock;
    this.jobs = new JobWarnings(topics, Optional.empty(), Access.UNRESTRICTED);
  }

  /** Without this call, the preview of {@code retention.finished.ms} counts unfinished jobs too. */
  public void useJobs(JobWarnings source) {
    jobs = source;
  }

  /** The function turns the startup defaults into those that a retention hold keeps. */
  public void useHeldDefaults(UnaryOperator<StoreSettings> held) {
    heldDefaults = held;
  }

  public CompletableFuture<Result<Preview>> ofTopic(String name) {
    return onWorker(name, topic -> count(topic, List.of(), _ -> new Cutoff(Long.MAX_VALUE, true)));
  }

  public CompletableFuture<Result<Preview>> ofRecords(String name, List<LogStart> starts) {
    Map<Integer, Cutoff> cutoffs =
        starts.stream()
            .collect(
                Collectors.toMap(LogStart::partition, start -> new Cutoff(start.offset(), true)));
    return onWorker(
        name,
        topic ->
            count(
                topic, List.of(), one -> cutoffs.getOrDefault(one.id().partition(), Cutoff.NONE)));
  }

  public CompletableFuture<Result<Preview>> ofConfigs(TopicEntry changed) {
    long finishedMs = Retention.of(topics.settings(changed).store()).finishedMs();
    return jobs.neededOffsets(
            topics
                .topic(changed.name())
                .filter(_ -> finishedMs < Long.MAX_VALUE)
                .map(topic -> topic.eachPartitionWith(finishedMs))
                .orElse(Map.of()))
        .thenCompose(needs -> ofConfigs(changed, NeededOffsets.lowest(needs.orElse(List.of()))));
  }

  /** A partition without a need may lose any record that is old enough. */
  private CompletableFuture<Result<Preview>> ofConfigs(
      TopicEntry changed, Map<PartitionId, Need> needs) {
    return onWorker(
        changed.name(),
        topic -> {
          Retention after = Retention.of(topics.settings(changed).store());
          // A topic's own limit ends its hold, so even one above the default can delete records.
          List<String> lowered =
              Stream.concat(
                      after.loweredConfigs(Retention.of(topic.settings().store())).stream(),
                      underHold(changed).loweredConfigs(underHold(topic.entry())).stream())
                  .distinct()
                  .toList();
          if (changed.own().isSchedule() && !topic.entry().own().isSchedule()) {
            // Every record is deleted once it has run as a job.
            return count(topic, lowered, _ -> Cutoff.ANY).ofConversion();
          }
          if (lowered.isEmpty()) {
            return count(topic, lowered, _ -> Cutoff.NONE);
          }
          // Only a pass over all keys could tell which records compaction removes.
          boolean compacts = lowered.stream().anyMatch(key -> !key.startsWith("retention."));
          return count(
              topic,
              lowered,
              one ->
                  compacts
                      ? Cutoff.ANY
                      : beyondLimits(one, after).max(finished(one, after, needs.get(one.id()))));
        });
  }

  /** The offsets of these topics that can be deleted once a retention hold ends. */
  public CompletableFuture<Map<PartitionId, OffsetRange>> ofHold(List<String> names) {
    return CompletableFuture.supplyAsync(
        () -> {
          Map<PartitionId, OffsetRange> offsets = new HashMap<>();
          for (Topic topic : names.stream().flatMap(name -> topics.topic(name).stream()).toList()) {
            Retention limits = Retention.of(topic.settings().store());
            for (Partition partition : topic.partitions()) {
              Optional<Cutoff> cutoff =
                  cutoff(
                      partition, one -> limits.compacts() ? Cutoff.ANY : beyondLimits(one, limits));
              offsets.put(partition.id(), before(cutoff));
            }
          }
          return offsets;
        },
        worker);
  }

  private Retention underHold(TopicEntry entry) {
    PartitionSettings startup = topics.startupDefaults();
    var held =
        new PartitionSettings(heldDefaults.apply(startup.store()), startup.maxMessageBytes());
    return Retention.of(entry.own().over(topics.dynamicDefaults().over(held)).store());
  }

  private CompletableFuture<Result<Preview>> onWorker(
      String name, Function<Topic, Preview> preview) {
    return CompletableFuture.supplyAsync(
        () -> new Locator(topics).topic(name).map(preview), worker);
  }

  private static Preview count(Topic topic, List<String> lowered, Cutoffs cutoffs) {
    boolean isProtected = topic.entry().own().forbidsDeletion();
    var counter = new RecordCounter();
    Map<PartitionId, OffsetRange> offsets = new HashMap<>();
    long records = 0;
    boolean exact = true;
    boolean isKnown = true;
    for (Partition partition : topic.partitions()) {
      Optional<Cutoff> found = cutoff(partition, cutoffs);
      offsets.put(partition.id(), before(found));
      Cutoff cutoff = found.orElse(Cutoff.ANY);
      var log = partition.snapshot();
      isKnown &= found.isPresent() && !(log.isOffline() && cutoff.offset > 0);
      long to = Math.min(cutoff.offset, log.end());
      if (isKnown && to > log.start()) {
        // The counter omits open transactions, whose records would be deleted too.
        OptionalLong counted =
            to <= partition.lastStableOffset()
                ? counter.count(partition, to)
                : OptionalLong.empty();
        records += counted.orElse(to - log.start());
        exact &= cutoff.exact && counted.isPresent();
      }
    }
    OptionalLong total = isKnown ? OptionalLong.of(records) : OptionalLong.empty();
    return new Preview(total, isKnown && exact, offsets, lowered, isProtected, false);
  }

  /** Empty if the partition cannot be read. */
  private static Optional<Cutoff> cutoff(Partition partition, Cutoffs cutoffs) {
    try {
      return Optional.of(NonBlockingReader.cachedOnly(() -> cutoffs.of(partition)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static OffsetRange before(Optional<Cutoff> cutoff) {
    return new OffsetRange(0, cutoff.orElse(Cutoff.ANY).offset);
  }

  /** Records beyond a limit stay until their whole segment is, so they make it an upper bound. */
  private Cutoff beyondLimits(Partition partition, Retention limits) throws IOException {
    long nowMs = wallClock.millis();
    Cutoff byAge = beyondAge(partition, limits, nowMs);
    long bySize = beyondSize(partition, limits);
    return bySize > byAge.offset ? new Cutoff(bySize, false) : byAge;
  }

  /** An upper bound, because a segment stays as long as one of its records does. */
  private Cutoff finished(Partition partition, Retention limits, @Nullable Need need)
      throws IOException {
    var byAge = new Retention(limits.finishedMs(), Long.MAX_VALUE, false);
    long old = beyondAge(partition, byAge, wallClock.millis()).offset;
    return new Cutoff(need == null ? old : Math.min(old, need.offset()), false);
  }

  private static Cutoff beyondAge(Partition partition, Retention limits, long nowMs)
      throws IOException {
    long low = partition.snapshot().start();
    long high = partition.highWatermark();
    if (limits.ms() == Long.MAX_VALUE) {
      return Cutoff.NONE;
    }
    // Append times never decrease.
    while (low < high) {
      long middle = low + (high - low) / 2;
      boolean expired =
          switch (partition.appendTime(middle)) {
            case AppendTimeLookup.Found found -> limits.hasExpired(found.appendTime(), nowMs);
            case AppendTimeLookup.None _ -> false;
            case AppendTimeLookup.Unknown _ -> throw new IOException("the log is corrupt");
          };
      if (expired) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    List<SegmentDescription> next = partition.maintenance().segments(low, 1);
    long segmentEnd = next.isEmpty() ? partition.snapshot().end() : next.getFirst().baseOffset();
    // Times inside a remote segment are estimates, so all of that segment counts.
    return low == 0 || low >= partition.maintenance().remoteEnd()
        ? new Cutoff(low, low == segmentEnd)
        : new Cutoff(segmentEnd, false);
  }

  /** The end of the last segment that has bytes beyond the limit. */
  private static long beyondSize(Partition partition, Retention limits) throws IOException {
    LogStats stats =
        partition.maintenance().stats().orElseThrow(() -> new IOException("the log is offline"));
    long surplus = stats.bytes() - limits.bytes();
    long end = 0;
    while (surplus > 0) {
      List<SegmentDescription> page = partition.maintenance().segments(end, SEGMENTS_PER_PAGE);
      for (SegmentDescription segment : page) {
        // The total omits the deleted part of a remote segment, whose size is not known here.
        boolean partlyDeleted =
            segment.remote() && segment.baseOffset() < partition.snapshot().start();
        surplus -= partlyDeleted ? 0 : segment.bytes();
        end = segment.nextOffset();
        if (surplus <= 0 || segment.active()) {
          return end;
        }
      }
      if (page.isEmpty()) {
        break;
      }
    }
    return end;
  }
}
