package io.minikafka.topic;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.kafkabatch.SchemaPolicy;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.PartitionStores;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates, alters, deletes and restores topics. A change first runs the steps that can fail without
 * lasting effects. It then writes the catalog, the durable list of topics, and finally makes the
 * result visible to topic lookups.
 *
 * <p>The methods are called through {@link ChangeQueue}, which runs one change at a time on the
 * worker executor. They may block.
 */
final class TopicChanges {
  private final PartitionStores stores;
  private final PartitionOpener opener;
  private final TopicCatalog catalog;
  private final CatalogBatch batch;
  private final Published published;
  private final Supplier<UUID> ids;
  private final MetadataLimit memory;
  private final DeletedSchedules deletedSchedules;

  /** The state that lookups see, which {@link Topics} holds. */
  interface Published {
    Registry now();

    int maxSchedules();

    /** Returns a topic's effective settings. */
    PartitionSettings settings(TopicEntry entry);

    void created(Topic topic);

    /**
     * Publishes a changed topic. The future completes when its partitions have the new settings.
     */
    CompletableFuture<Void> changed(Topic before, Topic after);

    /** All partitions have the new settings when the result completes. */
    CompletableFuture<Void> defaultsChanged(DynamicDefaults changed);

    /**
     * Removes the topic. Once this method has returned, the topic's partitions reject appends.
     *
     * @param deleting the catalog's deleted IDs; lookups lose the topics of one write in one step
     */
    CompletableFuture<Void> deleted(Topic topic, Set<UUID> deleting);

    /** Adds the topics and removes {@code replaced}. Lookups see both changes at once. */
    CompletableFuture<Void> restored(List<Topic> topics, Optional<Topic> replaced);
  }

  TopicChanges(
      PartitionStores stores,
      PartitionOpener opener,
      TopicCatalog catalog,
      ChangeQueue queue,
      Published published,
      Supplier<UUID> ids,
      MetadataLimit memory,
      DeletedSchedules deletedSchedules) {
    this.stores = stores;
    this.opener = opener;
    this.catalog = catalog;
    this.batch = new CatalogBatch(catalog, queue);
    this.published = published;
    this.ids = ids;
    this.memory = memory;
    this.deletedSchedules = deletedSchedules;
  }

  /**
   * @param draft the topic to create; its ID is ignored
   */
  CompletableFuture<Result<TopicEntry>> create(TopicEntry draft, boolean validateOnly) {
    Optional<Refusal> error = catalog.unknownOutcome();
    if (error.isEmpty() && published.now().topic(draft.name()).isPresent()) {
      error =
          Optional.of(
              Refusal.of(
                  BrokerError.TOPIC_EXISTS, "topic '%s' already exists".formatted(draft.name())));
    }
    error = error.or(() -> bucketError(TopicSettings.NONE, draft.own()));
    error = error.or(() -> registryError(TopicSettings.NONE, draft));
    error = error.or(() -> formatError(draft.own()));
    error = error.or(() -> finishedError(TopicSettings.NONE, draft));
    error = error.or(() -> scheduleError(draft));
    error = error.or(() -> limitError(draft, 1, draft.partitions()));
    if (error.isPresent() || validateOnly) {
      return now(answer(error, draft));
    }
    TopicEntry entry = new TopicEntry(draft.name(), ids.get(), draft.partitions(), draft.own());
    return open(
        entry,
        0,
        partitions -> {
          published.created(new Topic(entry, published.settings(entry), partitions));
          return now(Result.done(entry));
        });
  }

  /**
   * @param convertible the ID of a topic that may become a schedule
   */
  CompletableFuture<Result<TopicEntry>> alter(
      String name, List<SettingChange> changes, Optional<UUID> convertible, boolean validateOnly) {
    return withTopic(
        name,
        topic ->
            topic
                .entry()
                .own()
                .with(changes)
                .compose(own ->
                    alter(topic, own, convertible.equals(Optional.of(topic.id())), validateOnly)));
  }

  CompletableFuture<Result<TopicEntry>> setPaused(
      String name, boolean paused, boolean validateOnly) {
    return withTopic(
        name, topic -> alter(topic, topic.entry().own().withPaused(paused), false, validateOnly));
  }

  private CompletableFuture<Result<TopicEntry>> alter(
      Topic before, TopicSettings own, boolean mayConvert, boolean validateOnly) {
    TopicEntry entry = before.entry();
    if (own.equals(entry.own())) {
      return now(Result.done(entry));
    }
    TopicEntry changed = new TopicEntry(entry.name(), entry.id(), entry.partitions(), own);
    Optional<Refusal> invalid =
        bucketError(entry.own(), own)
            .or(() -> registryError(entry.own(), changed))
            .or(() -> formatError(own))
            .or(() -> finishedError(entry.own(), changed))
            .or(() ->
                own.isSchedule() && !entry.own().isSchedule()
                    ? ScheduleRules.conversionError(before, batch.pendingTopics(), mayConvert)
                    : Optional.empty())
            .or(() -> scheduleError(changed));
    if (invalid.isPresent() || validateOnly) {
      return now(answer(invalid, changed));
    }
    // This write may use reserved space, so that an operator can shorten retention on a full disk.
    return batch.store(
        content -> content.put(changed),
        error -> {
          if (error.isPresent()) {
            return now(Result.refused(error.get()));
          }
          Topic after = new Topic(changed, published.settings(changed), before.partitions());
          return published.changed(before, after).thenApply(done -> Result.done(changed));
        });
  }

  /**
   * Rejects enabling remote storage without a bucket. A topic that already has the setting, from a
   * backup for example, can still be changed.
   */
  private Optional<Refusal> bucketError(TopicSettings before, TopicSettings after) {
    return after.requiresBucket() && !before.requiresBucket() && stores.coldReader().isEmpty()
        ? Optional.of(
            Refusal.invalid(
                "settings.remote.storage.enable",
                "remote.storage.enable is true, but the broker has no bucket; start it with --bucket"))
        : Optional.empty();
  }

  private Optional<Refusal> scheduleError(TopicEntry entry) {
    Optional<TopicSettings> before =
        published.now().topic(entry.name()).map(old -> old.entry().own());
    return ScheduleRules.check(entry, before, batch::pendingTopics, published.maxSchedules());
  }

  /** The broker's default may compact the topic, which {@link TopicSettings#with} cannot see. */
  private Optional<Refusal> finishedError(TopicSettings before, TopicEntry after) {
    Cleanup cleanup = published.settings(after).store().cleanup();
    boolean isChanged =
        Stream.of(SettingKey.RETENTION_FINISHED_MS, SettingKey.CLEANUP_POLICY)
            .anyMatch(key -> !Objects.equals(before.own().get(key), after.own().own().get(key)));
    return isChanged && cleanup.compacts() && cleanup.finishedMs() >= 0
        ? Optional.of(Refusal.invalid(List.of(TopicSettings.FINISHED_WITH_COMPACTION)))
        : Optional.empty();
  }

  private Optional<Refusal> formatError(TopicSettings settings) {
    int current = stores.meta().formatVersion();
    return settings.own().keySet().stream()
        .flatMap(key -> FormatVersion.check(key.key(), key.formatVersion(), current).stream())
        .findFirst();
  }

  private Optional<Refusal> registryError(TopicSettings before, TopicEntry after) {
    SchemaPolicy policy = published.settings(after).schemas();
    return policy.roles().stream()
        .filter(
            role -> policy.registry().get().isEmpty() && !before.validatedRoles().contains(role))
        .findFirst()
        .map(role -> "confluent.%s.schema.validation".formatted(role))
        .map(key ->
            Refusal.invalid(
                "settings." + key,
                key
                    + " needs the built-in schema registry, which is off because minikafka.schema-registry.url is set"));
  }

  CompletableFuture<Result<TopicEntry>> addPartitions(
      String name, int partitions, boolean validateOnly) {
    return withTopic(name, topic -> addPartitions(topic, partitions, validateOnly));
  }

  private CompletableFuture<Result<TopicEntry>> addPartitions(
      Topic before, int partitions, boolean validateOnly) {
    int present = before.partitions().size();
    if (partitions == present) {
      return now(Result.done(before.entry()));
    }
    TopicEntry entry = new TopicEntry(before.name(), before.id(), partitions, before.entry().own());
    Optional<Refusal> error =
        partitions > present
            ? scheduleError(entry).or(() -> limitError(entry, 0, partitions - present))
            : Optional.of(
                Refusal.invalid(
                    "partitions",
                    "partition count %d must be greater than the current %d; partitions cannot be removed"
                        .formatted(partitions, present)));
    if (error.isPresent() || validateOnly) {
      return now(answer(error, entry));
    }
    return open(
        entry,
        present,
        added -> {
          List<Partition> all = new ArrayList<>(before.partitions());
          all.addAll(added);
          Topic after = new Topic(entry, before.settings(), all);
          return published.changed(before, after).thenApply(done -> Result.done(entry));
        });
  }

  CompletableFuture<Result<DynamicDefaults>> replaceDefaults(
      DynamicDefaults changed, boolean validateOnly) {
    DynamicDefaults current = catalog.content().defaults();
    if (changed.equals(current)) {
      return now(answer(catalog.unknownOutcome(), current));
    }
    Optional<Refusal> error =
        validateOnly
            ? catalog.unknownOutcome()
            : catalog.replaceFromReserve(catalog.content().withDefaults(changed));
    return error.isPresent() || validateOnly
        ? now(answer(error, changed))
        : published.defaultsChanged(changed).thenApply(_ -> Result.done(changed));
  }

  /** A deleted topic whose files must still be removed, outside the {@link ChangeQueue}. */
  record Deleted(TopicEntry entry, CompletableFuture<Void> closed) {}

  CompletableFuture<Result<Deleted>> delete(String name, boolean validateOnly) {
    return withTopic(
        name,
        topic -> {
          if (topic.entry().own().forbidsDeletion()) {
            return Result.refusedFuture(
                BrokerError.TOPIC_DELETION_DISABLED,
                "topic '%s' is protected from deletion; first set its config deletion.protection.enable to false"
                    .formatted(name));
          }
          if (validateOnly) {
            CompletableFuture<Void> nothing = CompletableFuture.completedFuture(null);
            return now(Result.done(new Deleted(topic.entry(), nothing)));
          }
          deletedSchedules.beforeDeletion(topic.entry());
          return batch.store(
              content -> content.delete(topic.entry()),
              error -> now(publishDeletion(topic, error)));
        });
  }

  private Result<Deleted> publishDeletion(Topic topic, Optional<Refusal> error) {
    if (error.isEmpty()) {
      return Result.done(
          new Deleted(topic.entry(), published.deleted(topic, catalog.content().deleting())));
    }
    if (catalog.unknownOutcome().isPresent()) {
      // The failed write may have reached the disk. The next startup would then delete the topic,
      // so stop acknowledging its appends.
      var _ = published.deleted(topic, Set.of());
    }
    return Result.refused(error.get());
  }

  /** See {@link StagedTopics#reserve}. */
  Result<TopicEntry> reserve(TopicEntry saved, Predicate<UUID> isUnused) {
    Set<UUID> taken = catalog.content().ids();
    Optional<UUID> id =
        TopicIds.forRestoreOf(saved.id())
            .filter(isUnused)
            .filter(one -> !taken.contains(one))
            .findFirst();
    if (id.isEmpty()) {
      return Result.refused(
          BrokerError.LIMIT_REACHED,
          "a topic can be restored 32 times; delete unused copies, wait until they have left the history, and restart the broker");
    }
    return answer(
        limitError(saved, 1, saved.partitions())
            .or(() -> catalog.replace(catalog.content().edited(next -> next.reserve(id.get())))),
        new TopicEntry(saved.name(), id.get(), saved.partitions(), saved.own()));
  }

  boolean isReserved(UUID id) {
    return catalog.unknownOutcome().isEmpty() && catalog.content().deleting().contains(id);
  }

  Optional<Refusal> checkRestore(List<TopicEntry> entries, Optional<TopicEntry> replaced) {
    for (TopicEntry entry : entries) {
      Optional<TopicEntry> expected = replaced.filter(old -> old.name().equals(entry.name()));
      if (!published.now().topic(entry.name()).map(Topic::entry).equals(expected)) {
        return Optional.of(
            Refusal.of(
                BrokerError.STATE_MOVED,
                "topic '%s' was created or changed during the restore; run it again"
                    .formatted(entry.name())));
      }
    }
    int partitions =
        entries.stream().mapToInt(TopicEntry::partitions).sum()
            - replaced.map(TopicEntry::partitions).orElse(0);
    return catalog
        .unknownOutcome()
        .or(() -> limitError(entries.getFirst(), 1, partitions))
        .or(() -> restoredScheduleError(entries.getFirst()));
  }

  Optional<Refusal> restoredScheduleError(TopicEntry entry) {
    return ScheduleRules.restoreError(entry, batch.pendingTopics(), published.maxSchedules());
  }

  /**
   * Stores and publishes the restored topics. Call {@link #checkRestore} first. The returned future
   * completes when the replaced topic is closed.
   */
  Result<CompletableFuture<Void>> restore(List<Topic> topics, Optional<TopicEntry> replaced) {
    CatalogContent next =
        catalog
            .content()
            .edited(content -> {
              replaced.ifPresent(content::delete);
              topics.forEach(topic -> content.forget(topic.id()));
              topics.forEach(topic -> content.put(topic.entry()));
            });
    Optional<Topic> old = replaced.flatMap(entry -> published.now().topic(entry.id()));
    Optional<Refusal> error = catalog.replace(next);
    if (error.isEmpty()) {
      return Result.done(published.restored(topics, old));
    }
    if (catalog.unknownOutcome().isPresent() && old.isPresent()) {
      // The failed write may have reached the disk. The next startup would then delete the old
      // topic, so stop acknowledging its appends.
      var _ = published.deleted(old.get(), Set.of());
    }
    return Result.refused(error.get());
  }

  /** Removes a topic's ID from the catalog after its files are deleted. */
  CompletableFuture<Result<UUID>> forget(UUID gone) {
    return batch.store(content -> content.forget(gone), error -> now(answer(error, gone)));
  }

  private CompletableFuture<Result<TopicEntry>> open(
      TopicEntry entry,
      int from,
      Function<List<Partition>, CompletableFuture<Result<TopicEntry>>> whenDurable) {
    return openPartitions(entry, from, published.settings(entry))
        .thenCompose(outcome ->
            outcome.compose(partitions ->
                batch.store(
                    content -> content.put(entry),
                    from == 0 ? 1 : 0,
                    partitions.size(),
                    error ->
                        error.isEmpty()
                            ? whenDurable.apply(partitions)
                            : PartitionOpener.close(partitions)
                                .handle((_, _) -> Result.refused(error.get())))));
  }

  CompletableFuture<Result<List<Partition>>> openPartitions(
      TopicEntry entry, int from, PartitionSettings settings) {
    List<PartitionOpener.OpenRequest> requests =
        IntStream.range(from, entry.partitions())
            .mapToObj(number ->
                new PartitionOpener.OpenRequest(new PartitionId(entry.id(), number), settings))
            .toList();
    return opener
        .open(requests, new AtomicInteger(), () -> false)
        .thenApply(Result::done)
        .exceptionally(failure -> Result.refused(openError(failure)));
  }

  private <T> CompletableFuture<Result<T>> withTopic(
      String name, Function<Topic, CompletableFuture<Result<T>>> change) {
    Optional<Refusal> unsure = catalog.unknownOutcome();
    if (unsure.isPresent()) {
      return now(Result.refused(unsure.get()));
    }
    return published
        .now()
        .topic(name)
        .map(change)
        .orElseGet(() -> now(Result.refused(Refusal.unknownTopic(name))));
  }

  private Optional<Refusal> limitError(TopicEntry entry, int newTopics, int newPartitions) {
    int topics = published.now().topics().size() + batch.newTopics() + newTopics;
    long partitions = published.now().partitions() + batch.newPartitions() + newPartitions;
    return memory
        .error(topics, partitions)
        .filter(error -> !entry.isInternal())
        .or(() -> stores.limitError(partitions))
        .map(limit -> Refusal.of(BrokerError.LIMIT_REACHED, limit));
  }

  private static Refusal openError(Throwable failure) {
    Throwable cause = Futures.cause(failure);
    BrokerError code =
        switch (cause) {
          case OpenFileLimitException e -> BrokerError.LIMIT_REACHED;
          case DiskFullException e -> BrokerError.DISK_FULL;
          default -> BrokerError.STORAGE_FAILED;
        };
    String reason = String.valueOf(cause.getMessage());
    return Refusal.of(
        code, "the partitions could not be opened (%s); nothing was changed".formatted(reason));
  }

  private static <T> Result<T> answer(Optional<Refusal> error, T value) {
    return error.<Result<T>>map(Result::refused).orElseGet(() -> Result.done(value));
  }

  private static <T> CompletableFuture<T> now(T value) {
    return CompletableFuture.completedFuture(value);
  }
}
