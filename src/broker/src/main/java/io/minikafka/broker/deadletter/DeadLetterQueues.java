package io.minikafka.broker.deadletter;

import io.minikafka.Counted;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.deadletter.DroppedRecords.Drop;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.result.GroupNews;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Printable;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.Topic;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What operators can ask about the failed records of share groups. Any thread; never blocks. */
public final class DeadLetterQueues {
  private static final System.Logger LOG = System.getLogger(DeadLetterQueues.class.getName());
  private static final long POLL_MS = 2_000;

  private final Coordinator coordinator;
  private final DeadLetterTopics destinations;
  private final Locator locator;
  private final Executor executor;
  private final InstantSource wallClock;
  private final GroupState.Source states;
  private final FailedArchiveReader archive;
  private final DeadLetterWriter writer;
  private final LetterSearch letterSearch = new LetterSearch();
  private final DroppedRecords dropped = new DroppedRecords();

  /**
   * @param topic empty if the group has no dead-letter topic
   * @param waiting the failed records whose letters are not written yet
   * @param problem why letters cannot be written
   * @param dropped oldest first. Those that cannot be sent back are only on the first page.
   * @param forgotten the failed records whose positions were forgotten; only on the first page
   */
  public record Listing(
      String topic,
      long waiting,
      Optional<String> problem,
      LetterPage page,
      List<Drop> dropped,
      long forgotten,
      List<LetterRange> remaining) {}

  /**
   * @param ranges empty for the whole dead-letter topic, and all records that failed without one
   * @param appendMissing a letter's copy is appended to its topic if the original is gone
   */
  public record RedriveRequest(
      String group, List<LetterRange> ranges, boolean appendMissing, boolean validateOnly) {}

  /**
   * @param executor may block, and is not the one that appends need
   */
  public DeadLetterQueues(
      Coordinator coordinator,
      DeadLetterTopics destinations,
      Executor executor,
      InstantSource wallClock) {
    this.coordinator = coordinator;
    this.destinations = destinations;
    this.locator = new Locator(destinations.topics());
    this.executor = executor;
    this.wallClock = wallClock;
    this.archive = new FailedArchiveReader(locator);
    this.states = new GroupState.Source(coordinator, locator, archive, executor);
    this.writer = new DeadLetterWriter(states, destinations, wallClock);
  }

  public FailedJobs failedJobs() {
    return new FailedJobs(states, letterSearch);
  }

  /**
   * Needs READ on the dead-letter topic, as a redrive does. The caller checks the rights on the
   * group and its other topics, and audits.
   *
   * @param preview the scope that a validation has returned; empty for all failed jobs
   */
  public CompletableFuture<Result<Dismissal.Done>> dismiss(
      Access access, String group, Optional<Dismissal.Scope> preview, boolean validateOnly) {
    return new Dismissal(states, writer, access, group, preview, validateOnly).run(List.of());
  }

  /** Starts writing dead letters. Call it before the first share fetch. */
  public void start(Timers timers, StopSignal stopping) {
    coordinator.listen(news -> {
      if (news instanceof GroupNews.DeadLettersDue) {
        writer.wake();
      } else if (news instanceof GroupNews.Dropped drop) {
        dropped.add(drop, wallClock.instant());
      }
    });
    PeriodicTask polling = PeriodicTask.async(timers, POLL_MS, writer::poll);
    PeriodicTask upkeep =
        PeriodicTask.async(
            timers, POLL_MS, new FailureUpkeep(states, writer, writer.indexer, letterSearch)::poll);
    stopping.whenStopping(() -> {
      upkeep.stop();
      polling.stop();
      writer.stop();
    });
    polling.start();
    upkeep.start();
  }

  /** Runs a task while no redrive runs and no letter is written. */
  <T> CompletableFuture<Result<T>> betweenRedrives(Supplier<CompletableFuture<Result<T>>> task) {
    return writer.exclusively(task);
  }

  public long written() {
    return writer.written();
  }

  /** The records whose letters could not be written at the last attempt. */
  public long blocked() {
    return blockedByGroup().values().stream().mapToLong(Long::longValue).sum();
  }

  public SortedMap<String, Long> blockedByGroup() {
    return writer.blockedRecords();
  }

  /**
   * Warns if a change leaves a group with a dead-letter topic that cannot be written.
   *
   * @param changed the names of the configs that were set or reset
   */
  public Optional<String> warning(String group, GroupConfig config, Stream<String> changed) {
    boolean affected =
        changed
            .flatMap(name -> GroupConfigKey.of(name).stream())
            .anyMatch(GroupConfigKey::controlsDeadLetters);
    return affected && !config.deadLetterTopic().isEmpty()
        ? destinations
            .problem(config)
            .map(problem ->
                "the dead letters of group '%s' cannot be written yet: %s"
                    .formatted(Echo.of(group), problem))
        : Optional.empty();
  }

  public long dropped(Failure reason) {
    return dropped.count(reason);
  }

  /**
   * A page with letters is audited as a search, because it shows their keys and values.
   *
   * @param ranges empty for the first page
   */
  public CompletableFuture<Result<Listing>> list(
      Caller caller, String group, List<LetterRange> ranges) {
    return list(destinations.security().access(caller), group, ranges)
        .thenCompose(result ->
            result instanceof Result.Done<Listing>(Listing found) && !found.page.letters().isEmpty()
                ? destinations
                    .security()
                    .audit()
                    .access(
                        caller,
                        AuditAction.RECORDS_SEARCH,
                        found.topic,
                        event -> event.detail("group", group))
                    .thenApply(_ -> result)
                : CompletableFuture.completedFuture(result));
  }

  CompletableFuture<Result<Listing>> list(Access access, String group, List<LetterRange> ranges) {
    return withState(
        access,
        group,
        state -> CompletableFuture.completedFuture(list(access, group, ranges, state)));
  }

  private Result<Listing> list(
      Access access, String group, List<LetterRange> ranges, GroupState state) {
    String name = state.config().deadLetterTopic();
    long waiting =
        state.commits().values().stream()
            .mapToLong(commit -> commit.count(DeliveredRange::awaitsDeadLetter))
            .sum();
    Optional<String> problem =
        name.isEmpty()
            ? Optional.empty()
            : destinations
                .problem(state.config())
                .or(() -> writer.problem(group).filter(_ -> waiting > 0));
    List<LetterRange> ofLetters = ranges.stream().filter(LetterRange::isInDeadLetterTopic).toList();
    Result<LetterPage> letters =
        destinations
            .topics()
            .topic(name)
            .filter(_ -> ranges.isEmpty() || !ofLetters.isEmpty())
            .map(topic ->
                LetterPage.read(group, topic, ofLetters, state.redriven(), PageUse.LISTING))
            .orElse(Result.done(LetterPage.EMPTY));
    List<FailedPartition> failed =
        state.withoutLetters().stream().filter(one -> access.seesTopic(one.topic())).toList();
    long forgotten =
        ranges.isEmpty() ? failed.stream().mapToLong(one -> one.failures().forgotten()).sum() : 0;
    List<Drop> deleted = ranges.isEmpty() ? dropped.deleted(group, access) : List.of();
    return letters.flatMap(page ->
        FailedPortion.read(archive, failed, ranges)
            .map(portion ->
                new Listing(
                    name,
                    waiting,
                    problem,
                    page,
                    drops(group, portion, deleted),
                    forgotten,
                    Stream.concat(page.remaining().stream(), portion.remaining().stream())
                        .toList())));
  }

  private static List<Drop> drops(String group, FailedPortion portion, List<Drop> deleted) {
    Stream<Drop> failed =
        portion.parts().stream()
            .map(part ->
                new Drop(
                    group,
                    part.target().topic().name(),
                    part.target().number(),
                    part.range().first(),
                    part.range().end(),
                    part.range().reason(),
                    Instant.ofEpochMilli(part.range().atMs())));
    return Stream.concat(failed, deleted.stream()).sorted(Comparator.comparing(Drop::at)).toList();
  }

  /** Sends back the letters of one page, and the records that failed without a letter. */
  public CompletableFuture<Result<Redriven>> redrive(Caller caller, RedriveRequest request) {
    Access access = destinations.security().access(caller);
    return destinations
        .security()
        .audit()
        .change(
            caller,
            AuditAction.GROUP_REDRIVE,
            request.group,
            request.validateOnly,
            change -> redrive(caller, access, request, change));
  }

  private CompletableFuture<Result<Redriven>> redrive(
      Caller caller, Access access, RedriveRequest request, Audit.Change change) {
    return writer.exclusively(() ->
        withState(
            access,
            request.group,
            state ->
                FailedPortion.read(archive, state.withoutLetters(), request.ranges)
                    .flatMap(portion -> FailedRedrive.plan(access, portion))
                    .compose(
                        failed -> redriveBoth(caller, access, request, state, failed, change))));
  }

  /**
   * Letters go first. Otherwise a record that fails again at once could be sent back a second time,
   * through its new letter.
   */
  private CompletableFuture<Result<Redriven>> redriveBoth(
      Caller caller,
      Access access,
      RedriveRequest request,
      GroupState state,
      FailedRedrive failed,
      Audit.Change change) {
    return redriveLetters(caller, access, request, state, change)
        .thenCompose(result ->
            result.compose(letters -> redriveFailed(caller, request, failed, letters, change)));
  }

  private CompletableFuture<Result<Redriven>> redriveFailed(
      Caller caller,
      RedriveRequest request,
      FailedRedrive failed,
      Redriven letters,
      Audit.Change change) {
    return request.validateOnly
        ? CompletableFuture.completedFuture(Result.done(letters.plus(failed.preview())))
        : failed
            .run(
                coordinator,
                caller,
                request.group,
                letters.originals() + letters.copies() > 0,
                change)
            .thenApply(result -> result.map(letters::plus));
  }

  private CompletableFuture<Result<Redriven>> redriveLetters(
      Caller caller, Access access, RedriveRequest request, GroupState state, Audit.Change change) {
    String name = state.config().deadLetterTopic();
    List<LetterRange> ranges =
        request.ranges.stream().filter(LetterRange::isInDeadLetterTopic).toList();
    Result<Topic> located = locator.topic(name);
    // A dead-letter topic that is not created yet must not hold up the records that failed earlier.
    boolean hasNoLetters =
        name.isEmpty() || (located instanceof Result.Refused<?> && !state.failed().isEmpty());
    if (ranges.isEmpty() && (!request.ranges.isEmpty() || hasNoLetters)) {
      return CompletableFuture.completedFuture(Result.done(Redriven.NONE));
    }
    if (name.isEmpty()) {
      return Result.refusedFuture(
          BrokerError.NOT_POSSIBLE,
          "group '%s' has no dead-letter topic".formatted(Echo.of(request.group)));
    }
    var plan =
        new RedrivePlan(
            locator,
            access,
            state.commits().keySet(),
            letter -> request.appendMissing && isTrusted(letter));
    return located.compose(topic ->
        LetterPage.read(
                request.group, topic, ranges, state.redriven(), PageUse.redrive(signingKey()))
            .compose(page -> redrive(caller, request, state, topic, page, plan, change)));
  }

  private CompletableFuture<Result<Redriven>> redrive(
      Caller caller,
      RedriveRequest request,
      GroupState state,
      Topic topic,
      LetterPage page,
      RedrivePlan plan,
      Audit.Change change) {
    Optional<Refusal> refusal = plan.addPage(page.letters());
    if (refusal.isPresent()) {
      return Result.refusedFuture(refusal.get());
    }
    var counts =
        new Redriven(
            page.letters().size() - plan.missing.size(),
            plan.copies.size(),
            plan.missing.size() - plan.copies.size(),
            page.remaining(),
            request.validateOnly
                ? Stream.concat(page.scanned().stream(), page.remaining().stream()).toList()
                : List.of());
    if (request.validateOnly || counts.originals() + counts.copies() == 0) {
      return CompletableFuture.completedFuture(Result.done(counts));
    }
    LetterRange scanned = page.scanned().orElseThrow();
    var letters = new Target(topic, topic.partitions().get(scanned.partition()));
    LOG.log(
        System.Logger.Level.INFO,
        Printable.of(
            "sending %s in offsets %d to %d of %s back to group '%s', by %s at %s"
                .formatted(
                    Counted.of(counts.originals() + counts.copies(), "dead letter"),
                    scanned.from(),
                    scanned.to() - 1,
                    letters.text(),
                    Echo.of(request.group),
                    caller.principal(),
                    caller.host())));
    var redrive = new Redrive(coordinator, executor, request.group, letters, wallClock.millis());
    return archive
        .read(
            state.failuresOf(letters.partition().id()).stream()
                .flatMap(one -> one.archived().stream())
                .filter(one -> one.summary().overlaps(scanned.from(), scanned.to()))
                .toList())
        .compose(pages -> redrive.run(plan, scanned, List.copyOf(pages.values())))
        .thenApply(result ->
            result.map(_ -> {
              change.applied(event ->
                  event
                      .topic(topic.name())
                      .detail("partition", scanned.partition())
                      .detail("firstOffset", scanned.from())
                      .detail("lastOffset", scanned.to() - 1)
                      .detail("originals", counts.originals())
                      .detail("copies", counts.copies()));
              return counts;
            }));
  }

  private Optional<String> signingKey() {
    return destinations.security().letterKeys().current();
  }

  /** Without ACLs, a letter's writer could also have written to its source topic. */
  private boolean isTrusted(Letter letter) {
    return letter.signed() || destinations.security().authorizer() instanceof Result.Refused<?>;
  }

  /** Whether the ACLs on the group's dead-letter topic allow {@link #list}. */
  public CompletableFuture<Boolean> mayList(Access access, String group) {
    return coordinator
        .query(groups -> groups.config(group))
        .thenApply(config -> GroupState.checkRead(access, config).isEmpty());
  }

  /** Continues on the executor, if the caller may read the group's dead-letter topic. */
  private <T> CompletableFuture<Result<T>> withState(
      Access access, String group, Function<GroupState, CompletableFuture<Result<T>>> then) {
    return states.with(group, state -> state.checkRead(access).compose(then));
  }
}
