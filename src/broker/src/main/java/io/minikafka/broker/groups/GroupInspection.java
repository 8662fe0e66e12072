package io.minikafka.broker.groups;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.audit.Audit;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.api.GroupClients;
import io.minikafka.broker.api.Paging;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupChoice;
import io.minikafka.group.result.GroupDescription;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.group.result.GroupsPart;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.group.share.QueueView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topics;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves an operator's read-only requests about consumer groups: listing them, describing one, and
 * watching their lag.
 *
 * <p>Describing all groups in one query would delay the coordinator's other requests. This class
 * therefore fetches and processes one page at a time, with a limit on its groups and partitions.
 * That also limits the memory that a request holds.
 *
 * <p>Expected errors are returned as refusals: an unknown group, a field that is out of range, or
 * the reason why the coordinator is not serving groups.
 *
 * <p>Any thread may call it, including event loops: queries are queued for the coordinator, and the
 * worker reads the disk. The futures may complete on any thread.
 */
public final class GroupInspection {

  /** The most groups that one {@link #watch} may name. */
  public static final int MAX_WATCHED = 100;

  public static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(1);
  public static final Duration MIN_INTERVAL = Duration.ofMillis(100);
  public static final Duration MAX_INTERVAL = Duration.ofHours(1);

  private static final int GROUPS_AT_ONCE = 500;

  private final Coordinator coordinator;
  private final GroupConfiguration configs;
  private final Topics topics;
  private final GroupClients clients;
  private final Timers timers;
  private final InstantSource wallClock;
  private final LagLookup lags;
  private final LagHistory history;

  /**
   * @param wallClock the clock that also sets the append times of records
   * @param worker runs the lookups that may block
   */
  public GroupInspection(
      Coordinator coordinator,
      Audit audit,
      Topics topics,
      GroupClients clients,
      Timers timers,
      InstantSource wallClock,
      Executor worker,
      long cacheBytes,
      long historyBytes) {
    this.history = new LagHistory(historyBytes);
    this.coordinator = coordinator;
    this.configs = new GroupConfiguration(coordinator, audit);
    this.topics = topics;
    this.clients = clients;
    this.timers = timers;
    this.wallClock = wallClock;
    this.lags = new LagLookup(topics, wallClock, timers::nanoTime, worker, cacheBytes);
  }

  /**
   * Returns one page of groups, sorted by name.
   *
   * @param pageSize see {@link Paging#size}
   * @param after the page starts after this name; empty for the first page
   */
  public CompletableFuture<Result<GroupPage>> list(Access access, int pageSize, String after) {
    return Paging.size(pageSize)
        .compose(size ->
            gather(
                access,
                choice(Optional.empty(), access::seesGroup).behind(after),
                size,
                new ArrayList<>()));
  }

  /**
   * Repeats the query until the page is full, because one query returns only a limited number of
   * groups and partitions.
   */
  private CompletableFuture<Result<GroupPage>> gather(
      Access access, GroupChoice choice, int size, List<GroupLag> gathered) {
    return page(access, choice.atMost(Math.min(GROUPS_AT_ONCE, size - gathered.size())))
        .thenCompose(result -> {
          if (!(result instanceof Result.Done<GroupPage>(GroupPage page))) {
            return CompletableFuture.completedFuture(result);
          }
          // A listing has only each group's totals, not its partitions.
          page.groups().forEach(group -> gathered.add(group.part(List.of())));
          return page.next().isEmpty() || gathered.size() == size
              ? CompletableFuture.completedFuture(
                  Result.done(new GroupPage(List.copyOf(gathered), page.next())))
              : gather(access, choice.behind(page.next()), size, gathered);
        });
  }

  public GroupConfiguration configs() {
    return configs;
  }

  /** Returns one group's lag, members, rebalances and lag history. */
  public CompletableFuture<Result<GroupReport>> describe(String group) {
    return coordinator
        .describe(group)
        .thenCompose(found ->
            found.map(this::report).orElseGet(() -> Result.refusedFuture(unknownGroup(group))))
        .exceptionally(GroupInspection::refused);
  }

  private CompletableFuture<Result<GroupReport>> report(GroupDescription group) {
    return lagOf(List.of(group))
        .thenApply(lag ->
            Result.done(
                new GroupReport(
                    lag.getFirst(),
                    group.members().stream().map(this::member).toList(),
                    group.rebalances(),
                    history.of(group.summary().group()))));
  }

  /** Adds the counts of the share groups, which takes another query only if there is one. */
  private CompletableFuture<List<GroupLag>> lagOf(List<GroupDescription> groups) {
    List<String> names =
        groups.stream()
            .map(GroupDescription::summary)
            .filter(GroupSummary::isShareGroup)
            .map(GroupSummary::group)
            .toList();
    if (names.isEmpty()) {
      return lags.of(groups);
    }
    return coordinator
        .queryQueues(queues ->
            names.stream()
                .flatMap(name -> queues.find(name).stream())
                .map(QueueView::status)
                .collect(Collectors.toMap(QueueStatus::group, status -> status)))
        .thenCombine(
            lags.of(groups),
            (byName, all) ->
                all.stream()
                    .map(lag ->
                        lag.withQueue(Optional.ofNullable(byName.get(lag.summary().group()))))
                    .toList());
  }

  private MemberDescription member(MemberView view) {
    Optional<Caller> client = clients.on(view.connection());
    return new MemberDescription(
        view,
        client.map(Caller::clientName).orElse(view.clientId()),
        client.map(Caller::host).orElse(view.host()),
        view.owned().stream()
            .flatMap(owned ->
                named(owned.partition())
                    .map(name ->
                        new MemberDescription.Owned(name, owned.grant(), owned.letGoInMs())))
            .sorted(Comparator.comparing(MemberDescription.Owned::partition))
            .toList(),
        view.pending().stream().flatMap(this::named).sorted().toList());
  }

  /** Returns the partition with its topic's name, or nothing if the topic was deleted. */
  private Stream<TopicPartition> named(PartitionId id) {
    return topics.nameOf(id.topicId()).stream()
        .map(topic -> new TopicPartition(topic, id.partition()));
  }

  /**
   * Returns a feed that reports the lag of groups at once, and then periodically.
   *
   * @param groups at most {@link #MAX_WATCHED} names, or empty for all groups. Each sample includes
   *     only the groups that exist at that time
   * @param interval the time between the starts of two samples; empty for {@link #DEFAULT_INTERVAL}
   */
  public Result<Feed<LagReport>> watch(
      Access access, List<String> groups, Optional<Duration> interval) {
    if (groups.size() > MAX_WATCHED) {
      return Result.refused(
          Refusal.invalid(
              "groups",
              "%d groups requested, the limit is %d; omit groups to watch all"
                  .formatted(groups.size(), MAX_WATCHED)));
    }
    Duration every = interval.orElse(DEFAULT_INTERVAL);
    if (every.compareTo(MIN_INTERVAL) < 0 || every.compareTo(MAX_INTERVAL) > 0) {
      return Result.refused(
          Refusal.invalid(
              "interval",
              "interval is %s ms, must be %d to %d ms"
                  .formatted(
                      milliseconds(every), MIN_INTERVAL.toMillis(), MAX_INTERVAL.toMillis())));
    }
    GroupChoice choice =
        choice(
            groups.isEmpty() ? Optional.empty() : Optional.of(new TreeSet<>(groups)),
            group -> access.allows(DESCRIBE, GROUP, group));
    return Result.done(
        new LagFeed(
            after -> page(access, choice.behind(after)), timers, wallClock, every.toNanos()));
  }

  /** Formats a duration exactly, even if its milliseconds do not fit in a long. */
  private static String milliseconds(Duration length) {
    return BigDecimal.valueOf(length.getSeconds())
        .scaleByPowerOfTen(3)
        .add(BigDecimal.valueOf(length.getNano(), 6))
        .stripTrailingZeros()
        .toPlainString();
  }

  /**
   * Samples all groups, page by page, and extends their history. Calls must not overlap.
   *
   * @param each receives the groups in order, one at a time, on any thread
   * @return the refusal that ended the sample early; empty if all groups were sampled
   */
  public CompletableFuture<Optional<Refusal>> sample(Consumer<GroupLag> each) {
    Consumer<GroupLag> record =
        lag ->
            history.add(
                lag.summary().group(), lag.lastUsedMs(), lag.totalRecords(), lag.maxMs().orElse(0));
    boolean due = history.begin(timers.nanoTime(), wallClock.millis());
    return forEach(choice(Optional.empty(), _ -> true), due ? each.andThen(record) : each);
  }

  /** Like {@link #sample}, but does not extend the history, so calls may overlap. */
  public CompletableFuture<Optional<Refusal>> forEach(Consumer<GroupLag> each) {
    return forEach(choice(Optional.empty(), _ -> true), each);
  }

  private CompletableFuture<Optional<Refusal>> forEach(
      GroupChoice choice, Consumer<GroupLag> each) {
    return page(Access.UNRESTRICTED, choice)
        .thenCompose(result ->
            switch (result) {
              case Result.Refused<GroupPage>(Refusal refusal) ->
                  CompletableFuture.completedFuture(Optional.of(refusal));
              case Result.Done<GroupPage>(GroupPage page) -> {
                page.groups().forEach(each);
                yield page.next().isEmpty()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : forEach(choice.behind(page.next()), each);
              }
            });
  }

  private static GroupChoice choice(
      Optional<NavigableSet<String>> names, Predicate<String> visible) {
    return new GroupChoice("", names, visible, GROUPS_AT_ONCE, LagFeed.MAX_REPORT_PARTITIONS);
  }

  /** Queries the coordinator for one page of the chosen groups, and computes their lag. */
  private CompletableFuture<Result<GroupPage>> page(Access access, GroupChoice choice) {
    return coordinator
        .describe(choice)
        .thenCompose((GroupsPart part) ->
            lagOf(part.groups())
                .thenApply(all -> all.stream().map(lag -> lag.visibleTo(access)).toList())
                .thenApply(lag -> Result.done(new GroupPage(lag, part.more() ? part.last() : ""))))
        .exceptionally(GroupInspection::refused);
  }

  static Refusal unknownGroup(String group) {
    return Refusal.of(
        BrokerError.UNKNOWN_GROUP, "there is no group '%s'".formatted(Echo.of(group)));
  }

  /**
   * Converts an expected failure of the coordinator or the worker to a refusal.
   *
   * @throws CompletionException for any other failure
   */
  public static <T> Result<T> refused(Throwable failure) {
    Throwable cause = Futures.cause(failure);
    if (cause instanceof RejectedExecutionException) {
      return Result.refused(BrokerError.SHUTTING_DOWN, "the broker is shutting down");
    }
    return Result.refused(Coordinator.RefusedException.refusal(cause));
  }
}
