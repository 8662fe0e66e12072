package io.minikafka.broker.deadletter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.deadletter.FailedPortion.Part;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.share.FailureRequest;
import io.minikafka.group.share.Purge;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Dismisses a group's failed jobs, which can then be neither listed nor sent back. Their records
 * and dead letters stay in their topics. Jobs that still await their letters are left alone.
 *
 * <p>It removes one {@link FailedPortion} at a time, and lets the dead-letter writer run in
 * between. Used once; never blocks.
 */
public final class Dismissal {
  private static final int RANGES_PER_REQUEST = 500;

  /**
   * The jobs that a validation has counted.
   *
   * @param requeues see {@link Purge.Scope}
   * @param newestMs when the newest of them failed. The dismissal spares later failures.
   */
  public record Scope(long requeues, long newestMs) {}

  /** The number of jobs that were dismissed, or that a validation would dismiss. */
  public record Done(long jobs, Scope scope) {}

  private final GroupState.Source states;
  private final DeadLetterWriter writer;
  private final Access access;
  private final String group;
  private final Optional<Scope> preview;
  private final boolean validateOnly;

  // The totals so far. One step runs at a time.
  private long jobs;
  private long newestMs;
  private OptionalLong requeues = OptionalLong.empty();

  Dismissal(
      GroupState.Source states,
      DeadLetterWriter writer,
      Access access,
      String group,
      Optional<Scope> preview,
      boolean validateOnly) {
    this.states = states;
    this.writer = writer;
    this.access = access;
    this.group = group;
    this.preview = preview;
    this.validateOnly = validateOnly;
  }

  /**
   * @param ranges those that are left; empty for all
   */
  CompletableFuture<Result<Done>> run(List<LetterRange> ranges) {
    return writer
        .exclusively(() -> states.with(group, state -> step(state, ranges)))
        .thenCompose(result ->
            result.compose(left ->
                left.isEmpty()
                    ? completedFuture(
                        Result.done(new Done(jobs, new Scope(requeues.orElseThrow(), newestMs))))
                    : run(left)));
  }

  /** Dismisses the first portion of the ranges, and completes with the ranges that are left. */
  private CompletableFuture<Result<List<LetterRange>>> step(
      GroupState state, List<LetterRange> ranges) {
    requeues = OptionalLong.of(requeues.orElse(state.requeues()));
    boolean isStale = preview.filter(shown -> shown.requeues != state.requeues()).isPresent();
    return state
        .checkRead(access)
        .<FailedPortion>flatMap(_ ->
            isStale
                ? Result.refused(Purge.stale(group))
                : FailedPortion.read(states.archive(), state.failed(), ranges))
        .compose(this::remove);
  }

  private CompletableFuture<Result<List<LetterRange>>> remove(FailedPortion portion) {
    long upToMs = preview.map(Scope::newestMs).orElse(Long.MAX_VALUE);
    List<Part> parts =
        portion.parts().stream().filter(one -> one.range().atMs() <= upToMs).toList();
    List<FailedRange> ranges = parts.stream().map(Part::range).toList();
    jobs += FailedRange.count(ranges);
    newestMs = Math.max(newestMs, FailedRange.newestMs(ranges));
    return portion
        .remove(
            states.coordinator(),
            group,
            validateOnly ? List.of() : parts,
            RANGES_PER_REQUEST,
            FailureRequest.Dismiss::new,
            new ArrayList<>())
        .thenApply(result -> result.map(_ -> portion.remaining()));
  }
}
