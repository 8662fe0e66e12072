package io.minikafka.cli.command;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Makes calls that overlap, and reports them in order. The broker rewrites its whole topic catalog
 * for a change, but the changes that wait together share one write and one recovery point.
 */
@NullMarked
public final class Pipeline {
  /** Deletions take little of the broker's time, so many can wait within the request timeout. */
  public static final int MAX_DELETIONS = 64;

  /** Runs on a thread of its own, and returns what the caller's thread does with the response. */
  public interface Call<T> {
    Runnable send(T item) throws IOException;
  }

  public record Failure<T>(T item, IOException cause) {}

  private Pipeline() {}

  /**
   * Starts no call after it has seen a failure, and reports every call that succeeded. The first
   * call runs alone, and each success allows one more, so a wrong password costs one attempt.
   *
   * @param mayJoin whether an item may start beside those in flight, of which there is at least one
   * @return the first failure
   */
  public static <T> Optional<Failure<T>> run(
      List<T> items, BiPredicate<T, List<T>> mayJoin, Call<T> call) {
    Deque<CompletableFuture<Runnable>> inFlight = new ArrayDeque<>();
    Deque<Failure<T>> failures = new ArrayDeque<>();
    try (var threads = Executors.newCachedThreadPool()) {
      for (int done = 0, next = 0; done < (failures.isEmpty() ? items.size() : next); done++) {
        while (failures.isEmpty()
            && next < Math.min(items.size(), 2 * done + 1)
            && (next == done || mayJoin.test(items.get(next), items.subList(done, next)))) {
          T item = items.get(next++);
          inFlight.add(CompletableFuture.supplyAsync(() -> send(call, item, failures), threads));
        }
        inFlight.remove().join().run();
      }
    }
    return failures.stream().findFirst();
  }

  private static <T> Runnable send(Call<T> call, T item, Deque<Failure<T>> failures) {
    try {
      return call.send(item);
    } catch (IOException e) {
      return () -> failures.add(new Failure<>(item, e));
    } catch (RuntimeException e) {
      // Thrown as itself, because its type decides how the command reports it.
      return () -> {
        throw e;
      };
    }
  }
}
