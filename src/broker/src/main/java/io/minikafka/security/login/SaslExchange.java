package io.minikafka.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Scram;
import io.minikafka.result.Result;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The server side of one PLAIN (RFC 4616) or SCRAM (RFC 5802) exchange. One thread at a time. */
final class SaslExchange {
  private static final Pattern CLIENT_FIRST =
      Pattern.compile(
          "(?<header>[ny],(?:a=(?<actAs>[^,]*))?,)(?<bare>n=(?<user>[^,]{1,765}),r=(?<nonce>[^,]{1,256})(?:,.{0,256})?)");
  private static final Pattern CLIENT_FINAL =
      Pattern.compile(
          "(?<signed>c=(?<header>[^,]*),r=(?<nonce>[^,]*)(?:,.*)?),p=(?<proof>[A-Za-z0-9+/]{43}=|[A-Za-z0-9+/]{86}==)");

  private final Authenticator authenticator;
  private final Authenticator.Source source;
  private final String mechanism;
  private @Nullable Challenge challenge;

  /**
   * The result of one step of an exchange.
   *
   * @param token the SASL token to send to the client
   * @param login null until the exchange is complete
   */
  record Step(Bytes token, @Nullable Login login) {}

  private record Challenge(
      Login login, ScramCredential credential, String header, String nonce, String transcript) {}

  SaslExchange(Authenticator authenticator, Authenticator.Source source, String mechanism) {
    this.authenticator = authenticator;
    this.source = source;
    this.mechanism = mechanism;
  }

  CompletableFuture<Result<Step>> evaluate(byte[] token) {
    String message = new String(token, UTF_8);
    if (mechanism.equals(Authenticate.PLAIN)) {
      return plain(message);
    }
    return challenge == null ? scramFirst(message) : scramFinal(message, challenge);
  }

  private CompletableFuture<Result<Step>> plain(String message) {
    String[] parts = message.split("\0", 4);
    if (parts.length != 3) {
      return malformed();
    }
    if (!parts[0].isEmpty() && !parts[0].equals(parts[1])) {
      return otherIdentity();
    }
    return finish(authenticator.password(source, parts[1], parts[2]), "");
  }

  private CompletableFuture<Result<Step>> scramFirst(String message) {
    Matcher first = CLIENT_FIRST.matcher(message);
    if (!first.matches()) {
      return malformed();
    }
    String actAs = first.group("actAs");
    if (actAs != null && !actAs.isEmpty() && !actAs.equals(first.group("user"))) {
      return otherIdentity();
    }
    Scram scram = Scram.of(mechanism).orElseThrow();
    Login login =
        authenticator.loginOrDecoy(
            first.group("user").replace("=2C", ",").replace("=3D", "="), scram);
    ScramCredential credential = login.user.credential(scram).orElseThrow();
    String nonce = first.group("nonce") + Scram.base64(Scram.random());
    String response =
        "r="
            + nonce
            + ",s="
            + Scram.base64(credential.salt().toArray())
            + ",i="
            + credential.iterations();
    challenge =
        new Challenge(
            login,
            credential,
            Scram.base64(first.group("header").getBytes(UTF_8)),
            nonce,
            first.group("bare") + "," + response);
    return CompletableFuture.completedFuture(
        Result.done(new Step(Bytes.of(response.getBytes(UTF_8)), null)));
  }

  private CompletableFuture<Result<Step>> scramFinal(String message, Challenge sent) {
    Matcher last = CLIENT_FINAL.matcher(message);
    // As in Kafka, the nonce only has to end with the one that was sent, because older versions of
    // librdkafka repeat their own nonce in front of it.
    if (!last.matches()
        || !last.group("header").equals(sent.header)
        || !last.group("nonce").endsWith(sent.nonce)) {
      return malformed();
    }
    String authMessage = sent.transcript + "," + last.group("signed");
    ScramCredential credential = sent.credential;
    boolean valid =
        credential.matchesProof(Base64.getDecoder().decode(last.group("proof")), authMessage)
            && !sent.login.isRevoked();
    Result<Login> result =
        valid ? Result.done(sent.login) : Authenticator.invalidCredentials(" for " + mechanism);
    return finish(
        Authenticator.untilOver(
            source, authenticator.conclude(source, sent.login.principal(), null, result)),
        "v="
            + Scram.base64(credential.scram().hmac(credential.serverKey().toArray(), authMessage)));
  }

  private static CompletableFuture<Result<Step>> finish(
      CompletableFuture<Result<Login>> verdict, String token) {
    return verdict.thenApply(
        result -> result.map(login -> new Step(Bytes.of(token.getBytes(UTF_8)), login)));
  }

  private CompletableFuture<Result<Step>> malformed() {
    return refuse("malformed " + mechanism + " message");
  }

  private CompletableFuture<Result<Step>> otherIdentity() {
    return refuse("the authorization id must be empty or the user name");
  }

  private CompletableFuture<Result<Step>> refuse(String why) {
    return Result.refusedFuture(authenticator.refuse(source, "Authentication failed: " + why));
  }
}
