package io.minikafka.topic;

import io.minikafka.PartitionId;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.PartitionStores;
import io.minikafka.result.BrokerError;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Opens partitions in parallel on the worker executor. If one fails, the others are closed again.
 * Thread-safe.
 */
final class PartitionOpener {
  private final PartitionStores stores;
  private final Partition.Dependencies dependencies;
  private final Consumer<Partition> onVisible;
  private final int parallelism;

  record OpenRequest(PartitionId id, PartitionSettings settings) {}

  /**
   * @param parallelism the maximum number of partitions to open concurrently
   */
  PartitionOpener(
      PartitionStores stores,
      Partition.Dependencies dependencies,
      Consumer<Partition> onVisible,
      int parallelism) {
    this.stores = stores;
    this.dependencies = dependencies;
    this.onVisible = onVisible;
    this.parallelism = parallelism;
  }

  /**
   * @param opened incremented for each opened partition
   * @param stop checked before each partition; true skips the rest and fails the operation
   * @return a future of the partitions in request order; it fails with an {@link IOException} only
   *     after the opened ones are closed again
   */
  CompletableFuture<List<Partition>> open(
      List<OpenRequest> requests, AtomicInteger opened, BooleanSupplier stop) {
    Run run = new Run(requests, opened, stop);
    int parallel = Math.max(1, Math.min(parallelism, requests.size()));
    CompletableFuture<?>[] running = new CompletableFuture<?>[parallel];
    for (int i = 0; i < parallel; i++) {
      running[i] = CompletableFuture.runAsync(run::lane, dependencies.worker());
    }
    return CompletableFuture.allOf(running)
        .handle((done, bug) -> bug == null ? run.result() : run.failed(bug))
        .thenCompose(result -> result);
  }

  private final class Run {
    private final List<OpenRequest> requests;
    private final AtomicInteger opened;
    private final BooleanSupplier stop;

    private final AtomicInteger next = new AtomicInteger();
    private final AtomicReference<IOException> failure = new AtomicReference<>();
    private final AtomicReferenceArray<Partition> partitions;

    Run(List<OpenRequest> requests, AtomicInteger opened, BooleanSupplier stop) {
      this.requests = requests;
      this.opened = opened;
      this.stop = stop;
      this.partitions = new AtomicReferenceArray<>(requests.size());
    }

    void lane() {
      for (int i = next.getAndIncrement(); i < requests.size(); i = next.getAndIncrement()) {
        if (failure.get() != null) {
          return;
        }
        if (stop.getAsBoolean()) {
          failure.compareAndSet(null, new IOException("shutdown began while opening partitions"));
          return;
        }
        try {
          partitions.set(i, open(requests.get(i)));
          opened.incrementAndGet();
        } catch (IOException e) {
          failure.compareAndSet(null, e);
          return;
        }
      }
    }

    private Partition open(OpenRequest next) throws IOException {
      PartitionStore store = stores.open(next.id, next.settings.store());
      return new Partition(next.id, store, next.settings, dependencies, onVisible);
    }

    CompletableFuture<List<Partition>> result() {
      IOException failed = failure.get();
      return failed == null ? CompletableFuture.completedFuture(all().toList()) : failed(failed);
    }

    CompletableFuture<List<Partition>> failed(Throwable cause) {
      return close(all().toList())
          .handle((closed, ignored) -> {
            throw new CompletionException(cause);
          });
    }

    private Stream<Partition> all() {
      return IntStream.range(0, partitions.length())
          .mapToObj(partitions::get)
          .filter(Objects::nonNull);
    }
  }

  /** Closes partitions that were never published. */
  static CompletableFuture<Void> close(List<Partition> partitions) {
    return CompletableFuture.allOf(
        partitions.stream()
            .map(partition ->
                partition.close(BrokerError.SHUTTING_DOWN, "the partition was not opened"))
            .toArray(CompletableFuture<?>[]::new));
  }
}
