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
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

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

  private final Options options;
  private final SigningKeys keys;
  private final InstantSource clock;
  private final Timers timers;
  private final Semaphore charsAwaitingKeys;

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
  }

  /**
   * The maximum length of a token. It is chosen so that each of the two queues of waiting tokens
   * takes at most 1/64 of the heap.
   */
  public static int maxChars(long heapBytes) {
    return (int) Math.min(heapBytes / 64 / MAX_QUEUED_LONG_TOKENS, MAX_MESSAGE_BYTES);
  }

  /**
   * The number of slots that a token takes in the {@link HashQueue}. A waiting check keeps its
   * token in memory, so a longer token takes more slots, and the queue's limit also limits that
   * memory.
   *
   * <p>A short token takes 1 of the queue's 1,024 slots, and a token of the maximum length takes
   * 129. That is within the 256 slots of one host, so any host can queue such a token.
   */
  int queueSlots(String token) {
    long chars = Math.min(token.length(), options.maxChars());
    return 1 + (int) (chars * HashQueue.MAX_WAITING / MAX_QUEUED_LONG_TOKENS / options.maxChars());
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
   *
   * @param hasher runs the parsing and the signature check. It rejects work when it is busy.
   */
  CompletableFuture<Result<Login>> verify(String token, Executor hasher) {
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

  private CompletableFuture<Result<Login>> afterRefresh(String token, Executor hasher) {
    if (!charsAwaitingKeys.tryAcquire(token.length())) {
      return CompletableFuture.completedFuture(Authenticator.tooManyAttempts());
    }
    return keys.refresh()
        .map(refreshed ->
            refreshed
                .thenCompose(_ -> attempt(token, hasher))
                .thenApply(verdict -> verdict.orElseGet(this::unknownKey)))
        .orElseGet(() -> CompletableFuture.completedFuture(Authenticator.tooManyAttempts()))
        .whenComplete((_, _) -> charsAwaitingKeys.release(token.length()));
  }

  private Result<Login> unknownKey() {
    return keys.isStale()
        ? Result.refused(
            BrokerError.THROTTLED,
            "Cannot verify the token: its key is unknown and the broker cannot download the issuer's keys; retry")
        : Jwt.refused("is not signed with a key that the issuer publishes");
  }

  private CompletableFuture<Optional<Result<Login>>> attempt(String token, Executor hasher) {
    try {
      return CompletableFuture.supplyAsync(() -> check(token), hasher);
    } catch (RejectedExecutionException busy) {
      return CompletableFuture.completedFuture(Optional.of(Authenticator.tooManyAttempts()));
    }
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
