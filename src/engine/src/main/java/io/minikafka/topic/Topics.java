package io.minikafka.topic;

import io.minikafka.Names;
import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.directory.Backup;
import io.minikafka.kafkabatch.SchemaIds;
import io.minikafka.kafkabatch.SchemaPolicy;
import io.minikafka.limit.Holder;
import io.minikafka.limit.NameFamily;
import io.minikafka.limit.SharedLimit;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.PartitionStores;
import io.minikafka.partition.StoreSettings;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.serde.Role;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the broker's topics and their open partitions.
 *
 * <p><b>Lifecycle.</b> Call {@link #start} once. It reads the catalog (the stored list of topics),
 * sets aside files that belong to no topic, opens every partition and resumes interrupted
 * deletions. Lookups and changes work only after that. Call {@link #close} once to close every
 * partition, and then close the {@link PartitionStores}.
 *
 * <p><b>Lookups</b> run on any thread without a lock. They see the latest published snapshot, never
 * a partial change.
 *
 * <p><b>Changes</b> can be requested on any thread, and return a future immediately. They run one
 * at a time on the worker executor, which may have a single thread. Queued changes to different
 * topics share a catalog write. A change is durable and visible before its future completes.
 * Cancelling the future withdraws a change that has not started. A no-op change writes nothing, and
 * returns the existing object, not a copy.
 *
 * <p><b>Errors.</b> A rejected change completes with {@link Result.Refused}. Exceptional completion
 * indicates a bug, except for {@link #start} and {@link #close}.
 */
public final class Topics {
  private static final System.Logger LOG = System.getLogger(Topics.class.getName());

  private static final Cleanup NEWEST_OF_EACH_KEY =
      new Cleanup(
          CleanupPolicy.COMPACT,
          Cleanup.DEFAULT.deleteRetentionMs(),
          Cleanup.DEFAULT.minDirtyRatio(),
          Cleanup.DEFAULT.minLagMs());

  private final AtomicLong deletedCount = new AtomicLong();
  private final PartitionStores stores;
  private final PartitionSettings defaults;
  private final Supplier<UUID> ids;
  private final TopicListener listener;
  private final PartitionOpener opener;
  private final ChangeQueue queue;
  private final Deletions deletions;
  private final StagedTopics staged;
  private final MetadataLimit memory;
  private final DeletedSchedules deletedSchedules;
  private final long metadataBytes;
  private final boolean acceptMissingCatalog;
  private final int maxBatchBytes;
  private volatile LongSupplier sharedBytes = () -> 0;
  private volatile int maxSchedules = Integer.MAX_VALUE;
  private final AtomicInteger opened = new AtomicInteger();

  private final AtomicReference<Optional<SchemaIds>> schemaIds =
      new AtomicReference<>(Optional.empty());

  /**
   * All topics' settings share this one supplier. Suppliers are compared by identity, so a new one
   * would make unchanged settings look different.
   */
  private final Supplier<Optional<SchemaIds>> schemaRegistry = schemaIds::get;

  // Written only by the change that the queue is currently running.
  private volatile Registry registry = Registry.EMPTY;
  private volatile Map<UUID, String> recovering = Map.of();
  private volatile DynamicDefaults dynamicDefaults = DynamicDefaults.NONE;
  private volatile int total;

  /** Present from start to close. */
  private volatile Optional<TopicChanges> changes = Optional.empty();

  /** Written only by {@link #close}. */
  private volatile boolean stopping;

  /**
   * @param defaults the startup defaults for topic settings
   * @param ids generates topic IDs that never repeat
   */
  public Topics(
      PartitionStores stores,
      PartitionSettings defaults,
      Partition.Dependencies dependencies,
      Supplier<UUID> ids,
      StartOptions start,
      TopicListener listener) {
    this.stores = stores;
    this.defaults = defaults;
    this.ids = ids;
    this.listener = listener;
    this.opener =
        new PartitionOpener(stores, dependencies, listener::onVisible, start.parallelOpens);
    this.acceptMissingCatalog = start.acceptMissingCatalog;
    this.maxBatchBytes = start.maxBatchBytes;
    this.metadataBytes = start.metadataBytes;
    this.memory = new MetadataLimit(() -> start.metadataBytes - sharedBytes.getAsLong());
    this.deletedSchedules = new DeletedSchedules(stores.meta());
    this.queue = new ChangeQueue(dependencies.worker());
    this.deletions = new Deletions(stores, dependencies.worker(), this::forget, () -> stopping);
    this.staged = new StagedTopics(this, deletions, dependencies.worker());
  }

  /**
   * The startup options.
   *
   * @param parallelOpens the number of partitions to recover concurrently
   * @param acceptMissingCatalog whether to set aside all topic data and start without topics if the
   *     catalog is missing
   * @param metadataBytes the heap for topics and partitions; see {@link MetadataLimit}
   * @param maxBatchBytes the largest batch that a request can carry; caps max.message.bytes
   */
  public record StartOptions(
      int parallelOpens, boolean acceptMissingCatalog, long metadataBytes, int maxBatchBytes) {}

  /** The progress of {@link #start}, in partitions. */
  public record Progress(int opened, int total) {}

  /** Counts the deleted topics since the start, and the calls of {@link #countRecordDeletion}. */
  public long deletions() {
    return deletedCount.get();
  }

  /** Call before a request deletes records, or lowers their retention. */
  public void countRecordDeletion() {
    deletedCount.incrementAndGet();
  }

  public Progress progress() {
    return new Progress(opened.get(), total);
  }

  /**
   * Opens every partition. If that fails, none stays open, and the future fails with an {@link
   * IOException} whose message is for the operator.
   */
  public CompletableFuture<Void> start() {
    return queue.submit(() -> {
      try {
        return open(TopicCatalog.open(stores.meta()));
      } catch (IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    });
  }

  private CompletableFuture<Void> open(TopicCatalog catalog) throws IOException {
    if (catalog.isMissing()) {
      new MissingCatalog(stores, catalog).begin(acceptMissingCatalog);
    }
    deletedSchedules.load();
    dynamicDefaults = catalog.content().defaults();
    if (!dynamicDefaults.isEmpty()) {
      LOG.log(
          System.Logger.Level.INFO,
          "Dynamic topic defaults override the startup settings: " + dynamicDefaults);
    }
    List<TopicEntry> entries = List.copyOf(catalog.content().topics().values());
    List<PartitionOpener.OpenRequest> requests =
        entries.stream().flatMap(this::partitionsOf).toList();
    total = requests.size();
    Optional<String> limit = stores.limitError(total);
    if (limit.isPresent()) {
      throw new IOException("the topics of this data directory cannot be opened: " + limit.get());
    }
    memory
        .error(entries.size(), total)
        .ifPresent(
            error -> LOG.log(System.Logger.Level.WARNING, "Opening all topics, but " + error));
    recovering = entries.stream().collect(Collectors.toMap(TopicEntry::id, TopicEntry::name));
    stores.setAsideUnknown(catalog.content().ids());
    return opener
        .open(requests, opened, () -> stopping)
        .thenAccept(partitions -> {
          int from = 0;
          Stream.Builder<Topic> topics = Stream.builder();
          for (TopicEntry entry : entries) {
            int to = from + entry.partitions();
            topics.add(new Topic(entry, settings(entry), partitions.subList(from, to)));
            from = to;
          }
          registry = Registry.of(topics.build().toList());
          recovering = Map.of();
          changes =
              Optional.of(
                  new TopicChanges(
                      stores,
                      opener,
                      catalog,
                      queue,
                      new Publisher(),
                      ids,
                      memory,
                      deletedSchedules));
          deletions.resume(catalog.content().deleting());
        });
  }

  private Stream<PartitionOpener.OpenRequest> partitionsOf(TopicEntry entry) {
    PartitionSettings settings = settings(entry);
    return IntStream.range(0, entry.partitions())
        .mapToObj(number ->
            new PartitionOpener.OpenRequest(new PartitionId(entry.id(), number), settings));
  }

  public Optional<Topic> topic(String name) {
    return registry.topic(name);
  }

  public Optional<Topic> topic(UUID id) {
    return registry.topic(id);
  }

  /** Returns the format version of the data directory. Never blocks. */
  public int formatVersion() {
    return stores.meta().formatVersion();
  }

  /** Returns a topic's name, even during recovery, or empty if the topic is unknown or deleted. */
  public Optional<String> nameOf(UUID id) {
    return registry.topic(id).map(Topic::name).or(() -> Optional.ofNullable(recovering.get(id)));
  }

  public Optional<Partition> partition(TopicPartition partition) {
    return registry
        .topic(partition.topic())
        .flatMap(topic -> topic.partition(partition.partition()));
  }

  public Optional<Partition> partition(PartitionId partition) {
    return registry
        .topic(partition.topicId())
        .flatMap(topic -> topic.partition(partition.partition()));
  }

  /** Returns all topics, including internal ones, sorted by name. */
  public List<Topic> topics() {
    return registry.topics();
  }

  /** Returns the topics that are schedules, sorted by name, without a scan of all topics. */
  public List<Topic> schedules() {
    return registry.schedules();
  }

  /** Counts another component's memory against the heap limit for new topics and partitions. */
  public void shareMemoryWith(LongSupplier usedBytes) {
    sharedBytes = usedBytes;
  }

  /** Returns the used fraction of the heap limit that topics, partitions and schemas share. */
  public double memoryUsage() {
    return (double) (memoryBytes() + sharedBytes.getAsLong()) / (double) metadataBytes;
  }

  /** The family of topic names with the most partitions. */
  public Holder largestHolder() {
    return NameFamily.largest(topics(), Topic::name, topic -> topic.partitions().size())
        .asHolder(SharedLimit.PARTITIONS, "the memory limit, or ulimit -n");
  }

  /** The estimated heap use of all topics and their partitions. */
  public long memoryBytes() {
    Registry now = registry;
    return MetadataLimit.bytes(now.topics().size(), now.partitions());
  }

  /**
   * Returns the defaults for a topic. Internal topics default to compaction and flush policy {@code
   * commit}, regardless of the broker's settings.
   */
  private PartitionSettings defaultsOf(TopicEntry entry) {
    return defaultsOf(entry, defaults);
  }

  private PartitionSettings defaultsOf(TopicEntry entry, PartitionSettings startup) {
    if (!entry.isInternal()) {
      return dynamicDefaults.over(startup);
    }
    StoreSettings store = defaults.store();
    return new PartitionSettings(
        new StoreSettings(
            store.segmentBytes(),
            store.segmentMs(),
            store.indexIntervalBytes(),
            -1,
            -1,
            FlushPolicy.COMMIT,
            store.flushIntervalMs(),
            NEWEST_OF_EACH_KEY,
            true),
        defaults.maxMessageBytes());
  }

  /** See {@link io.minikafka.partition.DefaultRetention}. */
  public Optional<StoreSettings> settingsUnder(UUID id, UnaryOperator<StoreSettings> change) {
    var startup = new PartitionSettings(change.apply(defaults.store()), defaults.maxMessageBytes());
    return topic(id)
        .map(topic -> topic.entry().own().over(defaultsOf(topic.entry(), startup)).store());
  }

  /** The topic defaults that the broker was started with. */
  public PartitionSettings startupDefaults() {
    return defaults;
  }

  /** See {@link PartitionStores#coldReader}. */
  public Optional<Executor> coldReader() {
    return stores.coldReader();
  }

  public DynamicDefaults dynamicDefaults() {
    return dynamicDefaults;
  }

  /** Changes dynamic defaults, all or none, and applies them to the existing topics. */
  public CompletableFuture<Result<DynamicDefaults>> alterDefaults(
      DynamicDefaults.Scope scope, List<SettingChange> settings, boolean validateOnly) {
    return alterDefaults(scope, settings, validateOnly, _ -> {});
  }

  /**
   * @param before receives the defaults as they were before the change
   */
  public CompletableFuture<Result<DynamicDefaults>> alterDefaults(
      DynamicDefaults.Scope scope,
      List<SettingChange> settings,
      boolean validateOnly,
      Consumer<DynamicDefaults> before) {
    return change(running -> {
      before.accept(dynamicDefaults);
      return dynamicDefaults
          .with(scope, settings)
          .compose(changed -> running.replaceDefaults(changed, validateOnly));
    });
  }

  public StagedTopics staged() {
    return staged;
  }

  /** The settings that a topic with this entry gets under the current defaults. */
  public PartitionSettings settings(TopicEntry entry) {
    PartitionSettings wanted = entry.own().over(defaultsOf(entry));
    // The request size does not cap an internal topic's batches, because the broker writes them
    // directly.
    if (entry.isInternal()) {
      return wanted;
    }
    Set<Role> validated = entry.own().validatedRoles();
    return new PartitionSettings(
        wanted.store(),
        Math.min(wanted.maxMessageBytes(), maxBatchBytes),
        wanted.timestamps(),
        validated.isEmpty()
            ? SchemaPolicy.NONE
            : new SchemaPolicy(entry.name(), validated, schemaRegistry));
  }

  /**
   * Supplies the registered schemas for validating records. Without this call, no topic can turn
   * validation on, and a topic that already has validation on rejects records.
   */
  public void validateSchemasWith(SchemaIds registered) {
    schemaIds.set(Optional.of(registered));
  }

  /** Empty unless a topic with this name is a schedule with a target. */
  public Optional<String> scheduleTarget(String name) {
    return topic(name).flatMap(topic -> topic.entry().own().scheduleTarget());
  }

  /** Whether the last topic of this name was a schedule. See {@link DeletedSchedules}. */
  public boolean wasSchedule(String name) {
    return deletedSchedules.contains(name);
  }

  /** Sets how many schedules may have a target. Existing ones are not affected. */
  public void limitSchedules(int limit) {
    maxSchedules = limit;
  }

  /** The settings that apply to a topic, after defaults and caps. */
  public List<TopicSettings.EffectiveSetting> effectiveSettings(TopicEntry entry) {
    PartitionSettings wanted = settings(entry);
    // A cluster's partitions fsync every append, whatever flush.policy says.
    Optional<Partition> live = topic(entry.id()).flatMap(topic -> topic.partition(0));
    return entry
        .own()
        .effectiveSettings(
            live.map(first -> first.effective(wanted)).orElse(wanted), coldReader().isPresent());
  }

  /**
   * Creates a topic for a client.
   *
   * @param partitions the requested count, which {@link Names#partitionCountError} validates
   * @return the new entry, whose ID is all zeros with {@code validateOnly}
   */
  public CompletableFuture<Result<TopicEntry>> create(
      String name, long partitions, List<SettingChange> settings, boolean validateOnly) {
    return TopicDraft.of(name, partitions, settings)
        .compose(draft -> change(name, running -> running.create(draft, validateOnly)));
  }

  /**
   * Creates an internal topic. An existing one is left unchanged.
   *
   * @throws IllegalArgumentException if the name is not internal
   */
  public CompletableFuture<Result<TopicEntry>> ensureInternal(
      String name, int partitions, List<SettingChange> settings) {
    return TopicDraft.internal(name, partitions, settings)
        .compose(draft ->
            change(
                name,
                running ->
                    topic(name)
                        .map(there -> CompletableFuture.completedFuture(Result.done(there.entry())))
                        .orElseGet(() -> running.create(draft, false))));
  }

  /** Changes a topic's settings atomically. */
  public CompletableFuture<Result<TopicEntry>> alter(
      String name, List<SettingChange> settings, boolean validateOnly) {
    return alter(name, TopicPrecondition.NONE, settings, Optional.empty(), validateOnly, _ -> {});
  }

  /**
   * @param convertible the ID of an ordinary topic that may become a schedule; the caller has
   *     checked its records and its groups
   * @param before receives the topic's entry as it was before the change
   */
  public CompletableFuture<Result<TopicEntry>> alter(
      String name,
      TopicPrecondition expected,
      List<SettingChange> settings,
      Optional<UUID> convertible,
      boolean validateOnly,
      Consumer<TopicEntry> before) {
    return change(
        name,
        running -> {
          topic(name).map(Topic::entry).ifPresent(before);
          return check(name, expected)
              .compose(_ -> running.alter(name, settings, convertible, validateOnly));
        });
  }

  /** Call it inside the change. An unknown topic passes, because the change reports that itself. */
  private Result<String> check(String name, TopicPrecondition expected) {
    return topic(name)
        .map(Topic::entry)
        .flatMap(entry ->
            expected.checkId(entry).or(() -> expected.checkSettings(effectiveSettings(entry))))
        .map(Result::<String>refused)
        .orElse(Result.done(name));
  }

  /**
   * Pauses or resumes a schedule. It has no effect on another topic.
   *
   * @param before receives the topic's entry as it was before the change
   */
  public CompletableFuture<Result<TopicEntry>> setPaused(
      String name,
      TopicPrecondition expected,
      boolean paused,
      boolean validateOnly,
      Consumer<TopicEntry> before) {
    return change(
        name,
        running -> {
          topic(name).map(Topic::entry).ifPresent(before);
          return check(name, expected).compose(_ -> running.setPaused(name, paused, validateOnly));
        });
  }

  /**
   * Adds partitions to a topic.
   *
   * @param partitions the new total
   */
  public CompletableFuture<Result<TopicEntry>> addPartitions(
      String name, long partitions, boolean validateOnly) {
    return addPartitions(name, TopicPrecondition.NONE, partitions, validateOnly, _ -> {});
  }

  /**
   * @param before receives the topic's entry as it was before the change
   */
  public CompletableFuture<Result<TopicEntry>> addPartitions(
      String name,
      TopicPrecondition expected,
      long partitions,
      boolean validateOnly,
      Consumer<TopicEntry> before) {
    return Names.partitionCountError(partitions)
        .map(error ->
            CompletableFuture.completedFuture(
                Result.<TopicEntry>refused(Refusal.invalid("partitions", error))))
        .orElseGet(() ->
            change(
                name,
                running -> {
                  topic(name).map(Topic::entry).ifPresent(before);
                  return check(name, expected)
                      .compose(_ -> running.addPartitions(name, (int) partitions, validateOnly));
                }));
  }

  /**
   * Removes a topic from the catalog and from lookups, and then deletes its files. If the files
   * cannot be deleted, the call still succeeds and the next startup retries.
   */
  public CompletableFuture<Result<TopicEntry>> delete(String name, boolean validateOnly) {
    return delete(name, TopicPrecondition.NONE, validateOnly);
  }

  public CompletableFuture<Result<TopicEntry>> delete(
      String name, TopicPrecondition expected, boolean validateOnly) {
    return finishDeletion(
        change(
            name,
            running -> check(name, expected).compose(_ -> running.delete(name, validateOnly))),
        validateOnly);
  }

  /** Deletes the non-internal topic with this id, and never a later topic of the same name. */
  public CompletableFuture<Result<TopicEntry>> delete(UUID id) {
    String name = nameOf(id).orElse("");
    return finishDeletion(
        change(
            name,
            running ->
                topic(name)
                    .filter(topic -> topic.id().equals(id) && !topic.isInternal())
                    .map(topic -> running.delete(topic.name(), false))
                    .orElseGet(() ->
                        Result.refusedFuture(BrokerError.UNKNOWN_TOPIC, "no topic has this id"))),
        false);
  }

  private CompletableFuture<Result<TopicEntry>> finishDeletion(
      CompletableFuture<Result<TopicChanges.Deleted>> gone, boolean validateOnly) {
    CompletableFuture<Result<TopicEntry>> answer = new CompletableFuture<>();
    Futures.propagateCancellation(answer, gone);
    gone.thenCompose(outcome ->
            outcome.compose(deleted ->
                (validateOnly
                        ? deleted.closed()
                        : deletions.delete(deleted.entry().id(), deleted.closed()))
                    .thenApply(done -> Result.done(deleted.entry()))))
        .whenComplete((outcome, failure) -> {
          if (failure == null) {
            answer.complete(outcome);
          } else {
            answer.completeExceptionally(Futures.cause(failure));
          }
        });
    return answer;
  }

  /** Takes a snapshot of the partitions' stored data, given all topics' names. Blocks. */
  public interface Snapshotter<T> {
    T take(Map<UUID, String> topics) throws IOException;
  }

  public CompletableFuture<Result<Backup>> backup() {
    return betweenChanges(stores::backup);
  }

  /**
   * Takes a snapshot while no topic change is running, so that the snapshot's catalog matches its
   * logs.
   */
  public <T> CompletableFuture<Result<T>> betweenChanges(Snapshotter<T> snapshotter) {
    return change(_ -> CompletableFuture.completedFuture(takeSnapshot(snapshotter)));
  }

  private <T> Result<T> takeSnapshot(Snapshotter<T> snapshotter) {
    try {
      return Result.done(
          snapshotter.take(topics().stream().collect(Collectors.toMap(Topic::id, Topic::name))));
    } catch (IOException e) {
      return Result.refused(
          BrokerError.STORAGE_FAILED, "cannot take a snapshot: " + e.getMessage());
    }
  }

  private CompletableFuture<Result<UUID>> forget(UUID gone) {
    return change(gone.toString(), running -> running.forget(gone));
  }

  <T> CompletableFuture<Result<T>> change(
      Function<TopicChanges, CompletableFuture<Result<T>>> work) {
    return change(null, work);
  }

  private <T> CompletableFuture<Result<T>> change(
      @Nullable String topic, Function<TopicChanges, CompletableFuture<Result<T>>> work) {
    return queue.submit(
        topic,
        () ->
            changes
                .map(work)
                .orElseGet(() ->
                    Result.refusedFuture(
                        BrokerError.SHUTTING_DOWN, "the broker is starting or stopping")));
  }

  /**
   * Rejects later changes, makes all partitions durable and closes them.
   *
   * @return a future that completes when this object no longer uses the stores; it fails if a
   *     partition did not close cleanly
   */
  public CompletableFuture<Void> close() {
    stopping = true;
    return queue.submit(() -> {
      changes = Optional.empty();
      Stream<CompletableFuture<?>> closing =
          Stream.concat(
                  registry.topics().stream().flatMap(topic -> topic.partitions().stream()),
                  staged.partitions())
              .map(partition ->
                  partition.close(BrokerError.SHUTTING_DOWN, "the broker is shutting down"));
      return CompletableFuture.allOf(
          Stream.concat(closing, deletions.inFlight()).toArray(CompletableFuture<?>[]::new));
    });
  }

  /** Publishes changes to lookups, partitions and the listener. */
  private final class Publisher implements TopicChanges.Published {
    @Override
    public int maxSchedules() {
      return maxSchedules;
    }

    @Override
    public Registry now() {
      return registry;
    }

    @Override
    public PartitionSettings settings(TopicEntry entry) {
      return Topics.this.settings(entry);
    }

    @Override
    public void created(Topic topic) {
      registry = registry.with(topic);
      listener.onCreated(topic);
    }

    @Override
    public CompletableFuture<Void> changed(Topic before, Topic after) {
      registry = registry.with(after);
      return reconfigure(before, after);
    }

    @Override
    public CompletableFuture<Void> defaultsChanged(DynamicDefaults changed) {
      dynamicDefaults = changed;
      List<Topic> before = registry.topics();
      List<Topic> after =
          before.stream()
              .map(topic -> new Topic(topic.entry(), settings(topic.entry()), topic.partitions()))
              .toList();
      registry = Registry.of(after);
      return CompletableFuture.allOf(
          IntStream.range(0, before.size())
              .mapToObj(i -> reconfigure(before.get(i), after.get(i)))
              .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> reconfigure(Topic before, Topic after) {
      listener.onChanged(before, after);
      if (after.settings().equals(before.settings())) {
        return CompletableFuture.completedFuture(null);
      }
      return CompletableFuture.allOf(
          before.partitions().stream()
              .map(partition -> partition.configure(after.settings()))
              .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public CompletableFuture<Void> deleted(Topic topic, Set<UUID> deleting) {
      deletedCount.incrementAndGet();
      if (registry.topic(topic.id()).isPresent()) {
        registry = registry.without(topic, deleting);
      }
      return close(topic);
    }

    @Override
    public CompletableFuture<Void> restored(List<Topic> topics, Optional<Topic> replaced) {
      Registry next = replaced.map(old -> registry.without(old, Set.of())).orElse(registry);
      for (Topic topic : topics) {
        next = next.with(topic);
      }
      registry = next;
      CompletableFuture<Void> closed =
          replaced.map(this::close).orElseGet(() -> CompletableFuture.completedFuture(null));
      topics.forEach(listener::onCreated);
      return closed;
    }

    private CompletableFuture<Void> close(Topic topic) {
      staged.markUsed(topic.id());
      String message = "topic '%s' was deleted".formatted(topic.name());
      CompletableFuture<?>[] closing =
          topic.partitions().stream()
              .map(partition -> partition.close(BrokerError.UNKNOWN_TOPIC, message))
              .toArray(CompletableFuture<?>[]::new);
      listener.onDeleted(topic);
      return CompletableFuture.allOf(closing);
    }
  }
}
