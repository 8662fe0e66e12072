package io.minikafka.broker.topics;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.group.share.JobLoss;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.partition.Partition;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Listing;
import io.minikafka.text.Printable;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the queues whose unfinished or failed jobs a deletion of records can remove. A queue is
 * named only to a caller who may describe both its group and the topic. Any thread; never blocks,
 * and its futures do not fail.
 */
public final class JobWarnings {
  private static final int NAMED_QUEUES = 10;

  /** A stalled coordinator must not hold up the deletion that frees a disk. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final List<String> UNKNOWN =
      List.of("jobs of queues, which the broker cannot check now");

  private final Topics topics;
  private final Optional<Source> source;
  private final Access access;

  record Source(Coordinator coordinator, Timers timers) {}

  JobWarnings(Topics topics, Optional<Source> source, Access access) {
    this.topics = topics;
    this.source = source;
    this.access = access;
  }

  /** One sentence for each kind of job that is among these offsets. */
  public CompletableFuture<List<String>> ofOffsets(Map<PartitionId, OffsetRange> deleted) {
    return jobs(deleted)
        .thenApply(jobs -> jobs.stream().map(some -> "this can delete " + some).toList());
  }

  /** Like {@link #ofOffsets(Map)}, for one partition. */
  public CompletableFuture<List<String>> ofOffsets(String topic, int partition, OffsetRange lost) {
    return ofOffsets(
        topics.topic(topic).flatMap(found -> found.partition(partition)).stream()
            .collect(Collectors.toMap(Partition::id, _ -> lost)));
  }

  /** Such as "failed jobs of queue 'mailers'". Empty if no queue has a job in these topics. */
  public CompletableFuture<Optional<String>> jobsIn(Collection<Topic> some) {
    var all = new OffsetRange(0, Long.MAX_VALUE);
    return jobs(some.stream()
            .flatMap(topic -> topic.partitions().stream())
            .collect(Collectors.toMap(Partition::id, _ -> all)))
        .thenApply(jobs -> jobs.stream().reduce((one, other) -> one + ", and " + other));
  }

  private CompletableFuture<List<String>> jobs(Map<PartitionId, OffsetRange> deleted) {
    if (source.isEmpty() || deleted.values().stream().allMatch(at -> at.end() <= at.first())) {
      return completedFuture(List.of());
    }
    return ask(coordinator -> coordinator.queryQueues(queues -> JobLoss.find(queues, deleted)))
        .thenApply(found ->
            found
                .map(losses ->
                    Stream.of(JobLoss.Kind.values())
                        .flatMap(kind -> jobs(kind, losses).stream())
                        .toList())
                .orElse(UNKNOWN));
  }

  /**
   * See {@link Coordinator#neededOffsets}; empty if the coordinator cannot tell now. The caller
   * must hide the groups that its user may not see.
   */
  public CompletableFuture<Optional<List<Need>>> neededOffsets(Map<PartitionId, Long> finishedMs) {
    return finishedMs.isEmpty()
        ? completedFuture(Optional.of(List.of()))
        : ask(coordinator -> coordinator.neededOffsets(finishedMs));
  }

  private <T> CompletableFuture<Optional<T>> ask(
      Function<Coordinator, CompletableFuture<T>> query) {
    if (source.isEmpty()) {
      return completedFuture(Optional.empty());
    }
    CompletableFuture<Optional<T>> found =
        query.apply(source.get().coordinator).handle((value, _) -> Optional.ofNullable(value));
    Timers.Timer limit =
        source.get().timers.after(TIMEOUT.toNanos(), () -> found.complete(Optional.empty()));
    return found.whenComplete((_, _) -> limit.cancel());
  }

  private Optional<String> jobs(JobLoss.Kind kind, List<JobLoss> all) {
    List<JobLoss> losses = all.stream().filter(loss -> loss.kind() == kind).toList();
    List<String> names =
        losses.stream()
            .filter(this::isVisible)
            .map(loss -> "'%s'".formatted(Printable.of(loss.group())))
            .distinct()
            .toList();
    List<String> queues = new ArrayList<>();
    if (!names.isEmpty()) {
      queues.add((names.size() == 1 ? "queue " : "queues ") + Listing.of(names, NAMED_QUEUES));
    }
    if (!losses.stream().allMatch(this::isVisible)) {
      queues.add("a queue that you may not see");
    }
    return queues.stream()
        .reduce((one, other) -> one + " and of " + other)
        .map(owners -> "%s jobs of %s".formatted(kind.name().toLowerCase(Locale.ROOT), owners));
  }

  private boolean isVisible(JobLoss loss) {
    return access.seesGroup(loss.group()) && access.seesTopic(loss.topic());
  }
}
