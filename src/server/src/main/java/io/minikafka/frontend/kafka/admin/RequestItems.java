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
  /** So many share their writes and a recovery point. Other clients wait for no more. */
  private static final int ITEMS_AT_ONCE = 1000;

  private RequestItems() {}

  /** Gives one result per key, in request order. As in Kafka, a repeated key is not processed. */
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

  /** Starts the items in order, without waiting for each one's write. */
  public static <T, R> CompletableFuture<List<R>> inOrder(
      Collection<T> items, Function<T, CompletableFuture<R>> process) {
    return inOrder(ITEMS_AT_ONCE, items, process);
  }

  public static <T, R> CompletableFuture<List<R>> inOrder(
      int atOnce, Collection<T> items, Function<T, CompletableFuture<R>> process) {
    List<R> results = new ArrayList<>();
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (List<T> window : items.stream().gather(Gatherers.windowFixed(atOnce)).toList()) {
      last =
          last.thenCompose(
              _ -> {
                List<CompletableFuture<R>> running = window.stream().map(process).toList();
                return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> running.forEach(one -> results.add(one.resultNow())));
              });
    }
    return last.thenApply(_ -> results);
  }
}
