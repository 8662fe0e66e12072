package io.minikafka.net;

import static java.util.stream.Collectors.groupingBy;

import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.broker.api.Connections;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The data port's open connections by id, for operators. A connection's statistics belong to its
 * event loop and are read there on demand, so they need no synchronization. Thread-safe.
 */
final class ConnectionTable implements Connections {
  private final NavigableMap<Long, Connection> open = new ConcurrentSkipListMap<>();
  private final IntSupplier count;
  private final int limit;

  /**
   * @param count supplies the number of admitted connections
   */
  ConnectionTable(IntSupplier count, int limit) {
    this.count = count;
    this.limit = limit;
  }

  void add(long id, Connection connection) {
    open.put(id, connection);
  }

  void remove(long id) {
    open.remove(id);
  }

  @Override
  public int count() {
    return count.getAsInt();
  }

  @Override
  public int limit() {
    return limit;
  }

  @Override
  public CompletableFuture<List<ConnectionDescription>> list(long after, int limit) {
    // Run one task per event loop, however many connections it has.
    Collection<List<Connection>> byLoop =
        open.tailMap(after, false).values().stream()
            .limit(limit)
            .collect(groupingBy(Connection::eventLoop))
            .values();
    List<CompletableFuture<List<ConnectionDescription>>> parts =
        byLoop.stream()
            .map(some ->
                onLoop(
                    some.getFirst().eventLoop(),
                    List.<ConnectionDescription>of(),
                    () ->
                        some.stream().map(Connection::describe).flatMap(Optional::stream).toList()))
            .toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(done ->
            parts.stream()
                .flatMap(part -> part.join().stream())
                .sorted(Comparator.comparingLong(ConnectionDescription::id))
                .toList());
  }

  @Override
  public CompletableFuture<Optional<ConnectionDescription>> describe(long id) {
    return with(id, Connection::describe);
  }

  @Override
  public CompletableFuture<Optional<ConnectionDescription>> close(long id) {
    return with(
        id,
        connection -> {
          Optional<ConnectionDescription> before = connection.describe();
          connection.close(CloseReason.BY_OPERATOR);
          return before;
        });
  }

  private CompletableFuture<Optional<ConnectionDescription>> with(
      long id, Function<Connection, Optional<ConnectionDescription>> work) {
    return Stream.ofNullable(open.get(id))
        .map(found ->
            onLoop(
                found.eventLoop(),
                Optional.<ConnectionDescription>empty(),
                () -> work.apply(found)))
        .findFirst()
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  /**
   * Runs {@code work} on an event loop. The result is {@code gone} if the loop has stopped, which
   * closed its connections.
   */
  private static <T> CompletableFuture<T> onLoop(Executor loop, T gone, Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, loop);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(gone);
    }
  }
}
