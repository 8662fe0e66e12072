package io.minikafka.broker.topics;

import io.minikafka.Counted;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.api.Paging;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.schedule.ScheduleStatus;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.DynamicDefaults;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.TopicPrecondition;
import io.minikafka.topic.TopicSettings;
import io.minikafka.topic.TopicSettings.EffectiveSetting;
import io.minikafka.topic.Topics;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything a client or an operator can ask about topics, one method each.
 *
 * <p><b>Threads.</b> Any, event loops too: what looks at memory answers at once, what touches the
 * disk is done on the worker and answers later, on a thread of the worker. Cancelling an answer
 * withdraws what has not begun.
 *
 * <p><b>Trials.</b> With {@code validateOnly} the answer is the one the change would have had, as
 * far as can be told beforehand, and nothing changes.
 *
 * <p><b>Errors</b> are values; they name the field and the bound. Topics of the broker itself can
 * be looked at but not changed from here: {@link BrokerError#FORBIDDEN}.
 */
public final class TopicAdministration {

  private static final System.Logger LOG = System.getLogger(TopicAdministration.class.getName());

  private final Topics topics;
  private final Executor worker;
  private final InstantSource wallClock;
  private final RecordDeletion recordDeletion;
  private final DeletionPreviews previews;
  private final boolean deletionEnabled;
  private final Audit audit;
  private final Function<Caller, Access> access;
  private volatile Optional<TopicHistory> history = Optional.empty();
  private volatile Optional<Schedules> schedules = Optional.empty();
  private volatile Optional<ScheduleConversion> conversion = Optional.empty();
  private volatile Optional<Coordinator> groups = Optional.empty();
  private volatile Optional<JobWarnings.Source> queues = Optional.empty();

  public TopicAdministration(
      Topics topics,
      Executor worker,
      InstantSource wallClock,
      boolean deletionEnabled,
      Audit audit,
      Function<Caller, Access> access) {
    this.audit = audit;
    this.access = access;
    this.deletionEnabled = deletionEnabled;
    this.topics = topics;
    this.worker = worker;
    this.wallClock = wallClock;
    this.recordDeletion = new RecordDeletion(topics, worker);
    this.previews = new DeletionPreviews(topics, worker, wallClock);
  }

  public void useSchedules(Schedules running) {
    schedules = Optional.of(running);
  }

  /** Without this call, no existing topic can become a schedule. */
  public void useCoordinator(Coordinator coordinator, Timers timers) {
    conversion = Optional.of(new ScheduleConversion(coordinator, worker));
    groups = Optional.of(coordinator);
    queues = Optional.of(new JobWarnings.Source(coordinator, timers));
  }

  public ScheduleWarnings scheduleWarnings(Caller caller) {
    boolean isSecured = !caller.principal().equals(Caller.ANONYMOUS);
    return new ScheduleWarnings(
        topics, wallClock, this::scheduleStatus, accessOf(caller), isSecured);
  }

  public JobWarnings jobWarnings(Access access) {
    return new JobWarnings(topics, queues, access);
  }

  /** Empty unless the topic is a schedule. */
  public Optional<ScheduleStatus> scheduleStatus(UUID id) {
    return schedules.flatMap(running -> running.status(id));
  }

  public DeletionPreviews previews() {
    return previews;
  }

  /** See {@link TopicHistory#checkUndo}. */
  public CompletableFuture<String> checkUndo() {
    return history
        .map(TopicHistory::checkUndo)
        .orElseGet(() -> now("this cannot be undone: the broker keeps no history in a bucket"));
  }

  /** Call once, before any request can delete data. */
  public void useHistory(TopicHistory started) {
    history = Optional.of(started);
  }

  /**
   * Whether changes that delete data first wait for a recovery point, which concurrent ones share.
   */
  public boolean hasHistory() {
    return history.isPresent();
  }

  /** Whether a deleted topic of this name had records, and may still be restored. */
  public boolean wasRecentlyDeleted(String name) {
    return history.filter(kept -> kept.earlierPartitions(name).isPresent()).isPresent();
  }

  /** An ordinary topic in the place of a deleted schedule would never deliver its jobs. */
  public boolean mayAutoCreate(String name) {
    return !topics.wasSchedule(name);
  }

  /** A topic that may still be restored keeps its count, so that its keys keep their partitions. */
  public int partitionsForAutoCreation(String name, int byDefault) {
    return history.map(kept -> kept.earlierPartitions(name).orElse(byDefault)).orElse(byDefault);
  }

  public Result<TopicHistory> history() {
    return history
        .map(Result::done)
        .orElseGet(() ->
            Result.refused(
                BrokerError.NOT_POSSIBLE,
                "this broker keeps no history of recovery points; that needs --bucket, and minikafka.bucket.history-ms above 0"));
  }

  /**
   * @param partitions how many; outside of 1 … 10,000 is refused
   * @return the topic; without partitions and with an id of zeros if only validated
   */
  public CompletableFuture<Result<TopicDescription>> create(
      Caller caller,
      String name,
      long partitions,
      List<SettingChange> settings,
      boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.TOPIC_CREATE,
        name,
        validateOnly,
        change ->
            reported(
                caller,
                "created",
                validateOnly,
                () -> null,
                entry -> change.applied(event -> TopicChangeEvents.describe(event, null, entry)),
                checkLinks(caller, name, settings)
                    .compose(_ -> topics.create(name, partitions, settings, validateOnly))));
  }

  /** Like {@link #create}, for a caller that shows warnings. */
  public CompletableFuture<Result<ChangeOutcome<TopicDescription>>> createWithWarnings(
      Caller caller,
      String name,
      long partitions,
      List<SettingChange> settings,
      boolean validateOnly) {
    return withWarnings(
        _ -> create(caller, name, partitions, settings, validateOnly),
        topic -> scheduleWarnings(caller).ofConfigs(topic.entry()));
  }

  /**
   * Topics by name.
   *
   * @param pageSize see {@link Paging#size}
   * @param after only names behind this one; empty for the beginning
   * @param internal whether the broker's own are listed too
   */
  public Result<TopicPage> list(Access access, int pageSize, String after, boolean internal) {
    return Paging.size(pageSize).flatMap(size -> page(access, size, after, internal));
  }

  public List<String> names() {
    return topics.topics().stream().map(Topic::name).toList();
  }

  private Result<TopicPage> page(Access access, int size, String after, boolean internal) {
    List<TopicEntry> found =
        topics.topics().stream()
            .map(Topic::entry)
            .filter(entry -> internal || !entry.isInternal())
            .filter(entry -> entry.name().compareTo(after) > 0)
            .filter(entry -> access.seesTopic(entry.name()))
            .limit(size + 1L)
            .toList();
    return Result.done(
        found.size() <= size
            ? new TopicPage(found, "")
            : new TopicPage(found.subList(0, size), found.get(size - 1).name()));
  }

  public List<EffectiveSetting> settings(TopicEntry entry) {
    return topics.effectiveSettings(entry);
  }

  /** Empty if the topic has been deleted. */
  public List<PartitionDescription> partitions(UUID id) {
    return topics.topic(id).map(TopicAdministration::partitions).orElse(List.of());
  }

  private static List<PartitionDescription> partitions(Topic topic) {
    return topic.partitions().stream().map(PartitionDescription::of).toList();
  }

  /** Empty if there is no such topic. */
  public Optional<UUID> idOf(String name) {
    return topics.topic(name).map(Topic::id);
  }

  public Result<TopicDescription> describe(String name) {
    return new Locator(topics).topic(name).map(this::describe);
  }

  /**
   * Counts the committed records below an offset, where that is cheap. Blocks.
   *
   * @return one count per partition; none if the topic has been deleted
   */
  public List<OptionalLong> countRecords(UUID id, long before) {
    var counter = new RecordCounter();
    return topics.topic(id).map(Topic::partitions).orElse(List.of()).stream()
        .map(partition -> counter.count(partition, before))
        .toList();
  }

  /**
   * Deletes a topic with all its records.
   *
   * @return what is, or would be, deleted; without partitions
   */
  public CompletableFuture<Result<TopicDescription>> delete(
      Caller caller, String name, boolean validateOnly) {
    return Futures.map(
        delete(caller, name, TopicPrecondition.NONE, validateOnly), ChangeOutcome::value);
  }

  public CompletableFuture<Result<ChangeOutcome<TopicDescription>>> delete(
      Caller caller, String name, TopicPrecondition expected, boolean validateOnly) {
    List<String> affected = scheduleWarnings(caller).ofDeletion(name);
    return withWarnings(
        warnings ->
            audit.change(
                caller,
                AuditAction.TOPIC_DELETE,
                name,
                validateOnly,
                change -> delete(caller, name, expected, validateOnly, warnings, change)),
        _ -> affected);
  }

  private CompletableFuture<Result<TopicDescription>> delete(
      Caller caller,
      String name,
      TopicPrecondition expected,
      boolean validateOnly,
      Consumer<String> warnings,
      Audit.Change change) {
    if (!deletionEnabled) {
      return deletionDisabled();
    }
    return unlessInternal(
        name,
        () ->
            topics
                .topic(name)
                .filter(topic ->
                    hasHistory() && !validateOnly && expected.checkId(topic.entry()).isEmpty())
                .map(topic -> captureAndDelete(caller, topic, warnings, change))
                .orElseGet(() ->
                    deleted(
                        caller,
                        validateOnly,
                        change,
                        topics.delete(name, expected, validateOnly))));
  }

  private CompletableFuture<Result<TopicDescription>> captureAndDelete(
      Caller caller, Topic topic, Consumer<String> warnings, Audit.Change change) {
    // Validated first, so that a refused deletion does not pause the topic.
    return topics
        .delete(topic.name(), true)
        .thenCompose(valid ->
            valid.compose(_ ->
                history
                    .orElseThrow()
                    .aroundDeletion(
                        topic,
                        warnings,
                        () -> deleted(caller, false, change, topics.delete(topic.id())))));
  }

  /** Deletes a topic by id. Internal topics are reported as unknown. */
  public CompletableFuture<Result<TopicDescription>> delete(Caller caller, UUID id) {
    return audit.change(
        caller,
        AuditAction.TOPIC_DELETE,
        topics.nameOf(id).orElse(id.toString()),
        false,
        change -> delete(caller, id, change));
  }

  private CompletableFuture<Result<TopicDescription>> delete(
      Caller caller, UUID id, Audit.Change change) {
    if (!deletionEnabled) {
      return deletionDisabled();
    }
    return topics
        .topic(id)
        .filter(topic -> hasHistory() && !topic.isInternal())
        .map(topic -> captureAndDelete(caller, topic, _ -> {}, change))
        .orElseGet(() -> deleted(caller, false, change, topics.delete(id)));
  }

  private CompletableFuture<Result<TopicDescription>> deleted(
      Caller caller,
      boolean validateOnly,
      Audit.Change change,
      CompletableFuture<Result<TopicEntry>> deletion) {
    return reported(
        caller,
        "deleted",
        validateOnly,
        () -> null,
        entry -> change.applied(event -> TopicChangeEvents.describe(event, entry, null)),
        deletion);
  }

  /** See {@link TopicHistory#restore}. */
  public Result<Feed<TopicHistory.Progress>> restore(Caller caller, TopicHistory.Request request) {
    return request.replace() && !deletionEnabled
        ? Result.refused(
            BrokerError.TOPIC_DELETION_DISABLED,
            "no topic can be replaced, because minikafka.delete-topic-enable is false; choose another name with --as")
        : history().flatMap(kept -> kept.restore(caller, request));
  }

  private static <T> CompletableFuture<Result<T>> deletionDisabled() {
    return Result.refusedFuture(
        BrokerError.TOPIC_DELETION_DISABLED,
        "topic deletion is disabled, because minikafka.delete-topic-enable is false");
  }

  /** The defaults that were set at run time, by topic config. */
  public Map<String, String> dynamicDefaults() {
    DynamicDefaults defaults = topics.dynamicDefaults();
    Map<String, String> values = new TreeMap<>();
    defaults.cluster().own().forEach((key, value) -> values.put(key.key(), value));
    defaults.node().own().forEach((key, value) -> values.put(key.key(), value));
    return values;
  }

  /** Changes the defaults of existing and future topics, all or none. */
  public CompletableFuture<Result<DynamicDefaults>> updateDefaults(
      Caller caller,
      DynamicDefaults.Scope scope,
      List<SettingChange> changes,
      boolean validateOnly) {
    if (validateOnly || !hasHistory()) {
      return alterDefaults(caller, scope, changes, validateOnly);
    }
    return topics
        .alterDefaults(scope, changes, true)
        .thenCompose(valid ->
            valid.compose(defaults -> {
              PartitionSettings inherited = defaults.over(topics.startupDefaults());
              return history
                  .orElseThrow()
                  .beforeSettings(
                      topics.topics(), topic -> topic.entry().own().over(inherited), _ -> {})
                  .thenCompose(_ -> alterDefaults(caller, scope, changes, false));
            }));
  }

  private CompletableFuture<Result<DynamicDefaults>> alterDefaults(
      Caller caller,
      DynamicDefaults.Scope scope,
      List<SettingChange> changes,
      boolean validateOnly) {
    var before = new AtomicReference<>(topics.dynamicDefaults());
    return audit.change(
        caller,
        AuditAction.BROKER_CONFIGURE,
        "",
        validateOnly,
        change ->
            topics
                .alterDefaults(scope, changes, validateOnly, before::set)
                .thenApply(result -> {
                  if (!validateOnly
                      && result instanceof Result.Done<DynamicDefaults>(var defaults)
                      && isChange(before.get(), defaults)) {
                    change.applied(event ->
                        TopicChangeEvents.describeDefaults(
                            event, scope, Objects.requireNonNull(before.get()), defaults));
                    LOG.log(
                        System.Logger.Level.INFO,
                        "Dynamic topic defaults were set to %s by %s at %s"
                            .formatted(defaults, caller.principal(), caller.host()));
                  }
                  return result;
                }));
  }

  /**
   * Changes the topic's own settings, all or none.
   *
   * @return the topic; if only validated, with the settings it would have and without partitions
   */
  public CompletableFuture<Result<TopicDescription>> updateConfig(
      Caller caller, String name, List<SettingChange> changes, boolean validateOnly) {
    return updateConfig(
        caller, name, TopicPrecondition.NONE, changes, false, validateOnly, _ -> {});
  }

  /**
   * @param mayConvert whether an ordinary topic may become a schedule
   */
  public CompletableFuture<Result<ChangeOutcome<TopicDescription>>> updateConfig(
      Caller caller,
      String name,
      TopicPrecondition expected,
      List<SettingChange> changes,
      boolean mayConvert,
      boolean validateOnly) {
    return withWarnings(
        warnings ->
            updateConfig(caller, name, expected, changes, mayConvert, validateOnly, warnings),
        topic -> scheduleWarnings(caller).ofConfigs(topic.entry()));
  }

  private CompletableFuture<Result<TopicDescription>> updateConfig(
      Caller caller,
      String name,
      TopicPrecondition expected,
      List<SettingChange> changes,
      boolean mayConvert,
      boolean validateOnly,
      Consumer<String> warnings) {
    if (validateOnly || !hasHistory()) {
      return alter(caller, name, expected, changes, mayConvert, validateOnly);
    }
    return alter(caller, name, expected, changes, mayConvert, true)
        .thenCompose(valid ->
            valid.compose(changed ->
                history
                    .orElseThrow()
                    .beforeSettings(
                        topics.topic(name).stream().toList(),
                        _ -> topics.settings(changed.entry()),
                        warnings)
                    .thenCompose(_ -> alter(caller, name, expected, changes, mayConvert, false))));
  }

  private CompletableFuture<Result<TopicDescription>> alter(
      Caller caller,
      String name,
      TopicPrecondition expected,
      List<SettingChange> changes,
      boolean mayConvert,
      boolean validateOnly) {
    return modify(
        caller,
        AuditAction.TOPIC_CONFIGURE,
        "altered",
        name,
        validateOnly,
        before ->
            checkLinks(caller, name, changes)
                .compose(_ ->
                    mayConvert
                        ? alterOrConvert(name, expected, changes, validateOnly, before)
                        : topics.alter(
                            name, expected, changes, Optional.empty(), validateOnly, before)));
  }

  /** The configs are validated first, because the check of a conversion reads the whole log. */
  private CompletableFuture<Result<TopicEntry>> alterOrConvert(
      String name,
      TopicPrecondition expected,
      List<SettingChange> changes,
      boolean validateOnly,
      Consumer<TopicEntry> before) {
    Optional<Topic> topic = topics.topic(name).filter(one -> becomesSchedule(one, changes));
    if (topic.isEmpty() || conversion.isEmpty()) {
      return topics.alter(name, expected, changes, Optional.empty(), validateOnly, before);
    }
    return topics
        .alter(name, expected, changes, topic.map(Topic::id), true, _ -> {})
        .thenCompose(valid -> valid.compose(_ -> conversion.orElseThrow().check(topic.get())))
        .thenCompose(checked ->
            checked.compose(id ->
                topics.alter(name, expected, changes, Optional.of(id), validateOnly, before)));
  }

  private static boolean becomesSchedule(Topic topic, List<SettingChange> changes) {
    TopicSettings own = topic.entry().own();
    return !own.isSchedule()
        && own.with(changes) instanceof Result.Done<TopicSettings>(var changed)
        && changed.isSchedule();
  }

  /**
   * @param partitions how many there shall be in all: at least as many as there are
   */
  public CompletableFuture<Result<TopicDescription>> addPartitions(
      Caller caller, String name, long partitions, boolean validateOnly) {
    return addPartitions(caller, name, TopicPrecondition.NONE, partitions, validateOnly, _ -> {});
  }

  /**
   * @param orderWarning gets a warning before the result, if the topic has an ordered queue
   */
  public CompletableFuture<Result<TopicDescription>> addPartitions(
      Caller caller,
      String name,
      TopicPrecondition expected,
      long partitions,
      boolean validateOnly,
      Consumer<String> orderWarning) {
    boolean grows =
        topics.topic(name).filter(old -> old.partitions().size() < partitions).isPresent();
    var added =
        modify(
            caller,
            AuditAction.TOPIC_ADD_PARTITIONS,
            "expanded",
            name,
            validateOnly,
            before -> topics.addPartitions(name, expected, partitions, validateOnly, before));
    return !grows
        ? added
        : added.thenCombine(
            hasOrderedQueue(name),
            (result, isOrdered) -> {
              if (isOrdered && result instanceof Result.Done<?>) {
                String warning =
                    "topic '%s' has a queue with share.ordered=true. Added partitions move keys, so a key's new jobs can overtake its unfinished ones"
                        .formatted(name);
                // Kafka's response has no field for a warning.
                LOG.log(
                    validateOnly ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                    warning);
                orderWarning.accept(warning);
              }
              return result;
            });
  }

  /** False while the groups are unavailable, because topics do not depend on them. */
  private CompletableFuture<Boolean> hasOrderedQueue(String topic) {
    return groups
        .map(running ->
            running.queryQueues(queues -> queues.isOrdered(topic)).exceptionally(_ -> false))
        .orElseGet(() -> now(false));
  }

  /**
   * @param modification tells its argument the entry that it starts from
   */
  private CompletableFuture<Result<TopicDescription>> modify(
      Caller caller,
      AuditAction action,
      String what,
      String name,
      boolean validateOnly,
      Function<Consumer<TopicEntry>, CompletableFuture<Result<TopicEntry>>> modification) {
    var before = new AtomicReference<TopicEntry>();
    return audit.change(
        caller,
        action,
        name,
        validateOnly,
        change ->
            unlessInternal(
                name,
                () ->
                    reported(
                        caller,
                        what,
                        validateOnly,
                        before::get,
                        entry ->
                            change.applied(
                                event -> TopicChangeEvents.describe(event, before.get(), entry)),
                        modification.apply(before::set))));
  }

  /**
   * Deletes the oldest records of some partitions of a topic, up to an offset of each.
   *
   * @param starts at least one, each partition once; an offset below the log start changes nothing,
   *     one above the high watermark is refused
   * @return the log starts now, in the order they were asked for. Refused with {@link
   *     BrokerError#STORAGE_FAILED} after a part was done: the message says which
   */
  public CompletableFuture<Result<List<LogStart>>> deleteRecords(
      Caller caller, String name, List<LogStart> starts, boolean validateOnly) {
    return Futures.map(
        deleteRecords(caller, name, TopicPrecondition.NONE, starts, validateOnly),
        ChangeOutcome::value);
  }

  public CompletableFuture<Result<ChangeOutcome<List<LogStart>>>> deleteRecords(
      Caller caller,
      String name,
      TopicPrecondition expected,
      List<LogStart> starts,
      boolean validateOnly) {
    return withWarnings(
        warnings ->
            audit.change(
                caller,
                AuditAction.TOPIC_DELETE_RECORDS,
                name,
                validateOnly,
                change ->
                    deleteRecords(caller, name, expected, starts, validateOnly, warnings, change)),
        _ -> scheduleWarnings(caller).ofRecordDeletion(name));
  }

  private CompletableFuture<Result<List<LogStart>>> deleteRecords(
      Caller caller,
      String name,
      TopicPrecondition expected,
      List<LogStart> starts,
      boolean validateOnly,
      Consumer<String> warnings,
      Audit.Change change) {
    Supplier<CompletableFuture<Result<List<LogStart>>>> delete =
        () -> {
          Optional<Topic> topic = topics.topic(name);
          if (topic.isEmpty()) {
            return now(Result.refused(Refusal.unknownTopic(name)));
          }
          Optional<Refusal> replaced = expected.checkId(topic.get().entry());
          if (replaced.isPresent()) {
            return Result.refusedFuture(replaced.get());
          }
          Map<String, Long> before = TopicChangeEvents.logStarts(topic.get(), starts);
          CompletableFuture<Result<List<LogStart>>> answer =
              recordDeletion.delete(
                  topic.get(),
                  starts,
                  validateOnly,
                  () ->
                      history
                          .map(kept -> kept.beforeRecordDeletion(topic.get(), warnings))
                          .orElseGet(() -> CompletableFuture.completedFuture(null)));
          if (!validateOnly) {
            answer.thenAccept(outcome -> {
              if (outcome instanceof Result.Done<List<LogStart>>(List<LogStart> done)) {
                log(caller, "trimmed to " + done, topic.get().entry());
              }
            });
          }
          // Also after a refusal, which may have trimmed some partitions.
          return change.isRecorded()
              ? answer.whenComplete((_, _) ->
                  TopicChangeEvents.reportTrim(
                      change, name, before, TopicChangeEvents.logStarts(topic.get(), starts)))
              : answer;
        };
    // Error texts can hold personal data, and the broker needs none of them.
    return name.equals(Topic.JOB_ERRORS) ? delete.get() : unlessInternal(name, delete);
  }

  /**
   * @param change tells its argument if the history cannot undo it in full
   */
  private <T> CompletableFuture<Result<ChangeOutcome<T>>> withWarnings(
      Function<Consumer<String>, CompletableFuture<Result<T>>> change,
      Function<T, List<String>> scheduleWarnings) {
    var undoWarning = new StringBuilder();
    return Futures.map(
        change.apply(undoWarning::append),
        value ->
            new ChangeOutcome<>(
                value, scheduleWarnings.apply(value), undoWarning.toString(), hasHistory()));
  }

  private Result<Boolean> checkLinks(Caller caller, String name, List<SettingChange> changes) {
    return new ScheduleRights(topics, accessOf(caller))
        .check(name, changes)
        .map(Result::<Boolean>refused)
        .orElse(Result.done(true));
  }

  private Access accessOf(Caller caller) {
    return caller.equals(Caller.BROKER) ? Access.UNRESTRICTED : access.apply(caller);
  }

  private <T> CompletableFuture<Result<T>> unlessInternal(
      String name, Supplier<CompletableFuture<Result<T>>> change) {
    boolean internal = topics.topic(name).map(Topic::isInternal).orElse(false);
    return internal
        ? now(
            Result.refused(
                BrokerError.FORBIDDEN,
                "topic '%s' is internal and cannot be changed".formatted(name)))
        : change.get();
  }

  /** Compares identity: an equal value may have undone a concurrent change, and must be logged. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isChange(@Nullable Object before, Object after) {
    return before != after;
  }

  /**
   * Describes the result of a request, and reports it if it changed something.
   *
   * @param before the topic that the change started from; null if success always means a change
   */
  private CompletableFuture<Result<TopicDescription>> reported(
      Caller caller,
      String what,
      boolean validateOnly,
      Supplier<@Nullable TopicEntry> before,
      Consumer<TopicEntry> onChanged,
      CompletableFuture<Result<TopicEntry>> change) {
    return Futures.map(
        change,
        entry -> {
          if (!validateOnly && isChange(before.get(), entry)) {
            log(caller, what, entry);
            onChanged.accept(entry);
          }
          return describe(entry, validateOnly);
        });
  }

  private TopicDescription describe(TopicEntry entry, boolean validateOnly) {
    Optional<Topic> live = validateOnly ? Optional.empty() : topics.topic(entry.id());
    return live.map(this::describe)
        .orElseGet(() -> new TopicDescription(entry, topics.effectiveSettings(entry), List.of()));
  }

  private TopicDescription describe(Topic topic) {
    return new TopicDescription(
        topic.entry(), topics.effectiveSettings(topic.entry()), partitions(topic));
  }

  private static void log(Caller caller, String what, TopicEntry entry) {
    String host = caller.host().isEmpty() ? "the broker" : caller.host();
    LOG.log(
        System.Logger.Level.INFO,
        () ->
            "topic '%s' (id %s, %s, settings %s) was %s by %s at %s"
                .formatted(
                    entry.name(),
                    entry.id(),
                    Counted.of(entry.partitions(), "partition"),
                    entry.own(),
                    what,
                    caller.principal(),
                    host));
  }

  private static <T> CompletableFuture<T> now(T value) {
    return CompletableFuture.completedFuture(value);
  }
}
