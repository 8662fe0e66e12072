package io.minikafka.broker.offsets;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the plans that can still be applied, by token. A plan expires after {@link #LIFETIME}, and
 * can be applied only once. Thread-safe.
 *
 * <p>There are at most {@link #MAX_PLANS} plans, and they share one memory limit. The oldest plans
 * are evicted first; the newest is always kept.
 */
final class ResetPlans {
  static final Duration LIFETIME = Duration.ofMinutes(10);
  static final int MAX_PLANS = 100;

  /** Estimated heap for one partition of a plan, with a warning. */
  private static final int PARTITION_BYTES = 400;

  private final long maxPartitions;
  private final InstantSource clock;
  private final Supplier<String> tokens;

  /** The plans by token, oldest first. Guarded by this. */
  private final Map<String, Kept> plans = new LinkedHashMap<>();

  /** The total number of partitions in all plans. Guarded by this. */
  private int partitions;

  private static final class Kept {
    final OffsetPlan plan;
    boolean taken;

    Kept(OffsetPlan plan) {
      this.plan = plan;
    }
  }

  /**
   * @param tokens supplies a new, unguessable token for each plan
   */
  ResetPlans(InstantSource clock, Supplier<String> tokens, long maxBytes) {
    this.maxPartitions = maxBytes / PARTITION_BYTES;
    this.clock = clock;
    this.tokens = tokens;
  }

  /** Gives the draft a token and an expiry time, and keeps the resulting plan. */
  synchronized OffsetPlan keep(Draft draft) {
    OffsetPlan plan = draft.plan(tokens.get(), clock.instant().plus(LIFETIME));
    partitions += plan.partitions().size();
    plans.put(plan.token(), new Kept(plan));
    Iterator<Kept> oldest = plans.values().iterator();
    for (Kept next = oldest.next();
        next.plan != plan && mustEvict(next.plan);
        next = oldest.next()) {
      oldest.remove();
      partitions -= next.plan.partitions().size();
    }
    return plan;
  }

  /** A plan that still lacks its token and expiry time. */
  interface Draft {
    OffsetPlan plan(String token, Instant expiresAt);
  }

  private boolean mustEvict(OffsetPlan oldest) {
    return plans.size() > MAX_PLANS || partitions > maxPartitions || isExpired(oldest);
  }

  private boolean isExpired(OffsetPlan plan) {
    return !clock.instant().isBefore(plan.expiresAt());
  }

  /** Returns the plan, unless it is unknown, expired or taken. */
  synchronized Optional<OffsetPlan> peek(String token) {
    return Optional.ofNullable(find(token)).map(kept -> kept.plan);
  }

  /** Like {@link #peek}, but hides the plan from other callers until {@link #giveBack}. */
  synchronized Optional<OffsetPlan> take(String token) {
    Kept kept = find(token);
    if (kept == null) {
      return Optional.empty();
    }
    kept.taken = true;
    return Optional.of(kept.plan);
  }

  private @Nullable Kept find(String token) {
    Kept kept = plans.get(token);
    return kept == null || kept.taken || isExpired(kept.plan) ? null : kept;
  }

  /** Makes a taken plan available again, after an attempt that did not apply it. */
  synchronized void giveBack(OffsetPlan plan) {
    Kept kept = plans.get(plan.token());
    if (kept != null) {
      kept.taken = false;
    }
  }

  /** Removes a plan that was applied or can no longer be applied. */
  synchronized void drop(OffsetPlan plan) {
    if (plans.remove(plan.token()) != null) {
      partitions -= plan.partitions().size();
    }
  }
}
