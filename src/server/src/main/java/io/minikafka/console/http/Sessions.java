package io.minikafka.console.http;

import io.grpc.Status;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The logins of the console, by the random token in their cookie. A session has a fixed lifetime,
 * because an open page keeps making requests. Thread-safe.
 *
 * @param <T> a verified identity
 */
final class Sessions<T> {
  static final int MAX_TOTAL = 1000;
  static final int MAX_PER_USER = 20;
  private static final int TOKEN_BYTES = 32;

  private final Duration lifetime;
  private final InstantSource clock;
  private final Function<T, Optional<String>> whyInvalid;

  /** The least recently used is first. */
  private final Map<String, Session<T>> byToken = new LinkedHashMap<>(16, 0.75f, true);

  private record Session<T>(String user, T identity, int weight, Instant expiry) {}

  Sessions(Duration lifetime, InstantSource clock, Function<T, Optional<String>> whyInvalid) {
    this.lifetime = lifetime;
    this.clock = clock;
    this.whyInvalid = whyInvalid;
  }

  String open(String user, T identity) {
    return open(user, identity, 1);
  }

  /**
   * Returns the token. At the user's limit, it ends that user's least recently used session.
   *
   * @param weight how many sessions it counts as, because of its size
   */
  synchronized String open(String user, T identity, int weight) {
    byToken.values().removeIf(this::hasEnded);
    List<String> own =
        byToken.entrySet().stream()
            .filter(entry -> entry.getValue().user.equals(user))
            .map(Map.Entry::getKey)
            .toList();
    if (own.size() >= MAX_PER_USER) {
      close(own.getFirst());
    }
    if (byToken.values().stream().mapToInt(Session::weight).sum() + weight > MAX_TOTAL) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("The console has reached its limit of sessions.")
          .asRuntimeException();
    }
    byte[] random = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(random);
    String token = HexFormat.of().formatHex(random);
    byToken.put(token, new Session<>(user, identity, weight, clock.instant().plus(lifetime)));
    return token;
  }

  synchronized Optional<T> find(String token) {
    return Optional.ofNullable(byToken.get(token))
        .filter(session -> !hasEnded(session))
        .map(Session::identity);
  }

  synchronized void close(String token) {
    byToken.remove(token);
  }

  /** Empty for a valid session, and for one that is no longer stored. */
  synchronized Optional<String> whyEnded(String token) {
    return Optional.ofNullable(byToken.get(token)).flatMap(this::whyEnded);
  }

  private Optional<String> whyEnded(Session<T> session) {
    return clock.instant().isBefore(session.expiry)
        ? whyInvalid.apply(session.identity)
        : Optional.of("It reached its time limit.");
  }

  private boolean hasEnded(Session<T> session) {
    return whyEnded(session).isPresent();
  }
}
