package io.minikafka.frontend.kafka.admin;

import io.minikafka.frontend.kafka.KafkaBroker;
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
final class RequestItems {
  private static final int ITEMS_PER_RECOVERY_POINT = 1000;

  private RequestItems() {}

  /** How many items that delete data run at once. Concurrent ones share a recovery point. */
  static int deletionsAtOnce(KafkaBroker broker) {
    return broker.controls().topics().hasHistory() ? ITEMS_PER_RECOVERY_POINT : 1;
  }

  /** Gives one result per key, in request order. As in Kafka, a repeated key is not processed. */
  static <T, R> CompletableFuture<List<R>> eachOnce(
      Collection<T> items,
      Function<T, Object> key,
      Function<T, CompletableFuture<R>> process,
      BiFunction<T, ApiError, R> failed) {
    return eachOnce(1, items, key, process, failed);
  }

  static <T, R> CompletableFuture<List<R>> eachOnce(
      int atOnce,
      Collection<T> items,
      Function<T, Object> key,
      Function<T, CompletableFuture<R>> process,
      BiFunction<T, ApiError, R> failed) {
    ApiError duplicate = AdminErrors.invalidRequest("Listed more than once in the request");
    Map<Object, List<T>> byKey =
        items.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    return inOrder(
        atOnce,
        byKey.values(),
        same ->
            same.size() == 1
                ? process.apply(same.getFirst())
                : CompletableFuture.completedFuture(failed.apply(same.getFirst(), duplicate)));
  }

  /** One at a time, so that the changes of other clients do not queue behind a large request. */
  static <T, R> CompletableFuture<List<R>> inOrder(
      Collection<T> items, Function<T, CompletableFuture<R>> process) {
    return inOrder(1, items, process);
  }

  static <T, R> CompletableFuture<List<R>> inOrder(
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
