package io.minikafka.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.client.Tls;
import io.minikafka.text.BearerToken;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Reads from the source's schema registry. Errors never contain the credentials. Any thread. */
final class RegistryEndpoint {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_RESPONSE_BYTES = 32 << 20;

  private final String url;
  private final int timeoutMs;
  private final Map<String, String> properties;
  private final Optional<String> authorization;
  private final Optional<SSLSocketFactory> tls;

  /**
   * @param file has the settings of Confluent's serializers
   */
  RegistryEndpoint(String url, @Nullable Path file, int timeoutMs) throws IOException {
    this.url = url.replaceFirst("/+$", "");
    this.timeoutMs = timeoutMs;
    this.properties = file == null ? Map.of() : ClientProperties.parse(file);
    Optional<String> token = property("bearer.auth.token");
    this.authorization =
        token.isPresent()
            ? Optional.of("Bearer " + BearerToken.parse("bearer.auth.token", token.get()))
            : property("basic.auth.user.info")
                .map(pair -> "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
    this.tls =
        url.startsWith("https:")
            ? Optional.of(tls().context().getSocketFactory())
            : Optional.empty();
  }

  /** Frameworks put their own prefixes before these names. */
  private Optional<String> property(String name) {
    return Optional.ofNullable(properties.get(name))
        .or(
            () ->
                properties.entrySet().stream()
                    .filter(one -> one.getKey().endsWith("." + name))
                    .map(Map.Entry::getValue)
                    .findFirst())
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  private Optional<String> ssl(String name) {
    return property("schema.registry.ssl." + name);
  }

  private Tls tls() {
    Tls trust =
        ssl("truststore.location")
            .map(store -> Tls.trusting(Path.of(store), ssl("truststore.password").orElse("")))
            .orElseGet(Tls::system);
    String password = ssl("keystore.password").orElse("");
    return ssl("keystore.location")
        .map(
            store ->
                trust.withKeyStore(Path.of(store), password, ssl("key.password").orElse(password)))
        .orElse(trust);
  }

  /**
   * Retries until the timeout. Returns a missing node if the registry does not have the resource.
   */
  JsonNode get(String path) throws IOException {
    long startNanos = System.nanoTime();
    while (true) {
      try {
        return request(path);
      } catch (RetryException e) {
        if (System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
          throw e.unreachable
              ? new ConnectException(e.getMessage())
              : new IOException(e.getMessage(), e);
        }
        Sides.pause();
      }
    }
  }

  private JsonNode request(String path) throws IOException {
    HttpURLConnection connection = open(path);
    int status;
    byte[] body;
    try {
      status = connection.getResponseCode();
      // A response that is read to its end lets the JDK reuse the connection.
      try (InputStream in =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        body = in == null ? new byte[0] : in.readNBytes(MAX_RESPONSE_BYTES);
      }
    } catch (SSLException e) {
      throw new IOException(
          message(
              "failed TLS: %s; check schema.registry.ssl.* in --from-config"
                  .formatted(e.getMessage())),
          e);
    } catch (IOException e) {
      throw new RetryException(
          message(
              "cannot be reached: "
                  + (e instanceof UnknownHostException ? "unknown host" : e.getMessage())),
          true);
    }
    String refusal = message("responded to GET %s with HTTP %d".formatted(path, status));
    return switch (status) {
      case 200 -> parse(path, body);
      case 404 -> JSON.missingNode();
      case 401, 403 ->
          throw new IOException(
              refusal + "; check basic.auth.user.info or bearer.auth.token in --from-config");
      case 408, 429, 500, 502, 503, 504 -> throw new RetryException(refusal, false);
      default -> throw new IOException(refusal);
    };
  }

  private HttpURLConnection open(String path) throws IOException {
    var connection = (HttpURLConnection) URI.create(url + path).toURL().openConnection();
    if (connection instanceof HttpsURLConnection secure) {
      tls.ifPresent(secure::setSSLSocketFactory);
    }
    authorization.ifPresent(value -> connection.setRequestProperty("Authorization", value));
    connection.setRequestProperty(
        "Accept", "application/vnd.schemaregistry.v1+json, application/json");
    // Confluent's registry otherwise leaves out the GUID and other newer fields.
    connection.setRequestProperty("Confluent-Accept-Unknown-Properties", "true");
    connection.setInstanceFollowRedirects(false);
    connection.setReadTimeout(timeoutMs);
    connection.setConnectTimeout(timeoutMs);
    return connection;
  }

  private JsonNode parse(String path, byte[] body) throws IOException {
    try {
      return Optional.of(JSON.readTree(body))
          .filter(JsonNode::isContainerNode)
          .orElseThrow(() -> unexpected(path));
    } catch (JsonProcessingException _) {
      throw unexpected(path);
    }
  }

  IOException unexpected(String path) {
    return new IOException(
        message(
            "did not respond to GET %s as a schema registry does; check --from-registry"
                .formatted(path)));
  }

  private String message(String problem) {
    return "the registry at %s %s".formatted(url, problem);
  }
}
