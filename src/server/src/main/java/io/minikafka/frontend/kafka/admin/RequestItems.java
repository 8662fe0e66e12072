package io.minikafka.frontend.kafka.admin;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.requests.ApiError;

/** Processes the topics or resources of one request, each of which has its own result. */
public final class RequestItems {
  /**
   * This many items share their writes and one recovery point. The limit also bounds how long one
   * request delays other clients.
   */
  private static final int BATCH_SIZE = 1000;

  private RequestItems() {}

  /**
   * Processes the items, and returns one result per key, in request order. As in Kafka, a key that
   * is listed more than once gets an error, and none of its items is processed.
   */
  static <T, R> CompletableFuture<List<R>> eachOnce(
      Collection<T> items,
      Function<T, Object> key,
      Function<T, CompletableFuture<R>> process,
      BiFunction<T, ApiError, R> failed) {
    ApiError duplicate = AdminErrors.invalidRequest("Listed more than once in the request");
    Map<Object, List<T>> byKey =
        items.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    return inOrder(
        byKey.values(),
        same ->
            same.size() == 1
                ? process.apply(same.getFirst())
                : CompletableFuture.completedFuture(failed.apply(same.getFirst(), duplicate)));
  }

  /** Processes the items in batches of {@link #BATCH_SIZE}. */
  public static <T, R> CompletableFuture<List<R>> inOrder(
      Collection<T> items, Function<T, CompletableFuture<R>> process) {
    return inOrder(BATCH_SIZE, items, process);
  }

  /**
   * Starts a batch of items in order, and starts the next batch when they have all completed.
   *
   * @return the results, in the order of the items
   */
  public static <T, R> CompletableFuture<List<R>> inOrder(
      int batchSize, Collection<T> items, Function<T, CompletableFuture<R>> process) {
    List<R> results = new ArrayList<>();
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (List<T> batch : items.stream().gather(Gatherers.windowFixed(batchSize)).toList()) {
      last =
          last.thenCompose(_ -> {
            List<CompletableFuture<R>> running = batch.stream().map(process).toList();
            return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> running.forEach(one -> results.add(one.resultNow())));
          });
    }
    return last.thenApply(_ -> results);
  }
}
