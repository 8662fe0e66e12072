package io.minikafka.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Bytes;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one OAUTHBEARER exchange (RFC 7628). One thread at a time.
 *
 * <p>An invalid token first gets an error challenge. The exchange fails, with the reason, when the
 * client has acknowledged that. Extensions are ignored, as Kafka's OIDC validator does by default.
 */
final class OAuthBearerExchange {
  private static final Pattern CLIENT_FIRST =
      Pattern.compile(
          "[ny],(?:a=(?<actAs>[^,]*+))?,\\x01(?:.*?\\x01)??auth=(?i:bearer) ++(?<token>[^\\x01]++)",
          Pattern.DOTALL);
  private static final Bytes ERROR_CHALLENGE =
      Bytes.of("{\"status\":\"invalid_token\"}".getBytes(UTF_8));

  private final Authenticator authenticator;
  private final Authenticator.Source source;
  private volatile @Nullable Refusal failure;

  OAuthBearerExchange(Authenticator authenticator, Authenticator.Source source) {
    this.authenticator = authenticator;
    this.source = source;
  }

  CompletableFuture<Result<SaslExchange.Step>> evaluate(byte[] message) {
    Refusal challenged = failure;
    if (challenged != null) {
      return Result.refusedFuture(challenged);
    }
    String text = new String(message, UTF_8);
    Matcher first = CLIENT_FIRST.matcher(text);
    if (!text.endsWith("\1\1") || !first.lookingAt()) {
      return CompletableFuture.completedFuture(refuse("malformed OAUTHBEARER message"));
    }
    String actAs = first.group("actAs");
    return authenticator
        .token(source, first.group("token"))
        .thenApply(result ->
            switch (result) {
              case Result.Done<Login>(Login login) -> accept(login, actAs);
              case Result.Refused<Login>(Refusal refusal) -> challenge(refusal);
            });
  }

  private Result<SaslExchange.Step> accept(Login login, @Nullable String actAs) {
    if (actAs != null
        && !actAs.isEmpty()
        && !actAs.replace("=2C", ",").replace("=3D", "=").equals(login.principal())) {
      return refuse("the authorization id must be empty or the token's principal");
    }
    return Result.done(new SaslExchange.Step(Bytes.EMPTY, login));
  }

  private Result<SaslExchange.Step> challenge(Refusal refusal) {
    if (refusal.error() == BrokerError.THROTTLED) {
      return Result.refused(refusal);
    }
    failure = refusal;
    return Result.done(new SaslExchange.Step(ERROR_CHALLENGE, null));
  }

  private Result<SaslExchange.Step> refuse(String why) {
    return Result.refused(authenticator.refuse(source, "Authentication failed: " + why));
  }
}
