package io.minikafka.security.login;

import io.minikafka.Timers;
import io.minikafka.caller.UserGroups;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Verifies the OAuth access tokens of one issuer. Any thread; never blocks.
 *
 * <p>Claims are checked before the signature, so tokens meant for another service get a precise
 * error and cause no download. A token with an unknown key waits for one download of the keys.
 */
public final class BearerTokens {
  /** Kafka's default limit for a SASL message. */
  static final int MAX_MESSAGE_BYTES = 512 << 10;

  /**
   * Limits the memory of waiting tokens. They wait in two queues: for the hasher, and for a
   * download of the keys. Each queue holds at most as many characters as this number of tokens of
   * the maximum length.
   */
  private static final int MAX_QUEUED_LONG_TOKENS = 8;

  /**
   * The part of a token that waits for the hasher without a limit, because the limits of its
   * connection or call cover it. A flood of attempts therefore never refuses an ordinary token.
   */
  private static final int ORDINARY_CHARS = 8 << 10;

  private final Options options;
  private final SigningKeys keys;
  private final InstantSource clock;
  private final Timers timers;
  private final Semaphore charsAwaitingKeys;
  private final Semaphore charsAwaitingHasher;

  /** Runs the parsing and the signature check in their turn. */
  interface Hasher {
    CompletableFuture<Optional<Result<Login>>> submit(Supplier<Optional<Result<Login>>> check);
  }

  /**
   * What a token must claim.
   *
   * @param audiences the token must have one of these. If the set is empty, the audience is not
   *     verified.
   */
  public record Options(
      String issuer,
      Set<String> audiences,
      String audienceClaim,
      String principalClaim,
      GroupsClaim groupsClaim,
      long clockSkewMs,
      int maxChars) {}

  public BearerTokens(Options options, SigningKeys keys, InstantSource clock, Timers timers) {
    this.options = options;
    this.keys = keys;
    this.clock = clock;
    this.timers = timers;
    this.charsAwaitingKeys = new Semaphore(MAX_QUEUED_LONG_TOKENS * options.maxChars());
    this.charsAwaitingHasher = new Semaphore(MAX_QUEUED_LONG_TOKENS * options.maxChars());
  }

  /**
   * The maximum length of a token. It is chosen so that each of the two queues of waiting tokens
   * takes at most 1/64 of the heap.
   */
  public static int maxChars(long heapBytes) {
    return (int) Math.min(heapBytes / 64 / MAX_QUEUED_LONG_TOKENS, MAX_MESSAGE_BYTES);
  }

  /** The groups of a token that lacks the claim. */
  public UserGroups groupsWithoutClaim() {
    return options.groupsClaim().read(Map.of());
  }

  public SigningKeys keys() {
    return keys;
  }

  /**
   * Verifies a token. The error is THROTTLED if the token could not be checked, so that the client
   * retries.
   */
  CompletableFuture<Result<Login>> verify(String token, Hasher hasher) {
    if (token.length() > options.maxChars()) {
      return CompletableFuture.completedFuture(
          Jwt.refused(
              "has %d characters, but the broker's memory allows %d; remove claims such as groups, or give the broker more memory"
                  .formatted(token.length(), options.maxChars())));
    }
    return attempt(token, hasher)
        .thenCompose(verdict ->
            verdict.isPresent()
                ? CompletableFuture.completedFuture(verdict.get())
                : afterRefresh(token, hasher));
  }

  private CompletableFuture<Result<Login>> afterRefresh(String token, Hasher hasher) {
    if (!charsAwaitingKeys.tryAcquire(token.length())) {
      return CompletableFuture.completedFuture(tooManyAttempts());
    }
    return keys.refresh()
        .map(refreshed ->
            refreshed
                .thenCompose(_ -> attempt(token, hasher))
                .thenApply(verdict -> verdict.orElseGet(this::unknownKey)))
        .orElseGet(() -> CompletableFuture.completedFuture(tooManyAttempts()))
        .whenComplete((_, _) -> charsAwaitingKeys.release(token.length()));
  }

  private Result<Login> unknownKey() {
    return keys.isStale()
        ? Result.refused(
            BrokerError.THROTTLED,
            "Cannot verify the token: its key is unknown and the broker cannot download the issuer's keys; retry")
        : Jwt.refused("is not signed with a key that the issuer publishes");
  }

  private CompletableFuture<Optional<Result<Login>>> attempt(String token, Hasher hasher) {
    int chars = Math.max(0, token.length() - ORDINARY_CHARS);
    return charsAwaitingHasher.tryAcquire(chars)
        ? hasher
            .submit(() -> check(token))
            .whenComplete((_, _) -> charsAwaitingHasher.release(chars))
        : CompletableFuture.completedFuture(Optional.of(tooManyAttempts()));
  }

  private static Result<Login> tooManyAttempts() {
    return Result.refused(BrokerError.THROTTLED, "Too many authentication attempts; retry");
  }

  /** Empty if the token may be signed with a key that is not known yet. */
  private Optional<Result<Login>> check(String token) {
    return switch (Jwt.parse(token, options, clock.millis())) {
      case Result.Refused<Jwt>(var refusal) -> Optional.of(Result.refused(refusal));
      case Result.Done<Jwt>(Jwt jwt) -> checkSignature(jwt);
    };
  }

  private Optional<Result<Login>> checkSignature(Jwt jwt) {
    List<SigningKeys.Key> candidates =
        keys.current().stream().filter(key -> jwt.fits(key.jwk())).toList();
    for (SigningKeys.Key key : candidates) {
      if (jwt.isSignedBy(key.jwk())) {
        return Optional.of(
            Result.done(
                key.login().forToken(jwt.principal(), jwt.groups(), jwt.lifetimeMs(), timers)));
      }
    }
    return jwt.hasKeyId() && !candidates.isEmpty()
        ? Optional.of(Jwt.refused("has an invalid signature"))
        : Optional.empty();
  }
}
