package io.minikafka.broker.api;

import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Shares a limited capacity among long-running calls, so that no user can take all of it. A user
 * may start a call only while the free capacity exceeds what that user holds. Each user thus gets
 * about half of what the others leave. Without security, only the capacity applies. A call is
 * always admitted if no other is running. Thread-safe.
 */
public final class FairLimit {
  private final String what;
  private final String remedy;
  private final LongSupplier capacity;

  // Written while holding this.
  private final Map<String, Long> usedByPrincipal = new HashMap<>();
  private volatile long used;
  private int calls;

  /**
   * @param what a plural noun for the calls, used in errors
   * @param remedy advice that follows "retry when one ends" in errors; may be empty
   */
  public FairLimit(String what, String remedy, LongSupplier capacity) {
    this.what = what;
    this.remedy = remedy;
    this.capacity = capacity;
  }

  /**
   * Returns the capacity in use. It takes no lock, so two limits can compute their capacities from
   * each other's usage without a deadlock.
   */
  public long used() {
    return used;
  }

  /**
   * Starts a call that uses {@code amount} of the capacity, or refuses it.
   *
   * @param start creates the call. It receives a release action, which the call must run once when
   *     it ends.
   */
  public <T> Result<T> admit(Caller caller, long amount, Function<Runnable, T> start) {
    return acquire(caller.principal(), amount)
        .map(release -> {
          try {
            return start.apply(release);
          } catch (RuntimeException e) {
            release.run();
            throw e;
          }
        });
  }

  private synchronized Result<Runnable> acquire(String principal, long amount) {
    long free = capacity.getAsLong() - used;
    if (calls > 0 && amount > free) {
      return refuse("too many %s are running (%d)".formatted(what, calls));
    }
    long own = usedByPrincipal.getOrDefault(principal, 0L);
    if (own > 0 && own >= free && !principal.equals(Caller.ANONYMOUS)) {
      return refuse(
          "you are running too many %s; the remaining capacity is kept for other users"
              .formatted(what));
    }
    usedByPrincipal.put(principal, own + amount);
    used = used + amount;
    calls++;
    return Result.done(() -> release(principal, amount));
  }

  private Result<Runnable> refuse(String reason) {
    return Result.refused(BrokerError.LIMIT_REACHED, reason + "; retry when one ends" + remedy);
  }

  private synchronized void release(String principal, long amount) {
    usedByPrincipal.computeIfPresent(principal, (_, own) -> own == amount ? null : own - amount);
    used = used - amount;
    calls--;
  }
}
