package io.minikafka.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Hello;
import io.minikafka.protocol.Scram;
import java.util.Base64;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The client side of SASL on a new connection. Its calls block. The class is public for programs
 * that speak the protocol themselves; others use {@link ClientSettings.Builder#credentials}.
 */
public final class SaslClient {
  private static final Pattern SERVER_FIRST =
      Pattern.compile("r=(?<nonce>[^,]+),s=(?<salt>[^,]+),i=(?<iterations>\\d{1,9})(?:,.*)?");

  private final Function<Authenticate.Request, Authenticate.Response> roundTrip;
  private final ClientSettings settings;
  private final Credentials credentials;

  private SaslClient(
      Function<Authenticate.Request, Authenticate.Response> roundTrip,
      ClientSettings settings,
      Credentials credentials) {
    this.roundTrip = roundTrip;
    this.settings = settings;
    this.credentials = credentials;
  }

  /**
   * Authenticates a connection, blocking in {@code roundTrip} for each step. Does nothing if the
   * broker has security disabled, so that clients can be configured with credentials before
   * security is enabled.
   *
   * @throws AuthenticationException if required credentials are missing or rejected, or the
   *     broker's SCRAM response is invalid
   * @throws ConnectionException if the token supplier throws
   * @throws ServerException if the broker reports a transient error
   */
  public static void authenticate(
      Function<Authenticate.Request, Authenticate.Response> roundTrip,
      ClientSettings settings,
      Hello.Response hello) {
    if (settings.credentials().isPresent() && !hello.mechanisms().isEmpty()) {
      var client = new SaslClient(roundTrip, settings, settings.credentials().get());
      client.credentials.token().ifPresentOrElse(client::bearer, client::password);
    } else if (hello.authRequired()) {
      throw new AuthenticationException(
          "%s requires authentication with one of %s, but no credentials were given%s"
              .formatted(
                  settings.server(),
                  hello.mechanisms(),
                  settings.tls().map(Tls::whyCertificateIsIgnored).orElse("")));
    }
  }

  static void authenticate(Connection connection, ClientSettings settings, Hello.Response hello) {
    authenticate(
        request ->
            Failures.await(
                connection.call(Authenticate.V1, request, settings.connectTimeoutMs()).answer()),
        settings,
        hello);
  }

  private void password() {
    Scram.of(credentials.mechanism()).ifPresentOrElse(this::scram, this::plain);
  }

  private void bearer(Supplier<String> source) {
    String token;
    try {
      token = source.get();
    } catch (RuntimeException e) {
      // Not an authentication error, so the client retries while the issuer is down.
      throw new ConnectionException("cannot get an access token: " + e, e);
    }
    if (!exchange("n,,\1auth=Bearer " + token + "\1\1").isEmpty()) {
      // A non-empty reply is an error. Once the client acknowledges it, the broker sends the
      // reason.
      exchange("\1");
      throw new AuthenticationException(settings.server() + " rejected the token");
    }
  }

  private void plain() {
    exchange("\0" + credentials.user() + "\0" + credentials.password());
  }

  private void scram(Scram scram) {
    String nonce = Scram.base64(Scram.random());
    String first =
        "n=" + credentials.user().replace("=", "=3D").replace(",", "=2C") + ",r=" + nonce;
    Matcher challenge = SERVER_FIRST.matcher(exchange("n,," + first));
    require(challenge.matches() && challenge.group("nonce").startsWith(nonce), "challenge");
    int iterations = Integer.parseInt(challenge.group("iterations"));
    require(
        iterations >= Scram.MIN_ITERATIONS && iterations <= Scram.MAX_ITERATIONS,
        "iteration count");
    byte[] salted =
        scram.saltedPassword(credentials.password(), salt(challenge.group("salt")), iterations);
    // "biws" is the Base64 of the header "n,,".
    String last = "c=biws,r=" + challenge.group("nonce");
    String authMessage = first + "," + challenge.group() + "," + last;
    byte[] clientKey = scram.clientKey(salted);
    String signature =
        exchange(
            last
                + ",p="
                + Scram.base64(scram.mask(clientKey, scram.storedKey(clientKey), authMessage)));
    require(
        signature.equals("v=" + Scram.base64(scram.hmac(scram.serverKey(salted), authMessage))),
        "signature");
  }

  private byte[] salt(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw invalid("salt");
    }
  }

  private void require(boolean valid, String part) {
    if (!valid) {
      throw invalid(part);
    }
  }

  private AuthenticationException invalid(String part) {
    return new AuthenticationException(
        "%s sent an invalid SCRAM %s".formatted(settings.server(), part));
  }

  private String exchange(String token) {
    var request =
        new Authenticate.Request(credentials.mechanism(), Bytes.of(token.getBytes(UTF_8)));
    try {
      var response = roundTrip.apply(request);
      return new String(response.token().toArray(), UTF_8);
    } catch (ServerException e) {
      if (e.isTransient()) {
        throw e;
      }
      throw new AuthenticationException(
          "%s rejected %s: %s"
              .formatted(
                  settings.server(),
                  credentials.token().isPresent()
                      ? "the token"
                      : "user '" + credentials.user() + "'",
                  String.valueOf(e.getMessage()).replace(e.error() + ": ", "")));
    }
  }
}
