package io.minikafka.coordinator;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rounds that wait for an fsync of the offsets log, in log order. A {@link Round} holds the
 * responses to one batch of events. It also holds the results of queries, which only read the
 * groups. Not thread-safe.
 */
final class PendingRounds {
  // These limit the memory that pending rounds hold while storage is slow. MAX_OFFSETS counts
  // fetched offsets and responses together.
  static final int MAX_ROUNDS = 2048;
  static final int MAX_BYTES = 512 << 10;
  static final int MAX_OFFSETS = 8192;
  private static final int MAX_QUERIES = 16;

  private final Queue<Round> rounds = new ArrayDeque<>();
  private long bytes;
  private int offsets;
  private int queries;

  void add(Round round) {
    rounds.add(round);
    count(round, 1);
  }

  /** Removes the oldest round if its outcome is known. */
  @Nullable Round pollFlushed() {
    return !rounds.isEmpty() && rounds.element().flushed.isDone() ? remove() : null;
  }

  void removeAll(Consumer<Round> removed) {
    while (!rounds.isEmpty()) {
      removed.accept(remove());
    }
  }

  boolean all(Predicate<Round> test) {
    return rounds.stream().allMatch(test);
  }

  boolean isEmpty() {
    return rounds.isEmpty();
  }

  boolean isFull() {
    return rounds.size() >= MAX_ROUNDS
        || bytes >= MAX_BYTES
        || offsets >= MAX_OFFSETS
        || queries >= MAX_QUERIES;
  }

  CompletableFuture<Void> allFlushed() {
    return CompletableFuture.allOf(
        rounds.stream().map(round -> round.flushed).toArray(CompletableFuture<?>[]::new));
  }

  private Round remove() {
    Round round = rounds.remove();
    count(round, -1);
    return round;
  }

  private void count(Round round, int sign) {
    bytes += (long) sign * round.bytes;
    offsets += sign * (round.fetchedOffsets + round.answers.size());
    queries += sign * round.queries.size();
  }
}
