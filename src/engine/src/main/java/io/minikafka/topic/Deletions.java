package io.minikafka.topic;

import io.minikafka.partition.PartitionStores;
import io.minikafka.time.BatchQueue;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Removes the files of deleted topics. This can be slow, so it runs outside the {@link
 * ChangeQueue}. Unfinished deletions stay in the catalog and resume at the next startup.
 * Thread-safe.
 */
final class Deletions {
  private static final System.Logger LOG = System.getLogger(Deletions.class.getName());

  private final PartitionStores stores;
  private final BatchQueue<UUID, Boolean> files;
  private final Function<UUID, ? extends CompletableFuture<?>> forget;
  private final BooleanSupplier stopping;
  private final Set<CompletableFuture<?>> inFlight = ConcurrentHashMap.newKeySet();

  /**
   * @param forget removes a topic ID from the catalog
   */
  Deletions(
      PartitionStores stores,
      Executor worker,
      Function<UUID, ? extends CompletableFuture<?>> forget,
      BooleanSupplier stopping) {
    this.stores = stores;
    this.files = new BatchQueue<>(worker, this::deleteFiles);
    this.forget = forget;
    this.stopping = stopping;
  }

  /** Resumes the deletions that an earlier run left unfinished. */
  void resume(Collection<UUID> ids) {
    ids.forEach(id -> delete(id, CompletableFuture.completedFuture(null)));
  }

  /**
   * @param closed completes, normally or exceptionally, when all of the topic's stores are closed
   * @return a future that completes when the deletion is finished or left for the next startup
   */
  CompletableFuture<Void> delete(UUID id, CompletableFuture<Void> closed) {
    CompletableFuture<Boolean> bytes = closed.handle((_, _) -> id).thenCompose(files::submit);
    inFlight.add(bytes);
    return bytes
        .whenComplete((done, failure) -> inFlight.remove(bytes))
        .thenCompose(gone ->
            gone
                ? forget.apply(id).<Void>handle((done, failure) -> null)
                : CompletableFuture.completedFuture(null));
  }

  /** Returns the deletions that may still access the stores. */
  Stream<CompletableFuture<?>> inFlight() {
    return List.copyOf(inFlight).stream();
  }

  private List<Boolean> deleteFiles(List<UUID> ids) {
    if (stopping.getAsBoolean()) {
      return Collections.nCopies(ids.size(), false);
    }
    try {
      stores.deleteTopics(ids);
      return Collections.nCopies(ids.size(), true);
    } catch (IOException e) {
      if (ids.size() > 1) {
        return ids.stream().map(id -> deleteFiles(List.of(id)).getFirst()).toList();
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "Could not remove the files of deleted topic {0}; will retry at the next start: {1}",
          ids.getFirst(),
          e.getMessage());
      return List.of(false);
    }
  }
}
