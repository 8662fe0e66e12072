package io.minikafka.security.login;

import io.minikafka.codec.Bytes;
import io.minikafka.result.Echo;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Slows down password guessing by delaying responses, per host and user name. The first failure is
 * delayed by 100 ms, and each further one by twice as much, up to 2 s. No user is ever locked out.
 *
 * <p>The first success after a failure is delayed too. Otherwise any delay would reveal a wrong
 * password, and a guesser would not need to wait for the response. Repeating the last wrong
 * password is not a guess, so an application with an outdated one delays only itself. Thread-safe.
 */
final class FailureDelays {
  private static final long FIRST_MS = 100;
  private static final long MAX_MS = 2_000;
  private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_ENTRIES = 1024;

  private record Key(String host, String user) {}

  /**
   * @param password the fingerprint of the wrong password, if it is known
   * @param delaysSuccess whether no success has been delayed since the last guess
   */
  private record Failure(
      long delayMs, long atNanos, @Nullable Bytes password, boolean delaysSuccess) {}

  /** Oldest first. */
  private final LinkedHashMap<Key, Failure> failures = new LinkedHashMap<>();

  /** Records an attempt and returns how long to hold back its response. */
  synchronized long delayMs(
      String host, String user, @Nullable Bytes password, boolean succeeded, long nowNanos) {
    Key key = new Key(host, Echo.of(user));
    Failure last = failures.get(key);
    if (last == null || nowNanos - last.atNanos > FORGET_NANOS) {
      return succeeded ? 0 : add(key, new Failure(FIRST_MS, nowNanos, password, true));
    }
    long doubledMs = Math.min(2 * last.delayMs, MAX_MS);
    if (succeeded) {
      failures.put(key, new Failure(last.delayMs, last.atNanos, last.password, false));
      return last.delaysSuccess ? doubledMs : 0;
    }
    boolean isGuess = password == null || !Objects.equals(password, last.password);
    long delayMs = isGuess && !last.delaysSuccess ? FIRST_MS : doubledMs;
    return add(key, new Failure(delayMs, nowNanos, password, isGuess || last.delaysSuccess));
  }

  private long add(Key key, Failure failure) {
    failures.putLast(key, failure);
    if (failures.size() > MAX_ENTRIES) {
      failures.pollFirstEntry();
    }
    return failure.delayMs;
  }
}
