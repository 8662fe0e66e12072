package io.minikafka.it.smallpod;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jose4j.jwt.JwtClaims;

/** An OpenID provider that signs every visitor in as one account, without a login page. */
final class LoopbackProvider implements AutoCloseable {
  static final String CLIENT_ID = "console";

  /** A console session ends with its token, and must outlast the longest run. */
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(8);

  private final TestKey key = TestKey.of("RS256", "first");
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  LoopbackProvider(String account, String group) throws IOException {
    String metadata =
        """
        {"issuer": "%1$s", "subject_types_supported": ["public"], "jwks_uri": "%1$s/jwks",
         "authorization_endpoint": "%1$s/auth", "token_endpoint": "%1$s/token"}
        """
            .formatted(issuer());
    server.createContext(
        "/.well-known/openid-configuration", exchange -> respond(exchange, metadata));
    server.createContext("/jwks", exchange -> respond(exchange, TestKey.jwks(key)));
    server.createContext("/auth", LoopbackProvider::authorize);
    server.createContext("/token", exchange -> grant(exchange, account, group));
    server.start();
  }

  String issuer() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** The code is the nonce, so that the provider needs no state. */
  private static void authorize(HttpExchange exchange) throws IOException {
    String query = exchange.getRequestURI().getRawQuery();
    String callback =
        "%s?code=%s&state=%s"
            .formatted(field(query, "redirect_uri"), field(query, "nonce"), field(query, "state"));
    TestIssuer.redirect(exchange, 302, callback);
  }

  private void grant(HttpExchange exchange, String account, String group) throws IOException {
    String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    JwtClaims claims = TestKey.claims(account, Instant.now().plus(TOKEN_LIFETIME).getEpochSecond());
    claims.setIssuer(issuer());
    claims.setAudience(CLIENT_ID);
    claims.setClaim("nonce", field(form, "code"));
    claims.setClaim("groups", List.of(group));
    respond(
        exchange,
        "{\"token_type\":\"Bearer\",\"access_token\":\"unused\",\"id_token\":\"%s\"}"
            .formatted(key.sign(claims)));
  }

  private static String field(String form, String name) {
    var match = Pattern.compile("(?:^|&)" + name + "=([^&]*)").matcher(form).results().findFirst();
    return URLDecoder.decode(match.orElseThrow().group(1), UTF_8);
  }

  private static void respond(HttpExchange exchange, String json) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    TestIssuer.respond(exchange, json);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
