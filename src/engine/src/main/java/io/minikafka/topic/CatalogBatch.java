package io.minikafka.topic;

import io.minikafka.result.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Stores the changes of different topics with one catalog write. Only the change that the {@link
 * ChangeQueue} is currently running may use this class.
 */
final class CatalogBatch {
  private final TopicCatalog catalog;
  private final ChangeQueue queue;
  private List<Edit> edits = new ArrayList<>();

  private record Edit(
      Consumer<CatalogContent.Editor> change,
      int newTopics,
      int newPartitions,
      CompletableFuture<Optional<Refusal>> stored) {}

  CatalogBatch(TopicCatalog catalog, ChangeQueue queue) {
    this.catalog = catalog;
    this.queue = queue;
  }

  /**
   * Stores a change that adds no partitions. If the disk is full, such a change may use reserved
   * space.
   */
  <T> CompletableFuture<T> store(
      Consumer<CatalogContent.Editor> change,
      Function<Optional<Refusal>, CompletableFuture<T>> then) {
    return store(change, 0, 0, then);
  }

  /**
   * Adds a change to the next catalog write, and lets the queue start its next change.
   *
   * @param then runs in the queue directly after the write, and receives the write's error, if any
   */
  <T> CompletableFuture<T> store(
      Consumer<CatalogContent.Editor> change,
      int newTopics,
      int newPartitions,
      Function<Optional<Refusal>, CompletableFuture<T>> then) {
    var edit = new Edit(change, newTopics, newPartitions, new CompletableFuture<>());
    CompletableFuture<T> result = edit.stored.thenCompose(then);
    edits.add(edit);
    queue.defer(this::write);
    return result;
  }

  int newTopics() {
    return edits.stream().mapToInt(Edit::newTopics).sum();
  }

  int newPartitions() {
    return edits.stream().mapToInt(Edit::newPartitions).sum();
  }

  /** The topics as they will be after the next write. Copies the catalog. */
  Map<String, TopicEntry> pendingTopics() {
    return contentAfter(edits).topics();
  }

  private CatalogContent contentAfter(List<Edit> batch) {
    return catalog.content().edited(editor -> batch.forEach(edit -> edit.change.accept(editor)));
  }

  private void write() {
    List<Edit> batch = edits;
    edits = new ArrayList<>();
    write(batch);
  }

  private void write(List<Edit> batch) {
    CatalogContent next = contentAfter(batch);
    Optional<Refusal> error =
        batch.stream().anyMatch(edit -> edit.newPartitions > 0)
            ? catalog.replace(next)
            : catalog.replaceFromReserve(next);
    if (error.isPresent() && batch.size() > 1 && catalog.unknownOutcome().isEmpty()) {
      // Retry each half, because a single edit may have failed the whole write. For example, one
      // edit may need a newer format. Or a new topic may find the disk full, while a deletion could
      // use reserved space.
      write(batch.subList(0, batch.size() / 2));
      write(batch.subList(batch.size() / 2, batch.size()));
    } else {
      batch.forEach(edit -> edit.stored.complete(error));
    }
  }
}
