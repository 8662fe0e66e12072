package io.minikafka.security.login;

import io.minikafka.caller.UserGroups;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.text.Printable;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.VerificationJwkSelector;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.JoseException;

/**
 * A token with acceptable claims, whose signature is still to be verified. Not thread-safe.
 *
 * <p>Errors quote nothing from the token. The library's exceptions do, so they are dropped.
 *
 * @param lifetimeMs how much longer the token is accepted, including the clock skew; at least 1
 */
record Jwt(JsonWebSignature signature, String principal, UserGroups groups, long lifetimeMs) {
  /**
   * Only asymmetric algorithms are accepted. With HMAC, anyone who knows a published key could sign
   * a token.
   */
  private static final Set<String> ALGORITHMS =
      Set.of(
          "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");

  /** Clients convert the lifetime to nanoseconds, which must not overflow. */
  static final long MAX_LIFETIME_MS = TimeUnit.DAYS.toMillis(365);

  static Result<Jwt> parse(String token, BearerTokens.Options options, long nowMs) {
    try {
      var signature = new JsonWebSignature();
      signature.setCompactSerialization(token);
      if (!ALGORITHMS.contains(String.valueOf(signature.getAlgorithmHeaderValue()))) {
        return refused("is not signed with RSA, ECDSA or EdDSA");
      }
      return check(signature, JwtClaims.parse(signature.getUnverifiedPayload()), options, nowMs);
    } catch (JoseException
        | InvalidJwtException
        | MalformedClaimException
        | RuntimeException
        // The library's error messages print deeply nested JSON recursively.
        | StackOverflowError e) {
      return refused("is not a well-formed JWT");
    }
  }

  private static Result<Jwt> check(
      JsonWebSignature signature, JwtClaims claims, BearerTokens.Options options, long nowMs)
      throws MalformedClaimException {
    if (!options.issuer().equals(claims.getIssuer())) {
      return refused("has another issuer than minikafka.security.oauth-issuer");
    }
    Object audience = claims.getClaimValue(options.audienceClaim());
    if (!options.audiences().isEmpty() && audience == null) {
      return refused(
          "has no claim '%s' for its audience; see minikafka.security.oauth-audience-claim"
              .formatted(options.audienceClaim()));
    }
    if (!options.audiences().isEmpty()
        && Collections.disjoint(
            options.audiences(), audience instanceof List<?> list ? list : List.of(audience))) {
      return refused("has no audience that is in minikafka.security.oauth-audience");
    }
    NumericDate expiry = claims.getExpirationTime();
    if (expiry == null) {
      return refused("has no expiry time");
    }
    long leftMs = Math.subtractExact(expiry.getValueInMillis(), nowMs);
    long lifetimeMs = Math.min(leftMs, MAX_LIFETIME_MS) + options.clockSkewMs();
    if (lifetimeMs <= 0) {
      return refused("expired %d s ago".formatted(-leftMs / 1000));
    }
    NumericDate notBefore = claims.getNotBefore();
    if (notBefore != null && notBefore.getValueInMillis() > nowMs + options.clockSkewMs()) {
      return refused("is not valid yet; check the clocks");
    }
    if (!(claims.getClaimValue(options.principalClaim()) instanceof String principal)) {
      return refused("has no text claim '%s'".formatted(options.principalClaim()));
    }
    UserGroups groups = options.groupsClaim().read(claims.getClaimsMap());
    return principalError(principal)
        .map(Jwt::<Jwt>refused)
        .orElseGet(() -> Result.done(new Jwt(signature, principal, groups, lifetimeMs)));
  }

  private static Optional<String> principalError(String name) {
    // Many issuers have a user named admin, which must not become this broker's superuser by
    // accident.
    if (User.isReserved(name) || name.equals(User.ADMIN)) {
      return Optional.of("names a principal that is built in or reserved");
    }
    boolean valid =
        !name.isEmpty()
            && name.length() <= User.MAX_NAME_CHARS
            && name.equals(Printable.of(name).strip());
    return valid
        ? Optional.empty()
        : Optional.of(
            "must name a principal of 1 to %d printable characters".formatted(User.MAX_NAME_CHARS));
  }

  static <T> Result<T> refused(String why) {
    return Result.refused(BrokerError.UNAUTHENTICATED, "Authentication failed: the token " + why);
  }

  boolean hasKeyId() {
    return signature.getHeaders().getObjectHeaderValue("kid") != null;
  }

  /** Whether the key has the token's key id, if there is one, and is meant for its algorithm. */
  boolean fits(JsonWebKey key) {
    try {
      return (key.getAlgorithm() == null
              || key.getAlgorithm().equals(signature.getAlgorithmHeaderValue()))
          && !new VerificationJwkSelector().selectList(signature, List.of(key)).isEmpty();
    } catch (JoseException | RuntimeException e) {
      return false;
    }
  }

  boolean isSignedBy(JsonWebKey key) {
    try {
      signature.setKey(key.getKey());
      return signature.verifySignature();
    } catch (JoseException | RuntimeException e) {
      return false;
    }
  }
}
