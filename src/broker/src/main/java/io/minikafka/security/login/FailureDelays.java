package io.minikafka.security.login;

import io.minikafka.result.Echo;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Slows down password guessing by delaying responses, per host and user name. The first failure is
 * delayed by 100 ms, and each further one by twice as much, up to 2 s. No user is ever locked out.
 *
 * <p>The first success after a failure is delayed too. Otherwise any delay would reveal a wrong
 * password, and a guesser would not need to wait for the response. Thread-safe.
 */
final class FailureDelays {
  private static final long FIRST_MS = 100;
  private static final long MAX_MS = 2_000;
  private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_ENTRIES = 1024;

  private record Key(String host, String user) {}

  private record Failure(long delayMs, long atNanos) {}

  /** Oldest first. */
  private final LinkedHashMap<Key, Failure> failures = new LinkedHashMap<>();

  /** Records an attempt and returns how long to hold back its response. */
  synchronized long delayMs(String host, String user, boolean succeeded, long nowNanos) {
    Key key = new Key(host, Echo.of(user));
    Failure last = failures.remove(key);
    long delayMs =
        last == null || nowNanos - last.atNanos > FORGET_NANOS
            ? 0
            : Math.min(2 * last.delayMs, MAX_MS);
    if (!succeeded) {
      delayMs = Math.max(delayMs, FIRST_MS);
      failures.put(key, new Failure(delayMs, nowNanos));
      if (failures.size() > MAX_ENTRIES) {
        failures.pollFirstEntry();
      }
    }
    return delayMs;
  }
}
