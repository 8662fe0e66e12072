package io.minikafka.topic;

import io.minikafka.TopicIds;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.Tiering;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The topics that are being restored, which no client sees yet.
 *
 * <ol>
 *   <li>{@link #reserve} lists a new ID in the catalog as being deleted. After a crash, the next
 *       start therefore deletes whatever the caller has written under that ID.
 *   <li>{@link #open} opens the partitions, without retention and compaction.
 *   <li>{@link #publish} lists the topic in the catalog. That one write is the commit.
 * </ol>
 *
 * <p>Each step is one change of the {@link ChangeQueue}. Thread-safe.
 */
public final class StagedTopics {
  private final Topics topics;
  private final Deletions deletions;
  private final Executor worker;
  private final Map<UUID, List<Partition>> open = new ConcurrentHashMap<>();

  /**
   * IDs that may have writes in the journal. A restart would replay those writes into a topic that
   * reused the ID.
   */
  private final Set<UUID> usedIds = ConcurrentHashMap.newKeySet();

  StagedTopics(Topics topics, Deletions deletions, Executor worker) {
    this.topics = topics;
    this.deletions = deletions;
    this.worker = worker;
  }

  /** Keeps an ID that has been written to from being reserved again. */
  public void markUsed(UUID id) {
    if (TopicIds.isRestored(id)) {
      usedIds.add(id);
    }
  }

  /** Checks the limit of schedules before anything is staged. {@link #publish} checks it again. */
  public CompletableFuture<Result<TopicEntry>> checkSchedule(TopicEntry draft) {
    return topics.change(running ->
        CompletableFuture.completedFuture(
            running
                .restoredScheduleError(draft)
                .<Result<TopicEntry>>map(Result::refused)
                .orElse(Result.done(draft))));
  }

  /**
   * Reserves a new topic ID that is not in {@code avoided}. Returns a copy of {@code saved}, the
   * entry of the topic to restore, with the new ID.
   */
  public CompletableFuture<Result<TopicEntry>> reserve(TopicEntry saved, Set<UUID> avoided) {
    return topics.change(running ->
        CompletableFuture.completedFuture(
            running.reserve(saved, id -> !usedIds.contains(id) && !avoided.contains(id))));
  }

  public CompletableFuture<Result<List<Partition>>> open(TopicEntry reserved) {
    PartitionSettings wanted = topics.settings(reserved);
    var keepAll = new Cleanup(CleanupPolicy.NONE, 0, 1, 0);
    var settings =
        new PartitionSettings(
            wanted.store().withCleanup(keepAll).withTiering(new Tiering(false, -1, -1)),
            wanted.maxMessageBytes());
    return topics.change(running ->
        running
            .openPartitions(reserved, 0, settings)
            .thenApply(result ->
                result.map(partitions -> {
                  open.put(reserved.id(), partitions);
                  return partitions;
                })));
  }

  /**
   * Atomically makes the opened topics visible and deletes {@code replaced}.
   *
   * @param beforeCommit the caller's last chance to reject the restore; no topic changes while it
   *     runs
   */
  public CompletableFuture<Result<List<Topic>>> publish(
      List<TopicEntry> entries,
      Optional<TopicEntry> replaced,
      Supplier<CompletableFuture<Optional<Refusal>>> beforeCommit) {
    return topics.change(running -> {
      Optional<Refusal> error = running.checkRestore(entries, replaced);
      return error.isPresent()
          ? Result.refusedFuture(error.get())
          : beforeCommit
              .get()
              .thenComposeAsync(
                  refused ->
                      refused.isPresent()
                          ? Result.refusedFuture(refused.get())
                          : commit(running, entries, replaced),
                  worker);
    });
  }

  private CompletableFuture<Result<List<Topic>>> commit(
      TopicChanges running, List<TopicEntry> entries, Optional<TopicEntry> replaced) {
    List<Topic> restored =
        entries.stream()
            .map(entry ->
                new Topic(
                    entry, topics.settings(entry), Objects.requireNonNull(open.get(entry.id()))))
            .toList();
    return running
        .restore(restored, replaced)
        .compose(closed -> {
          entries.forEach(entry -> open.remove(entry.id()));
          replaced.ifPresent(old -> {
            var _ = deletions.delete(old.id(), closed);
          });
          return CompletableFuture.allOf(
                  restored.stream()
                      .flatMap(topic ->
                          topic.partitions().stream().map(one -> one.configure(topic.settings())))
                      .toArray(CompletableFuture<?>[]::new))
              .thenApply(_ -> Result.done(restored));
        });
  }

  /**
   * Returns whether the ID is still reserved. The result is false if the topic was published, or a
   * failed catalog write may have published it.
   */
  public CompletableFuture<Boolean> isReserved(UUID id) {
    return topics
        .change(running -> CompletableFuture.completedFuture(Result.done(running.isReserved(id))))
        .thenApply(Result.done(true)::equals);
  }

  /** Deletes an unpublished topic. Does nothing unless {@link #isReserved} is true for its ID. */
  public CompletableFuture<Void> discard(UUID id) {
    var deleted = new AtomicReference<>(CompletableFuture.<Void>completedFuture(null));
    return topics
        .change(running -> {
          if (running.isReserved(id)) {
            List<Partition> partitions = Objects.requireNonNullElse(open.remove(id), List.of());
            deleted.set(deletions.delete(id, PartitionOpener.close(partitions)));
          }
          return CompletableFuture.completedFuture(Result.done(id));
        })
        .thenCompose(_ -> deleted.get());
  }

  Stream<Partition> partitions() {
    return open.values().stream().flatMap(List::stream);
  }
}
