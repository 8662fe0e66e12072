package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.Timers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Makes requests to the registry's REST API. Blocks. Errors never contain the credentials. */
final class RegistryClient implements SchemaSource {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final SchemaRegistry.Options options;
  private final Timers timers;

  /** The registry cannot be used at all, whichever schema is asked for. */
  static final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    UnavailableException(String problem) {
      super("the schema registry " + problem);
    }
  }

  RegistryClient(SchemaRegistry.Options options, Timers timers) {
    this.options = options;
    this.timers = timers;
  }

  static UnavailableException notARegistry() {
    return new UnavailableException("did not respond as a registry does; check its URL");
  }

  /** For a segment of a path, or the value of a parameter. */
  static String escape(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /**
   * @param version 0 for the latest
   */
  static String versionPath(String subject, int version) {
    return "/subjects/" + escape(subject) + "/versions/" + (version > 0 ? version : "latest");
  }

  @Override
  public Optional<JsonNode> get(String path, int maxBytes) throws IOException {
    long deadlineNanos = timers.nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.timeoutMs());
    URI uri = URI.create(options.url().toString().replaceFirst("/+$", "") + path);
    var connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setConnectTimeout(options.timeoutMs());
    connection.setReadTimeout(options.timeoutMs());
    // A redirect could take the credentials elsewhere.
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty(
        "Accept", "application/vnd.schemaregistry.v1+json, application/json");
    options
        .authorization()
        .get()
        .ifPresent(it -> connection.setRequestProperty("Authorization", it));
    int status;
    byte[] body;
    try {
      status = connection.getResponseCode();
      body = status == 200 ? read(connection, maxBytes, deadlineNanos) : new byte[0];
    } catch (SocketTimeoutException e) {
      throw new UnavailableException("did not respond within " + options.timeoutMs() + " ms");
    } catch (UnknownHostException e) {
      throw new UnavailableException("has an unknown host name");
    } catch (IOException e) {
      throw new UnavailableException("cannot be reached: " + e.getMessage());
    } finally {
      connection.disconnect();
    }
    return switch (status) {
      case 200 -> Optional.of(parse(body, maxBytes));
      case 404 -> Optional.empty();
      case 401 -> throw new UnavailableException("rejected the broker's credentials (HTTP 401)");
      // These concern one request, such as one with an absurd subject.
      case 400, 403, 414, 422, 431, 500 ->
          throw new IOException("the registry responded with HTTP " + status);
      default -> throw new UnavailableException("responded with HTTP " + status);
    };
  }

  private byte[] read(HttpURLConnection connection, int maxBytes, long deadlineNanos)
      throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] buffer = new byte[8 << 10];
    try (InputStream in = connection.getInputStream()) {
      for (int n = in.read(buffer); n >= 0 && body.size() <= maxBytes; n = in.read(buffer)) {
        if (timers.nanoTime() - deadlineNanos > 0) {
          throw new SocketTimeoutException();
        }
        body.write(buffer, 0, n);
      }
    }
    return body.toByteArray();
  }

  private static JsonNode parse(byte[] body, int maxBytes) throws IOException {
    if (body.length > maxBytes) {
      throw new IOException("it is too large; raise the heap size (-Xmx)");
    }
    try {
      JsonNode response = JSON.readTree(body);
      if (response.isContainerNode()) {
        return response;
      }
    } catch (JsonProcessingException _) {
      // Reported below, without quoting the response.
    }
    throw notARegistry();
  }
}
