package io.minikafka.broker.records;

import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.api.FairLimit;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.match.TimeLimit;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.broker.records.resend.JobCopyRules;
import io.minikafka.broker.records.resend.RecordResender;
import io.minikafka.broker.records.resend.ResentMatches;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.broker.records.search.Display;
import io.minikafka.broker.records.search.FieldDecoder;
import io.minikafka.broker.records.search.Piece;
import io.minikafka.broker.records.search.PieceFeed;
import io.minikafka.broker.records.search.RecordMatcher;
import io.minikafka.broker.records.search.ScanRange;
import io.minikafka.broker.records.search.Search;
import io.minikafka.broker.records.search.SearchFeed;
import io.minikafka.broker.records.search.SearchMemory;
import io.minikafka.broker.records.search.SearchPage;
import io.minikafka.broker.records.search.ShownRecord;
import io.minikafka.broker.schema.SchemaCache;
import io.minikafka.caller.Caller;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicPrecondition;
import io.minikafka.topic.Topics;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Starts searches, reads and resends, within their share of memory. Any thread; never blocks. */
public final class RecordAccess {
  /** Each further search slows the others down. */
  private static final int MAX_CALLS = 32;

  /** The heap for one match of a resend, while it waits and while its copy is in flight. */
  private static final int MATCH_BYTES = 250;

  /** The matches of one resend take at most this part of the memory. */
  private static final int MATCHES_DIVISOR = 8;

  private static final int MAX_MATCHES = 10_000;

  private static final String REMEDY = ", or raise the heap size (-Xmx)";

  private final Topics topics;
  private final Locator locator;
  private final Dependencies dependencies;
  private final JobCopyRules jobRules = new JobCopyRules();
  private final RecordResender resender;
  private final FairLimit searches = new FairLimit("searches", REMEDY, this::searchCapacity);
  private final FairLimit tails = new FairLimit("live tails", REMEDY, this::tailCapacity);

  /**
   * @param executor not the one that appends need
   * @param memoryBytes the heap for all searches and reads at present
   */
  public record Dependencies(
      Executor executor,
      Timers timers,
      InstantSource wallClock,
      LongSupplier memoryBytes,
      Optional<SchemaCache> registry,
      Audit audit) {}

  public RecordAccess(Topics topics, Dependencies dependencies) {
    this.topics = topics;
    this.locator = new Locator(topics);
    this.dependencies = dependencies;
    this.resender =
        new RecordResender(
            locator,
            dependencies.executor,
            dependencies.wallClock,
            dependencies.timers::nanoTime,
            jobRules);
  }

  public Result<Feed<SearchPage>> search(Caller caller, Search search) {
    return search(caller, search, 0);
  }

  /**
   * @param callerBytes the heap that the caller holds until it closes the search
   */
  private Result<Feed<SearchPage>> search(Caller caller, Search search, long callerBytes) {
    return locator
        .topic(search.topic())
        .flatMap(topic -> ScanRange.allOf(topic, search))
        .flatMap(ranges -> {
          long bytes = SearchMemory.neededBytes(search, ranges.size()) + callerBytes;
          long spare = spareBytes(search, bytes);
          return admit(
              search.follow() ? tails : searches,
              caller,
              bytes + spare,
              release -> feed(caller, search, ranges, spare, release));
        })
        .map(feed -> feed.after(audit(caller, search)));
  }

  private Feed<SearchPage> feed(
      Caller caller, Search search, List<ScanRange> ranges, long spareBytes, Runnable onClose) {
    ShownRecord shown = shown(caller, search.display(), search.topic());
    return new SearchFeed(
        search,
        ranges,
        shown,
        topics,
        dependencies.executor,
        dependencies.timers,
        spareBytes,
        onClose);
  }

  /**
   * Runs a search with few results to its end, and joins its pages. It is a step of a call that
   * uses {@link #withMemory}, and audits itself.
   */
  public CompletableFuture<Result<SearchPage>> collect(Caller caller, Search search) {
    return locator
        .topic(search.topic())
        .flatMap(topic -> ScanRange.allOf(topic, search))
        .compose(ranges -> collect(feed(caller, search, ranges, 0, () -> {}), Optional.empty()));
  }

  private static CompletableFuture<Result<SearchPage>> collect(
      Feed<SearchPage> feed, Optional<SearchPage> earlier) {
    return feed.next()
        .thenCompose(result ->
            result.compose(next -> {
              SearchPage page = next.orElseThrow();
              SearchPage all = earlier.map(page::after).orElse(page);
              return all.end().isPresent()
                  ? CompletableFuture.completedFuture(Result.done(all))
                  : collect(feed, Optional.of(all));
            }));
  }

  /**
   * Starts another kind of scan with the conditions of a search. It is admitted and audited as one.
   *
   * @param bytes its heap besides the conditions and one preview
   * @param start also receives the action that releases the memory
   */
  public <T> Result<Feed<T>> scan(
      Caller caller,
      Search search,
      long bytes,
      BiFunction<RecordMatcher, Runnable, Feed<T>> start) {
    var matcher =
        new RecordMatcher(
            search,
            shown(caller, search.display(), search.topic()),
            new TimeLimit(dependencies.timers::nanoTime));
    return admit(
            searches,
            caller,
            bytes + SearchMemory.matchingBytes(search),
            release -> start.apply(matcher, release))
        .map(feed -> feed.after(audit(caller, search)));
  }

  /** Counts a call against the memory of searches until it completes, even if it is cancelled. */
  public <T> CompletableFuture<Result<T>> withMemory(
      Caller caller, long bytes, Supplier<CompletableFuture<Result<T>>> call) {
    return admit(
            searches, caller, bytes, release -> call.get().whenComplete((_, _) -> release.run()))
        .compose(CompletableFuture::copy);
  }

  /**
   * The heap that only makes a search faster. It comes from the first quarter of the memory, or
   * from the least that a call counts as, so that it leaves room for other searches.
   */
  private long spareBytes(Search search, long neededBytes) {
    long memory = memoryBytes();
    long offered = Math.max(memory / MAX_CALLS, memory / 4 - searches.used() - tails.used());
    return Math.clamp(offered - neededBytes, 0, SearchMemory.usefulBytes(search));
  }

  private CompletableFuture<Void> audit(Caller caller, Search search) {
    return dependencies.audit.access(
        caller,
        search.follow() ? AuditAction.RECORDS_TAIL : AuditAction.RECORDS_SEARCH,
        search.topic(),
        event ->
            event
                .detail("conditions", search.conditions().kinds())
                .detail("export", search.isExport() ? "true" : ""));
  }

  /** Streams one whole record. */
  public Result<Feed<List<Piece>>> read(Caller caller, Location at, Display display) {
    return locator
        .locate(at.topic(), at.expected(), at.partition())
        .flatMap(target ->
            this.<Feed<List<Piece>>>admit(
                searches,
                caller,
                PieceFeed.RESPONSE_BYTES,
                release ->
                    new PieceFeed(
                        target,
                        at.offset(),
                        shown(caller, display, at.topic()),
                        dependencies.executor,
                        release)))
        .map(feed ->
            feed.after(
                dependencies.audit.access(
                    caller,
                    AuditAction.RECORDS_READ,
                    at.topic(),
                    event ->
                        event.detail("partition", at.partition()).detail("offset", at.offset()))));
  }

  /** Call once, before any record is copied between schedules. */
  public void useWaitingJobs(JobCopyRules.WaitingJobs jobs) {
    jobRules.use(jobs);
  }

  /**
   * Checks that a corrected copy of a record may be appended to a topic; see {@link JobCopyRules}.
   *
   * @return the timestamp for the copy; empty for the current time
   */
  public CompletableFuture<Result<OptionalLong>> checkEdit(Caller caller, Location of, String to) {
    return resender.checkJob(caller, of, to);
  }

  /** Appends a copy of a record, with the timestamp that the {@link JobCopyRules} give it. */
  public CompletableFuture<Result<AppendedRecord>> resend(
      Caller caller, Location from, Destination to) {
    return dependencies.audit.change(
        caller,
        AuditAction.RECORDS_RESEND,
        to.topic(),
        to.validateOnly(),
        change -> resender.resend(caller, from, to, change));
  }

  /** How many results of a topic one call of {@link #resendMatches} may send at present. */
  public int maxMatches(String topic) {
    int most =
        topics.topic(topic).filter(JobCopyRules::isSchedule).isPresent()
            ? JobCopyRules.WaitingJobs.MAX_RECORDS
            : MAX_MATCHES;
    return Math.clamp(memoryBytes() / MATCHES_DIVISOR / MATCH_BYTES, 100, most);
  }

  /**
   * Appends copies of the results of a search, in the order of their offsets.
   *
   * @param search limited to {@link #maxMatches}
   */
  public CompletableFuture<Result<ResentMatches>> resendMatches(
      Caller caller, Search search, TopicPrecondition expected, Destination to) {
    return dependencies.audit.change(
        caller,
        AuditAction.RECORDS_RESEND,
        to.topic(),
        to.validateOnly(),
        change ->
            resender.resendMatches(
                caller,
                search.topic(),
                expected,
                () ->
                    search(
                        caller,
                        search,
                        Math.min(search.limits().records(), MAX_MATCHES) * MATCH_BYTES),
                to,
                change));
  }

  /** Runs {@link TopicKeys#sample} on the search threads. */
  public CompletableFuture<Result<TopicKeys>> sampleKeys(String topic) {
    return CompletableFuture.supplyAsync(
        () -> locator.topic(topic).map(found -> TopicKeys.sample(found, true)),
        dependencies.executor);
  }

  /** Runs {@link TopicKeys#keepingDefault} on the search threads. */
  public CompletableFuture<KeyPlacement> placeTombstones(Topic topic, List<byte[]> keys) {
    return CompletableFuture.supplyAsync(
        () -> TopicKeys.sample(topic, false).keepingDefault(keys), dependencies.executor);
  }

  private ShownRecord shown(Caller caller, Display display, String topic) {
    return new ShownRecord(display, decoder(caller, display.useRegistry(), topic));
  }

  private FieldDecoder decoder(Caller caller, boolean wanted, String topic) {
    return new FieldDecoder(
        wanted && dependencies.registry.isPresent()
            ? dependencies.registry.get().newDecoder(caller)
            : null,
        topic);
  }

  /** Every call counts as at least its part of {@link #MAX_CALLS}. */
  private <T> Result<T> admit(
      FairLimit limit, Caller caller, long bytes, Function<Runnable, T> start) {
    return limit.admit(caller, Math.max(bytes, memoryBytes() / MAX_CALLS), start);
  }

  /** Live tails never end, so they get only half of the memory. */
  private long tailCapacity() {
    return Math.min(memoryBytes() / 2, memoryBytes() - searches.used());
  }

  /** The first tail is admitted whatever its size, but it must not keep searches out. */
  private long searchCapacity() {
    return memoryBytes() - Math.min(tails.used(), memoryBytes() / 2);
  }

  /** The heap for all searches and reads at present. */
  public long memoryBytes() {
    return dependencies.memoryBytes.getAsLong();
  }
}
