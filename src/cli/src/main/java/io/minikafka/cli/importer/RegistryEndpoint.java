package io.minikafka.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.minikafka.client.Tls;
import io.minikafka.registry.client.RegistryClient;
import io.minikafka.registry.client.RegistryClient.RequestException;
import io.minikafka.text.BearerToken;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Reads from the source's schema registry. Errors never contain the credentials. Any thread. */
final class RegistryEndpoint {

  private static final int MAX_RESPONSE_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8, 32 << 20, 1 << 30);
  private static final Set<Integer> RETRIED = Set.of(408, 429, 500, 502, 503, 504);

  private final String url;
  private final int timeoutMs;
  private final Map<String, String> properties;
  private final RegistryClient client;

  /**
   * @param file has the settings of Confluent's serializers
   */
  RegistryEndpoint(String url, @Nullable Path file, int timeoutMs) throws IOException {
    this.url = url.replaceFirst("/+$", "");
    this.timeoutMs = timeoutMs;
    this.properties = file == null ? Map.of() : ClientProperties.parse(file);
    Optional<String> token = property("bearer.auth.token");
    Optional<String> authorization =
        token.isPresent()
            ? Optional.of("Bearer " + BearerToken.parse("bearer.auth.token", token.get()))
            : property("basic.auth.user.info")
                .map(pair -> "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
    Optional<SSLSocketFactory> tls =
        url.startsWith("https:")
            ? Optional.of(tls().context().getSocketFactory())
            : Optional.empty();
    this.client =
        new RegistryClient(
            new RegistryClient.Options(URI.create(url), () -> authorization, tls, timeoutMs),
            System::nanoTime);
  }

  /** Frameworks put their own prefixes before these names. */
  private Optional<String> property(String name) {
    return Optional.ofNullable(properties.get(name))
        .or(() ->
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
        .map(store ->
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
        return client.get(path, MAX_RESPONSE_BYTES).orElse(MissingNode.getInstance());
      } catch (RequestException e) {
        boolean unreachable = e.status == 0 && !(e.getCause() instanceof SSLException);
        if (!(unreachable || RETRIED.contains(e.status))
            || System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
          throw unreachable
              ? new ConnectException(message(path, e))
              : new IOException(message(path, e), e);
        }
        Sides.pause();
      }
    }
  }

  IOException unexpected(String path) {
    return new IOException(message(path, RegistryClient.notARegistry()));
  }

  private String message(String path, RequestException failure) {
    String hint =
        switch (failure.status) {
          case 401, 403 -> "; check basic.auth.user.info or bearer.auth.token in --from-config";
          default ->
              failure.getCause() instanceof SSLException
                  ? "; check schema.registry.ssl.* in --from-config"
                  : "";
        };
    return "GET %s%s: %s%s".formatted(url, path, failure.getMessage(), hint);
  }
}
