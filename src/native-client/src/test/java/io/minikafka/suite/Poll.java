package io.minikafka.suite;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Waits for a condition, and fails the test after the limit. */
public record Poll(long limitS, long intervalMs) {
  /** For a cheap condition. */
  public static void await(Callable<Boolean> condition) throws Exception {
    new Poll(60, 5).until(() -> "a condition", condition);
  }

  /** Calls {@code what} only for the failure's message. */
  public void until(Callable<?> what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + SECONDS.toNanos(limitS);
    while (!condition.call()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("timed out waiting for " + what.call());
      }
      Thread.sleep(intervalMs);
    }
  }

  public void untilUnchecked(Callable<?> what, BooleanSupplier condition) {
    try {
      until(what, condition::getAsBoolean);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  public <T> void untilEqual(T expected, Callable<T> actual, Callable<?> context) throws Exception {
    var last = new AtomicReference<T>();
    until(
        () -> "<%s>, but was <%s>%n%s".formatted(expected, last, context.call()),
        () -> {
          last.set(actual.call());
          return expected.equals(last.get());
        });
  }
}
